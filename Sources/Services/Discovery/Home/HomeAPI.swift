// The JSON of the home page. For speed, `Page.write` writes rows straight from the titles' cards.

import Titles
import Web

struct HomePage: APIObject {
  static var blank: Self { Self() }
  var rows: [HomeRow] = []
  var nextCursor: String?
  var isPartial: Bool?
  var billboard: ChosenBillboard?

  mutating func list(_ field: inout APIFields) {
    field("rows", &rows)
    listAfterRows(&field)
  }

  mutating func listAfterRows(_ field: inout APIFields) {
    field.nextCursor(&nextCursor)
    field("is_partial", &isPartial, "Some rows are stale or missing.")
    field("billboard", &billboard, "The title for the top of the page: the editors', or else the profile's best.")
  }
}

struct ChosenBillboard: APIObject {
  static var blank: Self { Self() }
  var videoID = ""
  var label = ""
  var row: String?

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("label", &label, "The line above the title.")
    field("row", &row, "The row that the title and the label are from. Absent for the editors' choice.")
  }
}

struct HomeRow: APIObject {
  static var blank: Self { Self() }
  var id = ""
  var title = ""
  var videos: [ListedTitle<PickDetails>] = []
  var nextCursor: String?

  mutating func list(_ field: inout APIFields) {
    field("id", &id)
    field("title", &title)
    field("videos", &videos)
    field.nextCursor(&nextCursor)
  }
}

struct PickDetails: APIObject {
  static var blank: Self { Self() }
  var progressPercent: Int?
  var positionMilliseconds: Int64?
  var remainingMilliseconds: Int64?
  var episode: String?
  var episodeID: String?
  var rank: Int?

  mutating func list(_ field: inout APIFields) {
    field(
      "progress_percent", &progressPercent, "Only in continue_watching, as are the next four fields.")
    field("position_ms", &positionMilliseconds, "May lag behind a manifest's resume position.")
    field("remaining_ms", &remainingMilliseconds, "Absent if the length is unknown.")
    field("episode", &episode, "Such as S4:E5.")
    field("episode_id", &episodeID)
    field("rank", &rank, "Only in top_10.")
  }
}

struct OfferReason: APIListItem {
  static var blank: Self { Self() }
  static let listName = "reasons"
  var row = ""
  var text = ""
  var becauseOf: String?

  mutating func list(_ field: inout APIFields) {
    field("row", &row, "The row ID.")
    field("text", &text, "A sentence for the viewer.")
    field("because_of", &becauseOf, "The video_id of the title that led to this recommendation.")
  }
}
