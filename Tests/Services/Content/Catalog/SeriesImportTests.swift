// Imports and exports of a series, and the lines whose meaning depends on what is stored.

import Base
import HTTP
import TestWeb
import Testing
import Web

@testable import Catalog

@Suite struct SeriesImportTests {
  private let bed = CatalogBed()

  /// The episode e1 has a row of its own, and e2 has none.
  init() throws {
    let episodes = (1...2).map {
      #"{"season_number":1,"episode_number":\#($0),"episode_id":"e\#($0)","title":"Old","synopsis":"Text"}"#
    }
    _ = try bed.put("s", #"{"title":"S","type":"series","episodes":[\#(episodes.joined(separator: ","))]}"#)
    try #require(try bed.patch("e1", #"{"maturity_rating":"R"}"#).status == 204)
  }

  /// - Returns: why the first refused line was refused; "" if none was.
  private func refusal(_ lines: String, replaces: Bool = false) throws -> String {
    let report = try #require(try bed.importTitles(lines, query: "?replace=\(replaces)").json?["problems"])
    return report[0]?["why"]?.string ?? ""
  }

  private func listed(_ field: String = "episode_id") throws -> [String] {
    try bed.edit("/s").json?["episodes"]?.array?.compactMap { $0[field]?.string } ?? []
  }

  private func exported() throws -> [String: JSON] {
    let titles = try #require(try bed.edit("").json?["titles"]?.array)
    return Dictionary(uniqueKeysWithValues: titles.map { ($0["video_id"]?.string ?? "", $0) })
  }

  @Test func anImportKeepsTheEpisodesThatItLacks() throws {
    #expect(try refusal(#"{"video_id":"s","episodes":[{"episode_id":"e2","synopsis":"New"}]}"#) == "")
    let special = #"{"season_number":0,"episode_number":1,"episode_id":"e0","title":"N"}"#
    #expect(try refusal(#"{"video_id":"s","episodes":[\#(special)]}"#) == "")
    #expect(try listed() == ["e0", "e1", "e2"] && listed("synopsis") == ["Text", "New"])
    #expect(
      try refusal(#"{"video_id":"s","title":"S","type":"series","episodes":[\#(special)]}"#, replaces: true) == "")
    #expect(try listed() == ["e0"])
  }

  @Test(arguments: ["null", "[]"])
  func anExplicitValueRemovesAllEpisodes(value: String) throws {
    #expect(try refusal(#"{"video_id":"s","episodes":\#(value)}"#) == "" && listed() == [])
  }

  @Test(arguments: [
    #""s","episodes":[{"season_number":1,"episode_number":2,"episode_id":"new","title":"N"}]"#,
    #""s","episodes":[{"episode_id":"e1","episode_number":2}]"#, #""e1","episode_of":"t""#,
    #""t","title":"T","type":"series","#
      + #""episodes":[{"season_number":1,"episode_number":1,"episode_id":"e2","title":"N"}]"#,
  ])
  func displacingOrMovingAnEpisodeNeedsReplace(rest: String) throws {
    #expect(try refusal(#"{"video_id":\#(rest)}"#).contains("--replace") && listed() == ["e1", "e2"])
  }

  @Test func replaceNeedsAName() throws {
    #expect(try refusal(#"{"video_id":"s","synopsis":"S"}"#, replaces: true).contains("needs a title"))
  }

  @Test(arguments: ["e1", "e2"])
  func anEpisodesOwnRowRenamesIt(id: String) throws {
    #expect(try refusal(#"{"video_id":"\#(id)","title":"New","state":"live","episode_of":"s"}"#) == "")
    #expect(try bed.edit("/\(id)").json?["title"] == "New" && listed("title").sorted() == ["New", "Old"])
  }

  @Test(arguments: ["s", "e1"], [["s", "e1"], ["e1", "s"]])
  func anEditOfEitherRowOfAnExportApplies(edited: String, order: [String]) throws {
    let export = try exported()
    let lines = order.map { id in
      let line = export[id]?.text ?? ""
      guard id == edited else { return line }
      return line.replacing("Old", with: "New", maxReplacements: 1).replacing("Text", with: "Plot", maxReplacements: 1)
    }
    for _ in 1...2 {
      #expect(try refusal(lines.joined(separator: "\n")) == "")
      #expect(try listed("title") == ["New", "Old"] && listed("synopsis") == ["Plot", "Text"])
      try bed.update()
      #expect(try exported()["e1"]?["title"] == "New" && exported()["e1"]?["synopsis"] == "Plot")
    }
    #expect(try refusal(order.compactMap { export[$0]?.text }.joined(separator: "\n")) == "" && exported() == export)
  }

  @Test(arguments: ["s", "e1", "e2"])
  func anExportFollowsADeletionAndItsUndoAtOnce(id: String) throws {
    try bed.update()
    _ = try bed.put("\(id)/deletion", "{}")
    #expect(try !exported().values.contains { $0.text.contains(id == "s" ? "e1" : "\"\(id)\"") })
    try bed.update()
    _ = try bed.site.ask(
      .delete, "/api/v1/catalog/\(id)/deletion", token: bed.site.token(scopes: ["content"]), json: "")
    #expect(try exported()["s"]?["episodes"]?.array?.count == 2 && exported()["e1"]?["episode_of"] == "s")
  }

  @Test(arguments: [("PUT", "s", "episodes"), ("PUT", "e2", "deletion"), ("DELETE", "s", "deletion")])
  func ifMatchIsComparedWithTheTitlesVersion(method: String, id: String, route: String) throws {
    let version = WebResponse.digest(Array(try bed.edit("/\(id)").text.utf8))
    let head = "\(method) /api/v1/catalog/\(id)/\(route) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer "
    let statuses = try ["stale", version].map { tag in
      let body = RequestBody(Array(#"{"episodes":[{"episode_id":"e1","title":"New"}]}"#.utf8))
      return try bed.site.ask(head + bed.site.token(scopes: ["content"]) + "\r\nIf-Match: \"\(tag)\"", body: body)
        .status
    }
    #expect(statuses[0] == 412 && statuses[1] < 300)
  }

  @Test(arguments: [("NC-17", "NC-17"), ("PG", "18+")])
  func theAdultFlagRaisesOnlyMilderRatings(stored: String, wanted: String) throws {
    _ = try bed.patch("s", #"{"maturity_rating":"\#(stored)","ratings":{"DE":"FSK 18","FR":"12"}}"#)
    #expect(try refusal(#"{"video_id":"s","adult":true}"#) == "")
    let series = try bed.edit("/s").json
    #expect(series?["maturity_rating"]?.string == wanted && series?["ratings"]?.text == #"{"DE":"FSK 18","FR":"18+"}"#)
  }

  @Test func aYearFromANameOnlyFillsAGap() throws {
    for (id, year) in [("s", 1984), ("s", 1999), ("e2", 1999)] {
      #expect(
        try refusal(#"{"video_id":"\#(id)","title":"A","release_year":\#(year),"dated_title":"A (\#(year))"}"#) == "")
    }
    #expect(try bed.edit("/s").json?["release_year"] == 1984 && listed("title") == ["Old", "A (1999)"])
  }

  @Test func aLanguageHasOneSpelling() throws {
    _ = try bed.patch("s", #"{"translations":{"de":{"title":"Alt","synopsis":"Text"}}}"#)
    #expect(try refusal(#"{"video_id":"s","translations":{"DE":{"title":"Neu"},"PT-br":{"title":"Novo"}}}"#) == "")
    #expect(
      try bed.edit("/s").json?["translations"]?.text
        == #"{"de":{"title":"Neu","synopsis":"Text"},"pt-BR":{"title":"Novo"}}"#)
  }
}
