// Finding the dead data that no read meets. Each table has a sweep that goes round and round, normally one step now and
// then. Tokens scatter the rows, so a step is a fair sample, and it is of the part that was compacted longest ago.
// Where it finds much to remove, the sweep goes on at full speed; where it finds little, the steps become rare until
// much has been written. A single row or partition that holds much of the dead data is found by looking at some of the
// writes.

import Base
import Codec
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

struct WriteSampling {
  /// One entry is looked at for so many bytes written.
  static let intervalBytes = 256 << 10

  /// Hashes of the last rows that were looked at.
  var rows: [UInt64] = []
  /// What some of the latest partition and range deletions cover.
  var deletions: [KeySpan] = []
}

extension Store {
  /// Compaction starts where it can remove this share, and so keeps a table below 1.25 times its live size.
  private static let wastefulShare = 0.2
  /// With less to remove than that, it waits for `patientTicks`, so that it does not run after every burst of writes.
  private static let urgentBytes = 64.0 * 1024 * 1024
  private static let patientTicks = 20
  private static let ticksBetweenSamples = 4
  private static let maxDoublings = 5
  /// So many bytes written to a table make its next sample due.
  private static let wakingBytes = 4 << 20
  private static let maxSampledDeletions = 16

  // MARK: Tables

  /// One step of the next table's sweep.
  /// - Parameter isPaced: false takes the step even if the table was sampled just now.
  /// - Returns: whether that sweep has reached the end of its table, or there is no table.
  func sampleStep(isPaced: Bool) throws(StorageFailure) -> Bool {
    sweepLargeDeletions()
    let following = try maintenance.sampled.flatMap { (last) throws(StorageFailure) in
      last == .max ? nil : try firstIncarnation(from: last + 1)
    }
    maintenance.sampled = following == nil ? try firstIncarnation(from: 0) : following
    guard let incarnation = maintenance.sampled, !isPaused(incarnation) else { return true }
    let state = state(of: incarnation)
    guard !isPaced || maintenance.tick >= state.sampling.nextTick else { return false }
    defer { state.sampling.nextTick = maintenance.tick + Self.ticksBetweenSamples << state.sampling.doublings }
    state.sampling.doublings = min(state.sampling.doublings + 1, Self.maxDoublings)
    let isAtEnd = try sample(state, weight: 1)
    guard state.sampling.removableShare >= Self.wastefulShare, !isAtEnd else {
      state.sampling.wastefulSince = nil
      return isAtEnd
    }
    let since = state.sampling.wastefulSince ?? maintenance.tick
    state.sampling.wastefulSince = since
    let removable = state.sampling.removableShare * Double(usage(incarnation: incarnation).sizeBytes)
    if removable >= Self.urgentBytes || maintenance.tick - since >= Self.patientTicks {
      maintenance.compacting = (incarnation, state.sampling.sweep.position, false)
    }
    return false
  }

  /// One step of the table that is being compacted: until little is left to remove, and at most once round.
  func compactionStep() throws(StorageFailure) {
    guard let (incarnation, start, hasWrapped) = maintenance.compacting else { return }
    let state = state(of: incarnation)
    if try sample(state, weight: 0.125) { maintenance.compacting?.hasWrapped = true }
    let sweep = state.sampling.sweep
    let isRound = hasWrapped && (!sweep.position.lexicographicallyPrecedes(start) || sweep.position == sweep.span.start)
    guard isRound || state.sampling.removableShare < Self.wastefulShare / 2 else { return }
    rewritePassed(of: sweep)
    state.sampling.wastefulSince = nil
    maintenance.compacting = nil
    counters.compactions += 1
  }

  /// - Parameter weight: of this step in the running means.
  /// - Returns: whether the sweep has reached the end of the table; it starts again then.
  private func sample(_ state: TableState, weight: Double) throws(StorageFailure) -> Bool {
    let sweep = state.sampling.sweep
    defer { if sweep.isDone { state.sampling.sweep = Sweep(sweep.span) } }
    let tally: SweepTally
    do throws(StorageFailure) { tally = try step(sweep) } catch {
      state.sampling.sweep = Sweep(sweep.span)
      throw error
    }
    guard tally.scannedBytes > 0 else { return sweep.isDone }
    let share = { (bytes: Int) in min(1, Double(bytes) / Double(tally.scannedBytes)) }
    state.sampling.removableShare += weight * (share(tally.removedBytes) - state.sampling.removableShare)
    state.sampling.deadShare += (share(tally.removedBytes + tally.tombstoneBytes) - state.sampling.deadShare) / 2
    if share(tally.removedBytes + tally.overdueBytes) >= Self.wastefulShare / 4 { state.sampling.doublings = 0 }
    if share(tally.overdueBytes) >= Self.wastefulShare / 2, tally.overdueBytes >= options.minOverdueBytes {
      onOverdue(state.incarnation, .all)
    }
    return sweep.isDone
  }

  // MARK: Writes

  /// Counts the bytes towards the row's table, and compacts a row that takes a quarter of all bytes written.
  /// - Parameter stem: the row's key without a sequence number.
  func sampleWrite(_ stem: [UInt8]) {
    bytesUntilWriteSample = WriteSampling.intervalBytes
    noteWritten(WriteSampling.intervalBytes, to: state(of: StorageKey.incarnation(of: stem)))
    let hash = XXH3.hash(stem)
    writeSampling.rows = writeSampling.rows.suffix(63) + [hash]
    guard writeSampling.rows.count(where: { $0 == hash }) >= 16 else { return }
    writeSampling.rows.removeAll { $0 == hash }
    enqueue(Sweep(KeySpan(prefix: stem)), isUrgent: true)
  }

  private func noteWritten(_ bytes: Int, to state: TableState) {
    state.sampling.writtenBytes += bytes
    guard state.sampling.writtenBytes >= Self.wakingBytes else { return }
    state.sampling.writtenBytes = 0
    state.sampling.doublings = 0
    state.sampling.nextTick = min(state.sampling.nextTick, maintenance.tick + Self.ticksBetweenSamples)
  }

  /// Notes a partition or range deletion that has gone into the pending batch under `key`.
  func noteDeletion(_ entry: Entry, key: [UInt8], prefixBytes: Int) {
    let isSampled = writeSampling.deletions.count < Self.maxSampledDeletions
    guard entry.kind == .rangeDeletion || isSampled else { return }
    let prefix = Array(key[..<prefixBytes])
    guard entry.kind == .rangeDeletion else { return writeSampling.deletions.append(KeySpan(prefix: prefix)) }
    // One that cannot be decoded fails the read that loads it.
    guard let range = try? entry.rangeDeletion() else { return rangeIndexes.forget(prefix) }
    rangeIndexes.willAdd(StoredRangeDeletion(key: Array(key[...]), range: range), to: prefix)
    let rows = prefix + [EntryKind.row.rawValue]
    if isSampled { writeSampling.deletions.append(KeySpan(start: rows + range.start, end: rows + range.end)) }
  }

  private func sweepLargeDeletions() {
    for span in writeSampling.deletions where database.approximateBytes(from: span.start, to: span.end) >= 1 << 20 {
      enqueue(Sweep(span), isUrgent: false)
    }
    writeSampling.deletions = []
  }
}
