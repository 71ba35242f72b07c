// A time that a user has typed: a date, then optionally a time of day and a zone, in the forms of a CQL timestamp.

import Base

public struct ISOTime {
  /// Since 1970. Without a zone, the time is in UTC.
  public let milliseconds: Int64
  public let hasZone: Bool

  /// Nil also for a day such as 30 February, which CQL reads as the month's last.
  public init?(_ text: String) {
    var whole = TimeScanner(text)
    var date = whole
    guard let milliseconds = whole.timestamp(), let year = date.number(4...4), date.take("-"),
      let month = date.number(1...2), date.take("-"), let day = date.number(1...2),
      CivilTime.isValid(year: year, month: month, day: day)
    else { return nil }
    self.milliseconds = milliseconds
    hasZone = date.text.dropFirst().contains { "+-".contains($0) || $0.isLetter }
  }
}
