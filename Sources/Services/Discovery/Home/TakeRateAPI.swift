// The JSON of the take rates.

import Web

public struct TakeRateReport: APIObject, Sendable {
  public struct Entry: APIObject, Sendable {
    public static var blank: Self { Self() }
    public var id = ""
    public var name = ""
    public var impressions = 0
    public var plays = 0
    public var takeRate: Double?

    public mutating func list(_ field: inout APIFields) {
      field("id", &id, "A row's ID, or a video_id.")
      field("name", &name)
      field("impressions", &impressions, "For a row, those of its first card.")
      field("plays", &plays, "Streams that began there.")
      field("take_rate", &takeRate, "Plays for each impression. Absent without impressions.")
    }
  }

  public static var blank: Self { Self() }
  public var days = 0
  public var rows: [Entry] = []
  public var titles: [Entry] = []
  public var titleCount = 0

  public mutating func list(_ field: inout APIFields) {
    field("days", &days)
    field("rows", &rows, "The most plays first. search and similar have no impressions.")
    field("titles", &titles, "On the home page alone.")
    field("title_count", &titleCount, "Of all titles that were shown or played.")
  }
}
