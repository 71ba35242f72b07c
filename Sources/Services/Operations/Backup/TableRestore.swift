// Restores one table into a running cluster. A new table is filled under a temporary name, so clients never see a part
// of it. A merge writes the old rows with their old write times, so it overwrites nothing newer.

import Archive
import Base
import Codec
import Data
import Metadata
import Query
import Web
import World

struct TableName: Equatable, CustomStringConvertible {
  let keyspace: String
  let table: String

  var description: String { "\(keyspace).\(table)" }
}

/// Loop-bound.
struct TableRestore {
  private struct Found {
    let plan: RestorePlan
    let table: Table
    let keyspace: Keyspace
  }

  /// Several times what shipping takes.
  private static let patience = Duration.seconds(30)

  let context: BackupContext
  let progress: BackupProgress
  let target: BackupTarget
  /// Nil unless the cluster's writes are being shipped to the target.
  let shipper: LogShipper?
  let source: TableName
  let destination: TableName

  private var schema: Schema { context.snapshot.schema }

  /// The table with personal data of which the source is the original or a copy.
  private var personal: ServiceTable? {
    context.host.services.flatMap { type(of: $0).tables }.first {
      $0.isPersonal && $0.isOrHasCopy(keyspace: source.keyspace, name: source.table)
    }
  }

  /// Erasures reach a copy of personal data while it is filled, too.
  private var temporaryName: String {
    let name = "restoring_\(XXH3.hash(Array(destination.table.utf8)) >> 32)"
    return personal.map { "\($0.copyName)_\(name)" } ?? name
  }

  /// - Parameter seconds: nil for the newest at which the table existed.
  func run(at seconds: Int64?, merges: Bool) async throws -> BackupResult {
    try checkDestination(merges: merges)
    let existing = schema.table(destination.keyspace, destination.table)
    let unfinished = RestoreMark(of: existing ?? schema.table(destination.keyspace, temporaryName))
    let resumed = unfinished?.isResumed(by: "\(source)", from: target, at: seconds) == true ? unfinished : nil
    guard existing == nil || resumed != nil || merges else {
      throw BackupFailure(
        "\(destination) exists, and a restore overwrites nothing: give a new name with --as, or add the old rows to it"
          + " with --merge")
    }
    let found = try await findOnceShipped(at: seconds, resuming: resumed)
    var result = BackupResult(
      target: "\(target.address)", atMilliseconds: found.plan.seconds * 1000, tables: ["\(destination)"])
    if found.plan.definitions.schema.table(id: found.table.id) == nil {
      result.notes.append("\(source) had been dropped by then. It has the rows that it had when it was dropped.")
    } else if seconds == nil, shipper != nil, schema.table(id: found.table.id) == nil {
      result.notes.append("Continuous backup is behind: what was written to \(source) after that time is missing.")
    }
    if seconds == nil { result.notes += found.plan.gapWarnings }
    let erasures = try await erasures(after: found.plan.base)
    if ServiceTable.keyspaces.contains(source.keyspace) { result.report(erasures) }
    if let existing, resumed == nil {
      try await merge(found, into: existing, erasures, isNewest: seconds == nil)
    } else {
      if schema.keyspaces[destination.keyspace] == nil {
        let notes = try await context.create(keyspaces: [destination.keyspace: found.keyspace])
        result.notes += ["Keyspace \(destination.keyspace) was created."] + notes
      }
      let copy = TableCopy(of: found.table)
      if existing == nil { try await create(copy, from: found.plan, erasures) }
      try await context.tables.change(copy.completion(keyspace: destination.keyspace, name: destination.table))
    }
    context.host.log.info("a table was restored", ["table": "\(destination)", "at": timeText(found.plan.seconds)])
    return result
  }

  private func checkDestination(merges: Bool) throws(BackupFailure) {
    // A cluster that has never been changed has no level yet.
    if context.snapshot.schema.hasTables { try context.checkLevel() }
    guard !context.host.isRestoring else { throw BackupFailure("the cluster is being restored: finish that first") }
    let keyspace = destination.keyspace
    guard keyspace != "system", !keyspace.hasPrefix("system_"), keyspace != StoredTables.restoreKeyspace else {
      throw BackupFailure("keyspace \(keyspace) is reserved: choose another")
    }
    guard !merges || destination == source else {
      throw BackupFailure(
        "the deletions of \(source) would remove rows of \(destination): give --as or --merge, not both")
    }
    if let personal, !personal.isOrHasCopy(keyspace: keyspace, name: destination.table) {
      throw BackupFailure(personal.copyNamingRule)
    }
    let isStrong = ServiceTable.keyspaces.contains(keyspace) && keyspace != ServiceTable.mainKeyspace
    guard !isStrong || destination != source else {
      throw BackupFailure(
        "old rows in \(destination) could repeat a payment or revive a session: restore it under a new name with --as,"
          + " or restore the whole cluster")
    }
  }

  private func merge(_ found: Found, into table: Table, _ erasures: [Erasure], isNewest: Bool) async throws {
    if isNewest, found.table.incarnation == table.incarnation, found.plan.seconds > found.plan.base.seconds {
      throw BackupFailure(
        "the newest state of \(source) is the table itself: give --at a time before the rows were lost")
    }
    guard let copy = TableCopy(of: found.table, into: table) else {
      throw BackupFailure(
        "\(destination) has another primary key or lacks columns of the backup: restore under a new name with --as")
    }
    try await write(copy, from: found.plan, into: table, erasures)
  }

  /// Waits for the last seconds' writes if they are wanted: for a recent time, or for a table that was just dropped.
  private func findOnceShipped(at seconds: Int64?, resuming mark: RestoreMark?) async throws -> Found {
    guard let shipper, mark == nil else { return try await find(at: seconds, resuming: mark) }
    let now = context.tables.nowSeconds
    if let seconds {
      if seconds <= now, shipper.base != nil {
        _ = try await shipper.waitUntilRestorable(seconds, patience: Self.patience, progress)
      }
      return try await find(at: seconds, resuming: nil)
    }
    let plan = try await context.plan(from: target, at: nil)
    let shipped = plan.definitions.schema.table(source.keyspace, source.table)
    let live = schema.table(source.keyspace, source.table)
    if live == nil || live?.id != shipped?.id, plan.definitions.epoch < context.snapshot.epoch {
      _ = try await shipper.waitUntilRestorable(now + 1, patience: Self.patience, progress)
    }
    return try await find(at: nil, resuming: nil)
  }

  private func find(at seconds: Int64?, resuming mark: RestoreMark?) async throws -> Found {
    if let plan = try await mark?.plan(from: target), let found = try await lastTable(in: plan) { return found }
    let plan = try await context.plan(from: target, at: seconds)
    if let seconds {
      guard let keyspace = plan.definitions.schema.keyspaces[source.keyspace], let table = keyspace.tables[source.table]
      else {
        throw BackupFailure(
          "\(source) did not exist at \(timeText(seconds)): check the name, or leave out --at for its last state")
      }
      return Found(plan: plan, table: table, keyspace: keyspace)
    }
    if let found = try await lastTable(in: plan) { return found }
    let bases = try await target.bases()
    for (base, next) in zip(bases, bases.dropFirst()).reversed() {
      var plan = try await RestorePlan(of: target, base: base, seconds: next.seconds)
      if plan == nil { plan = try await RestorePlan(of: target, base: base, seconds: nil) }
      if let plan, let found = try await lastTable(in: plan) { return found }
      try await progress.count(bytes: 0)
    }
    throw BackupFailure("no backup in \(target.address) has a table \(source): check the name")
  }

  private func lastTable(in plan: RestorePlan) async throws -> Found? {
    try await plan.lastTable(source.keyspace, source.table).map { Found(plan: plan, table: $0, keyspace: $1) }
  }

  private func erasures(after base: BaseName) async throws -> [Erasure] {
    guard ServiceTable.keyspaces.contains(source.keyspace) else { return [] }
    let waiting = (try? await context.erasures.waiting(for: "\(target.address)")) ?? []
    return try await target.erasures(after: base) + waiting
  }

  private func create(_ copy: TableCopy, from plan: RestorePlan, _ erasures: [Erasure]) async throws {
    let keyspace = destination.keyspace
    let mark = RestoreMark(source: "\(source)", target: target, plan: plan)
    if let earlier = RestoreMark(of: schema.table(keyspace, temporaryName)), earlier != mark {
      try await context.ensure(SchemaChange(keyspace: keyspace, table: temporaryName, .dropTable))
    }
    let id = context.world.entropy.uuid()
    for change in copy.typeCreations(keyspace: keyspace) { try await context.ensure(change) }
    try await context.ensure(copy.creation(keyspace: keyspace, name: temporaryName, id: id, comment: mark.comment))
    let table = try context.table(keyspace, temporaryName)
    guard RestoreMark(of: table) == mark else {
      throw BackupFailure("\(keyspace).\(temporaryName) belongs to something else: give another name with --as")
    }
    try await write(copy, from: plan, into: table, erasures)
    if let rival = schema.table(keyspace, destination.table) {
      guard rival.id != table.id else { return }
      try await context.ensure(SchemaChange(keyspace: keyspace, table: temporaryName, .dropTable))
      throw BackupFailure("\(destination) was created during the restore: give another name with --as")
    }
    try await context.tables.change(
      SchemaChange(keyspace: keyspace, table: temporaryName, .renameTable(id: table.id, to: destination.table)))
    for change in copy.attachmentCreations(keyspace: keyspace, name: destination.table) {
      try await context.ensure(change)
    }
  }

  /// Leaves out the partitions of erased accounts and deleted profiles.
  private func write(_ copy: TableCopy, from plan: RestorePlan, into table: Table, _ erasures: [Erasure]) async throws {
    let erased = Set(erasures.map(\.id))
    var rows = RowRestore(
      context: context, progress: progress, plan: plan, destinations: [RowRestore.Destination(copy: copy, table: table)]
    )
    if !erased.isEmpty {
      rows.isOmitted = { key in
        let parts = (try? PartitionKeyCodec.decode(key.bytes, columns: table.partitionKey.count)) ?? []
        return parts.compactMap(UUID.init(bytes:)).contains(where: erased.contains)
      }
    }
    try await rows.run()
  }
}
