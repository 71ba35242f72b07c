// The queues of compactions, and what follows each step of one. `Sweep` does the merging and purging, and
// `TableSampler` finds the dead data that no read meets. LevelDB's own merging of levels is separate from all this.

import Base
import Data

/// Loop-bound.
public final class Compactor {
  private static let maxQueued = 256

  /// IDs of the tables that are compacted only on request. It is not kept over a restart. Erasures and the deletion of
  /// dropped tables go on.
  public var pausedTables: Set<UUID> = [] {
    didSet {
      // A compaction that is running ends after its current step.
      store.tableSampler.endCompaction(where: isPaused)
      urgentSweeps.removeAll { $0.job == nil && isPaused($0.span.incarnation) }
      otherSweeps.removeAll { $0.job == nil && isPaused($0.span.incarnation) }
    }
  }
  /// A range has many tombstones that are older than their table's grace, and wait only for a repair.
  public var onOverdue: (_ incarnation: UInt32, TokenRange) -> Void = { _, _ in }

  private unowned let store: Store
  private var urgentSweeps: [Sweep] = []
  private var otherSweeps: [Sweep] = []

  init(_ store: Store) { self.store = store }

  var hasUrgentSweeps: Bool { !urgentSweeps.isEmpty }
  var hasOtherSweeps: Bool { !otherSweeps.isEmpty }
  var hasWork: Bool { hasUrgentSweeps || hasOtherSweeps || store.tableSampler.compactedTable != nil }

  /// The incarnation of each compaction that is running or queued.
  public var pending: [UInt32] {
    (urgentSweeps + otherSweeps).map(\.span.incarnation) + (store.tableSampler.compactedTable.map { [$0] } ?? [])
  }

  func isPaused(_ incarnation: UInt32) -> Bool {
    guard !pausedTables.isEmpty, let id = store.owner.table(incarnation)?.id else { return false }
    return pausedTables.contains(id)
  }

  // MARK: Queueing

  /// Compacts tables and rewrites their files, however little is dead.
  /// - Parameter includesRecords: also rewrites the node's own records, such as delivered hints and old Paxos state.
  public func compact(incarnations: [UInt32], includesRecords: Bool) -> CompactionJob {
    let job = CompactionJob()
    for incarnation in incarnations {
      let sweep = Sweep(KeySpan(incarnation: incarnation, .all))
      sweep.job = job
      job.openParts += 1
      otherSweeps.append(sweep)
    }
    if includesRecords { store.rewriter.rewrite(KeySpan(prefix: [StorageKey.localNamespace]), for: job) }
    store.maintenance.wake()
    return job
  }

  /// Compacts a range whose purge limit has just risen above some of its tombstones.
  public func purge(incarnation: UInt32, _ range: TokenRange) {
    store.cache.invalidate(incarnation: incarnation)
    enqueue(KeySpan(incarnation: incarnation, range), isUrgent: range.first == range.last)
  }

  /// Nothing is lost if the queue is full: sampling comes by later.
  func enqueue(_ span: KeySpan, isUrgent: Bool) {
    guard !isPaused(span.incarnation) else { return }
    let waiting = isUrgent ? urgentSweeps : otherSweeps
    // The first may be under way, and past the rows in question.
    guard waiting.count < Self.maxQueued, !waiting.dropFirst().contains(where: { $0.span.contains(span) }) else {
      return
    }
    if isUrgent { urgentSweeps.append(Sweep(span)) } else { otherSweeps.append(Sweep(span)) }
    store.maintenance.wake()
  }

  // MARK: Steps

  /// One step of the first sweep in a queue.
  func step(isUrgent: Bool) throws(StorageFailure) {
    guard let sweep = (isUrgent ? urgentSweeps : otherSweeps).first else { return }
    var isOver = true
    defer {
      if isOver {
        urgentSweeps.removeAll { $0 === sweep }
        otherSweeps.removeAll { $0 === sweep }
        sweep.job?.openParts -= 1
      }
    }
    guard !store.dropped.contains(sweep.span.incarnation) else { return }
    do throws(StorageFailure) { _ = try step(sweep) } catch {
      sweep.job?.failure = error
      throw error
    }
    isOver = sweep.isDone
    if isOver { store.counters.compactions += 1 }
  }

  func step(_ sweep: Sweep) throws(StorageFailure) -> SweepTally {
    guard store.maintenance.isInMemory(from: sweep.position) else { return SweepTally() }
    let tally = try sweep.step(in: store)
    store.counters.sweptBytes += UInt64(tally.scannedBytes)
    store.counters.reclaimedBytes += UInt64(tally.removedBytes)
    store.counters.purgedTombstones += UInt64(tally.purgedTombstones)
    sweep.job?.scannedBytes += tally.scannedBytes
    sweep.job?.purgedTombstones += tally.purgedTombstones
    sweep.unrewritten += tally
    if sweep.isDone || sweep.unrewritten.scannedBytes >= store.options.rewriteBytes { rewritePassed(of: sweep) }
    return tally
  }

  /// Has LevelDB rewrite what a sweep has passed, if enough of it was removed.
  func rewritePassed(of sweep: Sweep) {
    let tally = sweep.unrewritten
    let span = KeySpan(start: sweep.unrewrittenStart, end: sweep.position)
    sweep.unrewritten = SweepTally()
    sweep.unrewrittenStart = sweep.position
    let state = store.state(of: sweep.span.incarnation)
    if let job = sweep.job {
      let isEmpty = tally.scannedKeys == 0 && store.database.approximateBytes(from: span.start, to: span.end) == 0
      if !isEmpty { store.rewriter.rewrite(span, for: job) }
      state.sampling.deadShare = Double(tally.tombstoneBytes) / Double(max(1, tally.scannedBytes))
      return
    }
    guard tally.removedBytes * 8 >= tally.scannedBytes else { return }
    state.unrewrittenKeys += tally.removedKeys + 2 * tally.purgedElements
    guard Rewriter.isWorthwhile(keys: state.unrewrittenKeys, bytes: tally.removedBytes) else { return }
    state.unrewrittenKeys = 0
    if sweep === state.sampling.sweep, tally.scannedBytes < store.options.rewriteBytes {
      store.rewriter.rewriteEventually(span, removedBytes: tally.removedBytes)
    } else {
      store.rewriter.rewrite(span)
    }
  }

  // MARK: Interruptions

  /// Tells the sweeps that are under way.
  func willRemoveRangeDeletions(in prefix: [UInt8]) {
    let sampling = store.tables[StorageKey.incarnation(of: prefix)]?.sampling.sweep
    for sweep in [urgentSweeps.first, otherSweeps.first, sampling] { sweep?.noteRemovedRangeDeletions(in: prefix) }
  }

  func restart() {
    for sweep in urgentSweeps + otherSweeps { sweep.restart() }
    for state in store.tables.values { state.sampling.sweep.restart() }
  }

  func abandonJobs(_ failure: StorageFailure) {
    for sweep in otherSweeps { sweep.job?.abandonPart(failure) }
    otherSweeps.removeAll { $0.job != nil }
  }
}
