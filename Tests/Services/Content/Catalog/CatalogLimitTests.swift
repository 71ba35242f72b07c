// Every route checks the same limits, and whatever is stored can still be edited.

import Base
import HTTP
import TestStore
import TestWeb
import Testing

@testable import Catalog

@Suite struct CatalogLimitTests {
  private static let synopsis = String(repeating: "a", count: 16_000)

  private func episodes(_ numbers: ClosedRange<Int>, synopsis: String = Self.synopsis) -> String {
    let items = numbers.map {
      #"{"season_number":1,"episode_number":\#($0),"episode_id":"e\#($0)","title":"E","synopsis":"\#(synopsis)"}"#
    }
    return #""episodes":[\#(items.joined(separator: ","))]"#
  }

  @Test func noRouteLetsASeriesOutgrowItsLimit() throws {
    let bed = CatalogBed()
    #expect(try bed.put("s", #"{"title":"S","type":"series",\#(episodes(1...65))}"#).status == 204)
    let before = try bed.edit("/s").header("ETag")
    let refusal = try bed.put("s/episodes", "{\(episodes(66...66))}")
    #expect(refusal.status == 413 && refusal.text.contains("1 MiB"))
    #expect(try bed.patch("s", #"{"translations":{"de":{"title":"S","synopsis":"\#(Self.synopsis)"}}}"#).status == 413)
    #expect(try bed.importTitles(#"{"video_id":"s","synopsis":"\#(Self.synopsis)"}"#).json?["refused"] == 1)
    #expect(try bed.edit("/s").header("ETag") == before && bed.edit("/e66").status == 404)
  }

  @Test func aSeriesPastTheLimitCanDoAllButGrow() throws {
    let bed = CatalogBed()
    bed.cql("INSERT INTO marquee.videos (video_id, title, type) VALUES ('s', 'S', 'series')")
    for number in 1...70 {
      bed.cql(
        "INSERT INTO marquee.episodes (series_id, season_number, episode_number, episode_id, title, synopsis)"
          + " VALUES ('s', 1, \(number), 'e\(number)', 'E', '\(Self.synopsis)')")
    }
    #expect(try bed.patch("s", #"{"maturity_rating":"TV-MA","state":"withdrawn"}"#).status == 204)
    #expect(try bed.patch("e1", #"{"title":"Longer"}"#).status == 413 && bed.edit("/e1").json?["title"] == "E")
    let exported = try #require(try bed.edit("").json?["titles"]?[0])
    #expect(try bed.importTitles(exported.text).json?["imported"] == 1)
    #expect(try bed.put("s/deletion", "{}").status == 200)
    bed.site.loop.clock.advance(.seconds(8 * 86_400))
    try bed.site.loop.run { try await bed.deletions.purge("s") }
    #expect(try bed.edit("/s").status == 404 && bed.edit("/s/versions").json?["versions"]?.array == [])
  }

  @Test func versionsShareTheirEpisodes() throws {
    let bed = CatalogBed()
    let synopsis = String(repeating: "Something happens. ", count: 30)
    _ = try bed.put("s", #"{"title":"S","type":"series",\#(episodes(101...400, synopsis: synopsis))}"#)
    let first = try bed.edit("/s")
    for number in [1, 401, 2, 402, 3, 403, 4, 404, 5, 405] {
      #expect(try bed.put("s/episodes", "{\(episodes(number...number, synopsis: synopsis))}").status == 204)
    }
    let stored = try bed.site.loop.run {
      try await bed.service.store.session.execute("SELECT content FROM marquee.title_version_chunks")
    }
    #expect(stored.reduce(0) { $0 + ($1.value(at: 0)?.count ?? 0) } < 2 * first.text.utf8.count)
    let versions = try #require(try bed.edit("/s/versions").json?["versions"]?.array)
    #expect(versions.count == 11)
    #expect(try bed.edit("/s?version=\(versions.last?["version"]?.string ?? "")").text == first.text)
  }

  @Test func theCatalogueHasALimitAndDoctorWarnsBeforeIt() throws {
    let bed = CatalogBed(maxEntries: 10)
    _ = try bed.put("s", #"{"title":"S","type":"series",\#(episodes(1...7, synopsis: "S"))}"#)
    #expect(bed.service.findings.isEmpty)
    _ = try bed.put("a", #"{"title":"A"}"#)
    #expect(bed.service.findings.map { $0.text.contains("9 of at most 10") } == [true])
    #expect(try bed.put("s/episodes", "{\(episodes(8...9, synopsis: "S"))}").problem == "catalog-full")
    let report = try bed.importTitles(["b", "c"].map { #"{"video_id":"\#($0)","title":"T"}"# }.joined(separator: "\n"))
    #expect(report.json?["imported"] == 1 && report.json?["problems"]?[0]?["line"] == 2)
    try bed.update()
    #expect(try bed.put("c", #"{"title":"C"}"#).status == 409 && bed.patch("a", #"{"title":"B"}"#).status == 204)
    #expect(bed.service.shelf.entryCount == 10)
  }
}
