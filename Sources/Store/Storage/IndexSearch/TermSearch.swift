// Finds the positions that have one term, or several terms of different indexes. Several are intersected by a leapfrog
// join: each cursor skips to the furthest one's position, so the rarest term decides the cost.

import Base
import Data

/// Loop-bound.
final class TermSearch: SteppedSearch {
  /// From this many matches, one is checked against its row.
  private static let minMatchesForSample = 32
  /// After this much work, it answers with the position that it has reached. The coordinator asks for the rest.
  private static let maxWork = 200_000

  private(set) var entriesRead = 0
  private(set) var heldBytes = 0
  private let lookup: IndexLookup
  private let term: [UInt8]
  private let store: Store
  private var matches = IndexMatches()
  private var work = 0
  /// Where the next step begins: one of the lookup's ranges, and a position.
  private var nextRange = 0
  private var nextPosition: [UInt8] = []

  init(_ lookup: IndexLookup, term: [UInt8], in store: Store) {
    self.lookup = lookup
    self.term = term
    self.store = store
  }

  func step(in index: LocalIndex) throws(StorageFailure) -> IndexMatches? {
    if lookup.isReversed {
      try readBackwards(index)
    } else if try !readForwards(index) {
      return nil
    }
    try sample(index)
    return matches
  }

  private func isFull(_ entries: [IndexEntry], bytes: Int) -> Bool {
    entries.count >= lookup.limit || bytes >= ReadResponse.portionBytes
  }

  /// - Returns: whether the answer is complete.
  private func readForwards(_ index: LocalIndex) throws(StorageFailure) -> Bool {
    let own = try TermCursor(term, of: index, in: store.database)
    let others = try lookup.otherTerms.map { (other) throws(StorageFailure) in
      let index = try store.indexes.builtIndex(other.index, incarnation: lookup.incarnation)
      return try TermCursor(other.term, of: index, in: store.database)
    }
    var found = matches
    var bytes = heldBytes
    var range = nextRange
    var target = nextPosition
    var stepWork = 0
    search: while range < lookup.positions.count, stepWork < SearchCost.step {
      let wanted = lookup.positions[range]
      range += 1
      if target.lexicographicallyPrecedes(wanted.start) { target = wanted.start }
      while true {
        stepWork = others.reduce(own.work) { $0 + $1.work }
        guard stepWork < SearchCost.step else {
          range -= 1
          break search
        }
        guard let order = try own.advance(to: target) else {
          range = lookup.positions.count
          break search
        }
        guard own.isBefore(wanted.end) else { continue search }
        if order > 0 { own.copyPosition(to: &target) }
        // A position that only some terms have is a harmless candidate, and tells how far the search has come.
        let isLast = work >= Self.maxWork
        if !isLast {
          guard let isMatch = try Self.align(others, with: &target) else {
            range = lookup.positions.count
            break search
          }
          guard isMatch else { continue }
        }
        found.hasMore = isFull(found.entries, bytes: bytes)
        if found.hasMore { break search }
        let entry = IndexEntry(key: own.position, value: own.value)
        found.entries.append(entry)
        bytes += entry.key.count + entry.value.count
        found.hasMore = isLast
        if found.hasMore { break search }
        target.append(0)
      }
    }
    for cursor in [own] + others { try cursor.check() }
    entriesRead += others.reduce(own.entriesRead) { $0 + $1.entriesRead }
    work += stepWork
    matches = found
    heldBytes = bytes
    nextRange = range
    nextPosition = target
    return found.hasMore || range == lookup.positions.count
  }

  /// - Returns: whether all have the target. If not, the target is moved to a later position; nil if there is none.
  private static func align(_ cursors: [TermCursor], with target: inout [UInt8]) throws(StorageFailure) -> Bool? {
    for cursor in cursors {
      let wanted = cursor.isByPartition ? Array(IndexKey.partition(of: target[...]) ?? target[...]) : target
      guard let order = try cursor.advance(to: wanted) else { return nil }
      guard order > 0 else { continue }
      _ = consume wanted
      cursor.copyPosition(to: &target)
      return false
    }
    return true
  }

  /// For a view, in one step.
  private func readBackwards(_ index: LocalIndex) throws(StorageFailure) {
    var found = IndexMatches()
    var bytes = 0
    let prefix = index.entryPrefix + term
    let end = KeySpan(prefix: prefix).end
    var iterator = try store.database.iterator(fillCache: true)
    for range in lookup.positions.reversed() where !found.hasMore {
      let start = prefix + range.start
      try iterator.seekBefore(range.end.isEmpty ? end : prefix + range.end)
      while iterator.isValid, iterator.compareKey(start) >= 0 {
        found.hasMore = isFull(found.entries, bytes: bytes)
        if found.hasMore { break }
        found.entries.append(
          IndexEntry(key: iterator.key(from: prefix.count, to: iterator.keyCount), value: iterator.value))
        bytes += iterator.keyCount - prefix.count + iterator.valueCount
        try iterator.previous()
      }
    }
    try iterator.check()
    matches = found
    entriesRead = found.entries.count
  }

  /// Has the term's entries swept if one of the matches is stale.
  private func sample(_ index: LocalIndex) throws(StorageFailure) {
    let entries = matches.entries
    guard entries.count >= Self.minMatchesForSample else { return }
    let prefix = index.entryPrefix + term
    let lowest = entries[lookup.isReversed ? entries.count - 1 : 0]
    let middle = entries[entries.count / 2]
    let span = KeySpan(start: prefix + lowest.key, end: KeySpan(prefix: prefix).end)
    try store.indexes.sweeper.sweepIfStale(IndexEntry(key: term + middle.key, value: middle.value), of: index, in: span)
  }
}
