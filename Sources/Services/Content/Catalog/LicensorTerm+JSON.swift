// A title's other licensors in the API.

import Base
import Titles
import Web

extension LicensorTerm: APIObject {
  public static let blank = Self(name: "")

  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    field("territories", &territories, "ISO 3166 country codes. Default: all.", presence: .defaulted) {
      Set(try $0.items(max: Countries.codes.count).map { try $0.country() })
    }
    field("first_day", &firstDay, "In UTC. Default: no start.", format: "date") { try Self.day($0) }
    field("last_day", &lastDay, "In UTC, and included. Default: no end.", format: "date") { try Self.day($0) }
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if let firstDay, let lastDay, lastDay < firstDay {
      throw request["last_day"].refused("last_day must not be before first_day.")
    }
  }

  private static func day(_ value: RequestValue) throws(Problem) -> String {
    let parts = try value.text().split(separator: "-", omittingEmptySubsequences: false)
    let numbers = parts.compactMap { Int64($0) }
    guard parts.count == 3, numbers.count == 3, (1970...9999).contains(numbers[0]),
      CivilTime.isValid(year: numbers[0], month: numbers[1], day: numbers[2])
    else { throw value.refused("Expected a day such as 2026-12-24.") }
    return CivilTime.dateText(days: CivilTime.days(year: numbers[0], month: numbers[1], day: numbers[2]))
  }
}
