// Dates, times of day and durations in the forms of CQL.textile.

import Base

/// A cursor over a text of digits and marks.
struct TimeScanner {
  private var rest: ArraySlice<UInt8>

  init(_ text: some StringProtocol) { rest = Array(text.utf8)[...] }

  var isAtEnd: Bool { rest.isEmpty }
  /// What is left, in bytes and as text.
  var count: Int { rest.count }
  var text: String { String(decoding: rest, as: UTF8.self) }

  mutating func take(_ character: Unicode.Scalar) -> Bool {
    guard let first = rest.first, first == UInt8(ascii: character) else { return false }
    rest = rest.dropFirst()
    return true
  }

  mutating func take(_ word: String) -> Bool {
    guard rest.starts(with: word.utf8) else { return false }
    rest = rest.dropFirst(word.utf8.count)
    return true
  }

  /// A number of `width` digits; nil takes nothing.
  mutating func number(_ width: ClosedRange<Int>) -> Int64? {
    var value: Int64 = 0
    let digits = rest.prefix(width.upperBound).prefix { $0 >= 0x30 && $0 <= 0x39 }
    guard width.contains(digits.count) else { return nil }
    for digit in digits {
      let (scaled, overflow) = value.multipliedReportingOverflow(by: 10)
      let (sum, carry) = scaled.addingReportingOverflow(Int64(digit - 0x30))
      guard !overflow, !carry else { return nil }
      value = sum
    }
    rest = rest.dropFirst(digits.count)
    return value
  }

  /// A fraction's digits as a number of `places` digits.
  mutating func fraction(places: Int) -> Int64? {
    let before = rest.count
    guard var value = number(1...places) else { return nil }
    for _ in (before - rest.count)..<places { value *= 10 }
    return value
  }

  /// `yyyy-mm-dd`; years of more than four digits have their sign (ISO 8601).
  mutating func days() -> Int64? {
    let isNegative = take("-")
    let isLong = !isNegative && take("+")
    guard let year = number(isLong ? 5...9 : 4...(isNegative ? 9 : 4)), take("-"), let month = number(2...2), take("-"),
      let day = number(2...2)
    else { return nil }
    let signed = isNegative ? -year : year
    guard CivilTime.isValid(year: signed, month: month, day: day) else { return nil }
    return CivilTime.days(year: signed, month: month, day: day)
  }

  /// `hh:mm[:ss[.fraction]]` in nanoseconds.
  mutating func timeOfDay(secondsRequired: Bool) -> Int64? {
    guard let hour = number(1...2), hour < 24, take(":"), let minute = number(1...2), minute < 60 else { return nil }
    var nanoseconds = (hour * 3600 + minute * 60) * 1_000_000_000
    if take(":") {
      guard let second = number(1...2), second < 60 else { return nil }
      nanoseconds += second * 1_000_000_000
      if take(".") {
        guard let part = fraction(places: 9) else { return nil }
        nanoseconds += part
      }
    } else if secondsRequired {
      return nil
    }
    return nanoseconds
  }
}

extension Values {
  /// Cassandra's unsigned vint: its first byte has as many leading ones as bytes follow (VIntCoding.java).
  static func vInt(_ value: UInt64) -> [UInt8] {
    let extra = min(8, max(0, (63 - value.leadingZeroBitCount) / 7))
    if extra == 8 { return [0xFF] + bigEndian(value, bytes: 8) }
    var bytes = bigEndian(value, bytes: extra + 1)
    bytes[0] |= ~UInt8(0xFF >> extra)
    return bytes
  }

  static func takeVInt(_ rest: inout ArraySlice<UInt8>) -> UInt64? {
    guard let first = rest.popFirst() else { return nil }
    let extra = (~first).leadingZeroBitCount
    guard rest.count >= extra else { return nil }
    defer { rest.removeFirst(extra) }
    return rest.prefix(extra).reduce(UInt64(first & UInt8(0xFF >> extra))) { $0 << 8 | UInt64($1) }
  }
}

/// Months, days and nanoseconds, all of one sign.
public struct CQLDuration: Equatable, Sendable {
  public var months: Int32
  public var days: Int32
  public var nanoseconds: Int64

  public init(months: Int32, days: Int32, nanoseconds: Int64) {
    self.months = months
    self.days = days
    self.nanoseconds = nanoseconds
  }

  /// Three zigzag variable-length integers.
  public init(serialized bytes: [UInt8]) throws(ValueError) {
    guard bytes.count >= 3 else { throw ValueError("Expected at least 3 bytes for a duration (\(bytes.count))") }
    var rest = bytes[...]
    guard let months = Self.takeInteger(&rest), let days = Self.takeInteger(&rest),
      let nanoseconds = Self.takeInteger(&rest), rest.isEmpty,
      let wholeMonths = Int32(exactly: months), let wholeDays = Int32(exactly: days)
    else { throw ValueError("Invalid duration") }
    let signs = [months, days, nanoseconds]
    guard signs.allSatisfy({ $0 >= 0 }) || signs.allSatisfy({ $0 <= 0 }) else {
      throw ValueError(
        "The duration months, days and nanoseconds must be all of the same sign (\(months), \(days), \(nanoseconds))")
    }
    self.init(months: wholeMonths, days: wholeDays, nanoseconds: nanoseconds)
  }

  public var serialized: [UInt8] {
    Self.bytes(Int64(months)) + Self.bytes(Int64(days)) + Self.bytes(nanoseconds)
  }

  private static func bytes(_ value: Int64) -> [UInt8] { Values.vInt(UInt64(bitPattern: (value << 1) ^ (value >> 63))) }

  private static func takeInteger(_ rest: inout ArraySlice<UInt8>) -> Int64? {
    Values.takeVInt(&rest).map { Int64(bitPattern: $0 >> 1) ^ -Int64(bitPattern: $0 & 1) }
  }

  // MARK: - Text

  private struct Unit {
    var name: String
    /// From the greatest down, and its word in messages.
    var rank: Int
    var word: String
    var months: Int64 = 0
    var days: Int64 = 0
    var nanoseconds: Int64 = 0
  }

  /// A name that begins another's stands behind it.
  private static let units = [
    Unit(name: "y", rank: 0, word: "years", months: 12), Unit(name: "mo", rank: 1, word: "months", months: 1),
    Unit(name: "w", rank: 2, word: "weeks", days: 7), Unit(name: "d", rank: 3, word: "days", days: 1),
    Unit(name: "h", rank: 4, word: "hours", nanoseconds: 3_600_000_000_000),
    Unit(name: "ms", rank: 7, word: "milliseconds", nanoseconds: 1_000_000),
    Unit(name: "m", rank: 5, word: "minutes", nanoseconds: 60_000_000_000),
    Unit(name: "us", rank: 8, word: "microseconds", nanoseconds: 1_000),
    Unit(name: "\u{B5}s", rank: 8, word: "microseconds", nanoseconds: 1_000),
    Unit(name: "ns", rank: 9, word: "nanoseconds", nanoseconds: 1),
    Unit(name: "s", rank: 6, word: "seconds", nanoseconds: 1_000_000_000),
  ]

  /// `1y2mo3w4d5h6m7s8ms9us10ns`, ISO 8601 with designators or weeks, or the alternative format.
  public init(text: some StringProtocol) throws(ValueError) {
    let isNegative = text.first == "-"
    let body = String(isNegative ? text.dropFirst() : text[...])
    var sums = Sums()
    let isRead = body.first == "P" ? sums.addISO(String(body.dropFirst())) : try sums.addStandard(body.lowercased())
    guard isRead else { throw ValueError("Unable to convert '\(text)' to a duration") }
    guard let months = Int32(exactly: sums.months), let days = Int32(exactly: sums.days) else {
      let word = Int32(exactly: sums.months) == nil ? "months" : "days"
      throw ValueError("Invalid duration. The total number of \(word) must be less or equal to \(Int32.max)")
    }
    let sign: Int32 = isNegative ? -1 : 1
    self.init(months: months * sign, days: days * sign, nanoseconds: sums.nanoseconds * Int64(sign))
  }

  private struct Sums {
    var months: Int64 = 0
    var days: Int64 = 0
    var nanoseconds: Int64 = 0

    mutating func add(_ count: Int64, _ unit: Unit) -> Bool {
      let (part, overflow) = count.multipliedReportingOverflow(by: unit.nanoseconds)
      let (sum, carry) = nanoseconds.addingReportingOverflow(part)
      // More than an Int32 is refused behind this, so what is clamped is refused too.
      let bounded = min(count, Int64(UInt32.max))
      guard !overflow, !carry else { return false }
      months += bounded * unit.months
      days += bounded * unit.days
      nanoseconds = sum
      return true
    }

    mutating func addStandard(_ text: String) throws(ValueError) -> Bool {
      var scanner = TimeScanner(text)
      guard !scanner.isAtEnd else { return false }
      var last: Unit?
      while !scanner.isAtEnd {
        guard let count = scanner.number(1...19), let unit = CQLDuration.units.first(where: { scanner.take($0.name) })
        else { return false }
        if let last, last.rank >= unit.rank {
          throw ValueError(
            last.rank == unit.rank
              ? "Invalid duration. The \(unit.word) are specified multiple times"
              : "Invalid duration. The \(last.word) should be after \(unit.word)")
        }
        guard add(count, unit) else { return false }
        last = unit
      }
      return true
    }

    mutating func addISO(_ text: String) -> Bool {
      var scanner = TimeScanner(text)
      guard !scanner.isAtEnd else { return false }
      var alternative = scanner
      if let year = alternative.number(4...4), alternative.take("-") {
        guard let month = alternative.number(2...2), alternative.take("-"), let day = alternative.number(2...2),
          alternative.take("T"), let hours = alternative.number(2...2), alternative.take(":"),
          let minutes = alternative.number(2...2), alternative.take(":"), let seconds = alternative.number(2...2),
          alternative.isAtEnd
        else { return false }
        // No field is held to its calendar: 25 hours are 25 hours.
        months = year * 12 + month
        days = day
        nanoseconds = (hours * 3600 + minutes * 60 + seconds) * 1_000_000_000
        return true
      }
      var inTime = false
      var last: Unit?
      while !scanner.isAtEnd {
        if !inTime, scanner.take("T") { inTime = true }
        guard let count = scanner.number(1...18) else { return false }
        let unit: String
        if scanner.take("Y") {
          unit = "y"
        } else if scanner.take("W") {
          unit = "w"
        } else if scanner.take("D") {
          unit = "d"
        } else if scanner.take("H") {
          unit = "h"
        } else if scanner.take("S") {
          unit = "s"
        } else if scanner.take("M") {
          unit = inTime ? "m" : "mo"
        } else {
          return false
        }
        // Each once, from the greatest down; a time's behind the T; weeks stand alone.
        guard let found = CQLDuration.units.first(where: { $0.name == unit }),
          last.map({ $0.rank < found.rank }) ?? true,
          inTime == (found.nanoseconds > 0), last?.name != "w", unit != "w" || last == nil, add(count, found)
        else { return false }
        last = found
      }
      return true
    }
  }

  /// As Cassandra writes it: `1y2mo3d4h5m6s7ms8us9ns`.
  public var text: String {
    let isNegative = months < 0 || days < 0 || nanoseconds < 0
    var result = isNegative ? "-" : ""
    func add(_ value: UInt64, _ unit: String) { if value > 0 { result += "\(value)\(unit)" } }
    let wholeMonths = UInt64(months.magnitude)
    add(wholeMonths / 12, "y")
    add(wholeMonths % 12, "mo")
    add(UInt64(days.magnitude), "d")
    var rest = nanoseconds.magnitude
    for (size, unit): (UInt64, String) in [
      (3_600_000_000_000, "h"), (60_000_000_000, "m"), (1_000_000_000, "s"), (1_000_000, "ms"), (1_000, "us"),
      (1, "ns"),
    ] {
      add(rest / size, unit)
      rest %= size
    }
    return result.isEmpty ? "0ns" : result
  }
}

extension CQLDuration {
  /// A timestamp's milliseconds moved by this duration, months first, as a calendar has them; nil out of range.
  public func added(toMilliseconds start: Int64, isBackwards: Bool = false) -> Int64? {
    let sign: Int64 = isBackwards ? -1 : 1
    let (days, clock) = CivilTime.floorDivide(start, by: CivilTime.millisecondsPerDay)
    guard let moved = Self.days(days, plusMonths: sign * Int64(months)) else { return nil }
    let (whole, overflow) = (moved + sign * Int64(self.days)).multipliedReportingOverflow(
      by: CivilTime.millisecondsPerDay)
    let (sum, carry) = whole.addingReportingOverflow(clock + sign * (nanoseconds / 1_000_000))
    return overflow || carry ? nil : sum
  }

  /// The same of days since 1970; nil out of range.
  public func added(toDays start: Int32, isBackwards: Bool = false) -> Int32? {
    let sign: Int64 = isBackwards ? -1 : 1
    guard let moved = Self.days(Int64(start), plusMonths: sign * Int64(months)) else { return nil }
    return Int32(exactly: moved + sign * Int64(days))
  }

  private static func days(_ days: Int64, plusMonths months: Int64) -> Int64? {
    if months == 0 { return days }
    let date = CivilTime.date(days: days)
    let (years, month) = CivilTime.floorDivide(date.month - 1 + months, by: 12)
    let year = date.year + years
    guard abs(year) < 300_000_000 else { return nil }
    // The last of a shorter month.
    var day = date.day
    while !CivilTime.isValid(year: year, month: month + 1, day: day), day > 28 { day -= 1 }
    return CivilTime.days(year: year, month: month + 1, day: day)
  }
}
