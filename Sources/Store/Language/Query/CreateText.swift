// Schema objects as the CQL that makes them (TableMetadata.java, KeyspaceMetadata.java: toCqlString): what
// DESCRIBE answers, and what loads again here and in Cassandra.

import CQL
import Data

enum CreateText {
  static func name(_ name: String) -> String { Identifier.text(name) }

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
      var line = "    \(definition(column))\(maskClause(of: column, in: table))"
      if hasInlineKey, column.kind == .partitionKey { line += " PRIMARY KEY" }
      lines.append(line)
    }
    if !hasInlineKey { lines.append("    \(primaryKey(of: table))") }
    let isVirtual = SystemSchema.virtualNames.contains(table.keyspace)
    let clauses = (withInternals && !isVirtual ? ["ID = \(table.id)"] : []) + clauses(of: table)
    let fullName = "\(name(table.keyspace)).\(name(table.name))"
    let text =
      "TABLE \(fullName) (\n\(lines.joined(separator: ",\n"))\n) WITH " + clauses.joined(separator: "\n    AND ") + ";"
    if isVirtual { return virtualText("Table", fullName, "VIRTUAL " + text) }
    return "CREATE " + text + dropped.map { history($0, of: table) }.joined()
  }

  private static func primaryKey(of table: Table) -> String {
    let partition = table.partitionKey.map { name($0.name) }.joined(separator: ", ")
    let key = table.partitionKey.count == 1 ? [partition] : ["(\(partition))"]
    return "PRIMARY KEY (\((key + table.clustering.map { name($0.name) }).joined(separator: ", ")))"
  }

  /// What follows WITH.
  private static func clauses(of table: Table) -> [String] {
    var clauses: [String] = []
    if !table.clustering.isEmpty {
      let order = table.clustering.map { "\(name($0.name)) \($0.isDescending ? "DESC" : "ASC")" }
      clauses.append("CLUSTERING ORDER BY (\(order.joined(separator: ", ")))")
    }
    let isVirtual = SystemSchema.virtualNames.contains(table.keyspace)
    for option in TableOptionCatalog.options where !isVirtual || option.name == "comment" {
      if table.viewSource != nil, option.name == "default_time_to_live" { continue }
      clauses.append("\(option.name) = \(TableOptionCatalog.text(option, of: table.options))")
    }
    return clauses
  }

  private static func maskClause(of column: Column, in table: Table) -> String {
    guard let mask = table.attachments.masks[column.name] else { return "" }
    let arguments = zip(mask.argumentTypes(for: column), mask.arguments).map { $0.literal(of: $1) }
    return " MASKED WITH system.\(mask.function)(\(arguments.joined(separator: ", ")))"
  }

  static func text(_ type: UserType) -> String {
    let fields = type.fields.map { "    \(name($0.name)) \($0.type.schemaText)" }
    return "CREATE TYPE \(name(type.keyspace)).\(name(type.name)) (\n\(fields.joined(separator: ",\n"))\n);"
  }

  static func text(_ index: Index, of table: Table) -> String {
    let place = "\(name(index.name)) ON \(name(table.keyspace)).\(name(table.name)) (\(target(of: index, in: table)))"
    var options = index.options
    guard let className = options.removeValue(forKey: "class_name") else { return "CREATE INDEX \(place);" }
    let clause = options.isEmpty ? "" : " WITH OPTIONS = \(map(options))"
    return "CREATE CUSTOM INDEX \(place) USING \(TableOptionCatalog.quoted(className))\(clause);"
  }

  static func target(of index: Index, in table: Table) -> String {
    let column = name(index.column)
    guard index.target == .whole else { return "\(index.target)(\(column))" }
    return table.column(named: index.column)?.type.isCollection == true ? "full(\(column))" : column
  }

  static func map(_ options: [String: String]) -> String {
    let pairs = options.sorted(by: <).map { "\(TableOptionCatalog.quoted($0)): \(TableOptionCatalog.quoted($1))" }
    return "{\(pairs.joined(separator: ", "))}"
  }

  static func text(view: Table, _ source: ViewSource) -> String {
    let columns = source.view.selected == nil ? ["*"] : shownColumns(view).map { name($0.name) }
    return """
      CREATE MATERIALIZED VIEW \(name(view.keyspace)).\(name(view.name)) AS
          SELECT \(columns.joined(separator: ", "))
          FROM \(name(view.keyspace)).\(name(source.tableName))
          WHERE \(source.view.whereClause)
          \(primaryKey(of: view))
       WITH \(clauses(of: view).joined(separator: "\n    AND "));
      """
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

extension ColumnMask {
  func argumentTypes(for column: Column) -> [CQLType] {
    Array(MaskFunction(rawValue: function)?.parameters(for: column.type).types.prefix(arguments.count) ?? [])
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
