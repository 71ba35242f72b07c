import Testing

@testable import Recommend

/// Ids are a genre's letter and a number; later ones score less.
private func candidates(_ ids: [String]) -> [Recommendation] {
  ids.enumerated().map { Recommendation(id: $1, score: 1 - Float($0) / 10, reason: nil) }
}

private func facts(_ id: String) -> Arrangement.Facts {
  Arrangement.Facts(genres: [String(id.prefix(1))], ageDays: id.hasSuffix("0") ? 0 : 1_000)
}

@Suite struct ArrangementTests {
  @Test func aGenreMakesRoomForOthers() {
    var arrangement = Arrangement()
    arrangement.maxOfGenre = 2
    let all = candidates(["a1", "a2", "a3", "a4", "b1", "c1"])
    #expect(arrangement.row(of: all, limit: 4, facts: facts).map(\.id) == ["a1", "a2", "b1", "c1"])
    // Where there are not enough others it comes after all, the best first.
    #expect(arrangement.row(of: all, limit: 5, facts: facts).map(\.id) == ["a1", "a2", "b1", "c1", "a3"])
    #expect(arrangement.row(of: all, limit: 0, facts: facts).isEmpty)
  }

  @Test func newTitlesRiseAsFarAsAsked() {
    let all = candidates(["a1", "b1", "c1", "d0"])
    var arrangement = Arrangement()
    #expect(arrangement.row(of: all, limit: 4, facts: facts) == all)
    arrangement.freshness = 0.2  // 0.7 becomes 0.84
    #expect(arrangement.row(of: all, limit: 4, facts: facts).map(\.id) == ["a1", "b1", "d0", "c1"])
    arrangement.freshDays = 10_000  // and the others are hardly older
    #expect(arrangement.row(of: all, limit: 4, facts: facts).map(\.id) == ["a1", "b1", "c1", "d0"])
    (arrangement.freshness, arrangement.freshDays) = (1, 30)
    #expect(arrangement.row(of: all, limit: 4, facts: facts).map(\.id) == ["d0", "a1", "b1", "c1"])
  }
}
