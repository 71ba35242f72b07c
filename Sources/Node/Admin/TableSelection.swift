// The tables that an operator's request names: one table, those of a keyspace, or all.

import Base
import Data
import Web

public struct TableSelection: APIObject, Sendable {
  public static let blank = Self()
  public var keyspaceName: String?
  public var tableName: String?

  public init(keyspaceName: String? = nil, tableName: String? = nil) {
    self.keyspaceName = keyspaceName
    self.tableName = tableName
  }

  public mutating func list(_ field: inout APIFields) {
    field(
      "keyspace", &keyspaceName, "The keyspace's exact name; the default is all keyspaces.",
      option: .position("KEYSPACE"))
    field("table", &tableName, "The table's exact name; the default is all its tables.", option: .position("TABLE"))
  }

  /// - Returns: nil if it names no keyspace.
  func tables(in schema: Schema) throws(Problem) -> [Table]? {
    guard let keyspaceName else {
      guard tableName == nil else { throw .badRequest("A table requires a keyspace.", pointer: "/keyspace") }
      return nil
    }
    guard let keyspace = schema.keyspace(keyspaceName) else {
      let remedy =
        keyspaceName == "system" || keyspaceName.hasPrefix("system_")
        ? "Of the system keyspaces, only system_traces stores rows."
        : remedy(for: keyspaceName, among: Array(schema.keyspaces.keys), statement: "DESCRIBE KEYSPACES")
      throw Problem(404, "unknown-keyspace", "Unknown keyspace \(keyspaceName)", remedy)
    }
    guard let tableName else { return keyspace.tables.values.sorted { $0.name < $1.name } }
    guard let table = keyspace.tables[tableName] else {
      let remedy = remedy(for: tableName, among: Array(keyspace.tables.keys), statement: "DESCRIBE TABLES")
      throw Problem(404, "unknown-table", "Unknown table \(keyspaceName).\(tableName)", remedy)
    }
    return [table]
  }

  /// All tables that any of them names; all tables of the schema if there is no selection.
  static func tables(of selections: [TableSelection], in schema: Schema) throws(Problem) -> [Table] {
    var ids: Set<UUID> = []
    for selection in selections { ids.formUnion((try selection.tables(in: schema) ?? schema.tables).map(\.id)) }
    return schema.tables.filter { selections.isEmpty || ids.contains($0.id) }
  }

  private func remedy(for name: String, among names: [String], statement: String) -> String {
    guard let similar = names.filter({ $0.lowercased() == name.lowercased() }).min() else {
      return "Check the name with \(statement) in cqlsh."
    }
    return "Did you mean \"\(similar)\"? As in CQL, upper case needs double quotes; in a shell, write '\"\(similar)\"'."
  }
}
