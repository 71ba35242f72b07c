// A table's name with its keyspace.

import Data

public struct TableName: Equatable, Sendable, CustomStringConvertible {
  public let keyspace: String
  public let table: String

  public init(keyspace: String, table: String) {
    self.keyspace = keyspace
    self.table = table
  }

  public init(_ table: Table) { self.init(keyspace: table.keyspace, table: table.name) }

  public var description: String { "\(keyspace).\(table)" }
}

extension Schema {
  public func table(_ name: TableName) -> Table? { table(name.keyspace, name.table) }
}
