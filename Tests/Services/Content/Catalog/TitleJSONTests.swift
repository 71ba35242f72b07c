// A title's version is a digest of its JSON, so the order of the fields is part of the stored format.

import Base
import Testing
import Titles
import Web

@testable import Catalog

struct TitleJSONTests {
  private let details =
    #""type":"series","release_year":2001,"maturity_rating":"PG","genres":["a","b"],"cast":["z","y"],"#
    + #""synopsis":"s","duration_ms":5,"artwork":{"poster":"/p"}"#
  private let markers = #""markers":[{"kind":"intro","from_ms":0,"to_ms":9,"episode_id":"e"}]"#
  private let episodes =
    #""episodes":[{"season_number":1,"episode_number":2,"episode_id":"e","title":"E","synopsis":"t","duration_ms":3}]"#
  private let publication =
    #""popularity":7,"state":"draft","live_from_ms":8,"ratings":{"DE":"FSK 6"},"#
    + #""translations":{"de":{"title":"D","synopsis":"d"}}"#

  private var text: String { #"{"video_id":"v","title":"T",\#(details),\#(markers),\#(episodes),\#(publication)}"# }

  @Test func fieldsKeepTheirOrder() throws {
    let title = try Title(checking: JSON(parsing: text))
    #expect(title.json.text == text)
    #expect(title.publicationText == "{\(publication),\(markers)}")
    var copy = title
    let shown = APIFields.members { copy.listShown(&$0) }
    #expect(JSON.object(shown).text == "{\(details),\(markers)}")
  }

  @Test func changedFieldsKeepTheOrderOfTheChangeFeed() throws {
    let title = try Title(checking: JSON(parsing: text))
    #expect(
      title.changedMembers(since: Title(id: "v", title: "")) == [
        "title", "type", "release_year", "maturity_rating", "genres", "cast", "synopsis", "duration_ms", "artwork",
        "popularity", "state", "live_from_ms", "translations", "ratings", "markers", "episodes",
      ])
  }

  @Test func thePathsIDOverridesTheBodys() throws {
    let body = RequestValue(.object(["video_id": 5, "title": "T"]))
    #expect(try Title(body, id: "v") == Title(id: "v", title: "T"))
    #expect(throws: Problem.self) { try Title(body) }
  }
}
