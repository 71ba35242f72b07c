// CREATE, ALTER and DROP MATERIALIZED VIEW.

import Base
import CQL
import Data
import Sessions

extension SchemaPlan {
  static func create(_ statement: CreateViewStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    let definition = statement.definition
    let keyspace = try keyspace(of: statement.base.within(definition.table.keyspace), "ALTER", context)
    guard keyspace == definition.table.keyspace ?? context.keyspace ?? keyspace else {
      throw .invalid("Cannot create a materialized view on a table in a different keyspace")
    }
    guard let owner = context.cluster.schema.keyspaces[keyspace] else {
      throw .invalid("Keyspace '\(keyspace)' doesn't exist")
    }
    let name = definition.table.name
    guard isValidName(name), name.utf8.count <= maxTableNameLength else {
      throw .configuration(
        "A view's name must be 1 to \(maxTableNameLength) letters, digits and underscores (got \"\(name)\")")
    }
    if owner.views[statement.base.name] != nil {
      throw .invalid("Materialized views cannot be created against other materialized views")
    }
    guard let table = owner.tables[statement.base.name] else {
      throw .invalid("Base table '\(statement.base.name)' doesn't exist")
    }
    if table.isCounter { throw .invalid("Materialized views are not supported on counter tables") }
    try checkNotPersonal(table, context)
    let taken = context.cluster.schema.tables.flatMap { [$0] + $0.views }.map(\.id)
    let chosenID = definition.id.flatMap { UUID($0) }.flatMap { taken.contains($0) ? nil : $0 }
    var view = View(name: name, id: chosenID ?? context.newTableID)
    view.selected = try selectedColumns(of: statement, table)
    view.restrictions = try statement.restrictions.map { (given) throws(QueryFailure) in try restriction(given, table) }
    try setKey(of: &view, definition, table)
    view.options = try viewOptions(definition.properties, of: TableOptions()).applied(to: TableOptions())
    let change = SchemaChange(
      keyspace: keyspace, table: table.name, isConditional: definition.ifNotExists, .createView(view))
    let schema: Schema
    do throws(SchemaConflict) { schema = try context.cluster.applying(change).schema } catch {
      throw QueryFailure(error, of: change)
    }
    guard let created = schema.keyspaces[keyspace]?.views[name] else { return change }
    do throws(CQLFailure) { try Binder.checkRestrictions(of: created, source: context.source) } catch {
      throw QueryFailure(error)
    }
    return change
  }

  /// - Parameter properties: nil drops the view.
  static func change(
    view name: QualifiedName, ifExists: Bool, to properties: Properties?, _ context: Context
  ) throws(QueryFailure) -> SchemaChange {
    let keyspace = try keyspace(of: name, "ALTER", context)
    let view = context.cluster.schema.keyspaces[keyspace]?.views[name.name]
    var action = SchemaChange.Action.dropView(name.name)
    if let properties {
      action = .alterView(name.name, try viewOptions(properties, of: view?.options ?? TableOptions()))
    }
    return SchemaChange(keyspace: keyspace, table: view?.viewSource?.tableName ?? "", isConditional: ifExists, action)
  }

  private static func viewOptions(
    _ properties: Properties, of old: TableOptions
  ) throws(QueryFailure) -> TableOptionsChange {
    let change = try TableOptionCatalog.change(properties, of: old)
    guard (change.defaultTimeToLiveSeconds ?? 0) == 0 else {
      throw .invalid(
        "Cannot set default_time_to_live for a materialized view. Data in a materialized view always expire at the same"
          + " time than the corresponding data in the parent table.")
    }
    return change
  }

  private static func column(_ name: String, of table: Table) throws(QueryFailure) -> Column {
    guard let column = table.column(named: name) else {
      throw .invalid("Undefined column name \(CreateText.name(name)) in table \(table.keyspace).\(table.name)")
    }
    return column
  }

  /// Nil for all.
  private static func selectedColumns(
    of statement: CreateViewStatement, _ table: Table
  ) throws(QueryFailure) -> [String]? {
    var names: [String]?
    if case .items(let items) = statement.selection {
      names = try items.map { (item) throws(QueryFailure) in
        guard case .column(let name) = item.selector, item.alias == nil else {
          throw .invalid("Can only select columns by name when defining a materialized view")
        }
        return try column(name, of: table).name
      }
    }
    if let shared = table.statics.first(where: { names?.contains($0.name) ?? true }) {
      throw .invalid(
        "Cannot include static column '\(shared.name)' in materialized view '\(statement.definition.table.name)'")
    }
    return names.map { Set($0).sorted() }
  }

  private static func restriction(
    _ given: (relation: Relation, text: String), _ table: Table
  ) throws(QueryFailure) -> View.Restriction {
    switch given.relation {
    case .isNotNull(let name):
      return View.Restriction(column: try column(name, of: table).name, text: View.Restriction.notNull)
    case .comparison(let name, _, _), .membership(let name, _):
      guard try column(name, of: table).isKey else {
        throw .invalid(
          "Non-primary key columns can only be restricted with 'IS NOT NULL' (got: \(name) restricted illegally)")
      }
      return View.Restriction(column: name, text: given.text)
    default: throw .invalid("A materialized view can restrict only single columns (got \(given.relation))")
    }
  }

  private static func setKey(of view: inout View, _ definition: CreateTableStatement, _ table: Table)
    throws(QueryFailure)
  {
    var seen: Set<String> = []
    var types: [String: CQLType] = [:]
    for name in definition.partitionKey + definition.clusteringKey {
      guard seen.insert(name).inserted else {
        throw .invalid("Duplicate column '\(name)' in PRIMARY KEY clause for materialized view '\(view.name)'")
      }
      guard let column = table.column(named: name), view.selected?.contains(name) ?? true else {
        throw .invalid("Unknown column '\(name)' referenced in PRIMARY KEY for materialized view '\(view.name)'")
      }
      types[name] = column.type
    }
    try checkPrimaryKey(definition, types)
    let order = definition.clusteringOrder
    guard order.isEmpty || order.map(\.column) == definition.clusteringKey else {
      throw .invalid("Clustering key columns must exactly match columns in CLUSTERING ORDER BY directive")
    }
    view.partitionKey = definition.partitionKey
    view.clustering = definition.clusteringKey.enumerated().map { position, name in
      let isDescending = order.isEmpty ? table.column(named: name)?.isDescending : order[position].isDescending
      return View.Clustering(column: name, isDescending: isDescending ?? false)
    }
  }
}

extension QualifiedName {
  /// In this keyspace, unless it names one.
  func within(_ other: String?) -> QualifiedName { QualifiedName(keyspace: keyspace ?? other, name: name) }
}
