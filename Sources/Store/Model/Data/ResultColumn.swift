// A column of a result, or a bind marker of a prepared statement.

public struct ResultColumn: Hashable, Sendable {
  public var keyspace: String
  public var table: String
  public var name: String
  public var type: CQLType

  public init(keyspace: String, table: String, name: String, type: CQLType) {
    self.keyspace = keyspace
    self.table = table
    self.name = name
    self.type = type
  }
}
