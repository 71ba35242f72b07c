// Timestamps as text, in all forms that Cassandra takes (serializers/TimestampSerializer.java): a date, a time of day
// or none, a zone or none, which is UTC. Fields may lack their leading zeros where a time of day follows, years too
// (24 is not 2024); of a month that has no such day it is the last. Years beyond 9999 and before 1 have a sign here, as
// they are shown.

import Base

extension TimeScanner {
  /// 9999-12-31.
  private static let lastOfFourDigits = CivilTime.days(year: 9999, month: 12, day: 31)

  /// Milliseconds since 1970.
  mutating func timestamp() -> Int64? {
    let length = count
    var sign = self
    let isSigned = sign.take("-") || sign.take("+")
    guard let days = calendarDays() else { return nil }
    // Without a time of day a date is as ISO 8601 has it: all its digits, and a sign where the year has more than four.
    let isPadded = isSigned ? length - count > 10 : length - count == 10 && days <= Self.lastOfFourDigits
    var milliseconds: Int64 = 0
    var dated = self
    if dated.take("T") || dated.take(" "), let clock = dated.clock() {
      self = dated
      milliseconds = clock
    } else if !isPadded {
      return nil
    }
    let (start, overflow) = days.multipliedReportingOverflow(by: CivilTime.millisecondsPerDay)
    guard !overflow, start.magnitude < Int64.max.magnitude - CivilTime.millisecondsPerDay.magnitude * 2 else {
      return nil
    }
    return moment(ofLocal: start + milliseconds)
  }

  private mutating func calendarDays() -> Int64? {
    let isNegative = take("-")
    if !isNegative { _ = take("+") }
    let length = count
    // Year 0 has its four digits, as it is shown.
    guard let year = number(1...9), year > 0 || length - count == 4, take("-"),
      let month = number(1...2), take("-"), let day = number(1...2),
      (1...12).contains(month), (1...31).contains(day)
    else { return nil }
    let signed = isNegative ? -year : year
    var last = day
    while !CivilTime.isValid(year: signed, month: month, day: last) { last -= 1 }
    return CivilTime.days(year: signed, month: month, day: last)
  }

  /// `hh:mm[:ss[.fraction]]` in milliseconds; 24:00 is the day's end.
  private mutating func clock() -> Int64? {
    guard let hour = number(1...2), take(":"), let minute = number(1...2), minute < 60 else { return nil }
    var second: Int64 = 0
    var nanoseconds: Int64 = 0
    if take(":") {
      guard let value = number(1...2), value < 60 else { return nil }
      second = value
      if take(".") { nanoseconds = fraction(places: 9) ?? 0 }
    }
    guard hour < 24 || (hour == 24 && minute == 0 && second == 0 && nanoseconds == 0) else { return nil }
    return (hour * 3600 + minute * 60 + second) * 1000 + nanoseconds / 1_000_000
  }

  /// What is left is a zone: `Z`, `+hh[[:]mm]`, or a blank and one of these, `+hh:mm:ss` or a name.
  private mutating func moment(ofLocal milliseconds: Int64) -> Int64? {
    if isAtEnd { return milliseconds }
    let hasBlank = take(" ")
    var zone = self
    if zone.take("Z"), zone.isAtEnd { return milliseconds }
    if let offset = zone.offset(needsColon: false, mayHaveSeconds: hasBlank) {
      return zone.isAtEnd ? milliseconds - offset : nil
    }
    guard hasBlank else { return nil }
    if zone.take("UTC") || zone.take("GMT") || zone.take("UT") {
      if zone.isAtEnd { return milliseconds }
      if let offset = zone.offset(needsColon: true, mayHaveSeconds: true), zone.isAtEnd { return milliseconds - offset }
    }
    guard let named = TimeZone(named: text) else { return nil }
    let (seconds, rest) = CivilTime.floorDivide(milliseconds, by: 1000)
    return named.moment(ofLocal: seconds) * 1000 + rest
  }

  /// An offset from UTC of up to 18 hours, in milliseconds.
  private mutating func offset(needsColon: Bool, mayHaveSeconds: Bool) -> Int64? {
    let isNegative = take("-")
    guard isNegative || take("+"), let hours = number(2...2) else { return nil }
    let hasColon = take(":")
    let minutes = hasColon || !needsColon ? number(2...2) : nil
    guard minutes != nil || (!hasColon && !needsColon) else { return nil }
    let seconds = mayHaveSeconds && hasColon && take(":") ? number(2...2) : 0
    guard let seconds, seconds < 60, minutes ?? 0 < 60 else { return nil }
    let whole = hours * 3600 + (minutes ?? 0) * 60 + seconds
    guard whole <= 18 * 3600 else { return nil }
    return whole * 1000 * (isNegative ? -1 : 1)
  }
}
