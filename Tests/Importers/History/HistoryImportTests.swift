// What a node makes of imported rows.

import Base
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import History

@Suite struct HistoryImportTests {
  private let company: Company

  init() throws {
    company = try Company()
    for (id, name, year) in [("p", "The Postman", 1997), ("h1", "Heat", 1986), ("h2", "Heat", 1995)] {
      company.add(title: id) {
        $0.title = name
        $0.year = Int64(year)
      }
    }
    company.add(title: "dark") {
      $0.type = "series"
      $0.episodes = [Title.Episode(season: 1, number: 2, id: "d2", title: "Lies")]
    }
    company.serve(
      HistoryImportService(session: company.session, shelf: company.shelf, world: company.loop.world) {
        $0 == "a@example.org" ? Company.id(1) : nil
      })
  }

  @discardableResult
  private func send(_ rows: String..., account: String = "a@example.org", query: String = "") throws -> JSON {
    let rows = rows.enumerated().map { #"{"line":\#($0 + 1),"account":"\#(account)",\#($1)}"# }
    let body = #"{"rows":[\#(rows.joined(separator: ","))]}"#
    let answer = try company.operate(.post, "/viewing-history/imports" + query, body)
    try #require(answer.status == 200, "\(answer.text)")
    return try #require(answer.json)
  }

  private func stored(_ columns: String, in table: String) -> [String] {
    company.bed.rows("SELECT \(columns) FROM marquee.\(table)")
  }

  @Test(arguments: [
    (#""title":"Postman, The (1997)""#, "p"), (#""title":"heat","year":1996"#, "h2"), (#""video_id":"h1""#, "h1"),
    (#""title":"Dark: Season 1: Lies (Episode 2)""#, "dark"), (#""title":"Dark","season":1,"episode":2"#, "dark"),
    (#""video_id":"d2""#, "dark"),
  ])
  func aTitleIsFoundByItsIDOrItsName(named: String, id: String) throws {
    #expect(try send(named + #","watched_at_ms":1000"#)["viewings"] == 1)
    #expect(stored("video_id", in: "viewing_history") == [id] && stored("completed", in: "bookmarks") == ["true"])
    #expect((stored("episode_id", in: "bookmarks") == ["d2"]) == (id == "dark"))
  }

  @Test func rowsThatCannotBeMatchedAreNamedAndTheOthersImported() throws {
    let report = try send(
      #""title":"Heat","thumb":"up""#, #""title":"Cold","thumb":"up""#, #""video_id":"p","title":"Heat","thumb":"up""#,
      #""video_id":"p","watched_at_ms":\#(company.now + 1_000_000)"#, #""video_id":"p","profile":"Bo","thumb":"up""#,
      #""video_id":"p","thumb":"down""#)
    #expect(report["refused"]?.array?.map { $0["line"] } == [1, 2, 3, 4, 5] && report["ratings"] == 1)
    let stranger = try send(#""video_id":"p","thumb":"up""#, account: "b@example.org")
    #expect(stranger["refused"]?[0]?["value"] == "b@example.org" && stored("thumb", in: "title_marks") == ["down"])
  }

  @Test func aPercentageOfATitleWithoutADurationIsNamedInsteadOfLost() throws {
    company.add(title: "bare") { $0.durationMilliseconds = nil }
    let report = try send(
      #""video_id":"bare","watched_at_ms":1000,"percent":40"#, #""video_id":"p","watched_at_ms":1000,"percent":40"#)
    #expect(report["refused"]?.array?.map { $0["value"] } == ["bare"])
    #expect(stored("position_ms", in: "bookmarks") == ["2400000"])
  }

  @Test func itCanBeRepeatedAndChangesNothingThatTheViewerHasDoneHere() throws {
    let row = #""video_id":"p","watched_at_ms":1000,"thumb":"up""#
    try send(row, query: "?dry_run=true")
    #expect(stored("video_id", in: "viewing_history").isEmpty)
    try send(row)
    let key = "WHERE profile_id = \(Company.id(1)) AND video_id = 'p'"
    try company.cql("UPDATE marquee.title_marks SET thumb = 'down' \(key)")
    try company.cql("UPDATE marquee.bookmarks SET completed = false \(key)")
    try send(row)
    #expect(stored("video_id", in: "viewing_history") == ["p"] && stored("thumb", in: "title_marks") == ["down"])
    #expect(stored("completed", in: "bookmarks") == ["false"])
  }
}
