// Patches and imports change only what they name.

import Base
import HTTP
import TestWeb
import Testing

@Suite struct PartialEditTests {
  private let bed = CatalogBed()

  init() throws {
    let series = #"""
      {"title":"Tides","type":"series","maturity_rating":"R","release_year":2001,"cast":["Ann"],"licensor":"North",
      "state":"live","live_from_ms":4000000000000,"artwork":{"poster":"/p"},"ratings":{"DE":"18","FR":"16"},
      "translations":{"de":{"title":"Gezeiten","synopsis":"Alt"}},"markers":[{"kind":"intro","from_ms":0,"to_ms":9}],
      "episodes":[{"season_number":1,"episode_number":1,"episode_id":"e","title":"E","synopsis":"S","duration_ms":5}]}
      """#
    try #require(try bed.put("s", series).status == 204)
  }

  private func shown(_ id: String) throws -> JSON { try #require(try bed.edit("/\(id)").json) }

  private func change(_ id: String, _ fields: String, byImport: Bool) throws {
    guard byImport else { return try #require(try bed.patch(id, "{\(fields)}").status == 204) }
    let answer = try bed.importTitles(#"{"video_id":"\#(id)",\#(fields)}"#)
    try #require(answer.json?["imported"] == 1, "\(answer.text)")
  }

  @Test(arguments: [true, false])
  func absentFieldsAreKept(byImport: Bool) throws {
    let before = try shown("s")
    try change("s", #""synopsis":"New""#, byImport: byImport)
    let after = try shown("s")
    #expect(after["synopsis"] == "New" && after.members?.filter { $0.key != "synopsis" } == before.members)
  }

  @Test(arguments: [true, false])
  func nullClearsAndObjectsAreMerged(byImport: Bool) throws {
    let fields =
      #""maturity_rating":null,"cast":null,"live_from_ms":null,"ratings":{"DE":null},"artwork":{"logo":"/l"},"#
      + #""translations":{"de":{"synopsis":"Neu"}}"#
    try change("s", fields, byImport: byImport)
    let after = try shown("s")
    #expect(after["maturity_rating"] == nil && after["cast"]?.array == [] && after["live_from_ms"] == nil)
    #expect(after["ratings"]?.text == #"{"FR":"16"}"# && after["artwork"]?.text == #"{"logo":"/l","poster":"/p"}"#)
    #expect(after["translations"]?["de"]?.text == #"{"title":"Gezeiten","synopsis":"Neu"}"#)
  }

  @Test(arguments: [true, false])
  func anEpisodeKeepsItsSettingsAndItsSeriesListsItsTexts(byImport: Bool) throws {
    try change("e", #""maturity_rating":"TV-MA","state":"draft""#, byImport: byImport)
    try change("e", #""synopsis":"New","state":null"#, byImport: byImport)
    #expect(try shown("e")["maturity_rating"] == "TV-MA" && shown("e")["state"] == "draft")
    #expect(try shown("s")["episodes"]?[0]?["synopsis"] == "New")
  }

  @Test func listedEpisodesKeepTheirFields() throws {
    try change("s", #""episodes":[{"episode_id":"e","title":"Renamed","duration_ms":null}]"#, byImport: true)
    #expect(try bed.put("s/episodes", #"{"episodes":[{"episode_id":"e","episode_number":2}]}"#).status == 204)
    #expect(
      try shown("s")["episodes"]?.text
        == #"[{"season_number":1,"episode_number":2,"episode_id":"e","title":"Renamed","synopsis":"S"}]"#)
  }

  @Test func aSeasonsReleaseKeepsAWithdrawal() throws {
    try change("e", #""state":"withdrawn""#, byImport: false)
    let release = #"{"episodes":[{"episode_id":"e","state":"live"}],"skip_withdrawn":true}"#
    #expect(try bed.put("s/episodes", release).status == 204 && shown("e")["state"] == "withdrawn")
  }

  @Test func putAndReplaceClearTheRest() throws {
    _ = try bed.importTitles(#"{"video_id":"s","title":"T","cast":["Bo"]}"#, query: "?replace=true")
    #expect(try shown("s")["maturity_rating"] == nil && shown("s")["episodes"]?.array == [])
    #expect(try bed.put("s", #"{"title":"T"}"#).status == 204 && shown("s")["cast"]?.array == [])
  }

  @Test func aNewTitleNeedsAName() throws {
    #expect(try bed.patch("new", #"{"synopsis":"S"}"#).problem == "no-title")
    #expect(try bed.importTitles(#"{"video_id":"new","synopsis":"S"}"#).json?["refused"] == 1)
    #expect(try bed.patch("s", #"{"title":null}"#).status == 400)
    #expect(try bed.patch("new", #"{"title":"New"}"#).status == 204)
  }

  @Test(arguments: [#""video_id":"e""#, #""video_id":"later","title":"L","episode_of":"s""#])
  func anImportRefusesAnEpisodesMarkers(episode: String) throws {
    let answer = try bed.importTitles(#"{\#(episode),"markers":[{"kind":"intro","from_ms":0,"to_ms":9}]}"#)
    #expect(answer.json?["problems"]?[0]?["why"]?.string?.hasPrefix("/markers") == true)
  }

  @Test(arguments: [true, false])
  func anExportImportsToTheSameTitles(isReversed: Bool) throws {
    try change("e", #""maturity_rating":"TV-MA","state":"withdrawn""#, byImport: false)
    // The episode's own entry keeps its old name.
    try change("s", #""episodes":[{"episode_id":"e","title":"Renamed"}]"#, byImport: true)
    let before = try ["s", "e"].map(shown)
    let lines = try #require(try bed.edit("").json?["titles"]?.array).map(\.text)
    for target in [bed, CatalogBed()] {
      let answer = try target.importTitles((isReversed ? lines.reversed() : lines).joined(separator: "\n"))
      #expect(answer.json?["imported"] == 2)
      #expect(try ["s", "e"].map { try target.edit("/\($0)").json } == before)
    }
  }
}
