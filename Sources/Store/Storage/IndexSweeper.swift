// Deletes the index entries of values that were overwritten, deleted or have expired, a bounded step at a time.
//
// A step begins with an empty pending batch. So it never deletes an entry that a waiting write has just added.

import Base
import Data

/// Loop-bound.
final class IndexSweeper {
  /// Checking an entry takes a read of its row.
  private static let entriesPerSweep = 128
  private static let ticksBetweenSamples = 2
  private static let maxStaleSpans = 64

  private unowned let store: Store
  /// Parts of indexes in which lookups have met stale entries.
  private var staleSpans: [(index: LocalIndex, span: KeySpan)] = []
  /// When the last sample was taken, in maintenance ticks, and how many there have been.
  private var sampledTick = 0
  private var samples = 0
  /// Keys that were deleted since LevelDB was last asked to rewrite, and where they were.
  private var unrewritten: (keys: Int, span: KeySpan)?
  private var database: Database { store.database }

  init(_ store: Store) { self.store = store }

  var hasStaleSpans: Bool { !staleSpans.isEmpty }
  var isSampleDue: Bool { store.maintenance.tick >= sampledTick + Self.ticksBetweenSamples }

  func forgetStaleSpans() { staleSpans = [] }

  func sweepStaleSpan() throws(StorageFailure) {
    guard let (index, span) = staleSpans.popLast() else { return }
    let swept = try sweep(index, span)
    if let next = swept.next, swept.isWasteful { staleSpans.append((index, KeySpan(start: next, end: span.end))) }
  }

  /// One step of the sweep that goes round and round in each index.
  func sample(among indexes: [LocalIndex]) throws(StorageFailure) {
    sampledTick = store.maintenance.tick
    samples += 1
    let index = indexes.first(where: \.isWasteful) ?? indexes[samples % indexes.count]
    index.isWasteful = false
    let swept = try sweep(index, KeySpan(start: index.sweepPosition, end: index.entrySpan.end))
    index.sweepPosition = swept.next ?? index.entryPrefix
    index.isWasteful = swept.isWasteful && swept.next != nil
  }

  /// Has the entries swept that a lookup has met, if a sample of them is stale.
  func sweepIfStale(_ sample: IndexEntry, of index: LocalIndex, in span: KeySpan) throws(StorageFailure) {
    guard staleSpans.count < Self.maxStaleSpans,
      !staleSpans.contains(where: { $0.span.end == span.end })
    else { return }
    var rows = try database.iterator(fillCache: false)
    var bytes = 0
    guard try !isNeeded(sample, by: index, &rows, readBytes: &bytes) else { return }
    staleSpans.append((index, span))
    store.maintenance.wake()
  }

  /// - Returns: the next key, or nil at the end of the span; and whether a fifth of the entries was stale.
  private func sweep(
    _ index: LocalIndex, _ span: KeySpan
  ) throws(StorageFailure) -> (next: [UInt8]?, isWasteful: Bool) {
    var entries = try database.iterator(fillCache: false)
    var rows = try database.iterator(fillCache: false)
    try entries.seek(span.start)
    var tally = SweepTally()
    while entries.isValid, entries.compareKey(span.end) < 0, tally.scannedKeys < Self.entriesPerSweep,
      tally.scannedBytes < store.options.maintenanceBytes
    {
      let entry = IndexEntry(
        key: entries.key(from: index.entryPrefix.count, to: entries.keyCount), value: entries.value)
      tally.scannedKeys += 1
      if try !isNeeded(entry, by: index, &rows, readBytes: &tally.scannedBytes) {
        database.delete(entries.key)
        store.indexes.vectorCache.noteChange(in: index)
        tally.removedKeys += 1
      }
      try entries.next()
    }
    try entries.check()
    let next = entries.isValid && entries.compareKey(span.end) < 0 ? entries.key : nil
    noteSwept(tally.removedKeys, in: KeySpan(start: span.start, end: next ?? span.end))
    return (next, tally.removedKeys * 5 >= max(1, tally.scannedKeys))
  }

  /// Lookups step over the markers of deleted keys until LevelDB has rewritten their files.
  private func noteSwept(_ keys: Int, in span: KeySpan) {
    guard keys > 0 else { return }
    var swept = (keys: keys, span: span)
    if let before = unrewritten, before.span.end == span.start {
      swept = (before.keys + keys, before.span.joined(span))
    }
    let isWorthwhile = Rewriter.isWorthwhile(keys: swept.keys / 4, bytes: 0)
    if isWorthwhile { store.rewriter.rewrite(swept.span) }
    unrewritten = isWorthwhile ? nil : swept
  }

  /// Whether the entry's row, as this node has it, still has the entry.
  /// - Parameter querySeconds: a query's clock, by which an expired value counts as gone although it is still stored.
  func isNeeded(
    _ entry: IndexEntry, by index: LocalIndex, at querySeconds: Int64 = 0, _ iterator: inout DatabaseIterator,
    readBytes: inout Int
  ) throws(StorageFailure) -> Bool {
    // Earlier than any query's clock, so a value that one of them can still see keeps its entry.
    let now = store.purgeClock?.expiredBeforeForCompaction ?? 0
    guard let command = try? index.indexer.command(checking: entry, nowInSeconds: now),
      case .partition(let key) = command.scope
    else { return false }
    // Rows that are hidden now may be shown again without being written.
    let isDistrusted = store.state(of: index.incarnation).firstTrustedSequence(at: key.token) > 0
    if store.quarantine.lacks(command) || isDistrusted { return true }
    var run = ReadRun(command: command, store: store)
    let prefix = KeySpan(incarnation: index.incarnation, key).start
    do throws(StorageFailure) {
      try run.readPartition(&iterator, key, prefix: prefix, ranges: command.ranges, position: .anywhere)
      try iterator.check()
    } catch .tooLarge {
      return true
    }
    readBytes += run.responseBytes
    let indexer = index.indexer
    guard let current = try? run.partitions.flatMap({ try indexer.entries(of: $0, liveAtSeconds: querySeconds) })
    else { return true }
    if current.contains(where: { $0.key == entry.key }) { return true }
    // A read that has ended among deleted rows has not shown that the partition is empty.
    return run.hasMore && run.partitions.allSatisfy { $0.liveRows(nowInSeconds: now) == 0 }
  }
}
