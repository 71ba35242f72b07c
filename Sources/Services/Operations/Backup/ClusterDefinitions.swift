// The schema changes of a whole restore. `verify` and `test` rehearse the same ones.

import Archive
import Data
import Metadata
import Restoring
import World

struct ClusterDefinitions: Sendable {
  private let schema: Schema
  private let roles: Roles
  private let serviceLevels: ServiceLevels

  init(_ source: ClusterMetadata) {
    schema = source.schema.withoutTraces
    roles = source.roles
    serviceLevels = source.serviceLevels
  }

  /// What comes before the rows. Indexes and views do, so that they are complete with them.
  /// - Parameter isPersonal: such a table gets none, because erasures do not reach them.
  func creation(_ start: SchemaScript, mark: String, isPersonal: (TableName) -> Bool = { _ in false })
    throws(RestoreRefusal) -> SchemaScript
  {
    var script = start
    try script.create(keyspaces: schema.keyspaces)
    for (name, keyspace) in schema.keyspaces.sorted(by: { $0.key < $1.key }) {
      for type in keyspace.sortedTypes { try script.add(.createType(type.fields), keyspace: name, table: type.name) }
    }
    for table in schema.tables {
      try script.create(TableName(table), like: table, id: table.id, mark: mark)
      if isPersonal(TableName(table)) { continue }
      let attachments = table.attachments
      for action in attachments.indexes.map(SchemaChange.Action.createIndex)
        + attachments.views.map({ .createView($0) })
      {
        try script.add(action, keyspace: table.keyspace, table: table.name)
      }
    }
    return script
  }

  func completion(_ start: SchemaScript) throws(RestoreRefusal) -> SchemaScript {
    var script = start
    try script.create(roles)
    try script.create(serviceLevels)
    for table in schema.tables {
      try script.set(graceSeconds: table.options.gcGraceSeconds, comment: table.options.comment, of: TableName(table))
    }
    return script
  }

  /// The created tables' incarnations, by those of their sources.
  func incarnations(in created: Schema) throws -> [UInt32: UInt32] {
    var incarnations: [UInt32: UInt32] = [:]
    for source in schema.tables {
      guard let table = created.table(TableName(source)), table.id == source.id else {
        throw BackupFailure("\(TableName(source)) was created or dropped during the restore: drop it, and try again")
      }
      incarnations[source.incarnation] = try TableCopy(of: source, into: table, in: created).destination.incarnation
    }
    return incarnations
  }

  /// Makes all changes on an empty cluster in memory.
  /// - Throws: damage, if a restore would fail at one.
  func rehearse(_ context: BackupContext) async throws {
    let empty = SchemaScript(.empty, members: context.snapshot.members)
    let failure: String? = try await context.world.workers.run { [self] in
      do {
        _ = try incarnations(in: completion(creation(empty, mark: SchemaScript.unfinished)).cluster.schema)
        return nil
      } catch { return "\(error)" }
    }
    if let failure { throw BackupFailure(failure, isDamage: true) }
  }
}
