// Experiments on a simulated audience, whose tastes are known and who look at the top of a row most.

import Base
import Glibc
import Recommend
import Testing

@testable import Home

/// What one viewer plays in a month, under each variant.
private struct Viewer {
  var underFirst = 0
  var underSecond = 0
  var interleaved: [Side?] = []
}

private struct Audience {
  private static let titles = 12
  private static let shown = 8

  private var random: SeededGenerator
  private var viewers: [Viewer] = []

  /// - Parameters:
  ///   - noises: how far each of two rankers errs about a viewer's taste.
  ///   - spread: of the logarithm of a viewer's visits. It is about 1 in MovieLens.
  init(noises: [Double], spread: Double = 1, seed: UInt64) {
    random = SeededGenerator(seed: seed)
    for _ in 0..<6000 {
      let normal = (0..<12).reduce(-6.0) { sum, _ in sum + chance() }
      var viewer = Viewer()
      for _ in 0...Int(3 * exp(spread * normal)) { visit(&viewer, noises: noises) }
      viewers.append(viewer)
    }
  }

  private mutating func chance() -> Double { Double(random.next() >> 11) / Double(1 << 53) }

  /// It ends with the first title that the viewer notices and wants.
  private mutating func visit(_ viewer: inout Viewer, noises: [Double]) {
    let likings = (0..<Self.titles).map { _ in chance() }
    let isWanted = likings.map { chance() < 0.5 * $0 * $0 * $0 }
    let isNoticed = (0..<Self.shown).map { chance() < 1 / Double(1 + $0) }
    let rows = noises.map { noise in
      let scores = likings.map { $0 + noise * chance() }
      return (0..<Int32(Self.titles)).sorted { scores[Int($0)] > scores[Int($1)] }
    }
    func played(from row: [Int32]) -> Int32? { zip(row, isNoticed).first { $1 && isWanted[Int($0)] }?.0 }
    if played(from: rows[0]) != nil { viewer.underFirst += 1 }
    if played(from: rows[1]) != nil { viewer.underSecond += 1 }
    let draft = Interleaving(first: .standard, second: .recent, seed: random.next())
      .draft(rows[0], rows[1], count: Self.shown)
    if let title = played(from: draft.picks) { viewer.interleaved.append(draft.sides[title]) }
  }

  /// Twenty viewers come each day. It is looked at every day, and stopped at the first winner.
  mutating func experiment(isInterleaved: Bool, days: Int) -> (winner: Side?, viewers: Int) {
    var tally = ExperimentTally(isInterleaved ? .rankers(.standard, .recent) : .layouts(Layout(), Layout()))
    for count in 1...20 * days {
      let viewer = viewers[random.below(viewers.count)]
      if isInterleaved {
        let sides = viewer.interleaved
        tally.add(playsOfFirst: sides.count { $0 == .first }, ofSecond: sides.count { $0 == .second })
      } else if random.oneIn(2) {
        tally.add(plays: viewer.underFirst, on: .first)
      } else {
        tally.add(plays: viewer.underSecond, on: .second)
      }
      if count % 20 == 0, let winner = tally.comparison.winner { return (winner, count) }
    }
    return (nil, 20 * days)
  }
}

@Suite struct ExperimentPowerTests {
  @Test func equalVariantsRarelyHaveAWinnerThoughTheyAreLookedAtDaily() {
    var audience = Audience(noises: [1, 1], seed: 1)
    let winners = [true, false].map { isInterleaved in
      (0..<1000).count { _ in audience.experiment(isInterleaved: isInterleaved, days: 56).winner != nil }
    }
    print("false winners of 1,000, interleaved and split: \(winners)")
    #expect(winners.allSatisfy { $0 <= 60 })
  }

  /// The gain comes from viewers who differ in how much they watch, which only a split must average out.
  @Test(arguments: [(1, 5), (0, 2)] as [(Double, Int)])
  func interleavingFindsTheBetterRankerWithFewerViewers(spread: Double, leastGain: Int) {
    var audience = Audience(noises: [0.7, 1], spread: spread, seed: 2)
    let medians = [true, false].map { isInterleaved in
      let runs = (0..<41).map { _ in audience.experiment(isInterleaved: isInterleaved, days: 100_000) }
      #expect(runs.count { $0.winner == .first } >= 39)
      return runs.map(\.viewers).sorted()[runs.count / 2]
    }
    print("viewers until a winner at a spread of \(spread), interleaved and split: \(medians)")
    #expect(leastGain * medians[0] <= medians[1])
  }
}
