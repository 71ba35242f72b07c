// Keeps the packed vectors of the indexes that are being searched, within one budget. They are loaded in the
// background after a start, or else by a search, and writes append to them. After many changes the copy is dropped.

import Base
import Data

/// Has at least every stored entry before `end`. Loop-bound.
final class CachedVectors {
  fileprivate(set) var packed: PackedVectors
  fileprivate(set) var end: [UInt8]
  /// Nil while it is loading.
  fileprivate(set) var loadedCount: Int?
  /// Loading waits for the batches before this one, whose entries it has neither been given nor can read.
  fileprivate var firstTicket: UInt64 = 0
  fileprivate var changes = 0
  /// Nil until it is searched.
  fileprivate var searchedTick: Int?
  /// The last batch that has written to it, and the number of that batch's first vector.
  fileprivate var lastWrite: (ticket: UInt64, number: Int)?

  fileprivate init(_ packed: PackedVectors, start: [UInt8]) {
    self.packed = packed
    end = start
  }
}

/// Loop-bound.
final class VectorCache {
  /// A smaller index is scanned on disk.
  private static let minVectors = 128
  /// Ten minutes.
  private static let maxIdleTicks = 1_200

  private unowned let store: Store

  init(_ store: Store) { self.store = store }

  var bytes: Int { store.indexes.all.reduce(0) { $0 + ($1.vectors?.packed.bytes ?? 0) } }
  /// An eighth of the budget is left for writes.
  private var loadableBytes: Int { store.options.vectorBytes / 8 * 7 - bytes }

  /// Whether a whole search of them takes no longer than a step of a scan on disk.
  func areFew(_ vectors: CachedVectors) -> Bool {
    vectors.packed.count <= 4 * store.options.maintenanceKeys && vectors.packed.bytes <= 1 << 20
  }

  /// For a search.
  /// - Returns: nil if the index is small, or the budget is used up.
  func vectors(of index: LocalIndex) throws(StorageFailure) -> CachedVectors? {
    let tick = store.maintenance.tick
    if index.vectors?.end != index.entrySpan.end {
      for other in store.indexes.all where other !== index {
        guard let searchedTick = other.vectors?.searchedTick, tick - searchedTick <= Self.maxIdleTicks else {
          // A copy that was loaded in the background and never searched stays while there is memory to spare.
          if other.vectors?.searchedTick != nil || !fits(index) { other.vectors = nil }
          continue
        }
      }
      // A partial copy is loaded again once the budget has more bytes free.
      if index.vectors?.loadedCount != nil, loadableBytes > store.options.vectorBytes / 16 { index.vectors = nil }
    }
    if index.vectors == nil { try begin(index) }
    index.vectors?.searchedTick = tick
    return index.vectors
  }

  /// Whether the rest of an index is likely to fit. A packed vector is smaller than a stored one, unless it is short.
  private func fits(_ index: LocalIndex) -> Bool {
    let span = index.entrySpan
    let storedBytes = store.database.approximateBytes(from: index.vectors?.end ?? span.start, to: span.end)
    return index.vectors?.loadedCount == nil && Int(clamping: storedBytes) < loadableBytes
  }

  private func begin(_ index: LocalIndex) throws(StorageFailure) {
    guard loadableBytes > 0, let similarity = index.indexer.similarity else { return }
    let samples = try read(index, from: index.entryPrefix, count: Self.minVectors)
    guard samples.count == Self.minVectors else { return }
    let packed = PackedVectors(similarity, dimensions: index.indexer.dimensions, samples: samples.map(\.value))
    index.vectors = CachedVectors(packed, start: index.entryPrefix)
    if store.database.pendingOperations > 0 { index.vectors?.firstTicket = store.pendingTicket + 1 }
  }

  /// One step of loading an index before it is searched.
  /// - Returns: whether more steps are needed.
  func preload(_ index: LocalIndex) throws(StorageFailure) -> Bool {
    if index.vectors == nil { try begin(index) }
    guard let vectors = index.vectors, vectors.loadedCount == nil else { return false }
    return try load(vectors, of: index) && vectors.loadedCount == nil
  }

  /// Loads the next part.
  /// - Returns: false if that is not possible now.
  func load(_ vectors: CachedVectors, of index: LocalIndex) throws(StorageFailure) -> Bool {
    guard index.vectors === vectors, store.pendingTicket >= vectors.firstTicket else { return false }
    let vectorBytes = 4 * max(1, index.indexer.dimensions)
    let count = min(store.options.maintenanceKeys, 1 + store.options.maintenanceBytes / vectorBytes)
    let entries = try read(index, from: vectors.end, count: count)
    let maxBytes = vectors.packed.bytes + loadableBytes
    for entry in entries {
      guard vectors.packed.append(entry, maxBytes: maxBytes) else {
        vectors.end = index.entryPrefix + entry.key
        vectors.loadedCount = vectors.packed.count
        return true
      }
    }
    if entries.count == count {
      vectors.end = index.entryPrefix + entries[count - 1].key + [0]
    } else {
      vectors.end = index.entrySpan.end
      vectors.loadedCount = vectors.packed.count
    }
    return true
  }

  /// The entry has gone into the pending batch.
  func add(_ entry: IndexEntry, to index: LocalIndex) {
    guard let vectors = index.vectors,
      vectors.loadedCount == nil || (index.entryPrefix + entry.key).lexicographicallyPrecedes(vectors.end)
    else { return }
    if vectors.lastWrite?.ticket != store.pendingTicket {
      vectors.lastWrite = (store.pendingTicket, vectors.packed.count)
    }
    let maxBytes = vectors.packed.bytes + store.options.vectorBytes - bytes
    if !vectors.packed.append(entry, maxBytes: maxBytes) { index.vectors = nil }
    noteChange(in: index)
  }

  /// Takes out vectors whose rows no longer have them. Those of the pending batch stay: their rows cannot be read yet.
  /// - Returns: how many were taken out.
  func remove(_ stale: [PackedVectors.Candidate], from vectors: CachedVectors, sinceSeconds: Int64) -> Int {
    let firstPending = vectors.lastWrite.flatMap { store.isPending($0.ticket) ? $0.number : nil } ?? .max
    let committed = stale.filter { $0.number < firstPending }
    for candidate in committed { vectors.packed.remove(number: candidate.number, sinceSeconds: sinceSeconds) }
    return committed.count
  }

  func noteChange(in index: LocalIndex) {
    guard let vectors = index.vectors, let loadedCount = vectors.loadedCount else { return }
    vectors.changes += 1
    if vectors.changes > loadedCount { index.vectors = nil }
  }

  private func read(_ index: LocalIndex, from start: [UInt8], count: Int) throws(StorageFailure) -> [IndexEntry] {
    var entries: [IndexEntry] = []
    var iterator = try store.database.iterator(fillCache: false)
    try iterator.seek(start)
    while entries.count < count, iterator.isValid, iterator.keyHasPrefix(index.entryPrefix) {
      let key = iterator.key(from: index.entryPrefix.count, to: iterator.keyCount)
      entries.append(IndexEntry(key: key, value: iterator.value))
      try iterator.next()
    }
    try iterator.check()
    return entries
  }
}
