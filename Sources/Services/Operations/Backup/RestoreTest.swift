// Checks the plan of a whole restore and some media, restores random slices of some tables into memory, and compares
// them with the running cluster.
//
// The cluster is read before and after the restored second. The backup must lack nothing of the first reading, and add
// nothing to the second. That holds whatever is written meanwhile, and whatever timestamps clients choose.

import Archive
import Base
import Data
import Metadata
import Restoring
import Sessions
import World

/// Loop-bound.
struct RestoreTest {
  private typealias Rows = [PartitionKey: Partition]

  private struct Slice {
    let table: Table
    let firstToken: Token
    /// Nil if it goes to the table's end.
    var end: ReadCursor?
    var before: Rows = [:]
    var restored: Rows = [:]

    var tokens: TokenRange { TokenRange(first: firstToken, last: end?.key.token ?? .max) }

    func add(_ partitions: [Partition], to rows: inout Rows) throws(DecodeError) {
      var parts: [PartitionKey: [Partition]] = [:]
      for var partition in partitions where partition.key.token >= firstToken {
        if let end, PartitionKey.precedes(end.key, partition.key) { continue }
        if partition.key == end?.key, let last = end?.clustering {
          partition.entries.removeAll { $0.kind == .row && last.lexicographicallyPrecedes($0.clustering) }
        }
        parts[partition.key, default: rows[partition.key].map { [$0] } ?? []].append(partition)
      }
      for (key, versions) in parts { rows[key] = try Partition.merged(versions) }
    }
  }

  private static let maxSlices = 8
  private static let sampledFiles = 8
  private static let sliceRows = 1000
  /// A slice is dropped if the backup has more, as it may of a queue that has been emptied since.
  private static let maxSliceBytes = 32 << 20
  private static let patience = Duration.seconds(60)

  let context: BackupContext
  let progress: BackupProgress
  let target: BackupTarget
  let shipper: LogShipper

  func run() async throws -> BackupResult {
    let entropy = context.world.entropy
    let readable = context.snapshot.schema.withoutTraces.tables.filter(context.hasReplicas)
    let tables = readable.map { (table: $0, lot: entropy.below(.max)) }.sorted { $0.lot < $1.lot }
    var result = try await compare(tables.map { ($0.table, Token(truncatingIfNeeded: entropy.below(.max))) })
    // A write that one node has logged may be on its way to the replicas still, so a difference must show twice.
    if !result.differing.isEmpty { result = try await compare(result.differing) }
    return result.report
  }

  private func compare(_ starts: [(Table, Token)]) async throws -> (report: BackupResult, differing: [(Table, Token)]) {
    progress.begin("Reading the cluster")
    var slices: [UInt32: Slice] = [:]
    for (table, token) in starts where slices.count < Self.maxSlices {
      slices[table.incarnation] = try await slice(of: table, from: token)
    }
    let before = context.snapshot.cluster
    let plan = try await plan(after: context.tables.nowSeconds + 1)
    try await checkWhole(plan, against: before)
    try await restore(&slices, by: plan)
    progress.begin("Comparing")
    var report = BackupResult(target: "\(target.address)", atMilliseconds: plan.seconds * 1000, tables: [], rows: 0)
    var differing: [(Table, Token)] = []
    for (_, slice) in slices.sorted(by: { $0.key < $1.key }) {
      guard let after = try await read(slice), let table = context.snapshot.schema.table(id: slice.table.id) else {
        continue
      }
      let name = "\(table.keyspace).\(table.name)"
      report.tables?.append(name)
      report.rows? += slice.before.values.reduce(0) { $0 + $1.liveRows(nowInSeconds: plan.seconds) }
      let lacking = try changes(merging: slice.before, into: slice.restored, table)
      let extra = try changes(merging: slice.restored, into: after, table)
      guard lacking + extra > 0 else { continue }
      differing.append((table, slice.firstToken))
      report.problems.append(
        "\(name): the backup lacks writes in \(lacking) partitions, and has writes that the cluster lacks in \(extra)")
    }
    return (report, differing)
  }

  /// - Returns: nil if the table is empty or gone.
  private func slice(of table: Table, from token: Token) async throws -> Slice? {
    for first in [token, Token.min] {
      let range = TokenRange(first: first, last: .max)
      guard let page = try await context.tables.read(table, range, after: nil, maxRows: Self.sliceRows) else { break }
      guard !page.partitions.isEmpty else { continue }
      var slice = Slice(table: table, firstToken: first, end: page.hasMore ? page.end(isReversed: false) : nil)
      var rows: Rows = [:]
      try slice.add(page.partitions, to: &rows)
      slice.before = rows
      return slice
    }
    return nil
  }

  private func plan(after seconds: Int64) async throws -> RestorePlan {
    guard try await shipper.waitUntilRestorable(seconds + 1, patience: Self.patience, progress) else {
      throw BackupFailure("continuous backup is behind, so it cannot be tested: see `marquee status`")
    }
    return try await RestorePoint().plan(from: target)
  }

  /// - Parameter before: the cluster's, from before the plan's second.
  private func checkWhole(_ plan: RestorePlan, against before: ClusterMetadata) async throws {
    progress.begin("Checking the plan")
    let after = context.snapshot.cluster
    for table in before.schema.withoutTraces.tables
    where after.schema.table(id: table.id)?.incarnation == table.incarnation {
      guard plan.definitions.schema.table(id: table.id)?.incarnation == table.incarnation else {
        throw BackupFailure("a restore would not have the rows of \(TableName(table))", isDamage: true)
      }
    }
    guard before.epoch != after.epoch || plan.definitions.encoded == after.definitions.encoded else {
      throw BackupFailure("a restore would have another schema or other roles than the cluster", isDamage: true)
    }
    try await ClusterDefinitions(plan.definitions).rehearse(context)
    try await plan.spotCheck(files: Self.sampledFiles) { [progress] in try await progress.count(bytes: $0) }
  }

  private func restore(_ slices: inout [UInt32: Slice], by plan: RestorePlan) async throws {
    progress.begin("Restoring the slices")
    let tables = slices.mapValues(\.table)
    let ranges = slices.mapValues(\.tokens)
    let steps = plan.steps(for: tables.sorted { $0.key < $1.key }.map(\.value)) { ranges[$0.incarnation] ?? .all }
    try await target.read(steps, of: tables) { mutations in
      progress.advance(to: Int(progress.done) + 1, of: steps.count)
      var bytes = 0
      for (incarnation, found) in Dictionary(grouping: mutations, by: \.incarnation) {
        let partitions = found.map(\.partition)
        bytes += partitions.reduce(0) { $0 + $1.byteCount }
        guard var slice = slices.removeValue(forKey: incarnation) else { continue }
        var rows = slice.restored
        try slice.add(partitions, to: &rows)
        slice.restored = rows
        if rows.values.reduce(0, { $0 + $1.byteCount }) <= Self.maxSliceBytes { slices[incarnation] = slice }
      }
      try await progress.count(bytes: bytes)
    }
  }

  /// - Returns: nil if the table is gone, or the slice has grown too much.
  private func read(_ slice: Slice) async throws -> Rows? {
    var rows: Rows = [:]
    var cursor: ReadCursor?
    var bytes = 0
    repeat {
      guard bytes <= Self.maxSliceBytes,
        let page = try await context.tables.read(slice.table, slice.tokens, after: cursor, maxRows: Self.sliceRows)
      else { return nil }
      try slice.add(page.partitions, to: &rows)
      bytes += page.partitions.reduce(0) { $0 + $1.byteCount }
      cursor = page.hasMore ? page.end(isReversed: false) : nil
      if let last = slice.end?.clustering, cursor?.key == slice.end?.key, let reached = cursor?.clustering,
        !reached.lexicographicallyPrecedes(last)
      {
        break
      }
    } while cursor != nil
    return rows
  }

  /// The number of partitions in which a reader would see a difference after the merge.
  private func changes(merging older: Rows, into newer: Rows, _ table: Table) throws(DecodeError) -> Int {
    var count = 0
    for (key, partition) in older {
      let known = newer[key] ?? Partition(key: key, entries: [])
      if try visible(Partition.merged([partition, known]), table) != visible(known, table) { count += 1 }
    }
    return count
  }

  private func visible(_ partition: Partition, _ table: Table) throws(DecodeError) -> [Entry] {
    let now = context.tables.nowSeconds
    var entries: [Entry] = []
    for entry in partition.entries where entry.kind == .row || entry.kind == .staticRow {
      var stored = try entry.row()
      table.hideDropped(in: &stored)
      let row = Row(
        liveness: stored.liveness?.isLive(nowInSeconds: now) == true ? stored.liveness : nil,
        cells: stored.cells.filter { $0.isLive(nowInSeconds: now) })
      if !row.isEmpty {
        entries.append(Entry(kind: entry.kind, clustering: entry.clustering, value: EntryCodec.encode(row)))
      }
    }
    return entries
  }
}
