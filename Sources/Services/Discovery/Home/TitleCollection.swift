// Titles that editors have put in order, for a row of the home page or for its billboard.

import Base
import Titles
import Web

public struct TitleCollection: APIObject, Equatable {
  public enum Placement: String, CaseIterable, APIValue {
    case row, billboard
  }

  public static var blank: Self { Self() }
  public static let positions = 1...50
  private static let maxNameBytes = 160
  /// Up to the end of the year 9999.
  private static let times: ClosedRange<Int64> = 0...253_402_300_799_999

  public var id = ""
  public var name = ""
  /// The name by language.
  public var translations: [String: String] = [:]
  public var placement = Placement.row
  public var position = 1
  public var videoIDs: [String] = []
  public var countries: Set<String> = []
  /// Milliseconds since 1970, as `endsAt`.
  public var startsAt: Int64?
  public var endsAt: Int64?

  public mutating func list(_ field: inout APIFields) {
    field("collection_id", &id, presence: .responseOnly)
    field("name", &name, "The row's heading, or the line above the billboard's title.", read: Self.name)
    field("translations", &translations, "The name by language tag.", presence: .defaulted, read: Self.translations)
    field("placement", &placement, "A billboard shows the first title that the viewer may play.", presence: .defaulted)
    field(
      "position", &position, "1 is the first row after Continue Watching. Of several billboards, the lowest wins.",
      presence: .defaulted
    ) { try $0.int(in: Self.positions) }
    field("video_ids", &videoIDs, "Films and series, in order.") {
      try $0.items(max: Row.maxTitles).map { try $0.identifier(maxBytes: Title.maxIDBytes) }
    }
    field("countries", &countries, "ISO 3166 country codes. Default: all.", presence: .defaulted) {
      Set(try $0.items(max: Countries.codes.count).map { try $0.country() })
    }
    field("starts_at_ms", &startsAt, "Start, in Unix milliseconds.") { try $0.integer(in: Self.times) }
    field("ends_at_ms", &endsAt, "End (exclusive), in Unix milliseconds.") { try $0.integer(in: Self.times) }
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if let startsAt, let endsAt, endsAt <= startsAt {
      throw request["ends_at_ms"].refused("The end must be later than the start.")
    }
    var known: Set<String> = []
    for id in videoIDs where !known.insert(id).inserted {
      throw request["video_ids"].refused("\(id) is listed twice. Remove one of them.")
    }
    guard videoIDs.count >= minTitles else {
      throw request["video_ids"].refused("A row needs at least two titles, and a billboard one.")
    }
  }

  var version: String { WebResponse.digest(json.utf8) }

  var minTitles: Int { placement == .row ? Row.Kind.collection.minTitles : 1 }

  func isCurrent(atMilliseconds now: Int64) -> Bool { (startsAt ?? .min) <= now && now < (endsAt ?? .max) }

  func name(in language: String?) -> String {
    translations[language: language] ?? name
  }

  private static func name(_ value: RequestValue) throws -> String {
    let name = try value.text(maxBytes: maxNameBytes)
    guard !name.allSatisfy(\.isWhitespace) else { throw value.refused("The name must not be blank.") }
    return name
  }

  private static func translations(_ value: RequestValue) throws -> [String: String] {
    var names: [String: String] = [:]
    for (tag, text) in try value.members() {
      guard tag.wholeMatch(of: /[a-z]{2,3}(-[A-Za-z0-9]{2,8}){0,2}/) != nil else {
        throw text.refused("Expected a language tag such as de or pt-BR.")
      }
      names[tag] = try name(text)
    }
    return names
  }
}

/// A collection as editors see it.
public struct CollectionReport: APIListItem {
  public enum Schedule: String, CaseIterable, APIValue {
    case scheduled, live, ended
  }

  public struct Entry: APIObject {
    public static var blank: Self { Self() }
    public var videoID = ""
    public var title = ""
    public var hiddenBecause: String?

    public mutating func list(_ field: inout APIFields) {
      field("video_id", &videoID)
      field("title", &title)
      field("hidden_because", &hiddenBecause, "Why no viewer gets it now.")
    }
  }

  public static var blank: Self { Self() }
  public static let listName = "collections"
  public var collection = TitleCollection()
  public var version = ""
  public var state = Schedule.live
  public var titles: [Entry] = []

  public mutating func list(_ field: inout APIFields) {
    collection.list(&field)
    field("version", &version, "In double quotes, it is the value for If-Match.")
    field("state", &state)
    field("titles", &titles)
  }
}
