// Deletes whole spans key by key, since LevelDB has no range delete: tables that were dropped or truncated, ranges
// that are other nodes' now, and distrusted entries.

import Base
import Data

/// A range of a table that belongs to other nodes now.
public struct StrayRange: Equatable, Sendable {
  var incarnation: UInt32
  var range: TokenRange

  public init(incarnation: UInt32, range: TokenRange) {
    self.incarnation = incarnation
    self.range = range
  }
}

struct Removal {
  enum Reason: Equatable {
    case dropped, stray, index
    case distrusted(DistrustedRange)
  }

  let span: KeySpan
  let reason: Reason
  /// The first key that is still to be looked at.
  var position: [UInt8]
  /// Deleted since LevelDB was last asked to rewrite the files, and from where.
  var unrewritten = SweepTally()
  var unrewrittenStart: [UInt8]

  init(_ span: KeySpan, _ reason: Reason) {
    self.span = span
    self.reason = reason
    position = span.start
    unrewrittenStart = span.start
  }
}

/// Loop-bound.
public final class Remover {
  private unowned let store: Store
  private var discards: [Removal] = []
  private var strays: [Removal] = []
  /// Operators' jobs that end when `strays` is empty.
  private var cleanups: [CompactionJob] = []
  private var dropping: Removal?
  /// Incarnations whose last entries are deleted by the pending batch.
  private var finishedDrops: [UInt32] = []
  private var database: Database { store.database }

  init(_ store: Store) { self.store = store }

  public var isDiscarding: Bool { !discards.isEmpty }
  var hasStrays: Bool { !strays.isEmpty }
  var hasWork: Bool { isDiscarding || !store.dropped.isEmpty || hasStrays }

  // MARK: Queueing

  /// Deletes distrusted entries in the background; `isDiscarding` tells when that is done.
  public func discard(_ ranges: [DistrustedRange]) {
    discards += ranges.map { Removal(KeySpan(incarnation: $0.incarnation, $0.range), .distrusted($0)) }
    store.maintenance.wake()
  }

  func stopDiscarding(_ range: DistrustedRange) { discards.removeAll { $0.reason == .distrusted(range) } }

  /// Deletes these in the background, in place of those that were named before. Nothing is remembered over a restart.
  public func deleteStrays(_ ranges: [StrayRange]) {
    if ranges.isEmpty { endCleanups { $0.isInterrupted = true } }
    strays = ranges.map { Removal(KeySpan(incarnation: $0.incarnation, $0.range), .stray) }
  }

  /// A job that ends when the ranges last given to `deleteStrays` are deleted.
  public func cleanUp() -> CompactionJob {
    let job = CompactionJob()
    guard hasStrays else { return job }
    job.openParts = 1
    cleanups.append(job)
    store.maintenance.wake()
    return job
  }

  func endCleanups(_ mark: (CompactionJob) -> Void = { _ in }) {
    for job in cleanups {
      mark(job)
      job.openParts = 0
    }
    cleanups = []
  }

  func batchEnded(isWritten: Bool) {
    guard !finishedDrops.isEmpty else { return }
    if !isWritten { store.dropped.formUnion(finishedDrops) }
    finishedDrops = []
  }

  func restart() {
    discards = discards.map { Removal($0.span, $0.reason) }
    strays = strays.map { Removal($0.span, $0.reason) }
    dropping = nil
  }

  // MARK: Steps

  func step() throws(StorageFailure) {
    if isDiscarding {
      let left = try step(discards)
      // They count as finished only once their last deletions are written.
      if database.pendingOperations == 0 || store.commit() && store.broken == nil { discards = left }
    } else if try !dropStep() {
      strays = try step(strays)
      if strays.isEmpty { endCleanups() }
    }
  }

  /// - Returns: false if no dropped table is left.
  func dropStep() throws(StorageFailure) -> Bool {
    guard let incarnation = store.dropped.min() else { return false }
    let known = dropping.flatMap { $0.span.incarnation == incarnation ? $0 : nil }
    dropping = try step([known ?? Removal(KeySpan(incarnation: incarnation, .all), .dropped)]).first
    if dropping == nil {
      store.finishDrop(of: incarnation)
      finishedDrops.append(incarnation)
    }
    return true
  }

  /// One step with the last of `removals`, and with those before it while they turn out to be empty.
  /// - Returns: those that are not finished.
  func step(_ removals: [Removal]) throws(StorageFailure) -> [Removal] {
    guard let next = removals.last, store.maintenance.isInMemory(from: next.position) else { return removals }
    var left = removals
    var tally = SweepTally()
    var iterator = try database.iterator(fillCache: false)
    while isWithinStep(tally), var removal = left.popLast() {
      let isDone = try advance(&removal, &iterator, &tally)
      if isDone || removal.unrewritten.removedBytes >= store.options.rewriteBytes {
        if Rewriter.isWorthwhile(keys: removal.unrewritten.removedKeys, bytes: removal.unrewritten.removedBytes) {
          store.rewriter.rewrite(KeySpan(start: removal.unrewrittenStart, end: removal.position))
        }
        removal.unrewritten = SweepTally()
        removal.unrewrittenStart = removal.position
      }
      if !isDone { left.append(removal) }
      // A seek counts as a key.
      tally.scannedKeys += 1
    }
    store.counters.reclaimedBytes += UInt64(tally.removedBytes)
    return left
  }

  private func isWithinStep(_ tally: SweepTally) -> Bool {
    tally.scannedKeys < store.options.maintenanceKeys && tally.scannedBytes < store.options.maintenanceBytes
  }

  /// - Returns: whether it has reached the end of its span.
  private func advance(
    _ removal: inout Removal, _ iterator: inout DatabaseIterator, _ tally: inout SweepTally
  ) throws(StorageFailure) -> Bool {
    var keptFrom = StorageKey.maxSequence
    if case .distrusted(let range) = removal.reason { keptFrom = range.belowSequence }
    let before = tally
    var partition: [UInt8] = []
    try iterator.seek(removal.position)
    while iterator.isValid, iterator.compareKey(removal.span.end) < 0, isWithinStep(tally) {
      let bytes = iterator.keyCount + iterator.valueCount
      tally.scannedKeys += 1
      tally.scannedBytes += bytes
      if removal.reason == .stray, partition.isEmpty || !iterator.keyHasPrefix(partition) {
        partition = iterator.key(from: 0, to: try StorageKey.decodePartition(iterator.key).prefixBytes)
        store.cache.willChange(prefix: partition)
      }
      if keptFrom == StorageKey.maxSequence || iterator.invertedSequence > StorageKey.maxSequence - keptFrom {
        database.delete(iterator.key)
        tally.removedKeys += 1
        tally.removedBytes += bytes
      }
      try iterator.next()
    }
    try iterator.check()
    let isDone = !iterator.isValid || iterator.compareKey(removal.span.end) >= 0
    removal.position = isDone ? removal.span.end : iterator.key
    removal.unrewritten.removedKeys += tally.removedKeys - before.removedKeys
    removal.unrewritten.removedBytes += tally.removedBytes - before.removedBytes
    if removal.reason == .dropped { store.counters.droppedKeys += UInt64(tally.removedKeys - before.removedKeys) }
    return isDone
  }
}
