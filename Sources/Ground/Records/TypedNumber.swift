// Numbers and running times as people type them: 1927.0, 5,400,000, 92,5, full-width digits, 1h 30m.

import Text

public enum TypedNumber {
  private static let groupMarks = Set(",.' ’\u{A0}\u{202F}")
  private static let units: [(names: [String], milliseconds: Double)] = [
    (["h", "hr", "hrs", "hour", "hours", "std"], 3_600_000),
    (["m", "mn", "min", "mins", "minute", "minutes", "minuten", "minutos"], 60_000),
    (["s", "sec", "secs", "second", "seconds"], 1000), (["ms"], 1),
  ]

  /// Where the text could be a decimal too, as 1.234 can, it is read as thousands: see `isAmbiguous`.
  public static func value(_ text: String) -> Double? {
    guard text.utf8.count <= 100 else { return nil }
    let text = text.withoutFullWidthForms
    if let whole = grouped(text[...]) { return Double(whole) }
    if let mark = text.lastIndex(where: { $0 == "." || $0 == "," }), let whole = grouped(text[..<mark]) {
      return Double(whole + "." + text[mark...].dropFirst()).flatMap { $0.isFinite ? $0 : nil }
    }
    guard text.allSatisfy("0123456789.,+-eE".contains) else { return nil }
    return Double(text.replacing(",", with: ".")).flatMap { $0.isFinite ? $0 : nil }
  }

  /// For a text that `isAmbiguous`.
  public static func value(_ text: String, decimalMark: Character) -> Double? {
    value(text).map { text.withoutFullWidthForms.contains(decimalMark) ? $0 / 1000 : $0 }
  }

  /// A point for 7.5 and for 1,000,000. Nil for 12 and for 1.000.
  public static func decimalMark(shownBy text: String) -> Character? {
    guard value(text) != nil, !isAmbiguous(text) else { return nil }
    let text = text.withoutFullWidthForms
    guard let last = text.last(where: ".,".contains) else { return nil }
    guard grouped(text[...]) != nil else { return last }
    return last == "." ? "," : "."
  }

  public static func isAmbiguous(_ text: String) -> Bool {
    guard text.utf8.count <= 100 else { return false }
    let text = text.withoutFullWidthForms
    return grouped(text[...]) != nil && text.count { $0 == "." || $0 == "," } == 1
  }

  /// A running time that states its units: 90 min, 1h 30m, 1h30, PT1H30M or 1:30:00.
  public static func milliseconds(_ text: String) -> Double? {
    guard text.utf8.count <= 100 else { return nil }
    let text = text.withoutFullWidthForms.lowercased()
    let clock = text.split(separator: ":").map { value(String($0)) }
    if clock.count == 3, let hours = clock[0], let minutes = clock[1], minutes < 60,
      let seconds = text.split(separator: ":").last.flatMap({ Double($0) }), seconds < 60
    {
      return ((hours * 60 + minutes) * 60 + seconds) * 1000
    }
    var rest = text.dropFirst(text.hasPrefix("pt") ? 2 : 0)
    var total = 0.0
    var previous: Double?
    while !rest.isEmpty {
      let digits = rest.prefix { !$0.isLetter }
      let name = rest[digits.endIndex...].prefix(while: \.isLetter)
      rest = rest[name.endIndex...].drop { $0.isWhitespace || $0 == "." || $0 == "," }
      let afterHours = name.isEmpty && previous == 3_600_000 ? 60_000.0 : nil
      guard let amount = value(digits.withoutPadding),
        let unit = units.first(where: { $0.names.contains(String(name)) })?.milliseconds ?? afterHours,
        unit == 1 || !isAmbiguous(digits.withoutPadding)
      else { return nil }
      total += amount * unit
      previous = unit
    }
    return previous == nil ? nil : total
  }

  /// The digits of a whole number that is written in groups of three.
  private static func grouped(_ text: Substring) -> String? {
    guard let mark = text.first(where: groupMarks.contains), text.first != "0" else { return nil }
    let groups = text.split(separator: mark, omittingEmptySubsequences: false)
    guard (1...3).contains(groups[0].count), groups.dropFirst().allSatisfy({ $0.count == 3 }),
      groups.joined().allSatisfy("0123456789".contains)
    else { return nil }
    return groups.joined()
  }
}
