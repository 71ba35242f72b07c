// Keeps indexes and materialized views in step with their tables. Every write, whether it comes from a client, a hint,
// a repair or streaming, puts its entries into the same batch.

import Base
import Data

/// What comparing a part of a table with an index has found.
public struct IndexCheck: Sendable {
  public var rows = 0
  public var entries = 0
  /// Entries that the index lacked. They have been added.
  public var missing = 0
  /// Nil at the end of the table.
  public var next: ReadCursor?
}

extension Store {
  /// Builds the indexes and views of these tables in the background, and deletes all others. Call it before the first
  /// write, and whenever the schema changes.
  public func setIndexes(of tables: [Table]) {
    let known = Dictionary(indexes.all.map { ($0.prefix, $0) }) { first, _ in first }
    let all = tables.flatMap(Indexer.all).map { indexer in
      let index = known[LocalIndex.prefix(of: indexer)] ?? LocalIndex(indexer)
      index.indexer = indexer
      return index
    }
    let isChanged = !all.elementsEqual(indexes.all, by: ===)
    indexes.all = all
    indexes.byIncarnation = Dictionary(grouping: all, by: \.incarnation)
    hasIndexes = !all.isEmpty
    guard isChanged || !knowsIndexes else { return }
    knowsIndexes = true
    indexes.isLoaded = false
    do throws(StorageFailure) { try loadIndexes() } catch { noteFailure(error) }
    if indexes.hasWork { wakeMaintenance() }
  }

  public var indexStates: [IndexState] {
    indexes.all.map { index in
      let span = index.entrySpan
      return IndexState(
        indexer: index.indexer, buildPercent: index.buildPercent,
        sizeBytes: database.approximateBytes(from: span.start, to: span.end))
    }
  }

  func index(_ id: UInt32, incarnation: UInt32) -> LocalIndex? {
    indexes.byIncarnation[incarnation]?.first { $0.indexer.id == id }
  }

  /// Into the pending batch.
  func addIndexEntries(of partition: Partition, incarnation: UInt32) {
    guard let own = indexes.byIncarnation[incarnation] else { return }
    for entry in partition.entries { addIndexEntries(of: entry, in: partition.key, to: own) }
  }

  /// - Returns: how many entries there were.
  @discardableResult
  func addIndexEntries(of entry: Entry, in key: PartitionKey, to indexes: [LocalIndex]) -> Int {
    // A row that cannot be decoded is set aside by compaction.
    guard entry.isRow, let row = try? entry.row() else { return 0 }
    var count = 0
    for index in indexes {
      for found in index.indexer.entries(of: row, key, entry) {
        database.put(index.entryPrefix + found.key, found.value)
        count += 1
      }
    }
    return count
  }

  /// Reads the markers, and finds the entries of indexes that no longer exist. It waits for a pending batch that
  /// cannot be committed yet.
  func loadIndexes() throws(StorageFailure) {
    guard !indexes.isLoaded, broken == nil else { return }
    if hasIndexes, database.pendingOperations > 0, !commit() || broken != nil { return }
    for index in indexes.all {
      let marker = try database.get(LocalIndex.markerKey(index.prefix))
      index.buildPosition = marker ?? KeySpan(incarnation: index.incarnation, .all).start
      if marker == [] { index.buildPosition = nil }
    }
    let known = Set(indexes.all.map(\.prefix))
    let orphans = try storedIndexPrefixes().filter { !known.contains($0) }
    // Writes no longer keep these up, so they must be built again if a newer schema has them.
    for prefix in orphans { database.delete(LocalIndex.markerKey(prefix)) }
    indexes.orphans = orphans.map { Removal(KeySpan(prefix: $0), .index) }
    indexes.staleSpans = []
    indexes.isLoaded = true
  }

  /// Has every index built again if damage may have taken entries away. Into the pending batch.
  func resetDamagedIndexes() throws(StorageFailure) {
    guard gaps.hasKeys(prefix: [StorageKey.indexNamespace]) else { return }
    indexes.isLoaded = false
    for index in indexes.all { database.delete(LocalIndex.markerKey(index.prefix)) }
    // While the store opens, it does not know its indexes yet.
    if !knowsIndexes { for prefix in try storedIndexPrefixes() { database.delete(LocalIndex.markerKey(prefix)) } }
  }

  private func storedIndexPrefixes() throws(StorageFailure) -> [[UInt8]] {
    var prefixes: [[UInt8]] = []
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek([StorageKey.indexNamespace])
    while iterator.isValid, iterator.keyByte(0) == StorageKey.indexNamespace {
      let prefix = iterator.key(from: 0, to: min(iterator.keyCount, LocalIndex.prefixBytes))
      prefixes.append(prefix)
      try iterator.seek(KeySpan(prefix: prefix).end)
    }
    try iterator.check()
    return prefixes
  }

  /// Compares the next rows of a table with one of its indexes, and adds the entries that are missing.
  /// - Throws: `indexNotBuilt`, and as `read` and `apply`.
  public func checkIndex(
    _ indexer: Indexer, after cursor: ReadCursor?, nowInSeconds: Int64
  ) throws(StorageFailure) -> IndexCheck {
    let index = try builtIndex(indexer.id, incarnation: indexer.table.incarnation)
    let command = ReadCommand(
      table: indexer.table.id, incarnation: index.incarnation, scope: .range(.all, after: cursor),
      rowLimit: options.maintenanceKeys, nowInSeconds: nowInSeconds)
    if lacks(command) { throw .quarantined }
    let response = try read(command, through: nil, maxBytes: options.maintenanceBytes)
    var check = IndexCheck(next: response.hasMore ? response.end(isReversed: false) : nil)
    for partition in response.partitions {
      check.rows += partition.entries.count { $0.kind == .row }
      for entry in try decoded({ () throws(DecodeError) in try index.indexer.entries(of: partition) }) {
        check.entries += 1
        guard try database.get(index.entryPrefix + entry.key) == nil else { continue }
        try gather()
        database.put(index.entryPrefix + entry.key, entry.value)
        check.missing += 1
      }
    }
    return check
  }

  /// A small table's index is built on the spot, so that a query right after CREATE INDEX works.
  func builtIndex(_ id: UInt32, incarnation: UInt32) throws(StorageFailure) -> LocalIndex {
    if isClosed { throw .closed }
    guard let index = index(id, incarnation: incarnation) else { throw .indexNotBuilt(percent: 0) }
    try loadIndexes()
    guard indexes.isLoaded else { throw broken ?? .overloaded }
    if index.buildPosition == KeySpan(incarnation: incarnation, .all).start, admission == .open {
      commit()
      if database.pendingOperations == 0 { try buildStep(of: index) }
    }
    if let percent = index.buildPercent { throw .indexNotBuilt(percent: percent) }
    return index
  }
}
