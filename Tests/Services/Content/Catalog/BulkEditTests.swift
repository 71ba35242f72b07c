// Finding the titles that lack something, and changing many at once.

import Base
import TestWeb
import Testing

@testable import Catalog

@Suite struct BulkEditTests {
  private let bed = CatalogBed()

  init() throws {
    let episodes = [1, 2].map { #"{"season_number":1,"episode_number":\#($0),"episode_id":"s\#($0)","title":"E"}"# }
    _ = try bed.importTitles(
      """
      {"video_id":"a","title":"A","genres":["Drama"],"maturity_rating":"PG","translations":{"de":{"title":"Ä"}}}
      {"video_id":"b","title":"B","genres":["drama","Noir"],"synopsis":"It rains."}
      {"video_id":"c","title":"C","state":"draft"}
      {"video_id":"s","title":"S","type":"series","episodes":[\(episodes.joined(separator: ","))]}
      """)
    let subtitles = [
      "a": #"{"language":"de-AT","kind":"captions"}"#, "b": #"{"language":"de","kind":"forced"}"#,
      "s1": #"{"language":"de"},{"language":"en"}"#, "s2": #"{"language":"en"}"#,
    ]
    for (id, tracks) in subtitles {
      bed.cql(
        "INSERT INTO marquee.encodes (video_id, dash_path, audio_tracks, subtitle_tracks)"
          + #" VALUES ('\#(id)', 'm.mpd', '[{"language":"en"}]', '[\#(tracks)]')"#)
    }
    try bed.update(seconds: 3)
  }

  private func listed(_ query: String) throws -> [String] {
    try bed.update(seconds: 2)
    return try bed.edit("-entries?\(query)").json?["titles"]?.array?.compactMap { $0["video_id"]?.string } ?? []
  }

  private func edit(_ ids: [String], _ members: String) throws -> SiteAnswer {
    try bed.site.ask(
      .post, "/api/v1/catalog-edits", token: bed.site.token(scopes: ["content"]),
      json: #"{"video_ids":\#(JSON.array(ids.map(JSON.string)).text),\#(members)}"#)
  }

  @Test(arguments: [
    ("lacks_subtitles=de", "bs"), ("lacks_subtitles=eng", "ab"), ("lacks=subtitles", "b"), ("lacks_audio=en", ""),
    ("lacks_audio=de&type=movie", "ab"), ("lacks=video", "c"), ("lacks=rating", "bcs"), ("lacks=genres", "cs"),
    ("lacks=synopsis", "acs"), ("lacks_translation=de", "bcs"), ("genre=DRAMA&limit=1", "a"),
  ])
  func aFilterFindsWhatIsLacking(query: String, ids: String) throws { #expect(try listed(query).joined() == ids) }

  @Test func theChecklistMentionsSubtitles() throws {
    #expect(try bed.edit("/b/checklist?plan=basic").text.contains("It has no subtitles or captions."))
    #expect(try bed.edit("/s/checklist?plan=basic").text.contains("It has subtitles in en."))
    #expect(try bed.edit("/s/episodes").text.contains(#""subtitle_languages":["de","en"]"#))
  }

  @Test func aPreviewChangesNothingAndSaysWhatTheEditDoes() throws {
    let ids = ["a", "b", "c", "none"]
    let change = #""add_genres":["Noir"],"remove_genres":["DRAMA"],"maturity_rating":"PG""#
    let preview = try edit(ids, change + #","is_preview":true"#)
    #expect(try listed("genre=noir") == ["b"])
    let titles = try #require(preview.json?["titles"]?.array)
    #expect(titles[0]["changes"]?.text == #"[{"field":"genres","old":"Drama","new":"Noir"}]"#)
    #expect(titles.map { $0["problem"] != nil } == [false, false, false, true])
    #expect(try edit(ids, change).text == preview.text)
    #expect(try listed("genre=noir") == ["a", "b", "c"] && listed("genre=drama").isEmpty)
    #expect(try listed("status=draft") == ["c"] && listed("lacks_translation=de") == ["b", "c", "s"])
    #expect(try edit(ids, change).json?["titles"]?.array?.allSatisfy { $0["changes"]?.array == [] } == true)
  }

  @Test func aBadEditIsRefused() throws {
    #expect(try edit(["a"], #""is_preview":true"#).text.contains("Name at least one change"))
    #expect(try edit(Array(repeating: "a", count: BulkEdit.maxTitles + 1), #""state":"draft""#).status == 400)
    #expect(try edit(["a"], #""maturity_rating":"banana""#).text.contains("not understood"))
    #expect(try bed.edit("-entries?lacks=luck").status == 400)
    #expect(try listed("status=draft") == ["c"])
  }
}
