// Search by episode and by genre, through the API.

import Base
import TestWeb
import Testing

@Suite struct EpisodeSearchTests {
  private let bed = CatalogBed()

  private func putSeries(episode name: String) throws {
    let episodes = #"[{"season_number":1,"episode_number":2,"episode_id":"e","title":"\#(name)"}]"#
    let series =
      #"{"title":"Meadow","type":"series","maturity_rating":"G","genres":["Comedy"],"episodes":\#(episodes)}"#
    #expect(try bed.put("show", series).status < 300)
    try bed.update()
  }

  @Test func aHitNamesItsEpisodeAndFollowsEdits() throws {
    try putSeries(episode: "Pudding")
    let hit = try #require(try bed.get("/titles", "&q=pudding").json?["titles"]?.array?.first)
    #expect(hit["video_id"] == "show" && hit["title"] == "Meadow")
    #expect(hit["matched_episode"]?["episode_id"] == "e" && hit["matched_episode"]?["title"] == "Pudding")
    try putSeries(episode: "Storm")
    #expect(try bed.found("&q=pudding").isEmpty && bed.found("&q=storm") == ["show"])
  }

  @Test(arguments: [
    #""state":"draft""#, #""state":"live","maturity_rating":"R""#,
    #""state":"live","live_from_ms":9000000000000,"is_announced":true"#,
  ])
  func aRestrictedEpisodeIsNotFound(restriction: String) throws {
    bed.set(level: "kids")
    try putSeries(episode: "Pudding")
    #expect(try bed.found("&q=pudding") == ["show"])
    #expect(try bed.put("e", #"{"title":"Pudding",\#(restriction)}"#).status < 300)
    try bed.update()
    for path in ["/titles", "/suggestions"] {
      let facets = path == "/titles" ? "&facets=true" : ""
      let nothing = try bed.get(path, "&q=xyzzy" + facets).json
      for text in ["pudding", "puddinh"] { #expect(try bed.get(path, "&q=" + text + facets).json == nothing) }
    }
  }

  @Test(arguments: [false, true]) func genresAreFoundInTheProfilesLanguage(isGerman: Bool) throws {
    let key = "user_id = \(Site.userID) AND profile_id = \(profile)"
    if isGerman { bed.cql("UPDATE marquee.profiles SET language = 'de-AT' WHERE \(key)") }
    try putSeries(episode: "Pudding")
    #expect(try bed.found("&q=comedy") == ["show"])
    #expect(try bed.found("&q=Kom%C3%B6die") == (isGerman ? ["show"] : []))
  }
}
