// Restores a whole backup into an empty cluster. A keyspace of its own marks the restore as unfinished: it holds back
// the services, and lets any node resume. Every step can be repeated.

import Archive
import Base
import Data
import Metadata
import Query
import Web
import World

/// Loop-bound.
struct ClusterRestore {
  private static let source = "cluster"
  private static let markTable = "plan"

  let context: BackupContext
  let progress: BackupProgress
  let target: BackupTarget

  /// - Parameter seconds: nil for the newest.
  func run(at seconds: Int64?) async throws -> BackupResult {
    let plan = try await begin(at: seconds)
    let mark = RestoreMark(source: Self.source, target: target, plan: plan)
    let schema = plan.definitions.schema
    var result = BackupResult(target: "\(target.address)", atMilliseconds: plan.seconds * 1000)
    result.tables = schema.tables.map { "\($0.keyspace).\($0.name)" }
    progress.begin("Creating tables")
    result.notes = try await context.create(keyspaces: schema.keyspaces) + (seconds == nil ? plan.gapWarnings : [])
    for (name, keyspace) in schema.keyspaces.sorted(by: { $0.key < $1.key }) {
      for type in keyspace.sortedTypes { try await context.ensure(SchemaChange(creating: type, in: name)) }
    }
    var destinations: [RowRestore.Destination] = []
    for table in schema.tables {
      progress.advance(to: destinations.count, of: result.tables?.count ?? 0)
      let copy = TableCopy(of: table)
      try await context.ensure(
        copy.creation(keyspace: table.keyspace, name: table.name, id: table.id, comment: mark.comment))
      let created = try context.table(table.keyspace, table.name)
      guard created.id == table.id else {
        throw BackupFailure("\(table.keyspace).\(table.name) was created during the restore: drop it, and try again")
      }
      destinations.append(RowRestore.Destination(copy: copy, table: created))
    }
    try await RowRestore(context: context, progress: progress, plan: plan, destinations: destinations).run()
    if context.hasServiceTables { try await finishServices(plan, &result) }
    progress.begin("Finishing")
    try await restore(plan.definitions.roles)
    for destination in destinations {
      let table = destination.table
      for change in destination.copy.attachmentCreations(keyspace: table.keyspace, name: table.name) {
        try await context.ensure(change)
      }
      try await context.tables.change(destination.copy.completion(keyspace: table.keyspace, name: table.name))
    }
    try await context.ensure(SchemaChange(keyspace: StoredTables.restoreKeyspace, .dropKeyspace))
    context.host.log.info("the cluster was restored", ["from": "\(target.address)", "at": timeText(plan.seconds)])
    return result
  }

  private func begin(at seconds: Int64?) async throws -> RestorePlan {
    let keyspace = StoredTables.restoreKeyspace
    if let mark = RestoreMark(of: context.snapshot.schema.table(keyspace, Self.markTable)) {
      let startOver = "To start over, empty the nodes' data directories"
      guard mark.isResumed(by: Self.source, from: target, at: seconds) else {
        throw BackupFailure(
          "a restore to \(timeText(mark.seconds)) is unfinished: run it again with the same target. \(startOver)")
      }
      guard let plan = try await mark.plan(from: target) else {
        throw BackupFailure("the backup of the unfinished restore is no longer in \(target.address). \(startOver)")
      }
      return plan
    }
    try checkEmpty()
    let plan = try await context.plan(from: target, at: seconds)
    try checkEmpty()
    var options = TableOptions()
    options.comment = RestoreMark(source: Self.source, target: target, plan: plan).comment
    let columns = [Column(name: "id", type: .text, kind: .partitionKey, id: 0)]
    try await context.ensure(SchemaChange(keyspace: keyspace, .createKeyspace(.simple(1), durableWrites: true)))
    // A new cluster's level is settled by its first change.
    do { try context.checkLevel() } catch {
      try await context.ensure(SchemaChange(keyspace: keyspace, .dropKeyspace))
      throw error
    }
    // Of two restores that begin at once, one fails here.
    let creation = SchemaChange.Action.createTable(id: context.world.entropy.uuid(), columns: columns, options: options)
    try await context.tables.change(SchemaChange(keyspace: keyspace, table: Self.markTable, creation))
    return plan
  }

  private func checkEmpty() throws(BackupFailure) {
    let cluster = context.snapshot.cluster
    let names = cluster.schema.keyspaces.keys.filter { $0 != StoredTables.restoreKeyspace }.sorted()
    guard names.isEmpty, cluster.roles.byName.isEmpty else {
      let found = names.isEmpty ? "CQL roles" : "keyspaces (\(names.prefix(5).joined(separator: ", ")))"
      throw BackupFailure(
        "this cluster has \(found), and a restore overwrites nothing. Restore into a new cluster before"
          + " `marquee schema apply`, or restore one table with --table")
    }
  }

  private func finishServices(_ plan: RestorePlan, _ result: inout BackupResult) async throws {
    progress.begin("Restoring media")
    let restore = Restore(seconds: plan.seconds, files: TargetFiles(context, target: target, progress: progress))
    for service in context.host.services { try await service.finish(restore) }
    let erasures = try await target.erasures(after: plan.base)
    let accounts = erasures.filter { $0.kind == .account }
    progress.begin("Repeating erasures")
    for (index, erasure) in accounts.enumerated() {
      progress.advance(to: index, of: accounts.count)
      for service in context.host.services { try await service.eraseAgain(account: erasure.id) }
      try await progress.count(bytes: 0)
    }
    result.report(erasures)
    try await context.erasures.register(target.address)
    let targets = try await context.erasures.targets().joined(separator: ", ")
    result.notes += restore.notes
    result.notes.append(
      "This cluster adds its erasures to: \(targets). If it is only a copy, run `marquee backup forget` for each.")
  }

  private func restore(_ roles: Roles) async throws {
    let sorted = roles.byName.sorted { $0.key < $1.key }
    func apply(_ change: RoleChange) async throws {
      try await context.ensure(SchemaChange(keyspace: "", .role(change)))
    }
    // Superusers come first: the built-in administrator is reset while there is none.
    for (name, role) in sorted.filter(\.value.isSuperuser) + sorted.filter({ !$0.value.isSuperuser }) {
      let options = RoleChange.Options(isSuperuser: role.isSuperuser, canLogIn: role.canLogIn, password: role.password)
      try await apply(.create(name, options))
      if name == Roles.firstAdministrator { try await apply(.alter(name, options)) }
    }
    for (name, role) in sorted {
      for (resource, permissions) in role.permissions.sorted(by: { $0.key < $1.key }) {
        try await apply(.grant(RoleGrant(role: name, resource: resource, permissions: permissions)))
      }
      for other in role.memberships.sorted()
      where !context.snapshot.cluster.roles.effectiveRoles(of: name).contains(other) {
        try await apply(.join(member: name, role: other))
      }
    }
    if !sorted.isEmpty, roles[Roles.firstAdministrator] == nil { try await apply(.drop(Roles.firstAdministrator)) }
  }
}
