// One lookup in an index, in bounded steps. The entries of a single term are stored in the order of the answer, so one
// step reads them. Otherwise every entry in the range of terms is looked at, and the first positions are kept.

import Base
import Data
import World

/// Loop-bound.
public final class IndexSearch {
  private static let keysPerStep = 500
  private static let maxKeysOfShortSearch = 4_000
  private static let bytesPerStep = 1 << 20
  /// A range of terms is unselective if it has this many entries, and this share of the index's size on disk.
  private static let manyEntries = 12_000
  private static let unselectiveOneIn: UInt64 = 32
  /// From this many matches, one is checked against its row.
  private static let minMatchesForSample = 32

  private let store: Store
  private let lookup: IndexLookup
  private var scorer: VectorScorer?
  private var shortlist: VectorShortlist?
  /// The first key that the next step looks at.
  private var position: [UInt8]?
  private var scannedKeys = 0
  private var matches = IndexMatches()
  /// Positions after it cannot be in the answer.
  private var cutoff: [UInt8]?
  public private(set) var heldBytes = 0

  public init(_ lookup: IndexLookup, in store: Store) {
    self.lookup = lookup
    self.store = store
    store.counters.reads += 1
  }

  /// - Returns: nil if another step is needed, which `resume` starts.
  /// - Throws: `indexNotBuilt`, `corrupt`, `io`, `closed`.
  public func step() throws(StorageFailure) -> IndexMatches? {
    do throws(StorageFailure) {
      let index = try store.indexes.builtIndex(lookup.index, incarnation: lookup.incarnation)
      switch lookup.terms {
      case .between(let first, let last) where first == last: return try read(term: first, of: index)
      case .between(let first, let last):
        let span = KeySpan(start: index.entryPrefix + first, end: KeySpan(prefix: index.entryPrefix + last).end)
        if scannedKeys >= Self.manyEntries, isLarge(span, of: index) {
          var unselective = IndexMatches()
          unselective.isUnselective = true
          return unselective
        }
        return try scan(span, of: index)
      case .nearest(let vector): return try findNearest(to: vector, in: index)
      }
    } catch {
      store.noteFailure(error)
      throw error
    }
  }

  /// Calls `step` later, once the work that it needs is done off the loop.
  public func resume(on workers: any Workers, step: @escaping () -> Void) throws(WorkersRefused) {
    if try shortlist?.resume(on: workers, completion: step) != true { store.timers.schedule(after: .zero, step) }
  }

  public var isLong: Bool { scorer != nil || scannedKeys >= Self.maxKeysOfShortSearch }

  private var isFull: Bool { matches.entries.count >= lookup.limit || heldBytes >= ReadResponse.portionBytes }

  private func add(_ entry: IndexEntry) {
    matches.entries.append(entry)
    heldBytes += entry.key.count + entry.value.count
  }

  // MARK: One term

  private func read(term: [UInt8], of index: LocalIndex) throws(StorageFailure) -> IndexMatches {
    // An earlier attempt may have been given up halfway.
    matches = IndexMatches()
    heldBytes = 0
    let prefix = index.entryPrefix + term
    let end = KeySpan(prefix: prefix).end
    var iterator = try store.database.iterator(fillCache: true)
    for range in lookup.isReversed ? lookup.positions.reversed() : lookup.positions where !matches.hasMore {
      let span = KeySpan(start: prefix + range.start, end: range.end.isEmpty ? end : prefix + range.end)
      if lookup.isReversed { try iterator.seekBefore(span.end) } else { try iterator.seek(span.start) }
      while iterator.isValid, iterator.compareKey(span.start) >= 0, iterator.compareKey(span.end) < 0 {
        matches.hasMore = isFull
        if matches.hasMore { break }
        add(IndexEntry(key: iterator.key(from: prefix.count, to: iterator.keyCount), value: iterator.value))
        if lookup.isReversed { try iterator.previous() } else { try iterator.next() }
      }
      try iterator.check()
    }
    if matches.entries.count >= Self.minMatchesForSample, let first = matches.entries.first,
      let last = matches.entries.last
    {
      let middle = matches.entries[matches.entries.count / 2]
      let start = prefix + (lookup.isReversed ? last : first).key
      let sample = IndexEntry(key: term + middle.key, value: middle.value)
      try store.indexes.sweeper.sweepIfStale(sample, of: index, in: KeySpan(start: start, end: end))
    }
    return matches
  }

  // MARK: Vectors

  private func findNearest(to vector: [UInt8], in index: LocalIndex) throws(StorageFailure) -> IndexMatches? {
    if scorer == nil {
      scorer = VectorScorer(vector, index.indexer.similarity ?? .cosine)
      shortlist = scorer.map { VectorShortlist(lookup, $0) }
    }
    while let list = shortlist {
      switch try list.step(in: index, store.indexes.vectorCache, cutoff: cutoff) {
      case .wait: return nil
      case .read(let candidates):
        try score(candidates, in: index)
        list.didRead(candidates.count)
        guard list.isImmediate else { return nil }
      case .scan(let start):
        shortlist = nil
        position = start
      }
    }
    return try scan(index.entrySpan, of: index)
  }

  private func score(_ candidates: ArraySlice<PackedVectors.Candidate>, in index: LocalIndex) throws(StorageFailure) {
    var iterator = try store.database.iterator(fillCache: true)
    for candidate in candidates {
      let key = index.entryPrefix + candidate.key
      try iterator.seek(key)
      guard iterator.isValid, iterator.compareKey(key) == 0 else { continue }
      if let found = try wantedPosition(iterator, of: index) { keep(found) }
    }
    try iterator.check()
    trim()
  }

  // MARK: Many terms

  private func isLarge(_ span: KeySpan, of index: LocalIndex) -> Bool {
    let whole = index.entrySpan
    let bytes = store.database.approximateBytes(from: span.start, to: span.end)
    return bytes > store.database.approximateBytes(from: whole.start, to: whole.end) / Self.unselectiveOneIn
  }

  private func scan(_ span: KeySpan, of index: LocalIndex) throws(StorageFailure) -> IndexMatches? {
    var iterator = try store.database.iterator(fillCache: scorer == nil)
    try iterator.seek(position ?? span.start)
    var tally = SweepTally()
    while iterator.isValid, iterator.compareKey(span.end) < 0 {
      guard tally.scannedKeys < Self.keysPerStep, tally.scannedBytes < Self.bytesPerStep else {
        try iterator.check()
        position = iterator.key
        scannedKeys += tally.scannedKeys
        return nil
      }
      tally.scannedKeys += 1
      tally.scannedBytes += iterator.keyCount + iterator.valueCount
      if let found = try wantedPosition(iterator, of: index) { keep(found) }
      try iterator.next()
    }
    try iterator.check()
    trim()
    return matches
  }

  private func wantedPosition(
    _ iterator: borrowing DatabaseIterator, of index: LocalIndex
  ) throws(StorageFailure) -> [UInt8]? {
    var found: [UInt8] = []
    if let scorer {
      guard let rank = scorer.rank(iterator.value) else { return nil }
      StorageKey.append(rank, to: &found)
      if let cutoff, cutoff.lexicographicallyPrecedes(found) { return nil }
    }
    let key = iterator.key(from: index.entryPrefix.count, to: iterator.keyCount)
    found += try decoded { () throws(DecodeError) in try IndexKey.position(in: key[...]) }
    if let cutoff, cutoff.lexicographicallyPrecedes(found) { return nil }
    return lookup.positions.contains { $0.contains(found) } ? found : nil
  }

  private func keep(_ position: [UInt8]) {
    add(IndexEntry(key: position))
    if matches.entries.count >= 2 * lookup.limit || heldBytes >= 2 * ReadResponse.portionBytes { trim() }
  }

  /// Sorts the matches, and keeps as many as the answer may have.
  private func trim() {
    let sorted = matches.entries.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    matches.entries = []
    heldBytes = 0
    for entry in sorted where entry.key != matches.entries.last?.key {
      guard !isFull else {
        matches.hasMore = true
        cutoff = matches.entries.last?.key
        return
      }
      add(entry)
    }
  }
}
