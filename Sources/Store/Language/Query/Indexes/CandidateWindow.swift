// The rows that may match in one stretch of a table, by their positions (`IndexKey`). A position without a clustering
// stands for its whole partition.

import Base
import Data

/// The part of a table that a read command covers.
struct IndexRegion {
  var tokens: TokenRange
  var positions: ClusteringRange

  init(_ command: ReadCommand) {
    switch command.scope {
    case .partition(let key):
      tokens = TokenRange(first: key.token, last: key.token)
      let last = command.ranges.last?.end ?? []
      positions = ClusteringRange(
        start: IndexKey.position(key, command.ranges.first?.start ?? []),
        end: IndexKey.position(key, last.isEmpty ? [ClusteringCodec.afterPrefix] : last))
    case .range(let range, let cursor):
      tokens = TokenRange(first: max(range.first, cursor?.key.token ?? .min), last: range.last)
      positions = ClusteringRange(
        start: cursor.map(IndexKey.position(after:)) ?? IndexKey.position(range.first),
        end: range.last == .max ? [] : IndexKey.position(range.last + 1))
    }
  }

  /// What is left after a row or a partition.
  func rest(after position: [UInt8]) -> IndexRegion {
    var rest = self
    rest.positions.start = position + [ClusteringCodec.afterPrefix]
    rest.tokens.first = IndexKey.token(at: position[...]) ?? tokens.first
    return rest
  }

  /// For an index whose entries stand for partitions: one that the region begins in is included.
  var partitionPositions: ClusteringRange {
    guard let partition = IndexKey.partition(of: positions.start[...]), !hasPassed(Array(partition)) else {
      return positions
    }
    return ClusteringRange(start: Array(partition), end: positions.end)
  }

  /// Whether a row, or all of a partition, lies before the region.
  func hasPassed(_ position: [UInt8]) -> Bool {
    !positions.start.lexicographicallyPrecedes(position + [ClusteringCodec.afterPrefix])
  }
}

struct CandidateWindow {
  /// What it was made for.
  var region: IndexRegion
  /// Ascending.
  var positions: ArraySlice<[UInt8]>
  /// The last row or partition that it covers, which need not be a candidate; nil if it covers all of the region.
  var last: [UInt8]?

  /// Nil if it does not cover the beginning of that region.
  func rest(in other: IndexRegion) -> CandidateWindow? {
    guard other.positions.end == region.positions.end,
      !other.positions.start.lexicographicallyPrecedes(region.positions.start), last.map(other.hasPassed) != true
    else { return nil }
    let first = positions.partitionPoint(isBefore: other.hasPassed)
    return CandidateWindow(region: other, positions: positions[first...], last: last)
  }

  /// At least one position, if there is one.
  func prefix(_ maxCount: Int, maxBytes: Int = .max) -> CandidateWindow {
    var bytes = 0
    let first = positions.prefix(maxCount).prefix { position in
      defer { bytes += position.count }
      return bytes < maxBytes
    }
    return first.count < positions.count ? CandidateWindow(region: region, positions: first, last: first.last) : self
  }

  /// Whether it leaves fewer rows to read than another window of the same region, judged by how far each has come.
  func isMoreSelective(than other: CandidateWindow) -> Bool {
    guard let last, let otherLast = other.last else {
      return last == nil && (other.last != nil || positions.count < other.positions.count)
    }
    // Compared in the stretch that both cover.
    let end = last.lexicographicallyPrecedes(otherLast) ? last : otherLast
    return count(through: end) < other.count(through: end)
  }

  private func count(through end: [UInt8]) -> Int {
    positions.partitionPoint { !end.lexicographicallyPrecedes($0) } - positions.startIndex
  }
}

extension CandidateWindow {
  /// Nil if the index is unselective.
  init?(_ matches: IndexMatches, in region: IndexRegion) {
    guard !matches.isUnselective else { return nil }
    let positions = matches.entries.map(\.key)
    self.init(region: region, positions: positions[...], last: matches.hasMore ? positions.last : nil)
  }
}
