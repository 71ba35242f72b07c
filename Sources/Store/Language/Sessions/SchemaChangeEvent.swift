// The result of a statement that changes the schema.

/// What a change of the schema changed; drivers get the same as an event.
public struct SchemaChangeEvent: Equatable, Sendable {
  public enum Change: String, Sendable {
    case created = "CREATED"
    case updated = "UPDATED"
    case dropped = "DROPPED"
  }
  public enum Target: String, Sendable {
    case keyspace = "KEYSPACE"
    case table = "TABLE"
    case type = "TYPE"
  }
  public var change: Change
  public var target: Target
  public var keyspace: String
  /// The table, view or type; empty where the target is a keyspace.
  public var name: String

  public init(change: Change, target: Target, keyspace: String, name: String = "") {
    self.change = change
    self.target = target
    self.keyspace = keyspace
    self.name = name
  }
}
