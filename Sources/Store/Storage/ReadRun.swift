// One read while it runs: walks a partition's keys, merges versions, applies deletions, counts live rows.
//
// An answer ends by rows or by bytes, behind one row at least, at the same place on replicas that have the same: merged
// rows are what counts. Those that a deletion hides count apart, since only some replicas may still have them; if
// they are very many the answer ends among them and says where.
//
// The order of keys (StorageKey) puts a partition's deletions and its static row before its rows, so one seek serves
// both wherever the first row wanted is the first there is; in incarnations that never had any of these the seek goes
// straight to the row. A row of one version that no deletion touches is passed through as the bytes it was written as.
//
// Tombstones below the range's purge limit still hide what they cover, but are left out of the answer. So it is the
// same before and after compaction has removed them.

import Base
import Data

struct ReadRun {
  /// Where an iterator stands before a partition is read.
  enum Position {
    case anywhere
    /// On the partition's first key.
    case atFirst
  }

  private static let minFoldedBytes = 2 << 10

  let command: ReadCommand
  let options: StoreOptions
  let hasHeads: Bool
  let table: TableState
  private let indexes: RangeDeletionIndexes
  /// Tombstones from before it wait only for a repair.
  private let overdueBefore: Int64
  var maxResponseBytes: Int
  /// Whether live rows have to be counted at all.
  private let isLimited: Bool

  private(set) var partitions: [Partition] = []
  private(set) var hasMore = false
  /// The answer's limit of rows or bytes is reached.
  private(set) var isFull = false
  /// Where it ends, if that is not behind its last row.
  private(set) var statedEnd: ReadCursor?
  private(set) var versionsMerged = 0
  private(set) var responseBytes = 0
  private(set) var folds: [Fold] = []
  /// Whether the same bytes would be the answer at any other now-in-seconds.
  private(set) var isTimeless = true
  /// Whether it has met only whole, live rows, and was not ended by their size.
  private(set) var isPlain = true
  private(set) var dead = DeadData()
  private var liveRows = 0
  /// What was read for the answer, and what was passed over since a deletion hides it.
  private var readBytes = 0
  private var hiddenBytes = 0

  // Of the partition being read.
  private var key = PartitionKey(token: 0, bytes: [])
  private var entries: [Entry] = []
  private var deletion: Deletion?
  private var rangeDeletions = LoadedRangeDeletions()
  private var limits: PurgeLimits
  /// Entries whose inverted sequence number is greater are distrusted.
  private var maxInvertedSequence = UInt64.max
  /// The last row that was read, if the answer ends there and the partition goes on.
  private var cut: [UInt8]?
  private var staticRow: Entry?
  private var liveRowsHere = 0
  private var isStopped = false

  init(command: ReadCommand, store: Store) {
    self.command = command
    options = store.options
    maxResponseBytes = options.maxResponseBytes
    hasHeads = store.heads.contains(command.incarnation)
    table = store.state(of: command.incarnation)
    indexes = store.rangeIndexes
    let expiredBefore = store.purgeClock?.expiredBefore(forReadAt: command.nowInSeconds) ?? 0
    limits = PurgeLimits(purgeBefore: 0, expiredBefore: expiredBefore)
    overdueBefore = store.purgeClock?.overdueBefore(table) ?? 0
    isLimited = command.rowLimit != .max || command.rowLimitPerPartition != .max
  }

  /// Reads one partition into `partitions`.
  /// - Parameters:
  ///   - prefix: what its keys begin with.
  ///   - isContinued: an earlier page gave its first rows, and counted its static row.
  mutating func readPartition(
    _ iterator: inout DatabaseIterator, _ key: PartitionKey, prefix: [UInt8], ranges: [ClusteringRange],
    position: Position, isContinued: Bool = false
  ) throws(StorageFailure) {
    self.key = key
    entries = []
    deletion = nil
    if !rangeDeletions.isEmpty || !rangeDeletions.stored.isEmpty { rangeDeletions = LoadedRangeDeletions() }
    limits.purgeBefore = table.marks.mark(at: key.token).purgeBefore
    if !table.distrusted.isEmpty {
      maxInvertedSequence = StorageKey.maxSequence - table.firstTrustedSequence(at: key.token)
      isPlain = false
    }
    cut = nil
    staticRow = nil
    liveRowsHere = 0
    isStopped = false
    var isPositioned = position == .atFirst
    if hasHeads {
      if !isPositioned { try iterator.seek(prefix) }
      isPositioned = true
      try readHead(&iterator, prefix: prefix, ranges: ranges)
    }
    let rowPrefix = prefix + [EntryKind.row.rawValue]
    if command.isReversed {
      for range in ranges.reversed() where !isStopped {
        try readBackwards(&iterator, rowPrefix: rowPrefix, range, isLast: range == ranges.first)
      }
      entries.reverse()
    } else {
      for range in ranges where !isStopped {
        let start = range.start.isEmpty ? rowPrefix : rowPrefix + range.start
        let isThere = isPositioned && (!iterator.isValid || iterator.compareKey(start) >= 0)
        if !isThere { try iterator.seek(start) }
        isPositioned = true
        try readForwards(&iterator, rowPrefix: rowPrefix, range, isLast: range == ranges.last)
      }
    }
    try finishPartition(prefix: prefix, ranges: ranges, isContinued: isContinued)
  }

  private mutating func finishPartition(
    prefix: [UInt8], ranges: [ClusteringRange], isContinued: Bool
  ) throws(StorageFailure) {
    var head: [Entry] = []
    if let deletion, isShown(deletion) { head.append(.partitionDeletion(deletion)) }
    if !rangeDeletions.isEmpty || !rangeDeletions.stored.isEmpty {
      try appendRangeDeletions(prefix: prefix, ranges: ranges, to: &head)
    }
    let hasRows = isLimited ? liveRowsHere > 0 : !entries.isEmpty
    if let staticRow, command.wantsStatics, hasRows || !isContinued {
      head.append(try shortened(staticRow))
      if isLimited, liveRowsHere == 0, !isContinued, isLive(staticRow.value) {
        liveRows += 1
        if liveRows >= command.rowLimit { isFull = true }
      }
    }
    responseBytes += key.bytes.count
    for entry in head {
      responseBytes += entry.clustering.count + entry.value.count
      readBytes += entry.costBytes
    }
    if !head.isEmpty || !entries.isEmpty {
      partitions.append(Partition(key: key, entries: head.isEmpty ? entries : head + entries))
    }
    // The partition was read to its end: the next one is left to the next answer.
    readBytes += key.bytes.count
    if isLong { isPlain = false }
    if !isFull, isLong {
      isFull = true
      if partitions.last?.key != key { statedEnd = ReadCursor(key: key, clustering: nil) }
    }
  }

  /// Those within the part of the slice that the answer covers.
  private mutating func appendRangeDeletions(
    prefix: [UInt8], ranges: [ClusteringRange], to head: inout [Entry]
  ) throws(StorageFailure) {
    try rangeDeletions.load(through: cut.map { command.isReversed ? $0 : $0 + [ClusteringCodec.afterPrefix] })
    let covered = cut.map { ClusteringRange.parts(of: ranges, through: $0, isReversed: command.isReversed) } ?? ranges
    for range in rangeDeletions.disjoint {
      let parts = Self.clip(range, to: covered)
      if !parts.isEmpty, isShown(range.deletion) { head += parts.map(Entry.rangeDeletion) }
    }
    let stored = rangeDeletions.stored
    if stored.count >= options.foldAtVersions, rangeDeletions.disjoint.count <= stored.count / 2 {
      folds.append(.ranges(prefix: prefix, oldKeys: stored.map(\.key), merged: rangeDeletions.disjoint))
    }
  }

  /// Counts a partition or range deletion; false if it is below the purge limit.
  private mutating func isShown(_ deletion: Deletion) -> Bool {
    guard !limits.purges(deletion) else {
      dead.noteRemovable(ReadCursor(key: key, clustering: nil))
      return false
    }
    dead.noteTombstone(at: key.token, isOverdue: deletion.localDeletionSeconds < overdueBefore)
    return true
  }

  /// The parts of a deletion that lie within what was asked for: replicas that differ elsewhere answer alike.
  private static func clip(_ deletion: RangeDeletion, to ranges: [ClusteringRange]) -> [RangeDeletion] {
    ranges.compactMap { range in
      var part = deletion
      if part.start.lexicographicallyPrecedes(range.start) { part.start = range.start }
      if !range.end.isEmpty, range.end.lexicographicallyPrecedes(part.end) { part.end = range.end }
      return part.start.lexicographicallyPrecedes(part.end) ? part : nil
    }
  }

  // MARK: In front of the rows

  private mutating func readHead(
    _ iterator: inout DatabaseIterator, prefix: [UInt8], ranges: [ClusteringRange]
  ) throws(StorageFailure) {
    var versions = Versions(prefix: prefix, kind: .partitionDeletion, clustering: [])
    var statics = Versions(prefix: prefix, kind: .staticRow, clustering: [])
    var stored: [StoredRangeDeletion] = []
    var index: RangeDeletionIndex?
    let mayIndex = table.distrusted.isEmpty
    while iterator.isValid, iterator.keyHasPrefix(prefix) {
      let end = iterator.keyCount - StorageKey.sequenceBytes
      guard end > prefix.count, let kind = EntryKind(rawValue: iterator.keyByte(prefix.count)) else {
        throw .corrupt("invalid key before the partition's rows")
      }
      if kind == .row { break }
      isPlain = false
      if kind == .rangeDeletion, stored.isEmpty, mayIndex, let found = indexes.find(prefix) {
        index = found
        try iterator.seek(prefix + [EntryKind.staticRow.rawValue])
        continue
      }
      if iterator.invertedSequence <= maxInvertedSequence {
        switch kind {
        case .partitionDeletion: try versions.append(iterator.invertedSequence, iterator.value)
        case .staticRow: try statics.append(iterator.invertedSequence, iterator.value)
        default: stored.append(try iterator.rangeDeletion(prefixBytes: prefix.count))
        }
      }
      try iterator.next()
    }
    if versions.count > 0 {
      let merged = try decoded { () throws(DecodeError) in try versions.mergedDeletion() }
      deletion = merged
      noteVersions(versions) { Entry.partitionDeletion(merged).value }
    }
    if let index {
      rangeDeletions = LoadedRangeDeletions(
        index, of: indexes, prefix: prefix, ranges: ranges, isReversed: command.isReversed, above: deletion)
    } else if !stored.isEmpty {
      rangeDeletions = LoadedRangeDeletions(stored, above: deletion)
      if mayIndex, stored.count >= options.indexAtRangeDeletions {
        try iterator.check()
        indexes.keep(RangeDeletionIndex(prefix: prefix, stored), for: prefix)
      }
    }
    if statics.count > 0, command.wantsStatics, let merged = try merge(statics, under: deletion) {
      staticRow = try purged(merged)
    }
  }

  // MARK: Rows

  private mutating func readForwards(
    _ iterator: inout DatabaseIterator, rowPrefix: [UInt8], _ range: ClusteringRange, isLast: Bool
  ) throws(StorageFailure) {
    while iterator.isValid, iterator.keyHasPrefix(rowPrefix) {
      let end = try clusteringEnd(iterator, rowPrefix)
      if !range.end.isEmpty, iterator.compareKey(from: rowPrefix.count, to: end, range.end) >= 0 { break }
      if isStopped { return noteRowsLeft() }
      try readRow(&iterator, rowPrefix: rowPrefix, end: end, isReversed: false)
    }
    if isStopped, !isLast { hasMore = hasMore || reportsMore }
  }

  private mutating func readBackwards(
    _ iterator: inout DatabaseIterator, rowPrefix: [UInt8], _ range: ClusteringRange, isLast: Bool
  ) throws(StorageFailure) {
    var bound = rowPrefix
    if range.end.isEmpty { bound[bound.count - 1] += 1 } else { bound += range.end }
    try iterator.seekBefore(bound)
    while iterator.isValid, iterator.keyHasPrefix(rowPrefix) {
      let end = try clusteringEnd(iterator, rowPrefix)
      if iterator.compareKey(from: rowPrefix.count, to: end, range.start) < 0 { break }
      if isStopped { return noteRowsLeft() }
      try readRow(&iterator, rowPrefix: rowPrefix, end: end, isReversed: true)
    }
    if isStopped, !isLast { hasMore = hasMore || reportsMore }
  }

  private mutating func noteRowsLeft() {
    guard reportsMore else { return }
    hasMore = true
    cut = statedEnd?.clustering ?? entries.last?.clustering
  }

  /// A partition's own limit ends a scan's answer nowhere.
  private var reportsMore: Bool {
    if isFull { return true }
    if case .partition = command.scope { return true }
    return false
  }

  private func clusteringEnd(_ iterator: borrowing DatabaseIterator, _ rowPrefix: [UInt8]) throws(StorageFailure) -> Int
  {
    let end = iterator.keyCount - StorageKey.sequenceBytes
    guard end >= rowPrefix.count else { throw .corrupt("invalid row key of \(iterator.keyCount) bytes") }
    return end
  }

  private mutating func readRow(
    _ iterator: inout DatabaseIterator, rowPrefix: [UInt8], end: Int, isReversed: Bool
  ) throws(StorageFailure) {
    let clustering = iterator.key(from: rowPrefix.count, to: end)
    let value = iterator.value
    let sequence = iterator.invertedSequence
    var versions: Versions?
    while true {
      if isReversed { try iterator.previous() } else { try iterator.next() }
      guard iterator.isValid, iterator.keyCount == end + StorageKey.sequenceBytes, iterator.keyHasPrefix(rowPrefix),
        iterator.compareKey(from: rowPrefix.count, to: end, clustering) == 0
      else { break }
      guard iterator.invertedSequence <= maxInvertedSequence else { continue }
      if versions == nil {
        versions = Versions(prefix: Array(rowPrefix.dropLast()), kind: .row, clustering: clustering)
        if sequence <= maxInvertedSequence { try versions?.append(sequence, value) }
      }
      try versions?.append(iterator.invertedSequence, iterator.value)
    }
    if versions == nil, sequence > maxInvertedSequence { return passOver(clustering, value.count) }
    let outer = rangeDeletions.isEmpty ? deletion : try rangeDeletions.deletion(over: clustering) ?? deletion
    let entry: Entry
    if let versions {
      guard let merged = try merge(versions, under: outer) else { return passOver(clustering, versions.byteCount) }
      entry = merged
    } else if let outer {
      let single = value
      let row = try decoded { () throws(DecodeError) in try EntryCodec.decodeRow(single).hidden(by: outer) }
      if row.isEmpty { return passOver(clustering, single.count) }
      entry = Entry(kind: .row, clustering: clustering, value: EntryCodec.encode(row))
    } else {
      entry = Entry(kind: .row, clustering: clustering, value: value)
    }
    guard let shown = try purged(entry) else { return passOver(clustering, versions?.byteCount ?? value.count) }
    try append(shown)
  }

  /// A row or static row without purgeable tombstones and expired values; nil if nothing else is left.
  private mutating func purged(_ entry: Entry) throws(StorageFailure) -> Entry? {
    var times = EntryCodec.deletionTimes(entry.value, overdueBefore: overdueBefore)
    guard times.earliest != .max else { return entry }
    isPlain = false
    if times.earliestValueExpiry != .max { isTimeless = false }
    var entry = entry
    if limits.changes(times) {
      var row = try decoded { [entry] () throws(DecodeError) in try entry.row() }
      let cells = row.purge(limits)
      if cells > 1 || !row.isEmpty {
        dead.noteStripped(ReadCursor(key: key, clustering: entry.kind == .row ? entry.clustering : nil), cells: cells)
      }
      if row.isEmpty { return nil }
      entry.value = EntryCodec.encode(row)
      times = EntryCodec.deletionTimes(entry.value, overdueBefore: overdueBefore)
    }
    dead.noteElements(times, at: key.token)
    if max(times.earliest, times.livenessExpiry) <= command.nowInSeconds, !EntryCodec.isPlainlyLive(entry.value) {
      dead.noteTombstone(at: key.token, isOverdue: times.earliest < overdueBefore)
    }
    return entry
  }

  private mutating func append(_ entry: Entry) throws(StorageFailure) {
    readBytes += entry.costBytes
    if isLong { isFull = true }
    if isLimited, !isLive(entry.value) {
      isPlain = false
    } else if isLimited {
      liveRows += 1
      liveRowsHere += 1
      if liveRows >= command.rowLimit { isFull = true }
    }
    isStopped = isFull || liveRowsHere >= command.rowLimitPerPartition
    let answered = try shortened(entry)
    if answered.value.count > EntryCodec.maxValueBytes {
      throw .tooLarge("a row has \(answered.value.count) bytes; select fewer columns")
    }
    responseBytes += answered.clustering.count + answered.value.count
    entries.append(answered)
  }

  private var isLong: Bool { readBytes >= maxResponseBytes }

  /// Counts a row that a deletion hides, or of which nothing is left.
  private mutating func passOver(_ clustering: [UInt8], _ bytes: Int) {
    dead.noteRemovable(ReadCursor(key: key, clustering: clustering))
    isPlain = false
    hiddenBytes += 64 + clustering.count + bytes
    guard hiddenBytes >= options.maxHiddenBytes else { return }
    isFull = true
    isStopped = true
    statedEnd = ReadCursor(key: key, clustering: clustering)
  }

  /// A row or static row with the columns that are wanted.
  private mutating func shortened(_ entry: Entry) throws(StorageFailure) -> Entry {
    guard let columns = command.columns, entry.value.count >= options.minShortenedBytes else { return entry }
    let row = try decoded { () throws(DecodeError) in try entry.row() }
    if row.expires { isTimeless = false }
    isPlain = false
    let left = row.shortened(to: columns, nowInSeconds: command.nowInSeconds)
    return Entry(kind: entry.kind, clustering: entry.clustering, value: EntryCodec.encode(left))
  }

  /// Whether a reader sees the row. One that cannot be decoded counts: whoever decodes it will say so.
  private mutating func isLive(_ value: [UInt8]) -> Bool {
    let liveUntil = EntryCodec.liveUntil(value)
    if command.nowInSeconds < liveUntil {
      if liveUntil != .max { isTimeless = false }
      return true
    }
    guard let row = try? EntryCodec.decodeRow(value) else { return true }
    if row.expires { isTimeless = false }
    return row.isLive(nowInSeconds: command.nowInSeconds)
  }

  private mutating func merge(_ versions: Versions, under outer: Deletion?) throws(StorageFailure) -> Entry? {
    if outer == nil, let newest = versions.count == 1 ? versions.values[0] : versions.survivor {
      noteVersions(versions) { newest }
      return Entry(kind: versions.kind, clustering: versions.clustering, value: newest)
    }
    var row = try decoded { () throws(DecodeError) in try versions.mergedRow() }
    if let outer { row = row.hidden(by: outer) }
    // Without shadowed cells: under the newest sequence number they would pass for writes made since the last repair.
    let merged = row.isEmpty ? nil : EntryCodec.encode(row)
    // Such as a large collection that was replaced.
    let isMostlyDead = (versions.byteCount - Self.minFoldedBytes) / options.foldAtVersions > (merged?.count ?? .max)
    noteVersions(versions, isMostlyDead: isMostlyDead) { merged }
    return merged.map { Entry(kind: versions.kind, clustering: versions.clustering, value: $0) }
  }

  private mutating func noteVersions(_ versions: Versions, isMostlyDead: Bool = false, merged: () -> [UInt8]?) {
    versionsMerged += versions.count - 1
    guard versions.count >= options.foldAtVersions || isMostlyDead else { return }
    folds.append(.versions(versions, merged: merged()))
  }

  // MARK: Pages

  /// For a forward read of all rows. Where the last partition has no more of them, its range deletions were not clipped
  /// at its last row, so the answer ends behind the partition. A read through that end then gives the same entries.
  mutating func endBehindFinishedPartition() {
    if cut == nil { statedEnd = ReadCursor(key: key, clustering: nil) }
  }

  /// After the row limit was reached in a partition of a scan: whether anything lies behind it.
  mutating func noteMore(
    _ iterator: inout DatabaseIterator, behind prefix: [UInt8], end: [UInt8]
  ) throws(StorageFailure) {
    if hasMore { return }
    guard let next = StorageKey.successor(of: prefix) else { return }
    try iterator.seek(next)
    hasMore = iterator.isValid && iterator.compareKey(end) < 0
  }
}
