// Finds the first positions among the entries of a range of terms. Each term's entries are in the order of their
// positions, so a long run of unwanted ones is skipped by a seek. `PositionBounds` rules out runs of many terms.

import Base
import Data

/// Loop-bound.
final class RangeSearch: SteppedSearch {
  private typealias Run = PositionBounds.Run

  /// What one step has done.
  private struct Progress {
    let maxWork: Int
    var work = 0
    var entries = 0
    var runs: [Run] = []

    var hasWorkLeft: Bool { work <= maxWork }
  }

  private static let missesBeforeSeek = 8

  private(set) var entriesRead = 0
  private let lookup: IndexLookup
  private let firstTerm: [UInt8]
  private let lastTerm: [UInt8]
  private let store: Store
  private var found: FirstPositions
  private var work = 0
  /// What is left to read; nil before the first step.
  private var parts: ArraySlice<Run>?

  init(_ lookup: IndexLookup, from firstTerm: [UInt8], through lastTerm: [UInt8], in store: Store) {
    self.lookup = lookup
    self.firstTerm = firstTerm
    self.lastTerm = lastTerm
    self.store = store
    found = FirstPositions(limit: lookup.limit)
  }

  var heldBytes: Int { found.heldBytes }

  func step(in index: LocalIndex) throws(StorageFailure) -> IndexMatches? {
    guard let first = lookup.positions.first, let last = lookup.positions.last else { return found.finish() }
    let span = KeySpan(start: index.entryPrefix + firstTerm, end: KeySpan(prefix: index.entryPrefix + lastTerm).end)
    let wanted = ClusteringRange(start: first.start, end: last.end)
    // Each costs a seek, so the search is given up before it runs out of these.
    let maxCount = lookup.maxEntries / SearchCost.seek + 2
    var left = parts ?? index.bounds.parts(of: span, within: wanted, maxCount: maxCount)[...]
    var progress = Progress(maxWork: min(SearchCost.step, lookup.maxEntries - work))
    var iterator = try store.database.iterator(fillCache: true)
    while let part = left.first, progress.hasWorkLeft {
      if lookup.limit <= PositionBounds.entriesPerRun { found.trim() }
      if found.cutoff?.lexicographicallyPrecedes(part.lowest) == true {
        left = []
      } else if try read(part, of: index, &iterator, &progress) {
        left.removeFirst()
      } else {
        left[left.startIndex].keys.start = iterator.key
      }
    }
    try iterator.check()
    for run in progress.runs where index.bounds.lastTicket != store.pendingTicket { index.bounds.record(run) }
    entriesRead += progress.entries
    work += progress.work
    parts = left
    return left.isEmpty ? found.finish() : work > lookup.maxEntries ? .unselective : nil
  }

  /// - Returns: whether it has come to the part's end.
  private func read(
    _ part: Run, of index: LocalIndex, _ iterator: inout DatabaseIterator, _ progress: inout Progress
  ) throws(StorageFailure) -> Bool {
    let ranges = lookup.positions
    var run = Run(keys: part.keys)
    var runEntries = 0
    var misses = 0
    var missedKey: [UInt8] = []
    try iterator.seek(part.keys.start)
    progress.work += SearchCost.seek
    while iterator.isValid, iterator.compareKey(part.keys.end) < 0 {
      let start = try Self.positionStart(iterator, termStart: index.entryPrefix.count)
      if runEntries == PositionBounds.entriesPerRun {
        run.keys.end = iterator.key
        // Within one term a seek does better.
        if run.isKnown, !run.keys.start.starts(with: run.keys.end[..<start]) { progress.runs.append(run) }
        run = Run(keys: KeySpan(start: run.keys.end, end: []))
        runEntries = 0
      }
      guard progress.hasWorkLeft || runEntries > 0 else { return false }
      progress.entries += 1
      progress.work += 1
      runEntries += 1
      if !part.isKnown { Self.widen(&run, to: iterator, start) }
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
          let target = range.map { term + ranges[$0].start } ?? KeySpan(prefix: term).end
          try iterator.seek(target)
          progress.work += SearchCost.seek
          run = Run(keys: KeySpan(start: target, end: []))
          runEntries = 0
          continue
        }
        iterator.copyKey(from: 0, to: &missedKey)
      }
      try iterator.next()
    }
    return true
  }

  /// As `Run.widen`, without an allocation for each entry.
  private static func widen(_ run: inout Run, to iterator: borrowing DatabaseIterator, _ start: Int) {
    let count = iterator.keyCount
    if !run.isKnown || iterator.compareKey(from: start, to: count, run.lowest) < 0 {
      iterator.copyKey(from: start, to: &run.lowest)
    }
    if iterator.compareKey(from: start, to: count, run.highest) > 0 { iterator.copyKey(from: start, to: &run.highest) }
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
