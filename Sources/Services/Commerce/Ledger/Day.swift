// Billing counts in days of the customer's own calendar, so summer time makes no period longer or shorter.

import Base
import Data
import Web

/// A date; in JSON `2026-12-26`.
public struct Day: Comparable, Hashable, Sendable, CustomStringConvertible {
  /// Since 1970.
  private var number: Int64 = 0

  public init() {}
  private init(number: Int64) { self.number = number }

  /// By Greenwich, unless a zone is named.
  public init(atMilliseconds moment: Int64, in zone: TimeZone? = nil) {
    number = CivilTime.floorDivide(moment / 1000 + (zone?.offset(at: moment / 1000) ?? 0), by: 86_400).quotient
  }

  /// A month's first; the thirteenth month is next year's first.
  init(year: Int64, month: Int64) {
    number = CivilTime.days(year: year + (month - 1) / 12, month: (month - 1) % 12 + 1, day: 1)
  }

  /// The first day of a month.
  public init(monthNumber: Int64) { self.init(year: 0, month: monthNumber + 1) }

  public init?(_ json: JSON) {
    let parts = (json.string ?? "").split(separator: "-", omittingEmptySubsequences: false).map { Int64($0) ?? 0 }
    guard parts.count == 3, (1970...9999).contains(parts[0]),
      CivilTime.isValid(year: parts[0], month: parts[1], day: parts[2])
    else { return nil }
    number = CivilTime.days(year: parts[0], month: parts[1], day: parts[2])
  }

  public var description: String { CivilTime.dateText(days: number) }
  /// Such as `2027-01`.
  public var monthText: String { String(description.prefix(7)) }
  public var json: JSON { .string(description) }
  public var year: Int64 { CivilTime.date(days: number).year }
  var ofMonth: Int64 { CivilTime.date(days: number).day }

  /// Months since January of the year 0.
  public var monthNumber: Int64 {
    let date = CivilTime.date(days: number)
    return date.year * 12 + date.month - 1
  }

  /// A billing period is a month or a year.
  static func months(inPeriodOf days: Int64) -> Int64 { days > 62 ? 12 : 1 }

  /// That day of another month, or its last: who began on 31 January pays on 28 February, and on 31 March.
  func adding(months: Int64, onDay anchor: Int64) -> Day {
    let month = monthNumber + months
    return min(Day(monthNumber: month) + (anchor - 1), Day(monthNumber: month + 1) + -1)
  }

  /// When it begins, milliseconds since 1970.
  func start(in zone: TimeZone?) -> Int64 { 1000 * (zone?.moment(ofLocal: number * 86_400) ?? number * 86_400) }

  public static func < (a: Day, b: Day) -> Bool { a.number < b.number }
  public static func + (day: Day, days: Int64) -> Day { Day(number: day.number + days) }
  static func - (a: Day, b: Day) -> Int64 { a.number - b.number }
}

extension Day: APIValue {
  public static func apiKind(isRequest: Bool) -> RouteField.Kind { .string }
  public static var apiFormat: String? { "date" }
  public var apiJSON: JSON { json }
  public static func apiValue(_ json: JSON) -> Day? { Day(json) }
  public init(request: RequestValue) throws(Problem) { self = try request.day() }
}
