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
