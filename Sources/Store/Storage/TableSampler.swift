// Finds the dead data that no read meets. Each table has a sweep that goes round and round, normally one step now and
// then. Tokens scatter the rows, so a step is a fair sample, and it is of the part that was compacted longest ago.
// Where it finds much to remove, the sweep goes on at full speed; where it finds little, the steps become rare until
// much has been written.

import Base
import Data

struct Sampling {
  var sweep: Sweep
  /// The share of the table that is dead, and the share that compaction can remove now; running means of the samples.
  var deadShare = 0.0
  var removableShare = 0.0
  /// When the next sample is due, and since when the samples have shown much to remove; in maintenance ticks.
  var nextTick = 0
  var wastefulSince: Int?
  /// How often the pause between samples has doubled.
  var doublings = 0
  /// Roughly, since the pause was last reset.
  var writtenBytes = 0

  init(_ incarnation: UInt32) { sweep = Sweep(KeySpan(incarnation: incarnation, .all)) }
}

/// Loop-bound.
final class TableSampler {
  /// Compaction starts where it can remove this share, and so keeps a table below 1.25 times its live size.
  private static let wastefulShare = 0.2
  /// With less to remove than that, it waits for `patientTicks`, so that it does not run after every burst of writes.
  private static let urgentBytes = 64.0 * 1024 * 1024
  private static let patientTicks = 20
  private static let ticksBetweenSamples = 4
  private static let maxDoublings = 5
  /// So many bytes written to a table make its next sample due.
  private static let wakingBytes = 4 << 20

  /// A table whose sweep goes at full speed.
  private struct Compaction {
    let incarnation: UInt32
    let start: [UInt8]
    var hasWrapped = false
  }

  private unowned let store: Store
  private var lastSampled: UInt32?
  private var compaction: Compaction?
  private var tick: Int { store.maintenance.tick }

  init(_ store: Store) { self.store = store }

  var compactedTable: UInt32? { compaction?.incarnation }

  func endCompaction(where isEnded: (_ incarnation: UInt32) -> Bool) {
    if let compactedTable, isEnded(compactedTable) { compaction = nil }
  }

  func noteWritten(_ bytes: Int, to state: TableState) {
    state.sampling.writtenBytes += bytes
    guard state.sampling.writtenBytes >= Self.wakingBytes else { return }
    state.sampling.writtenBytes = 0
    state.sampling.doublings = 0
    state.sampling.nextTick = min(state.sampling.nextTick, tick + Self.ticksBetweenSamples)
  }

  /// One step of the next table's sweep.
  /// - Parameter isPaced: false takes the step even if the table was sampled just now.
  /// - Returns: whether that sweep has reached the end of its table, or there is no table.
  func sampleNext(isPaced: Bool) throws(StorageFailure) -> Bool {
    store.writeSampler.compactLargeDeletions(in: store)
    let following = try lastSampled.flatMap { (last) throws(StorageFailure) in
      last == .max ? nil : try store.firstIncarnation(from: last + 1)
    }
    lastSampled = following == nil ? try store.firstIncarnation(from: 0) : following
    guard let incarnation = lastSampled, !store.compactor.isPaused(incarnation) else { return true }
    let state = store.state(of: incarnation)
    guard !isPaced || tick >= state.sampling.nextTick else { return false }
    defer { state.sampling.nextTick = tick + Self.ticksBetweenSamples << state.sampling.doublings }
    state.sampling.doublings = min(state.sampling.doublings + 1, Self.maxDoublings)
    let isAtEnd = try sample(state, weight: 1)
    guard state.sampling.removableShare >= Self.wastefulShare, !isAtEnd else {
      state.sampling.wastefulSince = nil
      return isAtEnd
    }
    let since = state.sampling.wastefulSince ?? tick
    state.sampling.wastefulSince = since
    let removable = state.sampling.removableShare * Double(store.usage(incarnation: incarnation).sizeBytes)
    if removable >= Self.urgentBytes || tick - since >= Self.patientTicks {
      compaction = Compaction(incarnation: incarnation, start: state.sampling.sweep.position)
    }
    return false
  }

  /// One step of the table that is being compacted: until little is left to remove, and at most once round.
  func compactionStep() throws(StorageFailure) {
    guard let running = compaction else { return }
    let state = store.state(of: running.incarnation)
    if try sample(state, weight: 0.125) { compaction?.hasWrapped = true }
    let sweep = state.sampling.sweep
    let isPastStart = !sweep.position.lexicographicallyPrecedes(running.start) || sweep.position == sweep.span.start
    guard running.hasWrapped && isPastStart || state.sampling.removableShare < Self.wastefulShare / 2 else { return }
    store.compactor.rewritePassed(of: sweep)
    state.sampling.wastefulSince = nil
    compaction = nil
    store.counters.compactions += 1
  }

  /// - Parameter weight: of this step in the running means.
  /// - Returns: whether the sweep has reached the end of the table; it starts again then.
  private func sample(_ state: TableState, weight: Double) throws(StorageFailure) -> Bool {
    let sweep = state.sampling.sweep
    defer { if sweep.isDone { state.sampling.sweep = Sweep(sweep.span) } }
    let tally: SweepTally
    do throws(StorageFailure) { tally = try store.compactor.step(sweep) } catch {
      state.sampling.sweep = Sweep(sweep.span)
      throw error
    }
    guard tally.scannedBytes > 0 else { return sweep.isDone }
    let share = { (bytes: Int) in min(1, Double(bytes) / Double(tally.scannedBytes)) }
    state.sampling.removableShare += weight * (share(tally.removedBytes) - state.sampling.removableShare)
    state.sampling.deadShare += (share(tally.removedBytes + tally.tombstoneBytes) - state.sampling.deadShare) / 2
    if share(tally.removedBytes + tally.overdueBytes) >= Self.wastefulShare / 4 { state.sampling.doublings = 0 }
    if share(tally.overdueBytes) >= Self.wastefulShare / 2, tally.overdueBytes >= store.options.minOverdueBytes {
      store.compactor.onOverdue(state.incarnation, .all)
    }
    return sweep.isDone
  }
}
