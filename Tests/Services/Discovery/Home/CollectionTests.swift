// Editors' rows, and the home page of a small catalogue.

import Base
import Branding
import HTTP
import TestCompany
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Home

@Suite struct CollectionTests {
  private let company: Company

  /// Ten films in four genres, and one without video. Person 1 is British, 2 German, and 3 a British child.
  init() throws {
    company = try Company()
    try company.add(person: 2, country: "DE")
    try company.add(person: 3, level: "kids")
    company.add(title: "soon") { $0.genres = ["Drama"] }
    company.serve(
      HomeService(session: company.session, shelf: company.shelf, world: company.loop.world, brand: Brand()) { nil })
    addFilms(0..<10)
  }

  private func addFilms(_ numbers: Range<Int>) {
    for number in numbers {
      company.add(title: "f\(number)") { film in
        film.popularity = 1000 - Int64(number)
        film.year = 1900 + Int64(number)
        film.genres = [number == 9 ? "War" : ["Drama", "Comedy", "Crime"][number % 3]]
        film.rating = number == 5 ? "G" : "PG-13"
      }
      company.shelf.set(rights: nil, isEncoded: true, of: "f\(number)")
    }
    company.pass(seconds: 1)
  }

  @discardableResult
  private func put(_ id: String, _ titles: [String], _ more: String = "") throws -> SiteAnswer {
    try company.edit(.put, "collections/\(id)", #"{"name":"Picks","video_ids":\#(titles.apiJSON.text)\#(more)}"#)
  }

  private func home(as person: Int = 1) throws -> JSON { try #require(try company.ask(.get, "home", as: person).json) }

  private func row(_ id: String, as person: Int = 1) throws -> JSON? {
    try home(as: person)["rows"]?.array?.first { $0["id"]?.string == id }
  }

  private func watch(_ id: String, episode: String = "", isCompleted: Bool) throws {
    for (table, columns) in [("bookmarks", "position_ms, updated_at"), ("viewing_history", "progress_ms, watched_at")] {
      try company.cql(
        "INSERT INTO marquee.\(table) (profile_id, video_id, episode_id, completed, \(columns))"
          + " VALUES (\(Company.id(1)), '\(id)', '\(episode)', \(isCompleted), 3000000, \(company.now))")
    }
  }

  @Test func aCollectionThatChangedSinceItWasReadIsNotReplaced() throws {
    let first = try #require(try put("picks", ["f0", "f1"]).json?["version"]?.string)
    let second = try #require(try put("picks", ["f0", "f1"], #","countries":["GB"]"#).json?["version"]?.string)
    let head = "PUT /api/v1/collections/picks HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer "
    let statuses = try ["If-None-Match: *", "If-Match: \"\(first)\"", "If-Match: \"\(second)\""].map { condition in
      let body = RequestBody(Array(#"{"name":"New","video_ids":["f0","f1"]}"#.utf8))
      return try company.site.ask(head + company.site.token(scopes: ["content"]) + "\r\n" + condition, body: body)
        .status
    }
    #expect(statuses == [412, 412, 200])
  }

  @Test func tenTitlesFillThePage() throws {
    let onePlay = [Chart.Place(videoID: "f4", plays: 1)]
    company.shelf.charts["GB"] = Chart(top: onePlay, trending: onePlay)
    #expect(try home().texts("rows") == ["popular", "new_releases", "genre_comedy", "genre_crime", "genre_drama"])
    #expect(try home()["rows"]?.array?.map { $0.texts("videos").count } == [10, 10, 3, 3, 3])
  }

  @Test func aTitleWithoutVideoIsNotRecommended() throws {
    try watch("f0", isCompleted: true)
    for path in ["home/rows/for_you?whole=true", "home/rows/because_you_watched_f0?whole=true", "titles/f0/similar"] {
      let ids = try company.ask(.get, path).json?.texts("videos") ?? []
      #expect(ids.starts(with: ["f3", "f6"]) && !ids.contains("soon"), "\(path)")
    }
  }

  @Test func continueWatchingOffersOnlyAPublishedEpisode() throws {
    company.add(title: "s") { series in
      series.type = "series"
      series.episodes = (1...4).map { Title.Episode(season: 1, number: $0, id: "e\($0)", title: "") }
    }
    func offered() throws -> [String]? {
      company.pass(seconds: 61)
      return try row("continue_watching")?.texts("videos", "episode_id")
    }
    for id in ["e1", "e3", "e4"] { company.shelf.set(rights: nil, isEncoded: true, of: id) }
    try watch("s", episode: "e1", isCompleted: true)
    #expect(try offered() == nil)
    company.shelf.set(rights: nil, isEncoded: true, of: "e2")
    #expect(try offered() == ["e2"])
    company.add(title: "e2") { $0.state = .withdrawn }
    try company.license("e3", "taken_down_at = 1")
    #expect(try offered() == ["e4"])
  }

  @Test(arguments: [10, 100]) func aRowKeepsItsOrderAndPosition(films: Int) throws {
    addFilms(10..<films)
    try watch("f0", isCompleted: false)
    #expect(try put("b", ["f7", "soon", "f0", "f5"]).json?.texts("titles", "hidden_because") == ["no video"])
    try put("a", ["f1", "f2"], #","position":3"#)
    let first = try #require(try home().texts("rows").dropFirst().first { !$0.hasPrefix("collection_") })
    #expect(try home().texts("rows").prefix(4) == ["continue_watching", "collection_b", first, "collection_a"])
    #expect(try row("collection_b")?.texts("videos") == ["f7", "f0", "f5"])
    #expect(try row("collection_b", as: 3) == nil, "one card is no row")
    #expect(try company.edit(.delete, "collections/b").status == 204)
    #expect(try row("collection_b") == nil && company.edit(.delete, "collections/b").problem == "no-collection")
  }

  @Test func aLongRowComesInPages() throws {
    addFilms(10..<100)
    let ids = (0..<20).reversed().map { "f\($0)" }
    try put("long", ids)
    let first = try #require(try row("collection_long"))
    let rest = try company.ask(.get, "home/rows/collection_long?cursor=\(first["next_cursor"]?.string ?? "")").json
    #expect(first.texts("videos") + (rest?.texts("videos") ?? []) == ids)
  }

  @Test func aRowHasItsCountriesDatesAndLanguages() throws {
    let period = #","starts_at_ms":\#(company.now + 5000),"ends_at_ms":\#(company.now + 15_000)"#
    try company.cql(
      "UPDATE marquee.profiles SET language = 'de-AT'"
        + " WHERE user_id = \(Company.id(2)) AND profile_id = \(Company.id(2))"
    )
    try put("a", ["f1", "f2"], #","countries":["DE"],"translations":{"de":"Tipps"}"# + period)
    for state in ["scheduled", "live", "ended"] {
      #expect(try row("collection_a", as: 2)?["title"]?.string == (state == "live" ? "Tipps" : nil))
      #expect(try row("collection_a") == nil)
      #expect(try company.edit(.get, "collections").json?.texts("collections", "state") == [state])
      company.pass(seconds: 10)
    }
  }

  @Test func theBillboardIsTheFirstTitleThatAViewerMayPlay() throws {
    func billboards() throws -> [String?] { try (1...3).map { try home(as: $0)["billboard"]?["video_id"]?.string } }
    #expect(try billboards() == ["f0", "f0", "f5"] && home()["billboard"]?["row"] == "popular")
    try put("all", ["soon", "f8", "f5"], #","placement":"billboard","position":2"#)
    try put("german", ["f2"], #","placement":"billboard","countries":["DE"]"#)
    #expect(try billboards() == ["f8", "f2", "f5"] && row("collection_all") == nil)
    try company.license("f2", "taken_down_at = 1")
    #expect(try billboards() == ["f8", "f8", "f5"])
  }

  @Test func mistakesAreRefused() throws {
    company.shelf.link("e1", to: "f9")
    let good = ["f1", "f2"]
    let answers = [
      "No title has the ID f99": try put("a", ["f1", "f99"]), "listed twice": try put("a", ["f1", "f1"]),
      "at least two": try put("a", ["f1"]), "Use its series": try put("a", ["f1", "e1"]),
      "lower-case": try put("A", good), "ISO 3166": try put("a", good, #","countries":["UK"]"#),
      "later than": try put("a", good, #","starts_at_ms":2,"ends_at_ms":1"#),
      "language tag": try put("a", good, #","translations":{"German":"Tipps"}"#),
    ]
    for (words, answer) in answers { #expect(answer.status == 400 && answer.text.contains(words), "\(answer.text)") }
    #expect(try (0...50).map { try put("c\($0)", good).status }.suffix(2) == [200, 409])
  }
}
