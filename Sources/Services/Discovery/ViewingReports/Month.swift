// A calendar month in UTC. Days are counted from 1970.

import Base

struct Month: Hashable, Comparable, CustomStringConvertible {
  /// Offline viewing may be reported for 30 days. The rest is for clocks and hinted handoff.
  private static let openDays: Int64 = 32

  /// Since January of the year 0.
  private let number: Int64

  private init(number: Int64) { self.number = number }

  init(day: Int64) {
    let date = CivilTime.date(days: day)
    number = date.year * 12 + date.month - 1
  }

  /// From `2026-12`.
  init?(_ text: String) {
    let parts = text.split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2, let year = Int64(parts[0]), let month = Int64(parts[1]), (1970...9999).contains(year),
      (1...12).contains(month)
    else { return nil }
    number = year * 12 + month - 1
  }

  static func < (a: Month, b: Month) -> Bool { a.number < b.number }

  var description: String { "\(number / 12)-\(CivilTime.padded(number % 12 + 1, 2))" }
  var next: Month { Month(number: number + 1) }
  var days: Range<Int64> { firstDay..<next.firstDay }
  /// From this day on, no more viewing can be reported for it.
  var closingDay: Int64 { days.upperBound + Self.openDays }

  private var firstDay: Int64 { CivilTime.days(year: number / 12, month: number % 12 + 1, day: 1) }
}

extension CivilTime {
  static func day(atMilliseconds time: Int64) -> Int64 { time / millisecondsPerDay }
}
