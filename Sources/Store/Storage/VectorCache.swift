// Keeps the packed vectors of the indexes that are being searched, within one budget. An index's first search loads
// them, and writes append to them. Nothing is ever removed: after many changes the whole copy is dropped.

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
  fileprivate var searchedTick = 0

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

  /// - Returns: nil if the index is small, or there is no room.
  func vectors(of index: LocalIndex, for scorer: VectorScorer) throws(StorageFailure) -> CachedVectors? {
    let tick = store.maintenance.tick
    if index.vectors?.end != index.entrySpan.end {
      for other in store.indexes.all where tick - (other.vectors?.searchedTick ?? tick) > Self.maxIdleTicks {
        other.vectors = nil
      }
      // A partial copy is loaded again once the budget has more bytes free.
      if index.vectors?.loadedCount != nil, loadableBytes > store.options.vectorBytes / 16 { index.vectors = nil }
    }
    if index.vectors == nil {
      guard loadableBytes > 0 else { return nil }
      let samples = try read(index, from: index.entryPrefix, count: Self.minVectors)
      guard samples.count == Self.minVectors else { return nil }
      let packed = PackedVectors(scorer.similarity, dimensions: scorer.vector.count / 4, samples: samples.map(\.value))
      index.vectors = CachedVectors(packed, start: index.entryPrefix)
      if store.database.pendingOperations > 0 { index.vectors?.firstTicket = store.pendingTicket + 1 }
    }
    index.vectors?.searchedTick = tick
    return index.vectors
  }

  /// Loads the next part.
  /// - Returns: false if that is not possible now.
  func load(_ vectors: CachedVectors, of index: LocalIndex, vectorBytes: Int) throws(StorageFailure) -> Bool {
    guard index.vectors === vectors, store.pendingTicket >= vectors.firstTicket else { return false }
    let count = min(store.options.maintenanceKeys, 1 + store.options.maintenanceBytes / max(1, vectorBytes))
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
    let maxBytes = vectors.packed.bytes + store.options.vectorBytes - bytes
    if !vectors.packed.append(entry, maxBytes: maxBytes) { index.vectors = nil }
    noteChange(in: index)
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
