// The JSON of an import of viewing history: rows as a file names them, and what a node made of them.

import Titles
import Web

/// A viewing, a rating, or both.
public struct ImportedViewing: APIObject, Equatable, Sendable {
  static let maxTextBytes = 512
  /// In milliseconds since 1970.
  static let times: ClosedRange<Int64> = 1...1 << 45
  static let maxPositionMilliseconds: Int64 = 86_400_000

  public static var blank: Self { Self() }
  public var line = 0
  public var account = ""
  public var profile: String?
  public var videoID: String?
  public var title: String?
  public var year: Int64?
  public var season: Int64?
  public var episode: Int64?
  public var watchedAtMilliseconds: Int64?
  public var positionMilliseconds: Int64?
  public var percent: Int64?
  public var isCompleted: Bool?
  public var thumb: Thumb?

  public mutating func list(_ field: inout APIFields) {
    func text(_ value: RequestValue) throws -> String { try value.text(maxBytes: Self.maxTextBytes) }
    field("line", &line, "For the messages.", presence: .defaulted)
    field("account", &account, "An email address or a user_id.", read: text)
    field("profile", &profile, "A name or a profile_id. Default: the account's only one.", read: text)
    field("video_id", &videoID, "Of a film, a series or an episode.", read: text)
    field("title", &title, "Or its name.", read: text)
    field("year", &year) { try $0.integer(in: 0...9999) }
    field("season", &season)
    field("episode", &episode)
    field("watched_at_ms", &watchedAtMilliseconds, "Without it, the row is only a rating.") {
      try $0.integer(in: Self.times)
    }
    field("position_ms", &positionMilliseconds) { try $0.integer(in: 0...Self.maxPositionMilliseconds) }
    field("percent", &percent, "Or how much was watched.") { try $0.integer(in: 0...100) }
    field("completed", &isCompleted, "Default: true, unless the row says how far it was watched.")
    field("thumb", &thumb)
  }
}

public struct HistoryBatch: APIObject {
  public static let maxRows = 1000

  public static var blank: Self { Self() }
  public var rows: [ImportedViewing] = []

  public init(rows: [ImportedViewing] = []) { self.rows = rows }

  public mutating func list(_ field: inout APIFields) {
    field("rows", &rows, "Up to \(Self.maxRows).", option: .omitted) {
      try $0.items(max: Self.maxRows).map(ImportedViewing.init(request:))
    }
  }
}

public struct HistoryImportReport: APIObject {
  public struct Refusal: APIObject, Error {
    public static var blank: Self { Self() }
    public var line = 0
    public var why = ""
    public var value = ""

    public mutating func list(_ field: inout APIFields) {
      field("line", &line)
      field("why", &why)
      field("value", &value, "What the row has.")
    }
  }

  public static var blank: Self { Self() }
  public var viewings = 0
  public var ratings = 0
  public var refused: [Refusal] = []

  public mutating func list(_ field: inout APIFields) {
    field("viewings", &viewings)
    field("ratings", &ratings)
    field("refused", &refused)
  }
}
