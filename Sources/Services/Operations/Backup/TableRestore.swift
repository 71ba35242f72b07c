// Restores one table of a backup into a running cluster: as a new table, or merged into the table itself.

import Archive
import Base
import Data
import Metadata
import Restoring
import Sessions
import Web
import World

/// Loop-bound.
struct TableRestore {
  /// Several times what shipping takes.
  private static let patience = Duration.seconds(30)

  let work: SharedWork
  /// Nil unless the cluster's writes are being shipped to the target.
  let shipper: LogShipper?
  let source: TableName
  let destination: TableName
  let point: RestorePoint

  private var context: BackupContext { work.context }
  private var progress: BackupProgress { work.progress }
  private var target: BackupTarget { work.target }
  private var schema: Schema { context.snapshot.schema }

  /// Without a time, it takes the newest at which the table existed.
  func run(merges: Bool) async throws -> BackupResult {
    try checkDestination(merges: merges)
    let restorer = context.restorer(to: destination)
    let existing = schema.table(destination)
    let unfinished = RestoreMark(of: existing ?? restorer.unfinished)
    let resumed = unfinished?.isResumed(by: "\(source)", from: target, at: point) == true ? unfinished : nil
    guard existing == nil || resumed != nil || merges else {
      throw BackupFailure(
        "\(destination) exists, and a restore overwrites nothing: give a new name with --as"
          + (destination == source ? ", or add the old rows to it with --merge" : ""))
    }
    let found = try await findOnceShipped(resuming: resumed)
    var result = BackupResult(restoring: found.plan, from: target, tables: [destination])
    if let note = found.droppedNote {
      result.notes.append(note)
    } else if point.seconds == nil, shipper != nil, schema.table(id: found.table.id) == nil {
      result.notes.append("Continuous backup is behind: what was written to \(source) after that time is missing.")
    }
    result.notes += point.warnings(about: found.plan, isResumed: found.plan.seconds == resumed?.seconds)
    let erasures = try await erasures(after: found.plan.base)
    if ServiceTable.keyspaces.contains(source.keyspace) { result.report(erasures) }
    if let existing, resumed == nil {
      let merge = MergeCheck(try TableCopy(of: found.table, into: existing, in: schema))
      let isNewest = point.seconds == nil && !found.plan.isSuperseded
      if isNewest, !merge.wasEmptied, found.plan.seconds > found.plan.base.seconds {
        throw BackupFailure(
          "the newest state of \(destination) is the table itself: give --at a time before the rows were lost")
      }
      let ageSeconds = context.tables.nowSeconds - found.plan.base.beganSeconds
      result.notes += try merge.notes(from: "backup", ageSeconds: ageSeconds)
      try await write(found, into: existing, erasures, isResumable: false)
    } else {
      let mark = RestoreMark(source: "\(source)", target: target, plan: found.plan).comment
      result.notes += try await restorer.run(
        RestoreSource(found.table, of: found.keyspace, mark: mark, isResumable: true)
      ) {
        try await write(found, into: $0.destination, erasures, isResumable: true)
        return true
      }
    }
    context.host.log.info("a table was restored", ["table": "\(destination)", "at": timeText(found.plan.seconds)])
    return result
  }

  private func checkDestination(merges: Bool) throws {
    guard !context.host.isRestoring else { throw BackupFailure("the cluster is being restored: finish that first") }
    let keyspace = destination.keyspace
    guard source.keyspace != Schema.traces.name else { throw BackupFailure("a backup has no traces") }
    if merges || destination == source { try MergeCheck.check(source: source, destination: destination) }
    if let personal = context.personalTable(source), !personal.isOrHasCopy(keyspace: keyspace, name: destination.table)
    {
      throw BackupFailure(personal.copyNamingRule)
    }
  }

  /// Waits for the last seconds' writes if they are wanted: for a recent time, or for a table that was just emptied.
  private func findOnceShipped(resuming mark: RestoreMark?) async throws -> BackedUpTable {
    guard let shipper, mark == nil else { return try await find(resuming: mark) }
    let now = context.tables.nowSeconds
    if let seconds = point.seconds {
      if seconds <= now, shipper.base != nil {
        _ = try await shipper.waitUntilRestorable(seconds, patience: Self.patience, progress)
      }
      return try await find(resuming: nil)
    }
    let plan = try await point.plan(from: target)
    let shipped = plan.definitions.schema.table(source.keyspace, source.table)
    let live = schema.table(source.keyspace, source.table)
    if live == nil || live?.incarnation != shipped?.incarnation, plan.definitions.epoch < context.snapshot.epoch {
      _ = try await shipper.waitUntilRestorable(now + 1, patience: Self.patience, progress)
    }
    return try await find(resuming: nil)
  }

  private func find(resuming mark: RestoreMark?) async throws -> BackedUpTable {
    if let plan = try await mark?.plan(from: target), let found = try await BackedUpTable(source, in: plan) {
      return found
    }
    return try await point.table(source, from: target) { try await progress.count(bytes: 0) }
  }

  private func erasures(after base: BaseName) async throws -> [Erasure] {
    guard ServiceTable.keyspaces.contains(source.keyspace) else { return [] }
    let waiting = (try? await context.erasures.waiting(for: "\(target.address)", spawner: context.world.spawner)) ?? []
    return try await target.erasures(after: base) + waiting
  }

  /// Leaves out the rows of erased accounts and deleted profiles.
  private func write(_ found: BackedUpTable, into table: Table, _ erasures: [Erasure], isResumable: Bool) async throws {
    let definitions = ClusterMetadata(
      epoch: found.plan.definitions.epoch, schema: Schema(keyspaces: [source.keyspace: found.keyspace]),
      level: context.host.featureLevel)
    let destinations = RowDestinations(
      definitions: definitions, incarnations: [found.table.incarnation: table.incarnation],
      erased: Set(erasures.map(\.id)))
    try await RowRestore(work: work, plan: found.plan, destinations: destinations, isResumable: isResumable).run()
  }
}

extension BackupContext {
  /// The table with personal data of which this is the original or a copy.
  func personalTable(_ name: TableName) -> ServiceTable? {
    host.services.flatMap { type(of: $0).tables }.first {
      $0.isPersonal && $0.isOrHasCopy(keyspace: name.keyspace, name: name.table)
    }
  }

  func restorer(to name: TableName) -> TableRestorer {
    TableRestorer(to: name, personal: personalTable(name), tables: tables, entropy: world.entropy)
  }
}
