// CREATE, ALTER and DROP TABLE (CreateTableStatement.java, AlterTableStatement.java, DropTableStatement.java).

import Base
import CQL
import Data
import Sessions

extension SchemaPlan {
  static func create(_ statement: CreateTableStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    let name = statement.table.name
    let keyspace = try keyspace(of: statement.table, "CREATE", context)
    try checkDefinition(statement)
    let beginning = SchemaChange(
      keyspace: keyspace, table: name, isConditional: statement.ifNotExists,
      .createTable(id: context.newTableID, columns: [], options: TableOptions()))
    return try complete(beginning, context.cluster) { (change) throws(QueryFailure) in
      guard isValidName(name) else {
        throw .configuration(
          "\(keyspace).\(name): Table name must not be empty or not contain non-alphanumeric-underscore characters (got"
            + " \"\(name)\")")
      }
      guard name.utf8.count <= maxTableNameLength else {
        throw .configuration(
          "\(keyspace).\(name): Table name must not be more than \(maxTableNameLength) characters long (got"
            + " \(name.utf8.count) characters for \"\(name)\")")
      }
      if statement.isCompactStorage { throw .invalid("COMPACT STORAGE tables are not supported") }
      let options = try TableOptionCatalog.options(of: statement.properties)
      let columns = try columns(of: statement, context.types(of: keyspace), options)
      change.masks = try masks(statement.columns, of: columns, change, context)
      let id = try statement.id.map(tableID) ?? context.newTableID
      change.action = .createTable(id: id, columns: columns, options: options)
    }
  }

  /// - Parameter columns: those that the definitions make.
  static func masks(
    _ definitions: [ColumnDefinition], of columns: [Column], _ change: SchemaChange, _ context: Context
  ) throws(QueryFailure) -> [String: ColumnMask] {
    var masks: [String: ColumnMask] = [:]
    for definition in definitions {
      guard let mask = definition.mask, let column = columns.first(where: { $0.name == definition.name }) else {
        continue
      }
      masks[column.name] = try self.mask(mask, of: column, change, context)
    }
    return masks
  }

  static func mask(
    _ definition: MaskDefinition, of column: Column, _ change: SchemaChange, _ context: Context
  ) throws(QueryFailure) -> ColumnMask {
    let table = Table(
      id: context.newTableID, incarnation: 0, keyspace: change.keyspace, name: change.table, columns: [],
      options: TableOptions(), nextColumnID: 0)
    do throws(CQLFailure) { return try Binder.mask(definition, of: column, in: table, source: context.source) } catch {
      throw QueryFailure(error)
    }
  }

  private static func tableID(_ text: String) throws(QueryFailure) -> UUID {
    guard let id = UUID(text) else { throw .configuration("Invalid table id") }
    return id
  }

  private static func checkDefinition(_ statement: CreateTableStatement) throws(QueryFailure) {
    let table = statement.table.name
    var names: Set<String> = []
    for column in statement.columns where !names.insert(column.name).inserted {
      throw .invalid("Duplicate column '\(column.name)' declaration for table '\(table)'")
    }
    guard !statement.partitionKey.isEmpty else {
      throw .invalid("No PRIMARY KEY specifed for table '\(table)' (exactly one required)")
    }
    guard statement.columns.count <= SchemaChange.maxColumns else {
      throw .invalid("A table can have at most \(SchemaChange.maxColumns) columns")
    }
  }

  static func columns(
    of statement: CreateTableStatement, _ scope: TypeScope, _ options: TableOptions
  ) throws(QueryFailure) -> [Column] {
    var types: [String: CQLType] = [:]
    for column in statement.columns { types[column.name] = try type(column.type, in: scope) }
    if types.values.contains(where: \.hasNestedCells) { throw .nestedCells("") }
    try checkPrimaryKey(statement, types)
    try checkOrder(statement)
    let keys = Set(statement.partitionKey + statement.clusteringKey)
    if statement.clusteringKey.isEmpty, statement.columns.contains(where: \.isStatic) {
      throw .staticWithoutClustering
    }
    let plain = statement.columns.filter { !keys.contains($0.name) }
    if types.values.contains(.counter) {
      guard plain.allSatisfy({ types[$0.name] == .counter }) else {
        throw .countersMixed
      }
      if options.defaultTimeToLiveSeconds > 0 {
        throw .timeToLiveOfCounters
      }
    }
    var columns: [Column] = []
    func add(_ name: String, _ kind: ColumnKind, _ position: Int, isDescending: Bool = false) {
      guard let type = types[name] else { preconditionFailure("no type of column \(name)") }
      columns.append(
        Column(
          name: name, type: type, kind: kind, position: position, id: UInt16(columns.count), isDescending: isDescending)
      )
    }
    for (index, name) in statement.partitionKey.enumerated() { add(name, .partitionKey, index) }
    for (index, name) in statement.clusteringKey.enumerated() {
      let order = statement.clusteringOrder.first { $0.column == name }
      add(name, .clustering, index, isDescending: order?.isDescending ?? false)
    }
    for column in plain.sorted(by: { $0.name < $1.name }) { add(column.name, column.isStatic ? .static : .regular, 0) }
    return columns
  }

  static func checkPrimaryKey(
    _ statement: CreateTableStatement, _ types: [String: CQLType]
  ) throws(QueryFailure) {
    let table = statement.table.name
    var seen: Set<String> = []
    for name in statement.partitionKey + statement.clusteringKey {
      guard let type = types[name] else {
        throw .invalid("Unknown column '\(name)' referenced in PRIMARY KEY for table '\(table)'")
      }
      guard seen.insert(name).inserted else {
        throw .invalid("Duplicate column '\(name)' in PRIMARY KEY clause for table '\(table)'")
      }
      if case .user(let user) = type {
        throw .invalid(
          "Invalid non-frozen user-defined type \"\(user.keyspace).\(user.name)\" for PRIMARY KEY column '\(name)'")
      }
      if type.isMultiCell {
        throw .invalid("Invalid non-frozen collection type \(type) for PRIMARY KEY column '\(name)'")
      }
      if type == .counter { throw .invalid("counter type is not supported for PRIMARY KEY column '\(name)'") }
      if type.mentionsDuration { throw .invalid("duration type is not supported for PRIMARY KEY column '\(name)'") }
      if statement.columns.contains(where: { $0.name == name && $0.isStatic }) {
        throw .invalid("Static column '\(name)' cannot be part of the PRIMARY KEY")
      }
    }
    for name in statement.clusteringKey {
      guard let type = types[name], !ClusteringCodec.isSupported(type) else { continue }
      throw .invalid("Type \(type) of clustering column '\(name)' is not supported yet")
    }
  }

  private static func checkOrder(_ statement: CreateTableStatement) throws(QueryFailure) {
    let ordered = statement.clusteringOrder.map(\.column)
    let others = ordered.filter { !statement.clusteringKey.contains($0) }
    guard others.isEmpty else {
      throw .invalid(
        "Only clustering key columns can be defined in CLUSTERING ORDER directive:"
          + " [\(others.joined(separator: ", "))] are not clustering columns")
    }
    guard ordered.count <= statement.clusteringKey.count else {
      throw .invalid("Only clustering columns can be defined in CLUSTERING ORDER directive")
    }
    for (column, expected) in zip(ordered, statement.clusteringKey) where column != expected {
      guard ordered.contains(expected) else { throw .invalid("Missing CLUSTERING ORDER for column \(expected)") }
      throw .invalid(
        "The order of columns in the CLUSTERING ORDER directive must match that of the clustering columns (\(expected)"
          + " must appear before \(column))")
    }
  }

  static func drop(_ statement: DropTableStatement, _ context: Context) throws(QueryFailure) -> SchemaChange {
    let keyspace = try keyspace(of: statement.table, "DROP", context)
    guard context.cluster.schema.keyspaces[keyspace]?.views[statement.table.name] == nil else {
      throw .invalid("Cannot use DROP TABLE on a materialized view. Please use DROP MATERIALIZED VIEW instead.")
    }
    return SchemaChange(
      keyspace: keyspace, table: statement.table.name, isConditional: statement.ifExists, .dropTable)
  }
}

extension CQLType {
  /// A user-defined type that is not frozen, with a collection that is not frozen either.
  var hasNestedCells: Bool { if case .user = self { innerTypes.contains(where: \.isMultiCell) } else { false } }
}

extension QueryFailure {
  static func nestedCells(_ place: String) -> QueryFailure {
    .invalid("Non-frozen UDTs with nested non-frozen collections are not supported\(place)")
  }
}
