// Finds the first positions among the entries of a range of terms. Each term's entries are in the order of their
// positions, so a long run of unwanted ones is skipped by a seek.

import Base
import Data

/// Loop-bound.
final class RangeSearch: SteppedSearch {
  private static let missesBeforeSeek = 8

  private(set) var entriesRead = 0
  private let lookup: IndexLookup
  private let firstTerm: [UInt8]
  private let lastTerm: [UInt8]
  private let store: Store
  private var found: FirstPositions
  private var work = 0
  /// The first key that the next step looks at.
  private var nextKey: [UInt8]?

  init(_ lookup: IndexLookup, from firstTerm: [UInt8], through lastTerm: [UInt8], in store: Store) {
    self.lookup = lookup
    self.firstTerm = firstTerm
    self.lastTerm = lastTerm
    self.store = store
    found = FirstPositions(limit: lookup.limit)
  }

  var heldBytes: Int { found.heldBytes }

  func step(in index: LocalIndex) throws(StorageFailure) -> IndexMatches? {
    let end = KeySpan(prefix: index.entryPrefix + lastTerm).end
    let termStart = index.entryPrefix.count
    let ranges = lookup.positions
    let maxWork = min(SearchCost.step, lookup.maxEntries - work)
    var iterator = try store.database.iterator(fillCache: true)
    try iterator.seek(nextKey ?? index.entryPrefix + firstTerm)
    var read = 0
    var seeks = 0
    var misses = 0
    var missedKey: [UInt8] = []
    while iterator.isValid, iterator.compareKey(end) < 0, read + seeks * SearchCost.seek <= maxWork {
      read += 1
      let start = try Self.positionStart(iterator, termStart: termStart)
      let range = firstRange(in: ranges, notBefore: iterator, start)
      if let range, iterator.compareKey(from: start, to: iterator.keyCount, ranges[range].start) >= 0 {
        found.add(iterator.key(from: start, to: iterator.keyCount))
        try iterator.next()
        continue
      }
      misses += 1
      if misses.isMultiple(of: Self.missesBeforeSeek) {
        // Seeking pays only if terms have many entries.
        if missedKey.count > start, iterator.compareKey(from: 0, to: start, Array(missedKey[..<start])) == 0 {
          let term = iterator.key(from: 0, to: start)
          try iterator.seek(range.map { term + ranges[$0].start } ?? KeySpan(prefix: term).end)
          seeks += 1
          continue
        }
        iterator.copyKey(from: 0, to: &missedKey)
      }
      try iterator.next()
    }
    try iterator.check()
    entriesRead += read
    work += read + seeks * SearchCost.seek
    guard iterator.isValid, iterator.compareKey(end) < 0 else { return found.finish() }
    nextKey = iterator.key
    return work > lookup.maxEntries ? .unselective : nil
  }

  /// The range that has the entry's position, or else the next one; nil if no later position is wanted either.
  private func firstRange(
    in ranges: [ClusteringRange], notBefore iterator: borrowing DatabaseIterator, _ start: Int
  ) -> Int? {
    let count = iterator.keyCount
    if let cutoff = found.cutoff, iterator.compareKey(from: start, to: count, cutoff) > 0 { return nil }
    let index = ranges.partitionPoint { !$0.end.isEmpty && iterator.compareKey(from: start, to: count, $0.end) >= 0 }
    return index < ranges.count ? index : nil
  }

  /// As `IndexKey.position(in:)`, without copying the key.
  private static func positionStart(
    _ iterator: borrowing DatabaseIterator, termStart: Int
  ) throws(StorageFailure) -> Int {
    var offset = termStart
    let count = iterator.keyCount
    while offset + 1 < count {
      guard iterator.keyByte(offset) == 0 else {
        offset += 1
        continue
      }
      offset += 2
      if iterator.keyByte(offset - 1) == 1 { return offset }
    }
    throw .corrupt("an index entry without a position")
  }
}
