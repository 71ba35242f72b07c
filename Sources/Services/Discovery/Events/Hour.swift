// The unit in which events and plays are stored and summed.

import Sessions
import Titles

/// An hour in UTC.
struct Hour: Hashable, Comparable, Sendable {
  static let milliseconds: Int64 = 3_600_000
  /// Nothing is counted for an hour that is longer ago.
  static let maxLate = EventBatch.maxAgeHours

  /// Since 1970.
  var number: Int64

  init(number: Int64) { self.number = number }
  init(atMilliseconds time: Int64) { number = time / Self.milliseconds }

  static func < (a: Hour, b: Hour) -> Bool { a.number < b.number }
  static func - (hour: Hour, hours: Int64) -> Hour { Hour(number: hour.number - hours) }

  /// Its beginning.
  var value: CQLValue { .timestamp(number * Self.milliseconds) }
}
