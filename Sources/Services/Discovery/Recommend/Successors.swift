// What is watched soon after a title: a Markov chain over the next few viewings, shrunk where few have watched it.

import Glibc

enum Successors {
  /// How many viewings on either side count, and after how many one counts half.
  private static let window = 16
  private static let halfLife: Float = 5
  /// What was watched just before a title says less than what came after it.
  private static let backwards: Float = 0.25
  /// Added to a title's viewings, so that a few of them say little.
  private static let shrinkage: Float = 20
  /// Popular titles follow everything.
  private static let popularityExponent: Float = 0.15
  private static let kept = 50

  private struct Step {
    var title: UInt32
    var seconds: UInt32
    var weight: Float
  }

  static func weights(_ matrix: ViewingMatrix) -> SparseRows {
    let count = matrix.titles.count
    let popularity = matrix.popularity
    let discounts = popularity.map { pow(max($0, 1) / shrinkage, -popularityExponent) }
    let nearness = (0...window).map { exp2(-Float($0 - 1) / halfLife) }
    let (steps, places) = chains(matrix)
    var strongest = StrongestWeights(rows: count, columnCount: count, kept: kept)
    var sums = ScoreSheet(count: count)
    for title in 0..<count {
      for place in places.columns[places[title]].lazy.map(Int.init) {
        for (direction, factor) in [(1, 1), (-1, backwards)] as [(Int, Float)] {
          for distance in 1...window {
            guard let other = steps[place + direction * distance] else { break }
            // An import may give many viewings one date, and so no order.
            if other.seconds == steps[place]?.seconds { continue }
            sums.add(factor * nearness[distance] * other.weight * (steps[place]?.weight ?? 0), to: Int(other.title))
          }
        }
      }
      for other in sums.touched { strongest.offer(sums[other] * discounts[other], row: title, column: other) }
      sums.clear()
    }
    return strongest.finish(scales: popularity.map { 1 / ($0 + shrinkage) })
  }

  /// All profiles' dated viewings in order, with nil around each profile; and for each title its places among them.
  private static func chains(_ matrix: ViewingMatrix) -> (steps: [Step?], places: SparseRows) {
    let watched = matrix.watched
    var steps: [Step?] = [nil]
    for profile in watched.indicesOfRows {
      let dated = watched[profile].filter { matrix.seconds[$0] > 0 }.map {
        Step(title: watched.columns[$0], seconds: matrix.seconds[$0], weight: watched.values[$0])
      }
      steps += dated.sorted { $0.seconds < $1.seconds }
      steps.append(nil)
    }
    var titles = SparseRows(columnCount: matrix.titles.count)
    for step in steps {
      if let step { titles.append(1, at: Int(step.title)) }
      titles.endRow()
    }
    return (steps, titles.transposed())
  }
}
