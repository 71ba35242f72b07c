// Dates with an optional time, in ISO 8601 or as a spreadsheet rewrites them. Without a zone they are in UTC.

import Base
import Data

enum TypedTime {
  /// Since 1970. Nil for a date such as 03/04/2027, whose day and month could be either way round.
  static func milliseconds(_ text: String) -> Int64? {
    guard text.utf8.count <= 64 else { return nil }
    let dateText = text.prefix { $0.isNumber || "-/.".contains($0) }
    var date = dateText.split { "-/.".contains($0) }.compactMap { Int64($0) }
    guard date.count == 3 else { return nil }
    if date[2] >= 1970 {
      guard dateText.contains(".") || max(date[0], date[1]) > 12 || date[0] == date[1] else { return nil }
      if date[1] > 12 { date.swapAt(0, 1) }
      date.reverse()
    }
    guard (1970...9999).contains(date[0]), CivilTime.isValid(year: date[0], month: date[1], day: date[2]),
      let time = time(text[dateText.endIndex...])
    else { return nil }
    let value = try? CQLType.timestamp.value(fromText: date.map(padded).joined(separator: "-") + time)
    return value.flatMap { Values.integer($0) }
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
    return "T\(padded(hour))\(rest)"
  }

  private static func padded(_ number: Int64) -> String { number < 10 ? "0\(number)" : "\(number)" }
}
