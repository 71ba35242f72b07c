// The JSON of the editors' catalogue routes, apart from the title itself.

import Base
import Titles
import Web

public struct TitleVersion: APIListItem, Sendable {
  public static let blank = Self()
  public static let listName = "versions"
  public var version = ""
  public var atMilliseconds: Int64 = 0
  public var editor = ""

  public mutating func list(_ field: inout APIFields) {
    field("version", &version)
    field("at_ms", &atMilliseconds)
    field("editor", &editor)
  }
}

public struct ExportedTitle: APIObject {
  public static var blank: Self { Self() }
  private var title = Title.blank
  private var listedAs: String?

  public mutating func list(_ field: inout APIFields) {
    title.list(&field)
    field(ListedTexts.field, &listedAs, "For an episode: tells an import whether its name or synopsis was edited.")
  }
}

public struct ExportPage: APIObject {
  public static let schemaName = "CatalogExportPage"
  public static var blank: Self { Self() }
  public var titles: [APIVerbatim<ExportedTitle>] = []
  public var nextCursor: String?

  public mutating func list(_ field: inout APIFields) {
    field("titles", &titles)
    field.nextCursor(&nextCursor)
  }
}

extension TitleChange.Kind: APIValue {}

struct ChangePage: APIObject {
  struct Change: APIObject {
    static let blank = Self()
    var atMilliseconds: Int64 = 0
    var videoID = ""
    var kind = TitleChange.Kind.touched
    var members: [String] = []

    mutating func list(_ field: inout APIFields) {
      field("at_ms", &atMilliseconds)
      field("video_id", &videoID)
      field("what", &kind, "touched means changed through CQL, by an encode or by a licence change.")
      field("members", &members, "The fields that an edit changed.")
    }
  }

  static let blank = Self()
  var changes: [Change] = []
  var next = ""

  mutating func list(_ field: inout APIFields) {
    field("changes", &changes)
    field("next", &next, format: "uuid")
  }
}
