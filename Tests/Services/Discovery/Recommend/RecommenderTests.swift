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

extension SparseRows {
  /// How much having seen one title speaks for another.
  func value(from seen: Int, to recommended: Int) -> Float { value(row: seen, column: recommended) }
}

/// A recommender's titles, without metadata. Their slots are their numbers.
func scorer(of recommender: Recommender) -> Scorer {
  let titles = recommender.titles.enumerated().map { TitleMetadata(slot: $0, id: $1) }
  return Scorer(CatalogModel(titles, recommender: recommender, now: 0))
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

private func history(_ recommender: Recommender, _ seen: String) -> [SeenTitle] {
  seen.compactMap { recommender.titles.firstIndex(of: String($0)) }.map { SeenTitle(slot: $0) }
}

/// The best titles besides those that were seen, as letters.
private func best(_ recommender: Recommender, after seen: String) -> String {
  let scorer = scorer(of: recommender)
  scorer.score(history(recommender, seen))
  return scorer.best().map { recommender.titles[$0] }.filter { !seen.contains($0) }.joined()
}

@Suite struct RecommenderTests {
  @Test func popularTitlesComeByViewersThenByID() {
    let recommender = Recommender(viewings(["abd", "bd", "c"]), by: .popularity)
    #expect(best(recommender, after: "c") == "bda" && best(recommender, after: "b") == "dac")
  }

  /// a and b were watched by three and two, together by two: 2 / (√3 · √2 + 1).
  @Test func neighboursAreTheCosineShrunk() throws {
    let recommender = Recommender(viewings(["ab", "ab", "ac"]), by: neighbours(shrinkage: 1))
    #expect(best(recommender, after: "a") == "bc")
    #expect(abs(recommender.weights.value(from: 0, to: 1) - 2 / (Float(6).squareRoot() + 1)) < 1e-6)
    #expect(abs(recommender.weights.value(from: 0, to: 2) - 1 / (Float(3).squareRoot() + 1)) < 1e-6)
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
    let scorer = scorer(of: recommender)
    for weight in [1, 0.5] as [Float] {
      scorer.score([SeenTitle(slot: 0, weight: weight)])
      #expect(abs(scorer[1] - 0.25 * weight) < 0.001)
    }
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
  func titlesComeOnceAndTheBestFirst(method: Recommender.Method) {
    let recommender = Recommender(viewings(randomViewings(profiles: 80, titles: 40, seed: 7)), by: method)
    let scorer = scorer(of: recommender)
    for slot in recommender.titles.indices.dropFirst() {
      scorer.score([SeenTitle(slot: slot), SeenTitle(slot: slot / 2)])
      let found = Array(scorer.best())
      #expect(found.sorted() == recommender.titles.indices.filter { scorer[$0] > 0 } && !found.isEmpty)
      #expect(found.map { scorer[$0] } == found.map { scorer[$0] }.sorted(by: >))
    }
  }

  @Test func equalScoresComeByID() {
    // b, c and d were watched by the same two with a; e by nobody who watched a.
    #expect(best(Recommender(viewings(["dcba", "abcd", "e", "e", "e"]), by: ease(2)), after: "a") == "bcde")
  }

  @Test func theReasonIsWhatSpeaksMost() {
    let recommender = Recommender(viewings(["ab", "ab", "ab", "cd", "cd", "ad", "e"]), by: ease(1))
    let scorer = scorer(of: recommender)
    #expect([1, 3, 4].map { scorer.reason(for: $0, among: history(recommender, "ac")) } == [0, 2, nil])
  }

  @Test func aProfileLeavesNothingInTheScoresOfTheNext() {
    let scorer = scorer(of: Recommender(viewings(randomViewings(profiles: 80, titles: 40, seed: 13)), by: ease(3)))
    let seen = [3, 20, 9, 31].map { SeenTitle(slot: $0) }
    scorer.score(seen)
    let once = (0..<40).map { scorer[$0] }
    scorer.score([SeenTitle(slot: 7)])
    _ = scorer.titles(like: [8], limit: 3) { _ in true }
    scorer.score(seen + [SeenTitle(slot: 999)])
    #expect((0..<40).map { scorer[$0] } == once)
  }

  @Test func whatMayNotBeShownMakesRoomForOthers() {
    let scorer = scorer(of: Recommender(viewings(["abc", "abc", "ab", "d", "d"]), by: ease(1)))
    #expect(scorer.titles(like: [0], limit: 2) { $0 != 1 }.map(\.slot) == [2])
    #expect(scorer.firstPicks(2) { $0 != 0 } == [1, 3])
  }

  @Test func firstPicksAreUnlikeOneAnother() {
    // b is watched by more than c, but only by who watches a.
    let scorer = scorer(of: Recommender(viewings(["ab", "ab", "ab", "ab", "a", "c", "c"]), by: ease(0.1)))
    #expect(scorer.firstPicks(2) { _ in true } == [0, 2] && scorer.firstPicks(9) { _ in true } == [0, 2, 1])
  }

  @Test func withoutViewingsThereIsNothing() {
    for method in [neighbours(), ease(1), .popularity] {
      let scorer = scorer(of: Recommender(Viewings(), by: method))
      scorer.score([SeenTitle(slot: 0)])
      #expect(Array(scorer.best()).isEmpty && scorer.firstPicks(3) { _ in true }.isEmpty)
    }
  }
}
