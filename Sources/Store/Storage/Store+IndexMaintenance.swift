// The background work of indexes, a bounded step at a time: building them, deleting dropped ones, and sweeping out the
// entries of values that were overwritten, deleted or have expired.
//
// A step begins with an empty pending batch. So a sweep never deletes an entry that a waiting write has just added.

import Base
import Data

extension Store {
  /// Checking an entry takes a read of its row.
  private static let entriesPerSweep = 128
  private static let ticksBetweenIndexSamples = 2
  private static let maxStaleSpans = 64

  /// - Parameter isPaced: false takes a sample even if one was taken just now.
  /// - Returns: whether it has used this step.
  func indexStep(isPaced: Bool) throws(StorageFailure) -> Bool {
    guard knowsIndexes else { return false }
    let hadLastStep = indexes.hadLastStep
    indexes.hadLastStep = false
    guard !hadLastStep else { return false }
    let isSampleDue = !isPaced || maintenance.tick >= indexes.sampledTick + Self.ticksBetweenIndexSamples
    guard indexes.hasWork || hasIndexes && isSampleDue else { return false }
    indexes.hadLastStep = true
    if !indexes.isLoaded {
      try loadIndexes()
    } else if let index = indexes.all.first(where: { $0.buildPosition != nil }) {
      try buildStep(of: index)
    } else if let (index, span) = indexes.staleSpans.popLast() {
      let swept = try sweep(index, span)
      if let next = swept.next, swept.isWasteful {
        indexes.staleSpans.append((index, KeySpan(start: next, end: span.end)))
      }
    } else if !indexes.orphans.isEmpty {
      indexes.orphans = try step(indexes.orphans)
    } else {
      indexes.sampledTick = maintenance.tick
      indexes.samples += 1
      let index = indexes.all.first(where: \.isWasteful) ?? indexes.all[indexes.samples % indexes.all.count]
      index.isWasteful = false
      let swept = try sweep(index, KeySpan(start: index.sweepPosition, end: index.entrySpan.end))
      index.sweepPosition = swept.next ?? index.entryPrefix
      index.isWasteful = swept.isWasteful && swept.next != nil
    }
    return true
  }

  // MARK: Building

  /// Indexes every stored version, including shadowed and distrusted ones, and commits. Rows that are written
  /// meanwhile bring their own entries.
  func buildStep(of index: LocalIndex) throws(StorageFailure) {
    guard let start = index.buildPosition else { return }
    let end = KeySpan(incarnation: index.incarnation, .all).end
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(start)
    var tally = SweepTally()
    var row: [UInt8] = []
    var next: [UInt8]?
    while iterator.isValid, iterator.compareKey(end) < 0 {
      let stem = iterator.key(from: 0, to: iterator.keyCount - StorageKey.sequenceBytes)
      // It stops only between rows, because a read may merge a row's versions into a key before the next one.
      if stem != row, tally.scannedKeys >= options.maintenanceKeys || tally.scannedBytes >= options.maintenanceBytes {
        next = stem
        break
      }
      row = stem
      let (key, prefixBytes) = try StorageKey.decodePartition(iterator.key)
      let added = addIndexEntries(of: try iterator.storedEntry(prefixBytes: prefixBytes), in: key, to: [index])
      tally.scannedKeys += max(1, added)
      tally.scannedBytes += iterator.keyCount + iterator.valueCount
      try iterator.next()
    }
    try iterator.check()
    database.put(LocalIndex.markerKey(index.prefix), next ?? [])
    index.buildPosition = next
    commit()
    // Until the batch is written, a lookup would not see its entries.
    if database.pendingOperations > 0 { indexes.isLoaded = false }
    if !indexes.isLoaded { index.buildPosition = start }
  }

  // MARK: Sweeping

  /// Has the entries swept that a lookup has met, if a sample of them is stale.
  func sweepIfStale(_ sample: IndexEntry, of index: LocalIndex, in span: KeySpan) throws(StorageFailure) {
    guard indexes.staleSpans.count < Self.maxStaleSpans,
      !indexes.staleSpans.contains(where: { $0.span.end == span.end })
    else { return }
    var rows = try database.iterator(fillCache: false)
    var bytes = 0
    guard try !isNeeded(sample, by: index, &rows, readBytes: &bytes) else { return }
    indexes.staleSpans.append((index, span))
    wakeMaintenance()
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
      tally.scannedBytes < options.maintenanceBytes
    {
      let entry = IndexEntry(
        key: entries.key(from: index.entryPrefix.count, to: entries.keyCount), value: entries.value)
      tally.scannedKeys += 1
      if try !isNeeded(entry, by: index, &rows, readBytes: &tally.scannedBytes) {
        database.delete(entries.key)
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
    if let before = indexes.unrewritten, before.span.end == span.start {
      swept = (before.keys + keys, before.span.joined(span))
    }
    let isWorthwhile = isWorthRewriting(keys: swept.keys / 4, bytes: 0)
    if isWorthwhile { rewrite(swept.span) }
    indexes.unrewritten = isWorthwhile ? nil : swept
  }

  private func isNeeded(
    _ entry: IndexEntry, by index: LocalIndex, _ iterator: inout DatabaseIterator, readBytes: inout Int
  ) throws(StorageFailure) -> Bool {
    // Earlier than any query's clock, so a value that one of them can still see keeps its entry.
    let now = purgeClock?.expiredBeforeForCompaction ?? 0
    guard let command = try? index.indexer.command(checking: entry, nowInSeconds: now),
      case .partition(let key) = command.scope
    else { return false }
    // Rows that are hidden now may be shown again without being written.
    if lacks(command) || state(of: index.incarnation).firstTrustedSequence(at: key.token) > 0 { return true }
    var run = ReadRun(command: command, store: self)
    let prefix = KeySpan(incarnation: index.incarnation, key).start
    do throws(StorageFailure) {
      try run.readPartition(&iterator, key, prefix: prefix, ranges: command.ranges, position: .anywhere)
      try iterator.check()
    } catch .tooLarge {
      return true
    }
    readBytes += run.responseBytes
    guard let current = try? run.partitions.flatMap(index.indexer.entries) else { return true }
    if current.contains(where: { $0.key == entry.key }) { return true }
    // A read that has ended among deleted rows has not shown that the partition is empty.
    return run.hasMore && run.partitions.allSatisfy { $0.liveRows(nowInSeconds: now) == 0 }
  }
}
