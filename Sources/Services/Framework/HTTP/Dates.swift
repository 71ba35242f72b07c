// HTTP's dates (RFC 9110 section 5.6.7): one form is written, the same one is read. The two obsolete forms are
// not read: a condition with such a date is ignored, which only costs the client a full answer.

import Base

/// Times of day as HTTP and JSON write them, from seconds since the Unix epoch.
public enum HTTPDate {
  private static let days = ["Thu", "Fri", "Sat", "Sun", "Mon", "Tue", "Wed"]
  private static let months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"]
  /// 9999-12-31: four digits of year are all the form has.
  private static let latestSeconds: Int64 = 253_402_300_799

  /// `Sun, 06 Nov 1994 08:49:37 GMT`. Times outside the years 1970 to 9999 are clamped.
  public static func format(_ seconds: Int64) -> String {
    let seconds = min(max(0, seconds), latestSeconds)
    let day = seconds / 86_400
    let (year, month, dayOfMonth) = CivilTime.date(days: day)
    let date = "\(CivilTime.padded(dayOfMonth, 2)) \(months[Int(month) - 1]) \(year)"
    return "\(days[Int(day % 7)]), \(date) \(CivilTime.clock(seconds % 86_400)) GMT"
  }

  /// Seconds since the epoch; nil for anything but the form above.
  public static func parse(_ text: String) -> Int64? {
    let bytes = [UInt8](text.utf8)
    guard bytes.count == 29 else { return nil }
    let parts = text.split(separator: " ", omittingEmptySubsequences: false).map(String.init)
    guard parts.count == 6, parts[5] == "GMT", parts[0].hasSuffix(","), parts[4].utf8.count == 8,
      let month = months.firstIndex(of: parts[2]), let day = digits(parts[1], 2), let year = digits(parts[3], 4)
    else { return nil }
    let clock = parts[4].split(separator: ":", omittingEmptySubsequences: false).map(String.init)
    guard clock.count == 3, let hour = digits(clock[0], 2), let minute = digits(clock[1], 2),
      let second = digits(clock[2], 2), hour < 24, minute < 60, second <= 60, (1...31).contains(day), year >= 1970
    else { return nil }
    let midnight = CivilTime.days(year: year, month: Int64(month) + 1, day: day) * 86_400
    let seconds = midnight + hour * 3600 + minute * 60 + second
    guard second == 60 || format(seconds) == text else { return nil }
    return seconds
  }

  private static func digits(_ text: String, _ count: Int) -> Int64? {
    guard text.utf8.count == count, text.utf8.allSatisfy(\.isASCIIDigit) else { return nil }
    return Int64(text)
  }
}
