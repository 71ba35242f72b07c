// Compaction of a span of keys, partition by partition and a bounded step at a time. It merges a row's versions, drops
// what a tombstone shadows and the values of expired cells, and purges tombstones below the range's purge limit.
//
// The order makes it safe to stop anywhere. A row changes in one batch. A partition or range deletion is deleted only
// after the sweep has passed every row of its partition, and the log keeps that order through a crash.

import Base
import Data

/// What a sweep has seen and done. Bytes are those of keys and values, before compression.
struct SweepTally {
  var scannedKeys = 0
  var scannedBytes = 0
  var removedKeys = 0
  var removedBytes = 0
  /// Tombstones that are left, and those of them that wait only for a repair.
  var tombstoneBytes = 0
  var overdueBytes = 0
  var purgedTombstones = 0
  /// Those in rows that had many. Each may have left a deleted version, which reads step over until a rewrite.
  var purgedElements = 0

  static func += (sum: inout SweepTally, more: SweepTally) {
    sum.scannedKeys += more.scannedKeys
    sum.scannedBytes += more.scannedBytes
    sum.removedKeys += more.removedKeys
    sum.removedBytes += more.removedBytes
    sum.tombstoneBytes += more.tombstoneBytes
    sum.overdueBytes += more.overdueBytes
    sum.purgedTombstones += more.purgedTombstones
    sum.purgedElements += more.purgedElements
  }
}

/// Loop-bound. Its changes go into the store's pending batch, which must be empty when a step begins.
final class Sweep {
  /// A row with more history is merged in parts of this size, and purged by a later sweep.
  private static let maxVersionBytes = 4 << 20

  /// The partition that the sweep is in.
  private struct Current {
    let prefix: [UInt8]
    let purgeBefore: Int64
    /// Whether the sweep passes all its rows, each in one step.
    var isWhole: Bool
    var deletion: Deletion?
    /// Until the first row or static row.
    var storedRanges: [StoredRangeDeletion] = []
    /// Some of them were replaced or purged while the sweep was collecting them.
    var areRangesStale = false
    var ranges: [RangeDeletion] = []
    /// Deletions to purge at the end of the partition.
    var purgeableKeys: [[UInt8]] = []
  }

  let span: KeySpan
  /// The request that it belongs to, if an operator made one.
  var job: CompactionJob?
  /// The first key that it has not dealt with.
  private(set) var position: [UInt8]
  private(set) var isDone = false
  /// Since LevelDB was last asked to rewrite what it has passed, and from where.
  var unrewritten = SweepTally()
  var unrewrittenStart: [UInt8]
  private var current: Current?
  /// Deletions of the last partition that are still to be purged.
  private var purging: [[UInt8]] = []
  /// The row of which the last step merged only a part.
  private var splitRow: [UInt8]?
  /// Where the last step began, in case its batch is lost.
  private var lastStart: [UInt8]

  // Of the step under way.
  private var tally = SweepTally()
  private var table: Table?
  private var expiredBefore: Int64 = 0
  private var overdueBefore: Int64 = 0
  private var nowSeconds: Int64 = 0

  init(_ span: KeySpan) {
    self.span = span
    // Rows cannot be judged without the deletions at the start of their partition.
    let prefixBytes = (try? StorageKey.decodePartition(span.start).prefixBytes) ?? span.start.count
    position = Array(span.start[..<prefixBytes])
    unrewrittenStart = position
    lastStart = position
  }

  /// Goes back to the start of the partition in which the last step began, and forgets what it knew of it.
  func restart() {
    position = lastStart
    current = nil
    purging = []
    splitRow = nil
    isDone = false
  }

  func noteRemovedRangeDeletions(in prefix: [UInt8]) {
    if current?.prefix == prefix { current?.areRangesStale = true }
  }

  func step(in store: Store) throws(StorageFailure) -> SweepTally {
    let state = store.state(of: span.incarnation)
    tally = SweepTally()
    table = store.owner.table(span.incarnation)
    state.graceSeconds = table.map { Int64($0.options.gcGraceSeconds) }
    expiredBefore = store.purgeClock?.expiredBeforeForCompaction ?? 0
    overdueBefore = store.purgeClock?.overdueBefore(state) ?? 0
    nowSeconds = store.purgeClock?.nowSeconds ?? 0
    if purging.isEmpty { lastStart = current?.prefix ?? position }
    var iterator = try store.database.iterator(fillCache: false)
    try iterator.seek(position)
    while tally.scannedKeys < store.options.maintenanceKeys, tally.scannedBytes < store.options.maintenanceBytes {
      if let key = purging.popLast() {
        store.database.delete(key)
        tally.scannedKeys += 1
        continue
      }
      let isAtEnd = !iterator.isValid || iterator.compareKey(span.end) >= 0
      if let prefix = current?.prefix, isAtEnd || !iterator.keyHasPrefix(prefix) {
        try iterator.check()
        finishPartition(in: store)
      } else if isAtEnd {
        break
      } else if current == nil {
        try beginPartition(&iterator, in: store, state)
      } else {
        try sweepNext(&iterator, in: store)
        if splitRow != nil { break }
      }
    }
    try iterator.check()
    let isAtEnd = !iterator.isValid || iterator.compareKey(span.end) >= 0
    isDone = isAtEnd && current == nil && purging.isEmpty
    position = isAtEnd ? span.end : try resumeKey(iterator.key)
    return tally
  }

  /// Where the next step begins, given the next key. Until then newer versions may arrive, which sort before that key,
  /// and a read may merge the older ones into them.
  private func resumeKey(_ next: [UInt8]) throws(StorageFailure) -> [UInt8] {
    guard let prefix = current?.prefix, next.starts(with: prefix) else {
      return Array(next[..<(try StorageKey.decodePartition(next).prefixBytes)])
    }
    let isRangeDeletion = next.dropFirst(prefix.count).first == EntryKind.rangeDeletion.rawValue
    return isRangeDeletion || splitRow != nil ? next : Array(next.dropLast(StorageKey.sequenceBytes))
  }

  // MARK: Partitions

  private func beginPartition(
    _ iterator: inout DatabaseIterator, in store: Store, _ state: TableState
  ) throws(StorageFailure) {
    let (key, prefixBytes) = try StorageKey.decodePartition(iterator.key)
    let prefix = iterator.key(from: 0, to: prefixBytes)
    // Merging would make distrusted entries look new.
    guard !store.quarantine.lacks(incarnation: span.incarnation, key.token),
      state.firstTrustedSequence(at: key.token) == 0
    else {
      tally.scannedKeys += 1
      job?.hasSkipped = true
      return try iterator.seek(KeySpan(prefix: prefix).end)
    }
    let isWhole = !Self.isWithin(span.start, prefix) && !Self.isWithin(span.end, prefix)
    current = Current(prefix: prefix, purgeBefore: state.marks.mark(at: key.token).purgeBefore, isWhole: isWhole)
  }

  private static func isWithin(_ key: [UInt8], _ prefix: [UInt8]) -> Bool {
    key.count > prefix.count && key.starts(with: prefix)
  }

  private func finishPartition(in store: Store) {
    finishRangeDeletions(in: store)
    guard let finished = current.take(), finished.isWhole, !finished.purgeableKeys.isEmpty else { return }
    purging = finished.purgeableKeys
    tally.purgedTombstones += purging.count
    tally.removedKeys += purging.count
    tally.removedBytes += purging.reduce(0) { $0 + $1.count }
    store.merger.willRemoveRangeDeletions(in: finished.prefix)
    sometimes("deletion purged")
  }

  private func sweepNext(_ iterator: inout DatabaseIterator, in store: Store) throws(StorageFailure) {
    guard let prefix = current?.prefix, iterator.keyCount > prefix.count + StorageKey.sequenceBytes,
      let kind = EntryKind(rawValue: iterator.keyByte(prefix.count))
    else { throw .corrupt("a data key of unknown kind") }
    if kind == .rangeDeletion {
      let stored = try iterator.rangeDeletion(prefixBytes: prefix.count)
      current?.storedRanges.append(stored)
      tally.scannedKeys += 1
      tally.scannedBytes += iterator.keyCount + iterator.valueCount
      return try iterator.next()
    }
    if kind != .partitionDeletion {
      finishRangeDeletions(in: store)
      if current?.isWhole == false, iterator.compareKey(span.start) < 0 { return try iterator.seek(span.start) }
    }
    let (versions, isComplete) = try readVersions(&iterator, prefix: prefix, kind: kind, in: store)
    guard versions.count > 0 else { return }
    if kind == .partitionDeletion { return try sweepDeletion(versions, in: store) }
    try sweepRow(versions, isComplete: isComplete, in: store)
  }

  /// - Returns: also whether these are all the row's versions.
  private func readVersions(
    _ iterator: inout DatabaseIterator, prefix: [UInt8], kind: EntryKind, in store: Store
  ) throws(StorageFailure) -> (Versions, Bool) {
    let keyBytes = iterator.keyCount
    let end = keyBytes - StorageKey.sequenceBytes
    var versions = Versions(prefix: prefix, kind: kind, clustering: iterator.key(from: prefix.count + 1, to: end))
    let stem = iterator.key(from: 0, to: end)
    var isComplete = splitRow != stem
    splitRow = nil
    let startBytes = tally.scannedBytes
    while iterator.isValid, iterator.keyCount == keyBytes, iterator.keyHasPrefix(stem) {
      if kind != .partitionDeletion, tally.scannedBytes - startBytes >= Self.maxVersionBytes, versions.count > 1 {
        splitRow = stem
        current?.isWhole = false
        isComplete = false
        break
      }
      let entry = Entry(kind: kind, clustering: versions.clustering, value: iterator.value)
      tally.scannedKeys += 1
      tally.scannedBytes += keyBytes + entry.value.count
      if let table, (try? entry.check(table)) == nil {
        setAside(iterator.key, entry.value, prefix: prefix, in: store)
      } else {
        try versions.append(iterator.invertedSequence, entry.value)
      }
      try iterator.next()
    }
    // LevelDB passes over a damaged block, which may have held a version.
    try iterator.check()
    return (versions, isComplete)
  }

  /// Takes out a version that cannot be read: an older release took it from another node, or memory was damaged. Other
  /// replicas may have the row as it was, and repair brings it back.
  private func setAside(_ key: [UInt8], _ value: [UInt8], prefix: [UInt8], in store: Store) {
    store.cache.willChange(prefix: prefix)
    store.database.put([StorageKey.localNamespace] + Array("damaged/".utf8) + key, value)
    store.database.delete(key)
    store.counters.damagedRows += 1
    store.onCorruption(.corrupt("an unreadable row of \(value.count) bytes was set aside"))
  }

  // MARK: Deletions

  private func sweepDeletion(_ versions: Versions, in store: Store) throws(StorageFailure) {
    let deletion = try decoded { () throws(DecodeError) in try versions.mergedDeletion() }
    let value = Entry.partitionDeletion(deletion).value
    current?.deletion = deletion
    if versions.count > 1 { replace(versions, by: value, in: store) }
    guard let newest = versions.invertedSequences.min() else { return }
    note(deletion, key: versions.key(newest))
  }

  private func finishRangeDeletions(in store: Store) {
    guard current?.storedRanges.isEmpty == false, let partition = current else { return }
    var stored = partition.storedRanges
    let ranges = RangeDeletion.disjoint(stored.map(\.range), above: partition.deletion)
    current?.storedRanges = []
    current?.ranges = ranges
    // They still shadow rows. Writing them again could bring back one that a purged deletion has covered.
    guard !partition.areRangesStale else {
      current?.isWhole = false
      return
    }
    let limits = PurgeLimits(purgeBefore: partition.isWhole ? partition.purgeBefore : 0, expiredBefore: 0)
    let purgeable = stored.count { limits.purges($0.range.deletion) }
    let isPurging = purgeable > 0 || partition.deletion.map(limits.purges) == true
    // A deletion that stays must not reappear where a purged one with a later timestamp covered it.
    let mayUncover = isPurging && purgeable < stored.count && !stored.map(\.range).elementsEqual(ranges)
    if mayUncover || purgeable == 0 && ranges.count <= stored.count / 2 {
      tally.removedKeys += stored.count
      tally.removedBytes += stored.dropFirst(ranges.count).reduce(0) { $0 + $1.key.count }
      stored = store.merger.replaceRangeDeletions(stored.map(\.key), by: ranges, in: partition.prefix)
    }
    for each in stored { note(each.range.deletion, key: each.key) }
  }

  private func note(_ deletion: Deletion, key: [UInt8]) {
    if deletion.localDeletionSeconds < current?.purgeBefore ?? 0 {
      current?.purgeableKeys.append(key)
    } else {
      noteTombstone(deletion.localDeletionSeconds, bytes: key.count + 16)
    }
  }

  private func noteTombstone(_ seconds: Int64, bytes: Int) {
    tally.tombstoneBytes += bytes
    if seconds < overdueBefore { tally.overdueBytes += bytes }
  }

  // MARK: Rows

  private func sweepRow(_ versions: Versions, isComplete: Bool, in store: Store) throws(StorageFailure) {
    let limits = PurgeLimits(purgeBefore: isComplete ? current?.purgeBefore ?? 0 : 0, expiredBefore: expiredBefore)
    let range = versions.kind == .row ? current?.ranges.deletion(over: versions.clustering) : nil
    let outer = range ?? current?.deletion
    let dropped = job == nil ? [] : table?.droppedColumns ?? []
    let isUnshadowed = outer == nil && dropped.isEmpty
    if versions.count == 1, isUnshadowed, EntryCodec.deletionTimes(versions.values[0]).earliest > nowSeconds,
      nowSeconds >= limits.purgeBefore
    {
      return
    }
    if isUnshadowed, let newest = versions.survivor { return replace(versions, by: newest, in: store) }
    var row = try decoded { () throws(DecodeError) in try versions.mergedRow() }
    if let outer { row = row.hidden(by: outer) }
    if !dropped.isEmpty { row.removeValues(of: dropped) }
    let purged = row.purge(limits)
    if purged > 0 { sometimes("tombstone purged") }
    tally.purgedTombstones += purged
    let value = row.isEmpty ? nil : EntryCodec.encode(row)
    if versions.count > 1 || value != versions.values[0] { replace(versions, by: value, in: store) }
    if purged >= store.options.urgentDeadEntries { tally.purgedElements += purged }
    guard let value else { return }
    guard !row.isLive(nowInSeconds: nowSeconds) else {
      for cell in row.spans where !cell.isLive(nowInSeconds: nowSeconds) {
        if let path = cell.path { noteTombstone(cell.localDeletionSeconds, bytes: path.count + 12) }
      }
      return
    }
    noteTombstone(EntryCodec.deletionTimes(value).earliest, bytes: Self.keyBytes(versions) + value.count)
  }

  private func replace(_ versions: Versions, by value: [UInt8]?, in store: Store) {
    store.merger.replace(versions, by: value)
    let removedKeys = versions.count - (value == nil ? 0 : 1)
    tally.removedKeys += removedKeys
    tally.removedBytes += max(0, removedKeys * Self.keyBytes(versions) + versions.byteCount - (value?.count ?? 0))
  }

  private static func keyBytes(_ versions: Versions) -> Int {
    versions.prefix.count + 1 + versions.clustering.count + StorageKey.sequenceBytes
  }
}
