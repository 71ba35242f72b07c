// The date at the start of a text, as people and spreadsheets write it: 2026-09-14, 14.09.2026, 9/14/26, 14-Sep-26 or
// September 14, 2026. Whether the month has such a day is for the caller to check.

public struct TypedDate: Equatable, Sendable {
  public enum Order: String, CaseIterable, Sendable {
    case dayFirst = "dmy"
    case monthFirst = "mdy"
  }

  private static let months = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
    "december",
  ]
  /// As in spreadsheets, 29 is 2029 and 30 is 1930.
  private static let firstShortYear: Int64 = 30

  public let year: Int64
  public let month: Int64
  public let day: Int64
  /// Whether the year had two digits, so that its century is a guess.
  public let hasShortYear: Bool
  /// What follows the date, such as a time.
  public let rest: Substring

  /// - Parameter order: for a date such as 03/04/2027, which is otherwise refused.
  public init?(_ text: String, order: Order? = nil) {
    guard text.utf8.count <= 100 else { return nil }
    var rest = text.withoutFullWidthForms[...]
    var parts: [Substring] = []
    while parts.count < 3 {
      rest = rest.drop { $0.isWhitespace || "-/.,".contains($0) }
      let isWord = rest.first?.isLetter == true
      let part = rest.prefix { isWord ? $0.isLetter : $0.isNumber }
      guard !part.isEmpty else { return nil }
      parts.append(part)
      rest = rest[part.endIndex...]
    }
    let hasDots = text.first { !$0.isNumber } == "."
    guard let places = Self.places(in: parts, order: order ?? (hasDots ? .dayFirst : nil)),
      let year = Int64(parts[places.year]), [2, 4].contains(parts[places.year].count),
      let month = Int64(parts[places.month]) ?? Self.month(named: parts[places.month]),
      let day = Int64(parts[places.day]), (1...12).contains(month), (1...31).contains(day)
    else { return nil }
    hasShortYear = parts[places.year].count == 2
    let century: Int64 = year < Self.firstShortYear ? 2000 : 1900
    self.year = hasShortYear ? century + year : year
    self.month = month
    self.day = day
    self.rest = rest
  }

  /// As in 2026-09-14.
  public var iso: String { [year, month, day].map { $0 < 10 ? "0\($0)" : "\($0)" }.joined(separator: "-") }

  private struct Places {
    var year: Int
    var month: Int
    var day: Int
  }

  private static func places(in parts: [Substring], order: Order?) -> Places? {
    if parts[0].count == 4, Int64(parts[0]) != nil { return Places(year: 0, month: 1, day: 2) }
    let dayFirst = Places(year: 2, month: 1, day: 0)
    let monthFirst = Places(year: 2, month: 0, day: 1)
    guard let first = Int64(parts[0]) else { return monthFirst }
    guard let second = Int64(parts[1]) else { return dayFirst }
    if let order { return order == .dayFirst ? dayFirst : monthFirst }
    if first > 12 || first == second { return dayFirst }
    return second > 12 ? monthFirst : nil
  }

  private static func month(named name: Substring) -> Int64? {
    guard name.count >= 3 else { return nil }
    return months.firstIndex { $0.hasPrefix(name.lowercased()) }.map { Int64($0 + 1) }
  }
}
