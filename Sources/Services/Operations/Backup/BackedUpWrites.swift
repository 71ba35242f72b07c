// Shows the services what a backup has from after the restored second.

import Archive
import Base
import Data
import Web

/// Loop-bound.
final class BackedUpWrites: LaterWrites {
  private static let pageRows = 5000

  private let work: SharedWork
  private let plan: RestorePlan
  private let values: LaterValues
  private var skippedDefinitions: Set<String> = []
  private var knownErasures: [Erasure]?

  init(after plan: RestorePlan, work: SharedWork) {
    self.plan = plan
    self.work = work
    values = LaterValues(in: work.target, history: plan.base.history, since: plan.seconds) {
      try await work.progress.count(bytes: 0)
    }
  }

  var notes: [String] {
    let skipped = values.skippedKeys.union(skippedDefinitions)
    guard let example = skipped.min() else { return [] }
    return [
      "Later changes, such as cancellations, take-downs and new passwords, may have been missed. Objects that could"
        + " not be read: \(skipped.count), such as \(example)."
    ]
  }

  /// Says how far the target reaches. Call it before reading, since the original may still add to the target.
  func reachNote() async throws -> String {
    let bases = try await work.target.bases().filter { $0.history >= plan.base.history }
    let reach = try await work.target.windows(of: bases).map(\.seconds.upperBound).reduce(plan.seconds, max)
    return "The target knows of revocations up to \(timeText(reach)). Repeat any later ones yourself: take-downs,"
      + " removals of staff and CQL roles, sign-outs, password changes and lowered maturity levels. Viewers who"
      + " unsubscribed later get news again."
  }

  func definitionChanges() async throws -> [LaterDefinitions.Change] {
    let later = try await LaterDefinitions(in: work.target, after: plan)
    skippedDefinitions = later.skippedKeys
    return later.changes
  }

  func eachValue(of wanted: AccountColumn, _ visit: (UUID, String) async throws -> Void) async throws {
    try await read(wanted.table, columns: [wanted.name], clustering: wanted.clustering, isForRevocations: false) {
      if let account = $0.keyUUID(0), let text = $0.text(wanted.name) { try await visit(account, text) }
    }
  }

  func eachRow(
    of table: ServiceTable, columns: [String], clustering: [String], _ visit: (LaterRow) async throws -> Void
  ) async throws {
    let restored = work.context.snapshot.schema.table(table.keyspace, table.name)
    guard let restored, restored.clustering.map(\.name) == ["profile_id"] else {
      return try await readRevocations(table, columns: columns, clustering: clustering, visit)
    }
    // Each row is a profile's, whose deletion is an erasure. A tombstone without one may be an accident to undo.
    try await readRevocations(table, columns: columns, clustering: clustering) {
      if $0.state != .deleted { try await visit($0) }
    }
    try await eachDeletedProfile(in: restored, visit)
  }

  /// Those that the target lists, and those that its later writes show waiting to be listed.
  func erasures() async throws -> [Erasure] {
    if let knownErasures { return knownErasures }
    var found = try await work.target.erasures(after: plan.base)
    try await readRevocations(ErasureOutbox.tables[1], columns: ["kind", "erased_at"], clustering: []) { row in
      guard let id = row.keyUUID(1), let kind = row.text("kind").flatMap(Erasure.Kind.init),
        let milliseconds = row.milliseconds("erased_at")
      else { return }
      found.append(Erasure(kind: kind, id: id, seconds: milliseconds / 1000))
    }
    knownErasures = found
    return found
  }

  /// An erasure does not name its profile's account, so the restored table is searched.
  private func eachDeletedProfile(in table: Table, _ visit: (LaterRow) async throws -> Void) async throws {
    let ids = Set(try await erasures().filter { $0.kind == .profile }.map(\.id.bytes))
    guard !ids.isEmpty else { return }
    var cursor: ReadCursor?
    repeat {
      guard let page = try await work.context.read(table, .all, after: cursor, maxRows: Self.pageRows) else { return }
      for partition in page.partitions {
        for entry in partition.entries where entry.kind == .row {
          let id = try ClusteringCodec.decode(entry.clustering, columns: table.clustering)
          guard id.contains(where: ids.contains), try entry.row().isLive(nowInSeconds: 0) else { continue }
          let account = try PartitionKeyCodec.decode(partition.key.bytes, columns: table.partitionKey.count)
          try await visit(LaterRow(key: account + id, state: .deleted))
        }
      }
      try await work.progress.count(bytes: 0)
      cursor = page.hasMore ? page.end(isReversed: false) : nil
    } while cursor != nil
  }

  private func readRevocations(
    _ table: ServiceTable, columns: [String], clustering: [String], _ visit: (LaterRow) async throws -> Void
  ) async throws {
    try await read(table, columns: columns, clustering: clustering, isForRevocations: true, visit)
  }

  private func read(
    _ wanted: ServiceTable, columns: [String], clustering: [String], isForRevocations: Bool,
    _ visit: (LaterRow) async throws -> Void
  ) async throws {
    guard let table = plan.definitions.schema.table(wanted.keyspace, wanted.name) else { return }
    var selection = try LaterValues.Selection(columns, of: table, clustering: clustering.map { Array($0.utf8) })
    if isForRevocations, let restored = work.context.snapshot.schema.table(id: table.id) {
      selection.includesNewerHistories = true
      selection.restoredRows = { [work] range, cursor in
        try await work.progress.count(bytes: 0)
        return try await work.context.read(restored, range, after: cursor, maxRows: Self.pageRows)
      }
    }
    work.progress.begin("Reading later writes")
    try await values.read(selection) { key, newest in
      try await visit(LaterRow(key, newest, of: table))
      try await work.progress.count(bytes: 0)
    }
  }
}

extension LaterRow {
  fileprivate init(_ key: RowKey, _ newest: NewestRow, of table: Table) throws {
    var row = newest.row
    var state = State.written
    if let deletion = newest.deletion {
      let visible = row.hidden(by: deletion)
      state = visible.isLive(nowInSeconds: 0) ? .recreated : .deleted
      if state == .recreated { row = visible }
    }
    var values: [String: [[UInt8]]] = [:]
    for column in table.columns {
      let found = row.cells.filter { $0.column == column.id && !$0.isTombstone }.compactMap { $0.path ?? $0.value }
      if !found.isEmpty { values[column.name] = found }
    }
    let partition = try PartitionKeyCodec.decode(key.partition.bytes, columns: table.partitionKey.count)
    let clustering = try key.clustering.map { try ClusteringCodec.decode($0, columns: table.clustering) }
    self.init(key: partition + (clustering ?? []), state: state, values: values)
  }
}
