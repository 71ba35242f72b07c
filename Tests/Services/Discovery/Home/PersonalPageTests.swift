// What a profile's viewings do to its page.

import Base
import Recommend
import TestCompany
import TestWeb
import Testing
import Titles

@testable import Home

@Suite struct PersonalPageTests {
  private let home: Household
  private var company: Company { home.company }

  init() throws { home = try Household() }

  private func genres(of ids: [String]) -> Set<String> {
    Set(ids.flatMap { company.shelf[$0]?.card?.title.genres ?? [] })
  }

  @Test func rowsAreChosenOrderedAndRankedForTheProfile() throws {
    try company.add(person: 2)
    home.learn(["f90", "f93", "f96"], ["f91", "f94", "f97"])
    try home.watch("f90")
    try home.watch("f91", as: 2)
    for (person, best, genre) in [(1, "f93", "Animation"), (2, "f94", "Thriller")] {
      let page = try home.page(as: person)
      #expect(page.texts("rows").first == "for_you" && page["billboard"]?["video_id"]?.string == best)
      #expect(page.texts("rows").first { $0.hasPrefix("genre_") } == "genre_" + genre.lowercased())
      for row in ["for_you", "new_releases", "popular"] {
        #expect(try genres(of: Array(home.row(row, as: person).prefix(2))) == [genre], "\(row)")
      }
    }
  }

  @Test func theBillboardIsNeverFinishedOrDisliked() throws {
    let chosen = #"{"name":"Tonight","placement":"billboard","video_ids":["f7","f8"]}"#
    try #require(try company.edit(.put, "collections/tonight", chosen).status < 300)
    company.pass(seconds: 3)
    func billboard() throws -> String? { try home.page()["billboard"]?["video_id"]?.string }
    #expect(try billboard() == "f7")
    try home.watch("f7")
    #expect(try billboard() == "f8")
    var rejected = ["f7"]
    for _ in 0..<5 {
      rejected.append(try #require(try billboard()))
      company.pass(seconds: 1)
      try home.write("title_marks", rejected[rejected.count - 1], "thumb", "'down'")
    }
    #expect(Set(rejected).count == 6)
  }

  @Test func aNewTitleIsOfferedWithoutATraining() throws {
    home.add("first", genre: 2) { $0.cast = ["Ann Actor", "Bo Bard"] }
    home.learn(["f0", "f3"])
    try home.watch("first")
    home.add("second", genre: 2) { $0.cast = ["Ann Actor", "Bo Bard"] }
    company.pass(seconds: 62)
    #expect(try home.row("for_you").first == "second")
    #expect(try company.ask(.get, "titles/first/similar").json?.texts("videos").first == "second")
  }

  @Test func personalRowsOfferAFranchisesFirstUnwatchedFilm() throws {
    for (part, name) in ["Rocky", "Rocky II", "Rocky III"].enumerated() {
      home.add("r\(part + 1)", genre: 1) {
        $0.title = name
        $0.year = 1976 + Int64(part)
      }
    }
    home.learn(["f0", "r3"], ["r1", "r2", "r3"])
    func offered() throws -> [String] { try home.row("for_you").filter { $0.hasPrefix("r") } }
    try home.watch("f0")
    #expect(try offered() == ["r1"] && home.row("for_you").first == "r1")
    #expect(try company.ask(.get, "titles/f0/similar").json?.texts("videos").first == "r3")
    try home.watch("r1")
    #expect(try offered() == ["r2"])
  }

  @Test func aSeriesCountsAndIsOfferedAsAFilmIs() throws {
    for id in ["s1", "s2"] {
      home.add(id, genre: 2) {
        $0.type = "series"
        $0.episodes = [Title.Episode(season: 1, number: 1, id: id + "e", title: "")]
      }
      company.shelf.set(rights: nil, isEncoded: true, of: id + "e")
    }
    home.learn(["s1", "s2"])
    try home.write("viewing_history", "s1", "episode_id, completed, watched_at", "'s1e', true, \(company.now)")
    #expect(try home.row("for_you").first == "s2")
  }

  @Test func aLongHistoryWithoutBookmarksIsNeverOfferedAgain() throws {
    for number in 0..<60 {
      try home.write("viewing_history", "f\(number)", "completed, watched_at", "true, \(1 + number)")
    }
    let offered = try #require(try home.page()["rows"]?.array).flatMap { $0.texts("videos") }
    #expect(offered.count > 40 && Set(offered).isDisjoint(with: (0..<60).map { "f\($0)" }))
  }

  @Test func theTopTenIsWholeOnRequest() throws {
    home.learn(["f90", "f93"])
    try home.watch("f90")
    company.shelf.charts["GB"] = Chart(top: ["f93", "f1"].map { Chart.Place(videoID: $0, plays: 1) }, trending: [])
    let whole = try company.ask(.get, "home?whole=true").json?["rows"]?.array?.first { $0["id"] == "top_10" }
    #expect(try home.row("top_10") == ["f1"] && whole?.texts("videos") == ["f93", "f1"])
  }

  @Test func aRecommenderIsScoredByThePagesThatItGives() throws {
    var viewings = Viewings()
    for person in 0..<90 {
      for id in person < 30 ? ["f100", "f200"] : (0..<25).map({ "f\($0)" }) {
        viewings.add(profile: Company.id(person), title: id)
      }
    }
    let slots = try ["f100", "f200"].map { try #require(company.shelf.number(of: $0)) }
    let tested = HeldOutProfile(
      accountID: Company.id(1), history: [SeenTitle(slot: slots[0], age: 0)], heldOut: [slots[1]])
    let scores = try company.loop.run { try await home.service.evaluate(Recommender(viewings), on: [tested]) }
    #expect(scores.map(\.subject) == ["popularity", "top_picks", "first_screen"] && scores.map(\.gain) == [0, 1, 1])
  }
}
