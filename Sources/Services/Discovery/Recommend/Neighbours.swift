// Titles that the same people watched: the cosine of two titles' columns, shrunk where few watched them, and more
// forgiving to a popular title that is recommended than to one that was seen (F. Aiolli, "Efficient top-n
// recommendation for very large scale binary rated datasets", RecSys 2013).

import Glibc

/// What makes titles neighbours.
public struct NeighbourSettings: Sendable {
  /// Added to each cosine's denominator: pairs that few have watched together say little.
  public var shrinkage: Float = 10
  /// How much of the denominator is the seen title's; the rest is the recommended one's.
  public var asymmetry: Float = 0.7
  /// For each title the nearest that may speak for it.
  public var kept = 100

  public init() {}
}

extension NeighbourSettings {
  /// How much having seen one title (row) speaks for another (column).
  func weights(_ matrix: ViewingMatrix) -> SparseRows {
    let watched = matrix.watched
    let watchers = watched.transposed()
    let sizes = watchers.indicesOfRows.map { row in
      watchers[row].reduce(Float(0)) { $0 + watchers.values[$1] * watchers.values[$1] }
    }
    let (seen, recommended) = (sizes.map { pow($0, asymmetry) }, sizes.map { pow($0, 1 - asymmetry) })
    var nearest = SparseRows(columnCount: watchers.count)
    var together = [Float](repeating: 0, count: watchers.count)
    for title in watchers.indicesOfRows {
      for index in watchers[title] {
        let (profile, weight) = (Int(watchers.columns[index]), watchers.values[index])
        for other in watched[profile] { together[Int(watched.columns[other])] += weight * watched.values[other] }
      }
      together[title] = 0
      var found: [(title: Int, weight: Float)] = []
      for other in together.indices where together[other] > 0 {
        found.append((other, together[other] / (seen[other] * recommended[title] + shrinkage)))
        together[other] = 0
      }
      found.sort { $0.weight == $1.weight ? $0.title < $1.title : $0.weight > $1.weight }
      for one in found.prefix(kept).sorted(by: { $0.title < $1.title }) { nearest.append(one.weight, at: one.title) }
      nearest.endRow()
    }
    return nearest.transposed()
  }
}
