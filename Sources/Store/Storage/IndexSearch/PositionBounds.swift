// The lowest and highest position in runs of an index's entries, known as a zone map. A search of a wide range of terms
// then reads only the runs that can have its first positions. Searches record runs in passing, and only in memory.

import Base
import Data

struct PositionBounds {
  struct Run {
    var keys: KeySpan
    /// Entries that were deleted may still count. Both are empty where nothing is known.
    var lowest: [UInt8] = []
    var highest: [UInt8] = []
    /// Entries written since it was recorded.
    var addedCount = 0

    var isKnown: Bool { !highest.isEmpty }
    fileprivate var byteCount: Int { 256 + keys.start.count + keys.end.count + lowest.count + highest.count }

    mutating func widen(to position: [UInt8]) {
      if !isKnown || position.lexicographicallyPrecedes(lowest) { lowest = position }
      if highest.lexicographicallyPrecedes(position) { highest = position }
    }
  }

  static let entriesPerRun = 64
  /// Then a run is forgotten, so that a search divides it anew.
  private static let maxAddedCount = 4 * entriesPerRun
  private static let maxBytes = 1 << 20

  /// Sorted and disjoint.
  private var runs: [Run] = []
  private var bytes = 0
  /// Names the last batch with an entry. A search cannot see that batch while it is pending, so it records nothing.
  private(set) var lastTicket: UInt64 = 0

  /// Must hear of every entry that is written.
  mutating func add(_ key: [UInt8], termStart: Int, ticket: UInt64) {
    lastTicket = ticket
    let index = firstRun(endingAfter: key)
    guard index < runs.count, !key.lexicographicallyPrecedes(runs[index].keys.start) else { return }
    var run = runs[index]
    bytes -= run.byteCount
    run.addedCount += 1
    guard run.addedCount <= Self.maxAddedCount, let position = try? IndexKey.position(in: key[termStart...]) else {
      runs.remove(at: index)
      return
    }
    run.widen(to: Array(position))
    runs[index] = run
    bytes += run.byteCount
    shrink()
  }

  mutating func record(_ run: Run) {
    let index = firstRun(endingAfter: run.keys.start)
    guard index == runs.count || !runs[index].keys.start.lexicographicallyPrecedes(run.keys.end) else { return }
    runs.insert(run, at: index)
    bytes += run.byteCount
    shrink()
  }

  mutating func removeAll() {
    runs = []
    bytes = 0
  }

  /// The parts of a span that may have a position in the range, by their lowest positions. Unknown ones come first.
  func parts(of span: KeySpan, within range: ClusteringRange, maxCount: Int) -> [Run] {
    var parts: [Run] = []
    var known: [Int] = []
    var next = span.start
    let end = runs.partitionPoint { $0.keys.start.lexicographicallyPrecedes(span.end) }
    for index in min(firstRun(endingAfter: span.start), end)..<end {
      if next.lexicographicallyPrecedes(runs[index].keys.start) {
        parts.append(Run(keys: KeySpan(start: next, end: runs[index].keys.start)))
      }
      next = runs[index].keys.end
      guard !runs[index].highest.lexicographicallyPrecedes(range.start) else { continue }
      if range.end.isEmpty || runs[index].lowest.lexicographicallyPrecedes(range.end) { known.append(index) }
    }
    if next.lexicographicallyPrecedes(span.end) { parts.append(Run(keys: KeySpan(start: next, end: span.end))) }
    known.sort { runs[$0].lowest.lexicographicallyPrecedes(runs[$1].lowest) }
    for index in known.prefix(maxCount) {
      var run = runs[index]
      if run.keys.start.lexicographicallyPrecedes(span.start) { run.keys.start = span.start }
      if span.end.lexicographicallyPrecedes(run.keys.end) { run.keys.end = span.end }
      parts.append(run)
    }
    return parts
  }

  private func firstRun(endingAfter key: [UInt8]) -> Int {
    runs.partitionPoint { !key.lexicographicallyPrecedes($0.keys.end) }
  }

  /// Joins every second run with the one before it, or forgets that one if they do not touch.
  private mutating func shrink() {
    while bytes > Self.maxBytes {
      runs = stride(from: 1, to: runs.count, by: 2).map { index in
        var run = runs[index]
        let before = runs[index - 1]
        guard before.keys.end == run.keys.start else { return run }
        run.keys.start = before.keys.start
        run.widen(to: before.lowest)
        run.widen(to: before.highest)
        return run
      }
      bytes = runs.reduce(0) { $0 + $1.byteCount }
    }
  }
}
