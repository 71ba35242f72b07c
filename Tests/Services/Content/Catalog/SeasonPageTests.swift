// A title's page with one season.

import Access
import Base
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Catalog

private final class ReadCounter: StatementRunner {
  var inner: (any StatementRunner)?
  var statements = 0
  var rows = 0

  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    statements += 1
    inner?.run(cql, values, options, for: principal) { result in
      self.rows += (try? result.get().count) ?? 0
      completion(result)
    }
  }
}

@Suite struct SeasonPageTests {
  private let bed: CatalogBed
  private let counter: ReadCounter

  /// Specials and twelve seasons of five episodes, such as e3-1. The last season is a draft.
  init() throws {
    let counter = ReadCounter()
    self.counter = counter
    bed = CatalogBed { runner in
      counter.inner = runner
      return counter
    }
    let episodes = (0...12).flatMap { season in
      (1...5).map {
        #"{"season_number":\#(season),"episode_number":\#($0),"episode_id":"e\#(season)-\#($0)","#
          + #""title":"E","synopsis":"S"}"#
      }
    }
    let series = #"{"title":"S","type":"series","episodes":[\#(episodes.joined(separator: ","))]}"#
    try #require(try bed.put("s", series).status == 204 && bed.put("film", #"{"title":"F"}"#).status == 204)
    for number in 1...5 {
      try #require(try bed.patch("e12-\(number)", #"{"state":"draft"}"#).status < 300)
      for season in 0...12 {
        bed.cql("INSERT INTO marquee.encodes (video_id, dash_path) VALUES ('e\(season)-\(number)', 'm.mpd')")
      }
    }
    try bed.update(seconds: 3)
  }

  private func page(_ season: String, of id: String = "s") throws -> JSON {
    try #require(try bed.get("/titles/\(id)", "&season=\(season)").json)
  }

  private func finish(_ id: String) {
    bed.cql(
      "INSERT INTO marquee.episode_positions (profile_id, series_id, episode_id, position_ms, is_watched)"
        + " VALUES (\(profile), 's', '\(id)', 0, true)")
    bed.cql(
      "INSERT INTO marquee.bookmarks (profile_id, video_id, episode_id, position_ms, completed)"
        + " VALUES (\(profile), 's', '\(id)', 0, true)")
  }

  @Test func aSeasonIsItsPartOfTheWholeAnswer() throws {
    for id in ["e3-1", "e3-2", "e4-1"] { finish(id) }
    let whole = try #require(try bed.get("/titles/s").json)
    #expect(whole["seasons"] == nil && whole["season_number"] == nil && whole["episodes"]?.array?.count == 60)
    let third = try page("3")
    #expect(third["episodes"]?.array == whole["episodes"]?.array?.filter { $0["season_number"] == 3 })
    #expect(third["seasons"] == .array(((1...11) + [0]).map(JSON.integer)) && third["season_number"] == 3)
    #expect(third["play_episode_id"] == "e4-2" && third["episodes"]?[1]?["is_watched"] == true)
  }

  @Test func theCurrentSeasonIsWherePlayGoesOn() throws {
    #expect(try page("current")["season_number"] == 1)
    finish("e3-5")
    #expect(try page("current")["season_number"] == 4 && page("current", of: "e7-2")["season_number"] == 7)
    finish("e0-1")
    #expect(try page("current")["season_number"] == 4 && page("0")["play_episode_id"] == "e4-1")
    #expect(try page("current", of: "film") == bed.get("/titles/film").json)
  }

  @Test func aWrongSeasonIsRefused() throws {
    for season in ["12", "13"] { #expect(try bed.get("/titles/s", "&season=\(season)").problem == "no-season") }
    for season in ["-1", "one", "", "99999999999"] {
      #expect(try bed.get("/titles/s", "&season=\(season)").status == 400)
    }
    #expect(try bed.get("/titles/film", "&season=1").problem == "no-season")
    for query in ["&season=current", "&season=1", "&fields=title"] {
      #expect(try bed.get("/titles/e12-1", query).problem == "no-title")
    }
  }

  @Test func otherSeasonsAndUnwantedFieldsAreNotRead() throws {
    for season in 1...10 { for number in 1...5 { finish("e\(season)-\(number)") } }
    _ = try page("2")
    counter.rows = 0
    #expect(try page("2")["episodes"]?.array?.count == 5 && counter.rows < 20)
    counter.statements = 0
    #expect(try bed.get("/titles/s", "&fields=title").json?["title"] == "S" && counter.statements <= 3)
  }
}
