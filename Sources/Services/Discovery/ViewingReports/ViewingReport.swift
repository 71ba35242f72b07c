// The JSON of a month's viewing.

import Web

public struct ViewingFigures: APIObject, Equatable, Sendable {
  public static var blank: Self { Self() }
  public var playedMilliseconds: Int64 = 0
  public var viewers: Int64 = 0
  public var plays: Int64 = 0
  public var completions: Int64 = 0
  public var offlineMilliseconds: Int64 = 0
  public var estimatedMilliseconds: Int64 = 0
  public var unmeasuredPlays: Int64 = 0

  public mutating func list(_ field: inout APIFields) {
    field("played_ms", &playedMilliseconds)
    field("viewers", &viewers, "Distinct profiles.")
    field("plays", &plays)
    field("completions", &completions, "The plays that reached the end.")
    field("offline_ms", &offlineMilliseconds, "The part of played_ms that is from downloads.")
    field("estimated_ms", &estimatedMilliseconds, "The part of played_ms that is estimated from positions.")
    field("unmeasured_plays", &unmeasuredPlays, "The plays whose player reported no time.")
  }

  mutating func add(_ other: Self) {
    playedMilliseconds += other.playedMilliseconds
    viewers += other.viewers
    plays += other.plays
    completions += other.completions
    offlineMilliseconds += other.offlineMilliseconds
    estimatedMilliseconds += other.estimatedMilliseconds
    unmeasuredPlays += other.unmeasuredPlays
  }
}

public enum ViewingGrouping: String, CaseIterable, APIValue, Sendable {
  case title, licensor, country, day
  /// By licensor, title and country together.
  case statement

  /// The JSON fields that name a row.
  public var labels: [String] {
    switch self {
    case .title: ["video_id", "title"]
    case .licensor, .country, .day: [rawValue]
    case .statement: ["licensor", "video_id", "title", "country"]
    }
  }
}

public struct ViewingReport: APIObject {
  public struct Row: APIObject {
    public static var blank: Self { Self() }
    var licensor: String?
    var videoID: String?
    var title: String?
    var country: String?
    var day: String?
    public var figures = ViewingFigures()

    public mutating func list(_ field: inout APIFields) {
      field("licensor", &licensor, "Absent for titles that have none.")
      field("video_id", &videoID)
      field("title", &title)
      field("country", &country, "ISO 3166, or ZZ if it is unknown.")
      field("day", &day)
      figures.list(&field)
    }
  }

  public static var blank: Self { Self() }
  public var month = ""
  public var asOfMilliseconds: Int64?
  public var isFinal = false
  public var finalOn = ""
  public var total: ViewingFigures?
  public var rows: [Row] = []
  public var nextCursor: String?

  public mutating func list(_ field: inout APIFields) {
    field("month", &month)
    field("as_of_ms", &asOfMilliseconds, "When the month was counted. Absent while it is being counted.")
    field("is_final", &isFinal, "Whether the figures can no longer change.")
    field("final_on", &finalOn, "The day on which they become final.")
    field("total", &total, "Of the whole month, also if the rows are one licensor's.")
    field("rows", &rows)
    field.nextCursor(&nextCursor)
  }
}
