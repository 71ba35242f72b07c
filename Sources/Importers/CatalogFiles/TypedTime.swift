// Dates with an optional time, in ISO 8601 or as a spreadsheet rewrites them. Without a zone they are in UTC.

import Data
import Text

public enum TypedTime {
  /// Since 1970.
  public static func milliseconds(_ date: TypedDate) -> Int64? {
    guard date.year >= 1970, let time = time(date.rest.drop { $0 == "," }) else { return nil }
    return ISOTime(date.iso + time)?.milliseconds
  }

  /// Since 1970. A spreadsheet stores a date as the days since 30 December 1899.
  public static func milliseconds(spreadsheetDays days: Double) -> Int64? {
    guard (1..<100_000).contains(days) else { return nil }
    return Int64(((days - 25_569) * 86_400).rounded()) * 1000
  }

  /// In ISO 8601, with the `T`.
  private static func time(_ text: Substring) -> String? {
    var rest = text.dropFirst().uppercased()[...]
    guard text.first == " " || text.first == "T", var hour = Int64(rest.prefix { $0 != ":" }) else {
      return String(text)
    }
    rest = rest.drop { $0 != ":" }
    if rest.hasSuffix("AM") || rest.hasSuffix("PM") {
      guard (1...12).contains(hour) else { return nil }
      hour = hour % 12 + (rest.hasSuffix("PM") ? 12 : 0)
      rest = rest.dropLast(2).filter { !$0.isWhitespace }[...]
    }
    return "T\(hour)\(rest)"
  }
}
