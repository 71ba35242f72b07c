// Finds the entries that are nearest to a vector. It scores the stored vectors that `VectorShortlist` names, and then
// those that are not in memory.
//
// Deleted and expired rows keep their entries until they are swept. Once a search meets one, it checks every candidate
// against its row here, and takes the stale ones out of the packed vectors. So each slows only one search.

import Base
import Data

/// Loop-bound.
final class NearestSearch: SteppedSearch {
  private static let keysPerStep = 500
  private static let bytesPerStep = 1 << 20
  /// After so many stale entries, the index is swept at full speed.
  private static let staleEntriesForSweep = 32

  private(set) var shortlist: VectorShortlist?
  private let lookup: IndexLookup
  private let vector: [UInt8]
  private let restriction: RowRestriction?
  private let store: Store
  private var scorer: VectorScorer?
  private var found: FirstPositions
  private var staleEntries = 0
  private var shortlistedEntries = 0
  private var scannedEntries = 0
  /// The first key that the scan on disk looks at next.
  private var nextKey: [UInt8] = []

  init(_ lookup: IndexLookup, vector: [UInt8], in store: Store) {
    self.lookup = lookup
    self.vector = vector
    self.store = store
    restriction = RowRestriction(lookup)
    found = FirstPositions(limit: lookup.limit)
  }

  var entriesRead: Int { shortlistedEntries + scannedEntries }
  var heldBytes: Int { found.heldBytes + 2 * vector.count + (restriction?.byteCount ?? 0) }

  func step(in index: LocalIndex) throws(StorageFailure) -> IndexMatches? {
    let scorer = self.scorer ?? VectorScorer(vector, index.indexer.similarity ?? .cosine)
    if self.scorer == nil {
      self.scorer = scorer
      shortlist = VectorShortlist(lookup, scorer, restriction)
    }
    while let list = shortlist {
      switch try list.step(in: index, store.indexes.vectorCache, cutoff: found.cutoff) {
      case .wait: return nil
      case .read(let candidates):
        let stale = try score(candidates, in: index, scorer)
        list.didRead(candidates.count, stale: stale, store.indexes.vectorCache)
        guard list.isImmediate else { return nil }
      case .scan(let start):
        shortlist = nil
        nextKey = start
      }
    }
    return try scan(index, scorer)
  }

  /// - Returns: the candidates that are swept or stale.
  private func score(
    _ candidates: ArraySlice<PackedVectors.Candidate>, in index: LocalIndex, _ scorer: VectorScorer
  ) throws(StorageFailure) -> [PackedVectors.Candidate] {
    var entries = try store.database.iterator(fillCache: true)
    var rows = try store.database.iterator(fillCache: true)
    var stale: [PackedVectors.Candidate] = []
    var rowBytes = 0
    for (offset, candidate) in candidates.enumerated() {
      if offset == 0 || staleEntries + stale.count > 0,
        try !store.indexes.sweeper.isNeeded(
          IndexEntry(key: candidate.key), by: index, at: lookup.nowInSeconds, &rows, readBytes: &rowBytes)
      {
        stale.append(candidate)
        continue
      }
      let key = index.entryPrefix + candidate.key
      try entries.seek(key)
      if entries.isValid, entries.compareKey(key) == 0 { try keepIfWanted(entries, of: index, scorer) }
    }
    try entries.check()
    found.trim()
    shortlistedEntries += candidates.count
    staleEntries += stale.count
    if staleEntries >= Self.staleEntriesForSweep, !index.isWasteful {
      index.isWasteful = true
      store.maintenance.wake()
    }
    return stale
  }

  private func scan(_ index: LocalIndex, _ scorer: VectorScorer) throws(StorageFailure) -> IndexMatches? {
    let end = index.entrySpan.end
    var iterator = try store.database.iterator(fillCache: false)
    try iterator.seek(nextKey)
    var tally = SweepTally()
    while iterator.isValid, iterator.compareKey(end) < 0, tally.scannedKeys < Self.keysPerStep,
      tally.scannedBytes < Self.bytesPerStep
    {
      tally.scannedKeys += 1
      tally.scannedBytes += iterator.keyCount + iterator.valueCount
      try keepIfWanted(iterator, of: index, scorer)
      try iterator.next()
    }
    try iterator.check()
    scannedEntries += tally.scannedKeys
    guard iterator.isValid, iterator.compareKey(end) < 0 else { return found.finish() }
    nextKey = iterator.key
    return scannedEntries > lookup.maxEntries ? .unselective : nil
  }

  private func keepIfWanted(
    _ iterator: borrowing DatabaseIterator, of index: LocalIndex, _ scorer: VectorScorer
  ) throws(StorageFailure) {
    let key = iterator.key(from: index.entryPrefix.count, to: iterator.keyCount)
    let position = try decoded { () throws(DecodeError) in try IndexKey.position(in: key[...]) }
    guard restriction?.allows(RowFingerprint(position: position)) != false, let rank = scorer.rank(iterator.value)
    else { return }
    var ranked: [UInt8] = []
    StorageKey.append(rank, to: &ranked)
    ranked += position
    if let cutoff = found.cutoff, cutoff.lexicographicallyPrecedes(ranked) { return }
    if lookup.positions.contains(where: { $0.contains(ranked) }) { found.add(ranked) }
  }
}
