// The titles outside EASE's core. With P the core's inverse and g how often a title was watched together with each of
// the core, w = Pg are the weights with which the core predicts it. The inverse over the core and this title follows
// from w alone (bordering), and so does how much it speaks for each of the core: w / (s · diagonal of P), where
// s = watched + λ - g·w is what the core leaves unexplained.
//
// No g is ever made: w is a sum over those who watched the title, of what P makes of all that they watched. That is
// done for eight titles of the core at a time, so that memory grows with the profiles and not with the pairs of titles.

struct RareTitles {
  private typealias Vector = SIMD8<Double>

  private let core: EASECore
  private let coreWatchers: SparseRows
  /// The titles outside the core, and who watched each.
  private let titles: [Int]
  private let watchers: SparseRows
  /// For each title watched + λ, and what the core explains of it.
  private var sizes: [Double]
  private var explained: [Double]
  private let titleCount: Int

  init(_ matrix: ViewingMatrix, _ core: EASECore, regularization: Double) {
    self.core = core
    titleCount = matrix.titles.count
    coreWatchers = core.watched.transposed()
    let isCore = Set(core.titles)
    titles = matrix.titles.indices.filter { !isCore.contains($0) }
    let watchers = matrix.watched.selecting(titles).transposed()
    self.watchers = watchers
    sizes = watchers.indicesOfRows.map { row in
      watchers[row].reduce(regularization) { $0 + Double(watchers.values[$1]) * Double(watchers.values[$1]) }
    }
    explained = [Double](repeating: 0, count: titles.count)
  }

  /// What the weights of each title must be multiplied by in the end, in the order of all titles.
  var scales: [Float] {
    var scales = [Float](repeating: 1, count: titleCount)
    for (index, title) in titles.enumerated() { scales[title] = Float(1 / (sizes[index] - explained[index])) }
    return scales
  }

  /// Offers all weights of the core and the rare titles, in both directions.
  mutating func offerWeights(to strongest: inout StrongestWeights) {
    for start in stride(from: 0, to: core.titles.count, by: Vector.scalarCount) {
      let lanes = 0..<min(Vector.scalarCount, core.titles.count - start)
      offerCore(start, lanes, to: &strongest)
      if !titles.isEmpty { offerRare(start, lanes, to: &strongest) }
    }
  }

  private func offerCore(_ start: Int, _ lanes: Range<Int>, to strongest: inout StrongestWeights) {
    for lane in lanes {
      for (place, title) in core.titles.enumerated() {
        strongest.offer(core.weight(from: start + lane, to: place), row: core.titles[start + lane], column: title)
      }
    }
  }

  private mutating func offerRare(_ start: Int, _ lanes: Range<Int>, to strongest: inout StrongestWeights) {
    let (watched, meant) = profiles(start, lanes)
    var diagonal = Vector(repeating: 1)
    for lane in lanes { diagonal[lane] = core.inverse[start + lane, start + lane] }
    for (index, title) in titles.enumerated() {
      var (together, weights) = (Vector.zero, Vector.zero)
      for place in watchers[index] {
        let (profile, weight) = (Int(watchers.columns[place]), Double(watchers.values[place]))
        together += weight * watched[profile]
        weights += weight * meant[profile]
      }
      explained[index] += (together * weights).sum()
      let back = weights / diagonal
      for lane in lanes {
        strongest.offer(Float(weights[lane]), row: core.titles[start + lane], column: title)
        strongest.offer(Float(back[lane]), row: title, column: core.titles[start + lane])
      }
    }
  }

  /// For each profile what it watched of eight titles of the core, and what the inverse makes for these eight of all
  /// that it watched.
  private func profiles(_ start: Int, _ lanes: Range<Int>) -> (watched: [Vector], meant: [Vector]) {
    var columns = [Vector](repeating: .zero, count: core.titles.count)
    for place in columns.indices {
      for lane in lanes { columns[place][lane] = core.inverse[place, start + lane] }
    }
    var watched = [Vector](repeating: .zero, count: core.watched.count)
    for lane in lanes {
      for index in coreWatchers[start + lane] {
        watched[Int(coreWatchers.columns[index])][lane] = Double(coreWatchers.values[index])
      }
    }
    let meant = core.watched.indicesOfRows.map { profile in
      var sum = Vector.zero
      for index in core.watched[profile] {
        sum += Double(core.watched.values[index]) * columns[Int(core.watched.columns[index])]
      }
      return sum
    }
    return (watched, meant)
  }
}
