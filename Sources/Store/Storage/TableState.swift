// What the store keeps in memory about each table's incarnation.

import Base
import Data

/// Loop-bound.
final class TableState {
  let incarnation: UInt32
  var marks = RepairMarks()
  /// Entries that reads must not see, while their range is fetched again.
  var distrusted: [DistrustedRange] = []
  /// The table's `gc_grace_seconds`; nil while the table is unknown.
  var graceSeconds: Int64?
  /// Written since LevelDB last switched its memtable.
  var unflushedBytes = 0
  var writes: UInt64 = 0
  /// Reads that the row cache did not answer, and the tombstones and dead rows that they met.
  var reads: UInt64 = 0
  var tombstonesRead: UInt64 = 0
  /// A running mean, in which about the last 16 reads count. Compaction reacts to it.
  var latestTombstonesPerRead = 0.0
  /// The same over about 256 reads, for operators: one long scan among short reads does not make a table slow.
  var tombstonesPerRead = 0.0
  /// Keys that compaction has deleted since it last had LevelDB rewrite a part of the table.
  var unrewrittenKeys = 0
  var sampling: Sampling
  /// See Overwrites.swift.
  var sharedSequences: [(columns: UInt64, sequence: UInt64)] = []

  init(_ incarnation: UInt32) {
    self.incarnation = incarnation
    sampling = Sampling(incarnation)
  }

  /// Reads skip the entries of this token with a lower sequence number.
  func firstTrustedSequence(at token: Token) -> UInt64 {
    distrusted.reduce(0) { $1.range.contains(token) ? max($0, $1.belowSequence) : $0 }
  }
}

/// Entries that may hold rows whose tombstones have been purged.
public struct DistrustedRange: Equatable, Sendable {
  public let incarnation: UInt32
  public let range: TokenRange
  public let belowSequence: UInt64

  public init(incarnation: UInt32, range: TokenRange, belowSequence: UInt64) {
    self.incarnation = incarnation
    self.range = range
    self.belowSequence = belowSequence
  }
}

/// The time by which the store judges expiry.
public struct PurgeClock: Equatable, Sendable {
  /// Since 1970, by the cluster's clock; at most a second old.
  var nowSeconds: Int64
  /// No tombstone is purged younger, whatever its table's grace.
  var minGraceSeconds: Int64
  /// By how much two nodes' clocks may differ.
  var skewSeconds: Int64

  public init(nowSeconds: Int64, minGraceSeconds: Int64, skewSeconds: Int64) {
    self.nowSeconds = nowSeconds
    self.minGraceSeconds = minGraceSeconds
    self.skewSeconds = skewSeconds
  }

  /// Depends on the coordinator's clock alone, so that replicas agree, unless that is ahead of the cluster's.
  func expiredBefore(forReadAt seconds: Int64) -> Int64 { min(max(seconds, 0) - skewSeconds - 1, nowSeconds) }

  /// Earlier than that of any read.
  var expiredBeforeForCompaction: Int64 { nowSeconds - 2 * (skewSeconds + 1) }

  /// A repair that began now would let tombstones from before this be purged.
  func overdueBefore(_ table: TableState) -> Int64 {
    table.graceSeconds.map { nowSeconds - max($0, minGraceSeconds) - skewSeconds } ?? 0
  }
}

/// Figures of one table on this node.
public struct TableUsage: Equatable, Sendable {
  /// An estimate of what it takes in SSTables and the memtable.
  public var sizeBytes: UInt64
  /// The memtable's part of that.
  public var memtableBytes: UInt64
  /// Mutations applied since the node started.
  public var writes: UInt64
  /// An estimate from samples: overwritten, shadowed and expired data, and tombstones.
  public var deadBytes: UInt64
  /// Since the node started: reads that the row cache did not answer, and the tombstones and dead rows that they met.
  public var reads: UInt64
  public var tombstonesRead: UInt64
  /// The mean of recent reads.
  public var tombstonesPerRead: Double
}

extension TableState {
  func noteRead(tombstones: Int) {
    reads += 1
    latestTombstonesPerRead += (Double(tombstones) - latestTombstonesPerRead) / Double(min(reads, 16))
    tombstonesPerRead += (Double(tombstones) - tombstonesPerRead) / Double(min(reads, 256))
  }
}

extension Store {
  func state(of incarnation: UInt32) -> TableState {
    if let lastState, lastState.incarnation == incarnation { return lastState }
    let state = tables[incarnation] ?? makeState(incarnation)
    lastState = state
    return state
  }

  func forgetState(of incarnation: UInt32) {
    tables[incarnation] = nil
    lastState = nil
  }

  private func makeState(_ incarnation: UInt32) -> TableState {
    let state = TableState(incarnation)
    state.graceSeconds = owner.table(incarnation).map { Int64($0.options.gcGraceSeconds) }
    tables[incarnation] = state
    return state
  }

  public func usage(incarnation: UInt32) -> TableUsage {
    let state = state(of: incarnation)
    let size = approximateBytes(incarnation: incarnation) + UInt64(state.unflushedBytes)
    return TableUsage(
      sizeBytes: size, memtableBytes: UInt64(state.unflushedBytes), writes: state.writes,
      deadBytes: UInt64(Double(size) * state.sampling.deadShare), reads: state.reads,
      tombstonesRead: state.tombstonesRead, tombstonesPerRead: state.tombstonesPerRead)
  }
}
