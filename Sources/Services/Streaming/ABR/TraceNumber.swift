// One cell of a trace: 2.5, 2,5, 1,200.5, 1 200, 850 kbps, or a time of day such as 12:00:01.

import Text

struct TraceNumber {
  /// With digits, signs, exponents, points and commas only.
  let digits: String
  /// What followed the number, if that is a known unit.
  let unit: String?
  let isTimeOfDay: Bool

  init?(_ cell: Substring) {
    guard cell.utf8.count <= 64 else { return nil }
    let text = cell.utf8.allSatisfy { $0 < 0x80 } ? cell : cell.withoutFullWidthForms[...]
    isTimeOfDay = text.contains(":")
    if isTimeOfDay {
      guard let seconds = Self.seconds(ofDay: text) else { return nil }
      digits = "\(seconds)"
      unit = nil
      return
    }
    let number = text[..<(text.lastIndex { $0.isNumber }.map(text.index(after:)) ?? text.startIndex)]
    let suffix = text[number.endIndex...].drop { $0.isWhitespace || $0 == "." }
    unit = suffix.isEmpty ? nil : String(suffix.hasSuffix("/s") ? suffix.dropLast(2) : suffix)
    if let unit, TraceColumns.seconds(unit) == nil, TraceColumns.megabits(unit) == nil { return nil }
    let groups = number.split { $0.isWhitespace || $0 == "'" || $0 == "’" }
    guard groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }),
      groups.count == 1 || groups.first?.allSatisfy(\.isNumber) == true
    else { return nil }
    digits = groups.joined()
    guard digits.utf8.allSatisfy("0123456789.,+-eE".utf8.contains), value(groupedBy: groupMark) != nil else {
      return nil
    }
  }

  /// The mark that can only separate thousands: the first of 1,200.5 or 1.200.000.
  var groupMark: Character? {
    let marks = digits.filter { $0 == "," || $0 == "." }
    return marks.count > 1 ? marks.first : nil
  }

  /// Whether its one mark could separate thousands, as in `1,234`.
  var mayBeGrouped: Bool {
    let groups = digits.split { $0 == "," || $0 == "." }
    return !isTimeOfDay && groups.count == 2 && groups[0].count <= 3 && groups[0].first != "0" && groups[1].count == 3
  }

  /// - Parameter mark: what separates thousands in the cell's column; any other mark is the decimal one.
  func value(groupedBy mark: Character?) -> Double? {
    let groups = digits.split(omittingEmptySubsequences: false) { $0 == mark && !isTimeOfDay }
    guard groups.dropFirst().allSatisfy({ $0.prefix(while: \.isNumber).count == 3 }) else { return nil }
    return Double(String(groups.joined().map { $0 == "," ? "." : $0 }))
  }

  /// A date before the time is ignored. 12:00 is refused: it may be minutes and seconds.
  private static func seconds(ofDay text: Substring) -> Double? {
    guard text.first?.isNumber == true, let time = text.split(whereSeparator: { $0 == "T" || $0 == " " }).last else {
      return nil
    }
    let parts = time.prefix { !"Z+-".contains($0) }.split(separator: ":").map { Double($0.replacing(",", with: ".")) }
    let values = parts.compactMap(\.self)
    guard values.count == parts.count, values.count == 3, values.allSatisfy(\.isFinite),
      values.dropFirst().allSatisfy({ $0 < 60 })
    else { return nil }
    return values.reduce(0) { $0 * 60 + $1 }
  }
}
