// What is recommended to whom, and why, over a handful of viewings.

import Base
import Testing

@testable import Recommend

/// Each text is a profile, each letter a title it has watched.
func viewings(_ profiles: [String]) -> Viewings {
  var viewings = Viewings()
  for (number, titles) in profiles.enumerated() {
    for title in titles { viewings.add(profile: UUID(high: 0, low: UInt64(number)), title: String(title)) }
  }
  return viewings
}

/// Random profiles, in which neighbouring titles are often watched together and the first ones by most.
func randomViewings(profiles: Int, titles: Int, seed: UInt64) -> [[Int]] {
  var random = SeededGenerator(seed: seed)
  return (0..<profiles).map { _ in
    let middle = random.below(titles)
    return Array(
      Set(
        (0..<2 + random.below(12)).map { _ in random.oneIn(3) ? random.below(5) : (middle + random.below(8)) % titles })
    )
  }
}

func viewings(_ profiles: [[Int]]) -> Viewings {
  var viewings = Viewings()
  for (number, titles) in profiles.enumerated() {
    for title in titles { viewings.add(profile: UUID(high: 0, low: UInt64(number)), title: "\(1000 + title)") }
  }
  return viewings
}

extension Weights {
  /// How much having seen one title speaks for another.
  func value(from seen: Int, to recommended: Int) -> Float {
    var scores: [Float]
    switch self {
    case .none: return 0
    case .dense(let weights): scores = [Float](repeating: 0, count: weights.count)
    case .sparse(let rows): scores = [Float](repeating: 0, count: rows.columnCount)
    }
    add(Seen(number: seen, weight: 1), to: &scores)
    return scores[recommended]
  }
}

private func ease(_ regularization: Double, core: Int = 100, kept: Int = 100) -> Recommender.Method {
  var settings = EASESettings()
  settings.regularization = regularization
  settings.coreTitles = core
  settings.kept = kept
  return .ease(settings)
}

private func neighbours(shrinkage: Float = 0) -> Recommender.Method {
  var settings = NeighbourSettings()
  settings.shrinkage = shrinkage
  settings.asymmetry = 0.5
  return .neighbours(settings)
}

private func ids(_ recommender: Recommender, _ seen: String, limit: Int = 10) -> [String] {
  recommender.recommendations(after: seen.map { SeenTitle(String($0)) }, limit: limit).map(\.id)
}

@Suite struct RecommenderTests {
  @Test func popularTitlesComeByViewersThenByID() {
    let recommender = Recommender(viewings(["abd", "bd", "c"]), by: .popularity)
    #expect(ids(recommender, "") == ["b", "d", "a", "c"])
    #expect(ids(recommender, "b") == ["d", "a", "c"])
    #expect(ids(recommender, "b", limit: 1) == ["d"] && ids(recommender, "b", limit: 0) == [])
  }

  /// a and b were watched by three and two, together by two: 2 / (√3 · √2 + 1).
  @Test func neighboursAreTheCosineShrunk() throws {
    let recommender = Recommender(viewings(["ab", "ab", "ac"]), by: neighbours(shrinkage: 1))
    let found = recommender.recommendations(after: [SeenTitle("a")], limit: 5)
    #expect(found.map(\.id) == ["b", "c"])
    #expect(abs(found[0].score - 2 / (Float(6).squareRoot() + 1)) < 1e-6)
    #expect(abs(found[1].score - 1 / (Float(3).squareRoot() + 1)) < 1e-6)
  }

  /// XᵀX + 1 is (4 2; 2 3), its inverse (3 -2; -2 4) / 8: having seen a speaks for b with 2/4, b for a with 2/3.
  @Test func easeIsTheInverseByHand() {
    let recommender = Recommender(viewings(["ab", "ab", "a"]), by: ease(1))
    #expect(recommender.weights.value(from: 0, to: 1) == 0.5)
    #expect(abs(recommender.weights.value(from: 1, to: 0) - 2.0 / 3) < 1e-6)
    #expect(recommender.weights.value(from: 0, to: 0) == 0 && recommender.weights.value(from: 1, to: 1) == 0)
  }

  @Test func viewingsWeighAsMuchAsTheySay() {
    var viewings = Viewings()
    for (title, weight) in [("a", 1), ("b", 0.5), ("b", 0.25), ("c", 0), ("d", -1), ("e", Float.nan)] {
      viewings.add(profile: UUID(high: 0, low: 0), title: title, weight: weight)
    }
    // XᵀX + 1 is (2 0.5; 0.5 1.25), and its inverse (1.25 -0.5; -0.5 2) / 2.25.
    let recommender = Recommender(viewings, by: ease(1))
    #expect(recommender.titles == ["a", "b"] && recommender.popularity == [1, 0.5])
    #expect(recommender.weights.value(from: 0, to: 1) == 0.25)
    let (whole, half) = (SeenTitle("a"), SeenTitle("a", weight: 0.5))
    #expect(recommender.recommendations(after: [whole], limit: 1).first?.score == 0.25)
    #expect(recommender.recommendations(after: [half], limit: 1).first?.score == 0.125)
  }

  @Test(arguments: [neighbours(), ease(1), ease(1, core: 2), .popularity])
  func sameViewingsGiveTheSameBytes(method: Recommender.Method) {
    let profiles = randomViewings(profiles: 60, titles: 30, seed: 5)
    var (forwards, backwards) = (Viewings(), Viewings())
    let all = profiles.enumerated().flatMap { number, titles in titles.map { (UInt64(number), "\($0)") } }
    for (profile, title) in all { forwards.add(profile: UUID(high: 0, low: profile), title: title, weight: 0.3) }
    for (profile, title) in all.reversed() {
      backwards.add(profile: UUID(high: 0, low: profile), title: title, weight: 0.3)
    }
    #expect(Recommender(forwards, by: method).encoded == Recommender(backwards, by: method).encoded)
  }

  @Test(arguments: [neighbours(), ease(3), ease(3, core: 10, kept: 5), .popularity])
  func nothingSeenIsRecommendedAndNothingTwice(method: Recommender.Method) {
    let profiles = randomViewings(profiles: 80, titles: 40, seed: 7)
    let recommender = Recommender(viewings(profiles), by: method)
    for titles in profiles {
      let seen = titles.map { SeenTitle("\(1000 + $0)") }
      let found = recommender.recommendations(after: seen, limit: 100).map(\.id)
      #expect(Set(found).count == found.count && found.count == recommender.titles.count - Set(titles).count)
      #expect(Set(found).isDisjoint(with: seen.map(\.id)))
    }
  }

  @Test func equalScoresComeByID() {
    // b, c and d were watched by the same two with a; e by nobody who watched a.
    let recommender = Recommender(viewings(["dcba", "abcd", "e", "e", "e"]), by: ease(2))
    #expect(ids(recommender, "a") == ["b", "c", "d", "e"])
    #expect(ids(recommender, "a", limit: 2) == ["b", "c"])
  }

  @Test func theReasonIsWhatSpeaksMost() throws {
    let recommender = Recommender(viewings(["ab", "ab", "ab", "cd", "cd", "ad", "e"]), by: ease(1))
    let found = recommender.recommendations(after: ["a", "c"].map { SeenTitle($0) }, limit: 5)
    let reasons = Dictionary(uniqueKeysWithValues: found.map { ($0.id, $0.reason) })
    #expect(reasons == ["b": "a", "d": "c", "e": nil])
    // The same for any profile: no other seen title speaks more for it.
    let profiles = randomViewings(profiles: 80, titles: 40, seed: 11)
    let larger = Recommender(viewings(profiles), by: ease(3, core: 15, kept: 8))
    for titles in profiles {
      let seen = titles.map { SeenTitle("\(1000 + $0)", weight: $0 % 2 == 0 ? 1 : 0.4) }
      for one in larger.recommendations(after: seen, limit: 10) {
        let title = try #require(larger.numbers[one.id])
        let shares = try seen.map {
          $0.weight * larger.weights.value(from: try #require(larger.numbers[$0.id]), to: title)
        }
        let most = try #require(shares.max())
        #expect((one.reason == nil) == (one.score == 0))
        if let reason = seen.firstIndex(where: { $0.id == one.reason }) { #expect(shares[reason] == most) }
      }
    }
  }

  @Test func orderAndRepetitionOfWhatWasSeenChangeNothing() {
    let profiles = randomViewings(profiles: 80, titles: 40, seed: 13)
    let recommender = Recommender(viewings(profiles), by: ease(3))
    let seen = [3, 20, 9, 31].map { SeenTitle("\(1000 + $0)") }
    let once = recommender.recommendations(after: seen, limit: 10)
    #expect(recommender.recommendations(after: seen.reversed() + seen, limit: 10) == once)
    #expect(recommender.recommendations(after: seen + [SeenTitle("unknown")], limit: 10) == once)
  }

  @Test func whatMayNotBeShownMakesRoomForOthers() {
    let recommender = Recommender(viewings(["abc", "abc", "ab", "d", "d"]), by: ease(1))
    let found = recommender.recommendations(after: [SeenTitle("a")], limit: 2) { $0 != "b" }
    #expect(found.map(\.id) == ["c", "d"] && found.map(\.reason) == ["a", nil])
    #expect(recommender.firstPicks(2) { $0 != "a" } == ["b", "d"])
  }

  @Test func firstPicksAreUnlikeOneAnother() {
    // b is watched by more than c, but only by who watches a.
    let recommender = Recommender(viewings(["ab", "ab", "ab", "ab", "a", "c", "c"]), by: ease(0.1))
    #expect(ids(recommender, "") == ["a", "b", "c"])
    #expect(recommender.firstPicks(2) == ["a", "c"] && recommender.firstPicks(9) == ["a", "c", "b"])
  }

  @Test func withoutViewingsThereIsNothing() {
    for method in [neighbours(), ease(1), .popularity] {
      let recommender = Recommender(Viewings(), by: method)
      #expect(recommender.recommendations(after: [SeenTitle("a")], limit: 5) == [] && recommender.firstPicks(3) == [])
    }
  }
}
