// A licence window in the API.

import Base
import Viewers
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
