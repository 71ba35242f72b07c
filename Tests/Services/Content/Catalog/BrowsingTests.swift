// The orders of a list without a query, and the badge of a new episode.

import Base
import TestWeb
import TestWorld
import Testing
import Titles

@testable import Catalog

@Suite struct BrowsingTests {
  private let bed = CatalogBed()

  @Test(arguments: [("popular", "bdca"), ("newest", "cdab"), ("name", "abcd")])
  func aListIsSortedAcrossItsPages(order: String, ids: String) throws {
    _ = try bed.importTitles(
      """
      {"video_id":"d","title":"Zebra","release_year":2001,"popularity":500}
      {"video_id":"b","title":"Éclair","release_year":1950,"popularity":900}
      {"video_id":"a","title":"apple","release_year":1990,"popularity":1}
      {"video_id":"c","title":"Fig","release_year":2020,"popularity":100}
      """)
    try bed.update(seconds: 3)
    let query = "&sort=\(order)&limit=3"
    let cursor = try #require(try bed.get("/titles", query).json?["next_cursor"]?.string)
    #expect(try (bed.found(query) + bed.found(query + "&cursor=\(cursor)")).joined() == ids)
  }

  @Test(arguments: [true, false])
  func aDraftThatAnImportPublishesIsNoRelease(isImport: Bool) throws {
    bed.site.loop.pass(.seconds(7))
    _ = try bed.importTitles(#"{"video_id":"a","title":"A","state":"draft"}"#)
    let live = #"{"video_id":"a","title":"A","state":"live"}"#
    _ = try isImport ? bed.importTitles(live) : bed.patch("a", live)
    try bed.update(seconds: 2)
    let title = try #require(bed.service.shelf["a"]?.card?.title)
    #expect(title.publishedAtMilliseconds != nil && (title.editorsReleaseMilliseconds == nil) == isImport)
  }

  @Test func aNewEpisodeHasABadgeForTwoWeeks() throws {
    func hasBadge() throws -> Bool {
      try bed.update(seconds: 2)
      return try #require(try bed.get("/titles").json?["titles"]?.array?.first)["has_new_episode"] == true
    }
    let episodes = [1, 2].map { #"{"season_number":1,"episode_number":\#($0),"episode_id":"e\#($0)","title":"E"}"# }
    _ = try bed.put("s", #"{"title":"S","type":"series","episodes":[\#(episodes.joined(separator: ","))]}"#)
    _ = try bed.patch("e2", #"{"live_from_ms":\#(bed.site.loop.clock.wallMilliseconds + 60_000)}"#)
    for id in ["e1", "e2"] { bed.cql("INSERT INTO marquee.encodes (video_id, dash_path) VALUES ('\(id)', 'm.mpd')") }
    #expect(try !hasBadge())
    bed.site.loop.pass(.seconds(60))
    #expect(try hasBadge())
    #expect(try bed.get("/titles/s").json?["episodes"]?.array?.last?["is_new"] == true)
    bed.site.loop.pass(.seconds(14 * 86_400))
    #expect(try !hasBadge())
  }
}
