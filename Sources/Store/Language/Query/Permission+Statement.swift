// Which permissions a statement needs, as in Cassandra (the `authorize` of each class in cql3/statements). USE and
// DESCRIBE, which Cassandra lets everybody do, ask too: whoever answers can say yes.

import Access
import CQL
import Data

extension Permission {
  /// One for each statement that runs: a batch has as many as members.
  static func needed(by body: BoundStatement.Body, _ schema: Schema) -> [Permission] {
    switch body {
    case .select(let select): [Permission(.select, Resource(select.table))]
    case .modification(let modification): needed(by: modification)
    case .batch(let batch): batch.members.flatMap(needed)
    case .use(let keyspace): [Permission(.describe, .keyspace(keyspace))]
    case .truncate(let table): [Permission(.modify, Resource(table))]
    case .schemaChange(let statement, let keyspace): [needed(by: statement, keyspace: keyspace ?? "", schema)]
    case .describe: [Permission(.describe, .allKeyspaces)]
    // What it takes depends on whose role it is about (`RoleRules`).
    case .role: []
    }
  }

  /// A condition tells what is there.
  private static func needed(by modification: BoundModification) -> [Permission] {
    let table = Resource(modification.table)
    guard !modification.condition.isNone else { return [Permission(.modify, table)] }
    let actions: [Action] =
      modification.table.attachments.masks.isEmpty ? [.modify, .select] : [.modify, .select, .unmask]
    return actions.map { Permission($0, table) }
  }

  /// - Parameter keyspace: of names that are not qualified.
  private static func needed(by statement: Statement, keyspace: String, _ schema: Schema) -> Permission {
    func table(_ name: QualifiedName) -> Resource { .table(keyspace: name.keyspace ?? keyspace, name: name.name) }
    switch statement {
    case .createKeyspace: return Permission(.create, .allKeyspaces)
    case .alterKeyspace(let alter): return Permission(.alter, .keyspace(alter.name))
    case .dropKeyspace(let drop): return Permission(.drop, .keyspace(drop.name))
    case .createTable(let create): return Permission(.create, .allTables(keyspace: create.table.keyspace ?? keyspace))
    case .alterTable(let alter): return Permission(.alter, table(alter.table))
    case .dropTable(let drop): return Permission(.drop, table(drop.table))
    case .type(let type):
      return Permission(type.change.permission, .allTables(keyspace: type.name.keyspace ?? keyspace))
    case .createIndex(let create): return Permission(.alter, table(create.table))
    case .createView(let create): return Permission(.alter, table(create.base.within(create.definition.table.keyspace)))
    case .dropIndex(let name, _):
      let owner = schema.keyspaces[name.keyspace ?? keyspace]?.table(withIndex: name.name)
      return Permission(.alter, owner.map(Resource.init) ?? table(name))
    case .alterView(let name, _, _), .dropView(let name, _):
      let view = schema.keyspaces[name.keyspace ?? keyspace]?.views[name.name]
      return Permission(.alter, view.map(Resource.init) ?? table(name))
    case .dropRoutine: return Permission(.describe, .allKeyspaces)
    case .select, .insert, .update, .delete, .batch, .use, .truncate, .describe, .role, .unsupported:
      preconditionFailure("no change of the schema: \(statement)")
    }
  }
}

extension Resource {
  /// A materialized view has the permissions of its table.
  init(_ table: Table) { self = .table(keyspace: table.keyspace, name: table.viewSource?.tableName ?? table.name) }
}

extension TypeStatement.Change {
  var permission: Action {
    switch self {
    case .create: .create
    case .add, .rename, .alterField: .alter
    case .drop: .drop
    }
  }
}
