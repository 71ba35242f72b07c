// ALTER TABLE (AlterTableStatement.java): columns come, go and are renamed, options change. Nothing that is stored is
// touched: cells name columns by ids, and readers pass over those of columns that were dropped after they were written.

import CQL
import Data
import Sessions

extension SchemaPlan {
  static func alter(_ statement: AlterTableStatement, _ context: Context) throws(QueryFailure) -> SchemaChange? {
    let keyspace = try keyspace(of: statement.table, "ALTER", context)
    guard context.cluster.schema.keyspaces[keyspace]?.views[statement.table.name] == nil else {
      throw .invalid("Cannot use ALTER TABLE on a materialized view; use ALTER MATERIALIZED VIEW instead")
    }
    let beginning = SchemaChange(
      keyspace: keyspace, table: statement.table.name, isConditional: statement.ifExists,
      .alterTable(.addColumns([], ifNotExists: false)))
    return try complete(beginning, context.cluster) { (change) throws(QueryFailure) in
      switch statement.change {
      case .add(let definitions, let ifNotExists):
        var columns: [Column] = []
        // Those before a fault, too.
        defer { change.action = .alterTable(.addColumns(columns, ifNotExists: ifNotExists)) }
        for definition in definitions { columns.append(try column(definition, context.types(of: keyspace))) }
        change.masks = try masks(definitions, of: columns, change, context)
      case .drop(let names, let timestamp, let ifExists):
        change.action = .alterTable(
          .dropColumns(names, timestampMicroseconds: timestamp ?? context.nowMicroseconds, ifExists: ifExists))
      case .rename(let renames, let ifExists):
        let renames = renames.map { TableAlteration.Rename(from: $0.from, to: $0.to) }
        change.action = .alterTable(.renameColumns(renames, ifExists: ifExists))
      case .properties(let properties):
        let old = context.cluster.schema.table(keyspace, statement.table.name)?.options ?? TableOptions()
        change.action = .alterTable(.setOptions(try TableOptionCatalog.change(properties, of: old)))
      case .alterType: throw .invalid("Altering column types is no longer supported")
      case .dropCompactStorage: throw .invalid("Cannot DROP COMPACT STORAGE on table without COMPACT STORAGE")
      case .mask(let name, let definition, let ifExists):
        let column = context.cluster.schema.table(keyspace, change.table)?.column(named: name)
        if let column, let definition { change.masks[name] = try mask(definition, of: column, change, context) }
        change.action = .alterTable(.setMask(column: name, ifExists: ifExists))
      }
    }
  }

  private static func column(_ definition: ColumnDefinition, _ scope: TypeScope) throws(QueryFailure) -> Column {
    let type = try type(definition.type, in: scope)
    if type.hasNestedCells { throw .nestedCells(" for column \(definition.name)") }
    return Column(name: definition.name, type: type, kind: definition.isStatic ? .static : .regular, id: 0)
  }
}
