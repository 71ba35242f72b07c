// Rows that are written once and deleted in every way there is, in a table without grace, so that repair and purging go
// on all the time. The writes are plain, logged batches and lightweight transactions: each can arrive late.

import Base
import Checkers
import Data
import Frames
import Ring

final class PurgeWorkload: Workload {
  static let name = WorkloadRunner.purgeWorkload
  /// The swarm chooses it by itself, since it needs longer runs.
  static let oneRunIn = 0

  /// Partitions below this have many rows. Each of the others has one.
  private static let widePartitions: Int32 = 4
  /// A deletion follows its write by more than the nodes' clocks differ.
  private static let minAgeNanoseconds: Int64 = 100_000_000

  private unowned let runner: WorkloadRunner
  private let table: String
  private var history = PurgeHistory()
  private var lastNumber = widePartitions
  /// The partitions that a lightweight transaction has written.
  private var decided: [Int32] = []
  /// An overwrite that expires makes a row visible, so it must be the only deletion of its row that is under way.
  private var touched: Set<CellKey> = []
  private var overwriting: Set<CellKey> = []

  init(_ runner: WorkloadRunner) {
    self.runner = runner
    table = "\(runner.options.keyspace).\(Self.name)"
  }

  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] { [(Self.name, history.deletedCount)] }
  func suffered(_ damage: Damage, at time: Int64) { history.suffered(damage, at: time) }

  var partitions: [WorkloadPartition] {
    Set(history.keys.map(\.partition)).sorted().map { WorkloadPartition(table: Self.name, key: Values.int($0)) }
  }

  func setUp(_ client: WorkloadClient) async -> Bool {
    await client.make(["CREATE TABLE \(table) (p int, c int, v text, PRIMARY KEY (p, c)) WITH gc_grace_seconds = 0"])
  }

  func step(_ client: WorkloadClient) async {
    switch runner.random.below(100) {
    case ..<25: await insert(client)
    case ..<30: await insertBatch(client)
    case ..<40: await insertConditionally(client)
    case ..<72: await delete(client)
    case ..<85: if !decided.isEmpty { await read(decided[runner.random.below(decided.count)], .serial, client) }
    case ..<98: await read(Int32(runner.random.below(Int(Self.widePartitions))), .quorum, client)
    default: await read(nil, .quorum, client)
    }
  }

  // MARK: Writing

  private func newKey(isWide: Bool) -> CellKey {
    lastNumber += 1
    return CellKey(isWide ? lastNumber % Self.widePartitions : lastNumber, lastNumber)
  }

  private func insertion(_ key: CellKey) -> String {
    "INSERT INTO \(table) (p, c, v) VALUES (\(key.partition), \(key.element), 'the row numbered \(key.element)')"
  }

  /// - Returns: nil unless it was acknowledged.
  private func write(_ statement: String, _ client: WorkloadClient) async -> Span? {
    let request = Request.query(statement, QueryParameters(consistency: Consistency.quorum.rawValue))
    guard let answer = await client.attempt(request, level: .quorum, node: client.anyNode) else { return nil }
    runner.counters.acknowledgedWrites += 1
    return answer.span
  }

  private func insert(_ client: WorkloadClient) async {
    let key = newKey(isWide: !runner.random.oneIn(4))
    if let span = await write(insertion(key), client) { history.written(key, span) }
  }

  private func insertBatch(_ client: WorkloadClient) async {
    let keys = [newKey(isWide: true), newKey(isWide: true)]
    let statement = "BEGIN BATCH \(keys.map(insertion).joined(separator: "; ")); APPLY BATCH"
    guard let span = await write(statement, client) else { return }
    for key in keys { history.written(key, span) }
  }

  private func insertConditionally(_ client: WorkloadClient) async {
    let key = newKey(isWide: false)
    guard let answer = await client.decide(insertion(key) + " IF NOT EXISTS", [], level: .quorum) else { return }
    guard answer.isApplied else { return runner.fail("\(key) exists, and nobody wrote it") }
    history.written(key, answer.span)
    decided.append(key.partition)
  }

  private func delete(_ client: WorkloadClient) async {
    let now = runner.world.clock.now.nanoseconds
    let candidates = history.undeleted(writtenBefore: now - Self.minAgeNanoseconds).filter { !overwriting.contains($0) }
    guard !candidates.isEmpty else { return }
    // Mostly a young one, whose write may still be on its way to a replica.
    let youngest = candidates.sorted { $0.element > $1.element }.prefix(runner.random.oneIn(3) ? .max : 8)
    let key = youngest[runner.random.below(youngest.count)]
    let partition = "DELETE FROM \(table) WHERE p = \(key.partition)"
    var statement = "\(partition) AND c = \(key.element)"
    var delay: Int64 = 0
    switch runner.random.below(4) {
    case 0: statement = "\(partition) AND c >= \(key.element) AND c <= \(key.element)"
    case 1: if key.partition >= Self.widePartitions { statement = partition }
    case 2 where !touched.contains(key):
      overwriting.insert(key)
      statement = insertion(key) + " USING TTL 1"
      delay = 1_100_000_000
    default: break
    }
    history.deletionSent(key, at: now)
    touched.insert(key)
    guard let span = await write(statement, client) else { return }
    history.deleted(key, span, delay: delay)
    overwriting.remove(key)
  }

  // MARK: Reading

  private func select(_ partition: Int32?) -> String {
    "SELECT p, c FROM \(table)" + (partition.map { " WHERE p = \($0)" } ?? "")
  }

  private func read(_ partition: Int32?, _ level: Consistency, _ client: WorkloadClient) async {
    let pageSize = level == .serial || runner.random.oneIn(2) ? nil : 20
    guard let answer = await client.read(select(partition), [], level: level, pageSize: pageSize) else { return }
    check(answer.rows, partition: partition, answer.span, reader: "a read at \(level.name)")
  }

  private func check(_ rows: [[[UInt8]?]], partition: Int32?, _ span: Span, reader: String) {
    let shown = rows.map { CellKey(Int32(clamping: integer($0, 0) ?? -1), Int32(clamping: integer($0, 1) ?? -1)) }
    for problem in history.check(Set(shown), partition: partition, span, reader: reader) { runner.fail(problem) }
  }

  func check(_ client: WorkloadClient) async {
    // A serial read tells a replica of a decision that it has missed, however old.
    for partition in decided { await read(partition, .serial, client) }
    let reader = "a scan at ALL after healing"
    guard let answer = await client.demand(select(nil), [], level: .all, pageSize: 50, node: 0, reader: reader) else {
      return
    }
    check(answer.rows, partition: nil, answer.span, reader: reader)
  }
}
