// A workbook stores dates, times and zero-padded codes as plain numbers. Only the cell's format tells them apart.

enum NumberFormat: Equatable {
  case plain, date, time, percent
  case padded(digits: Int)

  private static let millisecondsPerDay = 86_400_000.0

  /// One of the built-in formats (ECMA-376 part 1, 18.8.30).
  init(id: Int) {
    switch id {
    case 9, 10: self = .percent
    case 14...17, 22, 27...31, 34...36, 50...58: self = .date
    case 18...21, 32, 33, 45...47: self = .time
    default: self = .plain
    }
  }

  init(code: String) {
    let letters = Self.placeholders(in: code.lowercased())
    if letters.contains(where: "yd".contains) {
      self = .date
    } else if letters.contains(where: "hsm".contains) {
      self = .time
    } else if letters.contains("%") {
      self = .percent
    } else if (2...64).contains(code.utf8.count), code.allSatisfy({ $0 == "0" }) {
      self = .padded(digits: code.count)
    } else {
      self = .plain
    }
  }

  /// - Parameter is1904: whether days count from 1904, as in old Mac workbooks.
  func cell(_ text: String, is1904: Bool) -> RecordCell {
    guard let number = Double(text), number.isFinite else { return .unreadable("a damaged number") }
    let whole = Int64(text) ?? (abs(number) < 1e15 ? Int64(exactly: number) : nil)
    switch self {
    case .date where abs(number) < 3e6:
      let daysTo1970 = is1904 ? 24_107.0 : 25_569.0
      return .date(milliseconds: Int64(((number - daysTo1970) * Self.millisecondsPerDay).rounded()))
    case .time where abs(number) < 3e6:
      return .duration(milliseconds: Int64((number * Self.millisecondsPerDay).rounded()))
    case .percent:
      let percent = (number * 1e8).rounded() / 1e6
      return .value(.string((Int64(exactly: percent).map { "\($0)" } ?? "\(percent)") + "%"))
    case .padded(let digits):
      guard let whole, whole >= 0, "\(whole)".count < digits else { break }
      return .value(.string(String(repeating: "0", count: digits - "\(whole)".count) + "\(whole)"))
    default: break
    }
    return .value(whole.map { .integer($0) } ?? .number(number))
  }

  /// The code without literal text, colours and locales. Elapsed time, such as [h], stays.
  private static func placeholders(in code: String) -> String {
    var result = ""
    var rest = code[...]
    while let character = rest.popFirst() {
      switch character {
      case "\"": rest = rest.drop { $0 != "\"" }.dropFirst()
      case "\\", "_", "*": rest = rest.dropFirst()
      case "[":
        let inside = rest.prefix { $0 != "]" }
        if inside.allSatisfy("hms".contains) { result += inside }
        rest = rest[inside.endIndex...]
      default: result.append(character)
      }
    }
    return result
  }
}
