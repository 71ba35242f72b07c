// The home page over the query engine.

import Access
import Base
import Branding
import Query
import Recommend
import Sessions
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Home

/// The store, but for a table that does not answer; and the recommender.
private final class Sources: StatementRunner {
  let engine: EngineRunner
  var silentTable = "none"
  var recommender: (version: Int64, recommender: Recommender)?

  init(_ bed: TestBed) { engine = EngineRunner(engine: bed.engine) }

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    if cql.contains("marquee.\(silentTable) ") { return completion(.failure(.request(.overloaded("late")))) }
    engine.run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct HomeTests {
  private let company: Company
  private let sources: Sources
  private let service: HomeService
  private let profile = Company.id(1)

  /// Films f0 to f299, the first the most popular and the oldest, each tenth for children; and a series of two
  /// episodes. All can be played.
  init() throws {
    company = try Company()
    for number in 0..<300 {
      company.add(title: "f\(number)") { film in
        (film.popularity, film.year) = (1000 - Int64(number), 1725 + Int64(number))
        (film.genres, film.rating) = (
          [["Drama", "Comedy", "Crime", "Science Fiction"][number % 4]], number % 10 == 0 ? "G" : "R"
        )
      }
    }
    company.add(title: "s") { series in
      series.type = "series"
      series.episodes = (5...6).map { Title.Episode(season: 4, number: $0, id: "e\($0)", title: "") }
    }
    for id in (0..<300).map({ "f\($0)" }) + ["e5"] { company.shelf.set(rights: nil, isEncoded: true, of: id) }
    let sources = Sources(company.bed)
    let session = AvailableSession(session: Session(runner: sources, principal: .anonymous), clock: company.loop.clock)
    service = HomeService(session: session, shelf: company.shelf, world: company.loop.world, brand: Brand()) {
      sources.recommender
    }
    self.sources = sources
    company.serve(service)
    company.pass(seconds: 1)
  }

  private func rows(as person: Int = 1, isSmall: Bool = false) throws -> [String: [String]] {
    let rows = try #require(try company.ask(.get, "home", as: person).json?["rows"]?.array)
    let ids = rows.flatMap { $0.texts("videos") }
    #expect((isSmall || Set(ids).count == ids.count) && rows.allSatisfy { !$0.texts("videos").isEmpty })
    return Dictionary(uniqueKeysWithValues: rows.map { ($0["id"]?.string ?? "", $0.texts("videos")) })
  }

  /// As the services that own these tables do.
  private func write(_ table: String, _ id: String, _ columns: String, _ values: String) throws {
    try company.cql(
      "INSERT INTO marquee.\(table) (profile_id, video_id, \(columns)) VALUES (\(profile), '\(id)', \(values))")
    try company.cql(
      "UPDATE marquee.profile_epochs SET epoch = \(company.now) WHERE profile_id = \(profile) AND writer = 1")
  }

  private func watch(_ id: String, percent: Int, episode: String = "") throws {
    try write(
      "viewing_history", id, "progress_ms, episode_id, watched_at", "\(percent * 60_000), '\(episode)', \(company.now)")
    try write(
      "bookmarks", id, "position_ms, episode_id, updated_at", "\(percent * 60_000), '\(episode)', \(company.now)")
  }

  private func learn(_ ids: [String]) {
    var viewings = Viewings()
    for id in ids { viewings.add(profile: profile, title: id) }
    sources.recommender = ((sources.recommender?.version ?? 0) + 1, Recommender(viewings))
    company.pass(seconds: 1)
  }

  private func made(_ how: String) -> Int? { service.gauges.first { $0.label?.value == how }?.value }

  @Test func aNewProfileGetsWhatIsPopularWhereItIs() throws {
    #expect(
      try company.ask(.get, "home").json?.texts("rows") == [
        "popular", "new_releases", "genre_comedy", "genre_crime", "genre_drama",
      ])
    #expect(try rows()["popular"] == (0..<12).map { "f\($0)" } && rows()["new_releases"]?.first == "f299")
    let places = ["f70", "none", "f60"].map { Chart.Place(videoID: $0, plays: 1) }
    company.shelf.charts["GB"] = Chart(top: places, trending: [Chart.Place(videoID: "f99", plays: 1)])
    try company.add(person: 2, country: "DE")
    #expect(
      try rows()["top_10"] == ["f70", "f60"] && rows()["trending_now"] == ["f99"]
        && rows(as: 2)["top_10"] == nil)
    #expect(try company.ask(.get, "home/first-picks").json?.texts("videos").first == "f70")
    try write("title_marks", "f203", "thumb", "'up'")
    #expect(try rows()["genre_science_fiction"] != nil && rows()["for_you"]?.count == Page.rowTitles)
  }

  @Test func continueWatchingFollowsAnEpisodeThatHasMoved() throws {
    try watch("earlier-series", percent: 30, episode: "e5")
    #expect(try rows()["continue_watching"] == ["s"])
  }

  @Test func chartsHoldOnlyPlayableTitlesThatWerePlayed() throws {
    let upcoming = ["f0", "f1", "f2", "f299"]
    for id in upcoming { company.shelf.set(rights: nil, isEncoded: false, of: id) }
    company.pass(seconds: 1)
    func chart(_ ids: String...) -> Chart {
      let places = ids.map { Chart.Place(videoID: $0, plays: 1) }
      return Chart(top: places, trending: places)
    }
    func row(_ id: String) throws -> JSON? { try company.ask(.get, "home/rows/\(id)?whole=true").json }
    company.shelf.charts = ["GB": chart("f0"), Chart.world: chart("f0")]
    #expect(try rows()["top_10"] == nil && rows()["trending_now"] == nil && rows()["coming_soon"] == upcoming)
    company.shelf.charts[Chart.world] = chart("f0", "f9")
    #expect(try rows()["top_10"] == ["f9"] && row("top_10")?["title"] == "Top 10 Worldwide")
    company.shelf.charts["GB"] = chart("f1", "f7")
    #expect(try rows()["top_10"] == ["f7"] && row("top_10")?["title"] == "Top 10 in Your Country")
    #expect(try row("top_10")?["videos"]?[0]?["rank"] == 1)
    for id in ["trending_now", "new_releases", "popular", "genre_drama"] {
      let ids = try #require(try row(id)).texts("videos")
      #expect(!ids.isEmpty && Set(ids).isDisjoint(with: upcoming), "\(id)")
    }
  }

  /// Each viewing is an episode and the percentage watched, the latest last.
  @Test(
    arguments: [
      ([("1-2", 100), ("0-2", 100)], "S2:E1 0"), ([("1-1", 100), ("0-1", 100)], "S1:E2 0"),
      ([("1-2", 100), ("0-1", 100), ("0-2", 100)], "S2:E1 0"), ([("1-2", 40), ("0-2", 100)], "S1:E2 40"),
      ([("2-1", 100), ("1-1", 100), ("0-2", 100)], "S1:E2 0"), ([("1-1", 100), ("0-2", 30)], "S0:E2 30"),
      ([("0-1", 100)], "S0:E2 0"), ([("0-2", 100)], "S1:E1 0"), ([("2-1", 100), ("0-1", 100)], "S0:E2 0"),
      ([("2-1", 100), ("0-2", 100)], nil),
    ] as [([(String, Int)], String?)])
  func aSeriesGoesOnAfterASpecial(viewings: [(String, Int)], offered: String?) throws {
    company.add(title: "t") { series in
      series.type = "series"
      series.episodes = [(0, 1), (0, 2), (1, 1), (1, 2), (2, 1)].map {
        Title.Episode(season: $0, number: $1, id: "\($0)-\($1)", title: "")
      }
    }
    for id in ["0-1", "0-2", "1-1", "1-2", "2-1"] { company.shelf.set(rights: nil, isEncoded: true, of: id) }
    for (episode, percent) in viewings {
      try watch("t", percent: percent, episode: episode)
      _ = try rows()
    }
    let video = try company.ask(.get, "home/rows/continue_watching").json?["videos"]?[0]
    #expect(video.map { "\($0["episode"]?.string ?? "") \($0["progress_percent"]?.integer ?? -1)" } == offered)
  }

  @Test func continueWatchingHasWhatIsUnfinished() throws {
    func first() throws -> JSON? { try company.ask(.get, "home").json?["rows"]?[0]?["videos"]?[0] }
    try watch("f1", percent: 10)
    company.shelf.set(rights: nil, isEncoded: true, durationMilliseconds: 3_000_000, of: "e5")
    try watch("s", percent: 15, episode: "e5")
    #expect(
      try rows()["continue_watching"] == ["s", "f1"] && first()?["progress_percent"] == 30
        && first()?["episode"] == "S4:E5")
    company.shelf.set(rights: nil, isEncoded: true, of: "e6")
    try watch("s", percent: 99, episode: "e5")
    #expect(try first()?["progress_percent"] == 0 && first()?["episode"] == "S4:E6")
    try watch("s", percent: 99, episode: "e6")
    try write("title_marks", "f1", "hidden_at", "\(company.now)")
    #expect(try rows()["continue_watching"] == nil)
    try watch("f1", percent: 11)
    #expect(try rows()["continue_watching"] == ["f1"])
  }

  @Test func aRecommendationHasItsReason() throws {
    learn(["f200", "f201", "f202"])
    try watch("f200", percent: 100)
    try write("title_marks", "f202", "thumb", "'down'")
    let row = try company.ask(.get, "home/rows/because_you_watched_f200?whole=true").json
    #expect(row?["title"] == "Because You Watched: F200" && row?.texts("videos").first == "f201")
    #expect(
      try company.ask(.get, "home/why/f201").json?["reasons"]?[0]?["text"] == "Because you watched or liked “F200”.")
    #expect(try Set(rows().values.joined()).isDisjoint(with: ["f200", "f202"]))
    #expect(try company.ask(.get, "home/why/none").problem == "no-title")
  }

  @Test func onlyAViewingMakesARowOrEndsARecommendation() throws {
    func picks() throws -> [String] {
      try company.ask(.get, "home/rows/for_you?whole=true").json?.texts("videos") ?? []
    }
    learn(["f200", "f201", "f202"])
    try watch("f200", percent: 100)
    // A minute each, and a position that was not allowed, which has no row in the history.
    for id in ["f200", "f201"] { try watch(id, percent: 1) }
    try write("bookmarks", "f202", "position_ms, updated_at", "3000000, \(company.now)")
    #expect(try rows().keys.filter { $0.hasPrefix("because") } == ["because_you_watched_f200"])
    #expect(try Set(picks().prefix(2)) == ["f201", "f202"] && rows()["continue_watching"] == ["f202", "f201", "f200"])
    try watch("f201", percent: 2)
    #expect(try !picks().contains("f201"))
  }

  @Test func aSmallCatalogueHasTheProductsRows() throws {
    for number in 9..<300 { company.shelf.set(nil, as: "f\(number)") }
    company.pass(seconds: 1)
    try watch("f0", percent: 50)
    let films = (0..<9).map { "f\($0)" }
    let page = try rows(isSmall: true)
    #expect(
      page.mapValues { $0.sorted() } == [
        "continue_watching": ["f0"], "because_you_watched_f0": ["f1", "f2", "f3", "f4", "f8"], "popular": films + ["s"],
        "new_releases": Array(films.dropFirst()),
      ])
    // It has the same genre, and nearly the same year.
    #expect(["because_you_watched_f0", "popular", "new_releases"].allSatisfy { page[$0]?.first == "f4" })
  }

  @Test func whatMayNotBeSeenIsOnNoPageThatWasKept() throws {
    try watch("f1", percent: 50)
    try write("my_list", "f2", "added_at", "1")
    #expect(try rows()["my_list"] == ["f2"] && rows()["because_you_watched_f1"] != nil)
    for (id, territory) in [("f2", "FR"), ("f150", "GB")] {
      try company.cql(
        "INSERT INTO marquee_strong.licences (video_id, id, territories, ends_at)"
          + " VALUES ('\(id)', \(profile), {'\(territory)'}, \(company.now + 86_400_000))")
      let read = "SELECT * FROM marquee_strong.licences WHERE video_id = '\(id)'"
      company.shelf.set(
        rights: try company.loop.run { try TitleRights(await company.session.execute(read)) }, isEncoded: true, of: id)
    }
    #expect(try !rows().values.joined().contains("f2"))
    company.pass(seconds: 1)
    #expect(try rows()["leaving_soon"] == ["f150"])
    try company.add(person: 1, level: "kids")
    let forKids = try rows(isSmall: true)
    #expect(forKids.values.joined().allSatisfy { $0.hasSuffix("0") } && forKids["because_you_watched_f1"] == nil)
  }

  @Test func aRowThatFailsIsOldOrMissingAndThePageStands() throws {
    try watch("f1", percent: 50)
    try write("my_list", "f2", "added_at", "1")
    sources.silentTable = "bookmarks"
    #expect(try rows()["continue_watching"] == nil && rows()["my_list"] == ["f2"] && rows()["popular"] != nil)
    sources.silentTable = "my_list"
    #expect(try rows()["continue_watching"] == ["f1"] && rows()["my_list"] == ["f2"])
    #expect(try company.ask(.get, "home").json?["is_partial"] == true)
    sources.silentTable = "none"
    #expect(try company.ask(.get, "home").json?["is_partial"] == nil)
  }

  @Test func anOverloadedNodeSendsAShortPageWithoutReadingTheHistory() throws {
    try watch("f1", percent: 50)
    company.loop.world.scheduler.enqueue(Workload(.browsing, .request)) {}
    company.loop.clock.advance(.milliseconds(600))
    let page = try #require(try company.ask(.get, "home").json)
    #expect(page["is_partial"] == true && page["next_cursor"]?.string != nil)
    #expect(page["rows"]?[2] != nil && page["rows"]?[3] == nil && made("partial") == 1)
    company.pass(seconds: 1)
    #expect(try rows()["continue_watching"] == ["f1"])
  }

  @Test func regularsArePreparedForANewRecommender() throws {
    try watch("f200", percent: 100)
    for _ in 0..<2 { _ = try rows() }
    learn(["f200", "f201"])
    company.pass(seconds: 2)
    #expect(try rows()["for_you"]?.first == "f201")
    #expect([made("cold"), made("warm"), made("prepared")] == [1, 2, 1])
  }

  @Test func rowsAndTitlesComeInPages() throws {
    let first = try #require(try company.ask(.get, "home?limit=2").json)
    let cursor = first["next_cursor"]?.string ?? ""
    let rest = try #require(try company.ask(.get, "home?cursor=\(cursor)").json)
    #expect(try first.texts("rows") + rest.texts("rows") == company.ask(.get, "home").json?.texts("rows"))
    var (ids, row) = (try Array(rows().values.joined()), first["rows"]?[0])
    while let next = row?["next_cursor"]?.string {
      row = try company.ask(.get, "home/rows/popular?cursor=\(next)").json
      ids += row?.texts("videos") ?? []
    }
    #expect(Set(ids).count == ids.count && ids.contains("f99"))
    #expect(try company.ask(.get, "home/rows/popular?cursor=\(cursor)").problem == "cursor")
    #expect(try company.ask(.get, "home/rows/none").problem == "no-row")
  }
}
