// Keyspaces and tables as the CQL that makes them (TableMetadata.java, KeyspaceMetadata.java: toCqlString): what
// DESCRIBE answers, and what loads again here and in Cassandra.

import CQL
import Data

enum CreateText {
  /// Words that a name must be quoted to be (Lexer.g's keywords without Parser.g's unreserved ones).
  private static let reserved: Set<String> = [
    "add", "allow", "alter", "and", "any", "apply", "asc", "authorize", "batch", "begin", "by", "columnfamily",
    "create", "default", "delete", "desc", "describe", "drop", "each_quorum", "entries", "execute", "from", "full",
    "grant", "if", "in", "index", "inet", "infinity", "insert", "into", "is", "keyspace", "limit", "local_one",
    "local_quorum", "materialized", "mbean", "mbeans", "modify", "nan", "norecursive", "not", "null", "of", "on", "one",
    "or", "order", "password", "primary", "quorum", "rename", "replace", "revoke", "schema", "select", "set", "table",
    "three", "to", "token", "truncate", "two", "unlogged", "unset", "update", "use", "using", "view", "where", "with",
  ]

  /// A name as CQL must write it to mean just this one.
  static func name(_ name: String) -> String {
    let bytes = Array(name.utf8)
    let isPlain =
      bytes.first.map { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) } ?? false
      && bytes.allSatisfy {
        (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0)
          || $0 == UInt8(ascii: "_")
      }
    if isPlain, !reserved.contains(name) { return name }
    return "\"" + name.split(separator: "\"", omittingEmptySubsequences: false).joined(separator: "\"\"") + "\""
  }

  static func text(_ keyspace: Keyspace) -> String {
    if SystemSchema.virtualNames.contains(keyspace.name) {
      return virtualText("Keyspace", keyspace.name, "VIRTUAL KEYSPACE \(name(keyspace.name));")
    }
    return "CREATE KEYSPACE \(name(keyspace.name)) WITH replication = \(keyspace.replication.cql)"
      + "  AND durable_writes = \(keyspace.durableWrites);"
  }

  /// What is computed, not made, is shown within a comment.
  private static func virtualText(_ kind: String, _ name: String, _ text: String) -> String {
    """
    /*
    Warning: \(kind) \(name) is a virtual \(kind.lowercased()) and cannot be recreated with CQL.
    Structure, for reference:
    \(text)
    */
    """
  }

  /// Columns with cells of their own behind the others of their kind.
  private static func shownColumns(_ table: Table) -> [Column] {
    func sorted(_ columns: [Column]) -> [Column] {
      columns.filter { !$0.type.isMultiCell } + columns.filter(\.type.isMultiCell)
    }
    return table.partitionKey + table.clustering + sorted(table.statics) + sorted(table.regulars)
  }

  /// - Parameter withInternals: shows the id as well, by which it is the same table again, and what was dropped.
  static func text(_ table: Table, withInternals: Bool) -> String {
    var lines: [String] = []
    let hasInlineKey = table.partitionKey.count == 1 && table.clustering.isEmpty
    // What came back stands as it was, since it is dropped and added again below.
    let dropped = withInternals ? table.droppedColumns : []
    let kept = shownColumns(table).filter { column in !dropped.contains { $0.column.id == column.id } }
    for column in kept + dropped.map(\.column) {
      var line = "    \(definition(column))"
      if hasInlineKey, column.kind == .partitionKey { line += " PRIMARY KEY" }
      lines.append(line)
    }
    if !hasInlineKey {
      let partition = table.partitionKey.map { name($0.name) }.joined(separator: ", ")
      let key = table.partitionKey.count == 1 ? [partition] : ["(\(partition))"]
      lines.append("    PRIMARY KEY (\((key + table.clustering.map { name($0.name) }).joined(separator: ", ")))")
    }
    var clauses: [String] = []
    let isVirtual = SystemSchema.virtualNames.contains(table.keyspace)
    if withInternals, !isVirtual { clauses.append("ID = \(table.id)") }
    if !table.clustering.isEmpty {
      let order = table.clustering.map { "\(name($0.name)) \($0.isDescending ? "DESC" : "ASC")" }
      clauses.append("CLUSTERING ORDER BY (\(order.joined(separator: ", ")))")
    }
    for option in TableOptionCatalog.options where !isVirtual || option.name == "comment" {
      clauses.append("\(option.name) = \(TableOptionCatalog.text(option, of: table.options))")
    }
    let fullName = "\(name(table.keyspace)).\(name(table.name))"
    let text =
      "TABLE \(fullName) (\n\(lines.joined(separator: ",\n"))\n) WITH " + clauses.joined(separator: "\n    AND ") + ";"
    if isVirtual { return virtualText("Table", fullName, "VIRTUAL " + text) }
    return "CREATE " + text + dropped.map { history($0, of: table) }.joined()
  }

  /// As CREATE and ADD have it.
  static func definition(_ column: Column) -> String {
    "\(name(column.name)) \(column.type.schemaText)\(column.kind == .static ? " static" : "")"
  }

  /// How a column went, and came back if it did.
  private static func history(_ dropped: DroppedColumn, of table: Table) -> String {
    let alter = "\nALTER TABLE \(name(table.keyspace)).\(name(table.name)) "
    let drop = "\(alter)DROP \(name(dropped.column.name)) USING TIMESTAMP \(dropped.timestampMicroseconds);"
    guard let column = table.columns.first(where: { $0.id == dropped.column.id }) else { return drop }
    return "\(drop)\(alter)ADD \(definition(column));"
  }
}

extension Replication {
  /// As `CREATE KEYSPACE` takes it.
  public var cql: String {
    let short = className.split(separator: ".").last.map(String.init) ?? className
    var options = ["'class': '\(short)'"]
    for (key, factor) in factors.sorted(by: { $0.key < $1.key }) {
      options.append("\(TableOptionCatalog.quoted(key)): '\(factor)'")
    }
    return "{\(options.joined(separator: ", "))}"
  }
}
