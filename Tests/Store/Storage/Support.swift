// A store on a simulated disk with timers that a test moves by hand.

import Base
import Data
import Storage
import TestWorld
import World

/// A disk, a store on it, and what it has settled.
final class Machine {
  let disk = SimulatedDisk()
  let timers = TestTimers()
  var options: StoreOptions
  var tables: [UInt32: Table] = [:]
  private(set) var store: Store
  private(set) var settled: [UInt64: StorageFailure?] = [:]
  private(set) var fatal: StorageFailure?

  init(_ options: StoreOptions = StoreOptions()) throws {
    self.options = options
    store = Machine.make(disk, options, timers)
    try begin()
  }

  private static func make(_ disk: SimulatedDisk, _ options: StoreOptions, _ timers: TestTimers) -> Store {
    Store(home: .simulated(disk, directory: "/data"), options: options, timers: timers, wake: {})
  }

  private func begin() throws {
    store.onSettled = { [unowned self] ticket, failure in settled[ticket] = .some(failure) }
    try store.open(
      for: StoreOwner(
        table: { [unowned self] in tables[$0] }, watchKeptWrites: { { false } }, onGaps: {},
        onFatal: { [unowned self] in fatal = $0 }))
  }

  /// Opens the disk anew, as a restarted process would.
  func restart() throws {
    settled = [:]
    store = Machine.make(disk, options, timers)
    try begin()
  }

  func isStored(_ ticket: UInt64) -> Bool {
    guard let outcome = settled[ticket] else { return false }
    return outcome == nil
  }

  func failure(_ ticket: UInt64) -> StorageFailure? { settled[ticket] ?? nil }

  func newestFile(_ ending: String) -> String? { disk.files.last { $0.hasSuffix(ending) } }
}

let someTable = UUID(high: 7, low: 8)
let someIncarnation: UInt32 = 3

func partitionKey(_ number: Int) -> PartitionKey {
  // Tokens that are neither in the keys' order nor all different; keys with zero bytes and of different lengths.
  let bytes = [UInt8](repeating: 0, count: number % 3) + [UInt8(truncatingIfNeeded: number), 0, 1]
  return PartitionKey(token: Token((number &* 7919) % 13 - 6), bytes: bytes)
}

/// A self-delimiting clustering, as ClusteringCodec makes of one int.
func clustering(_ number: Int) -> [UInt8] { [0x40, 0x80, 0, UInt8(number >> 8), UInt8(number & 0xFF)] }

func mutation(
  _ key: PartitionKey, _ entries: [Entry], incarnation: UInt32 = someIncarnation
) -> Mutation {
  Mutation(table: someTable, incarnation: incarnation, partition: Partition(key: key, entries: entries))
}

func liveRow(_ value: String, at timestamp: Int64, column: UInt16 = 1) -> Row {
  Row(
    liveness: Liveness(timestampMicroseconds: timestamp),
    cells: [Cell(column: column, timestampMicroseconds: timestamp, value: Array(value.utf8))])
}

func readPartition(
  _ key: PartitionKey, ranges: [ClusteringRange] = [.all], isReversed: Bool = false, rowLimit: Int = .max,
  perPartition: Int = .max, wantsStatics: Bool = true, now: Int64 = 1000, incarnation: UInt32 = someIncarnation
) -> ReadCommand {
  ReadCommand(
    table: someTable, incarnation: incarnation, scope: .partition(key), ranges: ranges, isReversed: isReversed,
    wantsStatics: wantsStatics, rowLimit: rowLimit, rowLimitPerPartition: perPartition, nowInSeconds: now)
}

func readRange(
  _ range: TokenRange = .all, after: ReadCursor? = nil, ranges: [ClusteringRange] = [.all], isReversed: Bool = false,
  rowLimit: Int = .max, perPartition: Int = .max, now: Int64 = 1000, incarnation: UInt32 = someIncarnation
) -> ReadCommand {
  ReadCommand(
    table: someTable, incarnation: incarnation, scope: .range(range, after: after), ranges: ranges,
    isReversed: isReversed, rowLimit: rowLimit, rowLimitPerPartition: perPartition, nowInSeconds: now)
}

extension Store {
  /// Applies and commits; for tests that do not look at tickets.
  func write(_ mutations: Mutation...) throws {
    for mutation in mutations { try apply(mutation) }
    endTick()
  }
}

extension SeededGenerator {
  mutating func bytes(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8(truncatingIfNeeded: next()) } }
}

func deletion(at timestamp: Int64, seconds: Int64 = 100) -> Deletion {
  Deletion(timestampMicroseconds: timestamp, localDeletionSeconds: seconds)
}

/// Deletes the rows in `first..<end`.
func rangeDeletion(_ first: Int, _ end: Int, _ deletion: Deletion) -> Entry {
  .rangeDeletion(RangeDeletion(start: clustering(first), end: clustering(end), deletion: deletion))
}

extension Store {
  func entries(of key: PartitionKey) throws -> [Entry] { try read(readPartition(key)).partitions.flatMap(\.entries) }

  /// As a replica does after a complete repair.
  func raisePurgeLimit(to seconds: Int64, within range: TokenRange = .all) throws {
    try changeMarks(of: someIncarnation) { $0.update(range) { $0.purgeBefore = max($0.purgeBefore, seconds) } }
    compactor.purge(incarnation: someIncarnation, range)
  }

  /// Reads show all tombstones that are still stored.
  func forgetPurgeLimits() throws {
    try changeMarks(of: someIncarnation) { $0 = RepairMarks() }
    compactor.purge(incarnation: someIncarnation, TokenRange(first: .max, last: .max))
  }

  /// For a simulated disk.
  @discardableResult
  func compactToEnd() -> CompactionJob {
    let job = compactor.compact(incarnations: [someIncarnation], includesRecords: false)
    for _ in 0..<100_000 where !job.isDone { maintenance.step() }
    return job
  }
}
