// Keeps the lowest of the positions that a search meets in no order, as many as its answer may have.

import Data

struct FirstPositions {
  /// Positions after it cannot be in the answer.
  private(set) var cutoff: [UInt8]?
  private(set) var heldBytes = 0
  private let limit: Int
  private var positions: [[UInt8]] = []

  init(limit: Int) { self.limit = limit }

  /// A position may be added again.
  mutating func add(_ position: [UInt8]) {
    positions.append(position)
    heldBytes += position.count
    if positions.count >= 2 * limit || heldBytes >= 2 * ReadResponse.portionBytes { trim() }
  }

  /// Brings `cutoff` up to date.
  mutating func trim() {
    positions.sort { $0.lexicographicallyPrecedes($1) }
    var kept: [[UInt8]] = []
    heldBytes = 0
    for position in positions where position != kept.last {
      guard kept.count < limit, heldBytes < ReadResponse.portionBytes else {
        cutoff = kept.last
        break
      }
      kept.append(position)
      heldBytes += position.count
    }
    positions = kept
  }

  mutating func finish() -> IndexMatches {
    trim()
    var matches = IndexMatches()
    matches.entries = positions.map { IndexEntry(key: $0) }
    matches.hasMore = cutoff != nil
    return matches
  }
}
