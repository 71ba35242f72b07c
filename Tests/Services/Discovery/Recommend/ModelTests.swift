// Recency, sequence and metadata.

import Base
import Search
import Testing

@testable import Recommend

private let day: Int64 = 86_400_000

private func film(_ slot: Int, _ name: String, _ year: Int64 = 2000, people: [String] = []) -> TitleMetadata {
  var title = TitleMetadata(slot: slot, id: "t\(slot)")
  title.name = name
  title.year = year
  title.people = people
  title.newSince = Int64(slot)
  return title
}

/// Slots 0 to 19 are cartoons, and 20 to 39 thrillers.
private var catalogue: [TitleMetadata] {
  (0..<40).map { slot in
    var title = film(slot, "")
    title.genres = [slot < 20 ? "Animation" : "Thriller"]
    title.keywords = Keywords.hashes(in: slot < 20 ? "A princess sings in the snow" : "A detective hunts a killer")
    return title
  }
}

/// Each list is a profile's slots, the earliest first.
private func scorer(_ profiles: [[Int]], _ titles: [TitleMetadata] = catalogue, isDated: Bool = true) -> Scorer {
  var viewings = Viewings()
  for (profile, slots) in profiles.enumerated() {
    for (turn, slot) in slots.enumerated() {
      viewings.add(
        profile: UUID(high: 0, low: UInt64(profile)), title: "t\(slot)", seconds: isDated ? UInt32(1 + turn) : 1)
    }
  }
  return Scorer(CatalogModel(titles, recommender: Recommender(viewings), now: 100 * day))
}

private func times(_ count: Int, _ slots: [Int]) -> [[Int]] { Array(repeating: slots, count: count) }

@Suite struct ModelTests {
  @Test func theLatestViewingCountsMost() {
    let scorer = scorer(times(50, [0, 1]) + times(50, [2, 3]))
    for (latest, earlier) in [(0, 2), (2, 0)] {
      let history = [SeenTitle(slot: latest, age: 0), SeenTitle(slot: earlier, age: 6)]
      scorer.score(history)
      #expect(scorer[latest + 1] > 2 * scorer[earlier + 1])
      scorer.score(history, by: .longTerm)
      #expect(abs(scorer[1] - scorer[3]) < 0.01)
    }
  }

  @Test(arguments: [true, false])
  func whatIsWatchedNextComesFirstUnlessAllHasOneDate(isDated: Bool) {
    let scorer = scorer(times(50, [1, 0, 2]), isDated: isDated)
    scorer.score([SeenTitle(slot: 0, age: 0)])
    #expect(isDated ? scorer[2] > scorer[1] + 0.1 : abs(scorer[2] - scorer[1]) < 0.01)
  }

  @Test(arguments: [(3, false), (100, true)])
  func viewingsOutweighMetadataOnlyAsTheyGrow(profiles: Int, isThrillerNearest: Bool) {
    let nearest = scorer(times(profiles, [0, 25])).titles(like: [0], limit: 1) { _ in true }
    #expect((nearest.first?.slot == 25) == isThrillerNearest && !nearest.isEmpty)
  }

  @Test func aTitleThatNobodyHasWatchedIsOfferedToThoseWhoLikeItsKind() {
    var titles = catalogue
    for slot in [5, 25] { titles[slot].newSince = 100 * day }
    let scorer = scorer(times(5, [0, 1]) + times(5, [20, 21]), titles)
    for (seen, liked, other) in [(0, 5, 25), (20, 25, 5)] {
      scorer.score([SeenTitle(slot: seen, age: 0)])
      #expect(scorer[liked] > 5 * scorer[other] && scorer.bestNewReleases().contains(liked))
    }
  }

  @Test func nodesThatNumberTitlesDifferentlyScoreAlike() {
    let mirrored = catalogue.reversed().map { title in
      var title = title
      title.slot = 39 - title.slot
      return title
    }
    let one = scorer(times(5, [0, 1, 22]))
    let other = scorer(times(5, [0, 1, 22]), mirrored)
    one.score([SeenTitle(slot: 1, age: 0)])
    other.score([SeenTitle(slot: 38, age: 0)])
    #expect(Array(one.best()) == other.best().map { 39 - $0 })
  }

  @Test func aFranchiseFollowsFromNamesYearsAndPeople() {
    let crew = ["Keanu Reeves", "Lana Wachowski"]
    let titles = [
      film(0, "Rocky", 1976), film(1, "Rocky III", 1982), film(2, "Rocky II", 1979),
      film(3, "The Matrix", 1999, people: crew), film(4, "The Matrix Reloaded", 2003, people: crew),
      film(5, "The Godfather", 1972), film(6, "The Godfather: Part II", 1974),
      film(7, "Apollo", 1990), film(8, "Apollo 13", 1995), film(9, "Heat", 1986), film(10, "Heat", 1995),
      film(11, "The Matrix of Leadership", 2010, people: ["Keanu Reeves"]),
    ]
    #expect(Franchises.predecessors(of: titles) == [-1, 2, 0, -1, 3, -1, 5, -1, -1, -1, -1, -1])
  }
}
