// The JSON of the licensing routes.

import Base
import Titles
import Web

extension RightsWindow: APIObject {
  public static let blank = RightsWindow(id: UUID(high: 0, low: 0))
  /// Up to the end of the year 9999.
  private static let times: ClosedRange<Int64> = 0...253_402_300_799_999

  public mutating func list(_ field: inout APIFields) {
    field("window_id", &id, presence: .responseOnly)
    field(
      "is_blackout", &isBlackout, "Whether this is a blackout, which overrides all other windows.", presence: .defaulted
    )
    field("territories", &territories, "ISO 3166 country codes. Default: all.", presence: .defaulted) {
      Set(try $0.items().map { try $0.country() })
    }
    field("plans", &plans, "Default: all plans.", presence: .defaulted, kind: .array(of: .oneOf(Plan.names))) {
      Set(try $0.items().map { try $0.oneOf(Plan.names) })
    }
    field("starts_at_ms", &startsAt, "Start, in Unix milliseconds. Default: no start.") {
      try $0.integer(in: Self.times)
    }
    field("ends_at_ms", &endsAt, "End (exclusive), in Unix milliseconds. Default: no end.") {
      try $0.integer(in: Self.times)
    }
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if let startsAt, let endsAt, endsAt <= startsAt {
      throw request["ends_at_ms"].refused("ends_at_ms must be later than starts_at_ms.")
    }
  }
}

public struct TitleLicences: APIObject, Sendable {
  public static let blank = Self()
  public var windows: [RightsWindow] = []
  public var takenDownAt: Int64?
  public var takenDownWhy: String?

  public mutating func list(_ field: inout APIFields) {
    field("windows", &windows, "A title without windows may be shown everywhere.")
    field("taken_down_at_ms", &takenDownAt, "Absent unless the title is taken down.")
    field("taken_down_why", &takenDownWhy)
  }
}

public struct AddedWindow: APIObject, Sendable {
  public static let blank = Self()
  public var id = ""
  public var isPublished = true

  public mutating func list(_ field: inout APIFields) {
    field("window_id", &id, format: "uuid")
    field("is_published", &isPublished, "Whether the title has a published encode.")
  }
}

struct TakeDownRequest: APIObject {
  static let blank = Self()
  var why = ""

  mutating func list(_ field: inout APIFields) { field("why", &why) }
}
