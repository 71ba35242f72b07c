// Values from and to text: what stands between a constant in a statement and its bytes, and what
// DESCRIBE, JSON and messages show. Forms and messages are those of Cassandra's marshal types.

import Base

extension CQLType {
  /// The value that a constant's text (a string without its quotes) stands for. Scalars only.
  public func value(fromText text: String) throws(ValueError) -> [UInt8] {
    switch self {
    case .text: return Array(text.utf8)
    case .ascii:
      guard text.utf8.allSatisfy({ $0 < 0x80 }) else { throw ValueError("Invalid ASCII character in string literal") }
      return Array(text.utf8)
    case .int: return Values.int(try integer(text, "int"))
    case .bigint, .counter: return Values.bigint(try integer(text, "long"))
    case .smallint: return Values.smallint(try integer(text, "short"))
    case .tinyint: return Values.tinyint(try integer(text, "byte"))
    case .boolean:
      switch text.lowercased() {
      case "true": return Values.boolean(true)
      case "false": return Values.boolean(false)
      default: throw ValueError("Unable to make boolean from '\(text)'")
      }
    case .float:
      guard let value = Float(text) else { throw ValueError("Unable to make float from '\(text)'") }
      return Values.float(value)
    case .double:
      guard let value = Double(text) else { throw ValueError("Unable to make double from '\(text)'") }
      return Values.double(value)
    case .varint:
      guard let value = BigInteger(decimal: text) else { throw ValueError("unable to make BigInteger from '\(text)'") }
      return value.twosComplement
    case .decimal:
      guard let value = BigDecimal(text: text) else { throw ValueError("unable to make BigDecimal from '\(text)'") }
      return value.serialized
    case .blob:
      let digits = text.hasPrefix("0x") || text.hasPrefix("0X") ? text.dropFirst(2) : text[...]
      guard let bytes = Hex.decode(digits) else { throw ValueError("cannot parse '\(digits)' as hex bytes") }
      return bytes
    default: return try structuredValue(fromText: text)
    }
  }

  private func structuredValue(fromText text: String) throws(ValueError) -> [UInt8] {
    switch self {
    case .uuid:
      guard let value = UUID(text) else { throw ValueError("Unable to make UUID from '\(text)'") }
      return value.bytes
    case .timeuuid:
      guard let value = UUID(text) else { throw ValueError("Unknown timeuuid representation: \(text)") }
      guard value.version == 1 else { throw ValueError("TimeUUID supports only version 1 UUIDs") }
      return value.bytes
    case .inet, .timestamp:
      // Cassandra's empty value.
      if text.isEmpty { return [] }
      return self == .inet ? try address(text) : try timestamp(text)
    case .date: return try date(text)
    case .time:
      guard let value = Self.nanoseconds(text) else {
        throw ValueError(
          Self.isInteger(text)
            ? "Unable to make long (for time) from: '\(text)'"
            : "(TimeType) Unable to coerce '\(text)' to a formatted time (long)")
      }
      return Values.bigint(value)
    case .duration: return try CQLDuration(text: text).serialized
    case .frozen(let inner): return try inner.value(fromText: text)
    case .tuple(let types): return try tuple(text, types)
    default: throw ValueError("cannot parse '\(text)' as \(self)")
    }
  }

  /// Parts with colons between them, `@` for null; behind a backslash both are text (TupleType.java).
  private func tuple(_ text: String, _ types: [CQLType]) throws(ValueError) -> [UInt8] {
    if text.isEmpty { return [] }
    var fields: [String?] = []
    var field = ""
    var isEscaped = false
    for character in text + ":" {
      let isMark = character == ":" || character == "@"
      if isMark, field.last == "\\" {
        field.removeLast()
        field.append(character)
        isEscaped = true
      } else if character == ":" {
        fields.append(field == "@" && !isEscaped ? nil : field)
        (field, isEscaped) = ("", false)
      } else {
        field.append(character)
      }
    }
    guard fields.count <= types.count else {
      throw ValueError(
        "Invalid tuple literal: too many elements. Type \(CQLType.frozen(self)) expects \(types.count) but got"
          + " \(fields.count)")
    }
    var parts: [[UInt8]?] = []
    for (field, type) in zip(fields, types) {
      if let field { parts.append(field.isEmpty ? [] : try type.value(fromText: field)) } else { parts.append(nil) }
    }
    return Values.tuple(parts)
  }

  private static func isInteger(_ text: String) -> Bool {
    let digits = text.utf8.first == UInt8(ascii: "-") ? text.utf8.dropFirst() : text.utf8[...]
    return !digits.isEmpty && digits.allSatisfy { $0 >= 0x30 && $0 <= 0x39 }
  }

  private func address(_ text: String) throws(ValueError) -> [UInt8] {
    guard let bytes = InternetAddress.bytes(text) else {
      throw ValueError("Unable to make inet address from '\(text)'")
    }
    return bytes
  }

  /// `yyyy-mm-dd`, or the unsigned number with 2^31 for 1970.
  private func date(_ text: String) throws(ValueError) -> [UInt8] {
    if Self.isInteger(text) {
      guard let raw = UInt32(text) else { throw ValueError("Unable to make unsigned int (for date) from: '\(text)'") }
      return Values.date(days: Int32(bitPattern: raw ^ 0x8000_0000))
    }
    var scanner = TimeScanner(text)
    guard let days = scanner.days(), scanner.isAtEnd else {
      throw ValueError("Unable to coerce '\(text)' to a formatted date (long)")
    }
    guard let value = Int32(exactly: days) else {
      throw ValueError(
        days < 0
          ? "Input date \(text) is less than min supported date -5877641-06-23T00:00Z"
          : "Input date \(text) is greater than max supported date +5881580-07-11T00:00Z")
    }
    return Values.date(days: value)
  }

  private func timestamp(_ text: String) throws(ValueError) -> [UInt8] {
    guard let value = Self.milliseconds(text) else {
      throw ValueError(
        Self.isInteger(text)
          ? "Unable to make long (for date) from: '\(text)'" : "Unable to parse a date/time from '\(text)'")
    }
    return Values.bigint(value)
  }

  private func integer<T: FixedWidthInteger>(_ text: String, _ word: String) throws(ValueError) -> T {
    guard let value = T(text) else { throw ValueError("Unable to make \(word) from '\(text)'") }
    return value
  }

  /// Milliseconds since 1970: a number, or a date with or without a time of day and a zone.
  static func milliseconds(_ text: String) -> Int64? {
    if isInteger(text) { return Int64(text) }
    var scanner = TimeScanner(text)
    return scanner.timestamp()
  }

  static func nanoseconds(_ text: String) -> Int64? {
    if let raw = Int64(text) { return (0..<CivilTime.nanosecondsPerDay).contains(raw) ? raw : nil }
    var scanner = TimeScanner(text)
    guard let clock = scanner.timeOfDay(secondsRequired: true), scanner.isAtEnd else { return nil }
    return clock
  }
}

extension CQLType {
  /// The value as plain text, strings without quotes; `null` for nil. Bytes that are no value of the
  /// type show as hexadecimal.
  public func text(of bytes: [UInt8]?) -> String {
    guard let bytes else { return "null" }
    if (try? validate(bytes)) == nil { return "0x\(Hex.encode(bytes))" }
    if bytes.isEmpty, !isTextual { return self == .blob ? "0x" : "" }
    switch self {
    case .ascii, .text: return String(decoding: bytes, as: UTF8.self)
    case .bigint, .counter, .int, .smallint, .tinyint: return String(Values.integer(bytes) ?? 0)
    case .boolean: return bytes[0] != 0 ? "true" : "false"
    case .float: return Values.float(bytes).map(Self.text) ?? ""
    case .double: return Values.double(bytes).map(Self.text) ?? ""
    case .blob: return "0x\(Hex.encode(bytes))"
    case .uuid, .timeuuid: return UUID(bytes: bytes)?.description ?? ""
    case .varint:
      let value = BigInteger(twosComplement: bytes)
      return (value.isNegative ? "-" : "") + String(decoding: value.digits, as: UTF8.self)
    case .decimal: return BigDecimal(serialized: bytes).text
    case .inet: return InternetAddress.text(bytes)
    case .timestamp: return CivilTime.timestampText(milliseconds: Values.integer(bytes) ?? 0)
    case .date: return CivilTime.dateText(days: Int64(Values.date(bytes) ?? 0))
    case .time: return CivilTime.timeText(nanoseconds: Values.integer(bytes) ?? 0)
    case .duration: return (try? CQLDuration(serialized: bytes))?.text ?? ""
    case .list, .set, .map, .tuple, .user, .vector, .frozen: return literal(of: bytes)
    }
  }

  private static func text<T: BinaryFloatingPoint & LosslessStringConvertible>(_ value: T) -> String {
    if value.isNaN { return "NaN" }
    if value.isInfinite { return value < 0 ? "-Infinity" : "Infinity" }
    // Here Swift and Java write the same.
    if value.isZero || (0.001..<1e7).contains(Double(value.magnitude)) { return value.description }
    return FloatingText.java(value.description)
  }

  private var isTextual: Bool {
    switch self {
    case .ascii, .text, .list, .set, .map, .tuple, .user, .frozen: true
    default: false
    }
  }

  /// The value as CQL would write it: strings and times quoted, collections in their brackets.
  public func literal(of bytes: [UInt8]?) -> String {
    guard let bytes else { return "null" }
    switch self {
    case .ascii, .text, .inet, .timestamp, .date, .time:
      return "'\(text(of: bytes).split(separator: "'", omittingEmptySubsequences: false).joined(separator: "''"))'"
    case .frozen(let inner): return inner.literal(of: bytes)
    case .list(let element):
      return "[\(joined((try? collectionElements(of: bytes)) ?? [], { _ in element }))]"
    case .set(let element):
      return "{\(joined((try? collectionElements(of: bytes)) ?? [], { _ in element }))}"
    case .map(let key, let value):
      let parts = (try? collectionElements(of: bytes)) ?? []
      let entries = stride(from: 0, to: parts.count, by: 2).map {
        "\(key.literal(of: parts[$0])): \(value.literal(of: parts[$0 + 1]))"
      }
      return "{\(entries.joined(separator: ", "))}"
    case .vector(let element, _):
      return "[\(joined((try? vectorElements(of: bytes)) ?? [], { _ in element }))]"
    case .tuple(let types):
      let parts = (try? tupleParts(of: bytes)) ?? []
      return "(\(zip(types, parts).map { $0.literal(of: $1) }.joined(separator: ", ")))"
    case .user(let type):
      let parts = (try? tupleParts(of: bytes)) ?? []
      let fields = zip(type.fields, parts).map { "\(Identifier.text($0.name)): \($0.type.literal(of: $1))" }
      return "{\(fields.joined(separator: ", "))}"
    default: return text(of: bytes)
    }
  }

  private func joined(_ parts: [[UInt8]], _ type: (Int) -> CQLType) -> String {
    parts.enumerated().map { type($0.offset).literal(of: $0.element) }.joined(separator: ", ")
  }
}

/// Java's way to write what Swift's shortest digits say: plain from 0.001 to below ten million, else with an exponent.
enum FloatingText {
  static func java(_ text: String) -> String {
    let sign = text.hasPrefix("-") ? "-" : ""
    let parts = text.dropFirst(sign.utf8.count).split(separator: "e")
    guard let mantissa = parts.first else { return text }
    let halves = mantissa.split(separator: ".", omittingEmptySubsequences: false)
    var exponent = parts.count > 1 ? Int(parts[1]) ?? 0 : 0
    let whole = String(halves[0])
    let fraction = halves.count > 1 ? String(halves[1]) : ""
    // The digits without zeros at either end, and the place of the point before them.
    var digits = Array((whole + fraction).utf8)[...]
    exponent += whole.utf8.count
    while digits.first == 0x30 {
      digits = digits.dropFirst()
      exponent -= 1
    }
    while digits.last == 0x30 { digits = digits.dropLast() }
    guard !digits.isEmpty else { return "\(sign)0.0" }
    func string(_ bytes: some Sequence<UInt8>) -> String {
      let text = String(decoding: Array(bytes), as: UTF8.self)
      return text.isEmpty ? "0" : text
    }
    // 0.d1d2... times ten to the exponent.
    if exponent > 7 || exponent < -2 {
      return "\(sign)\(string(digits.prefix(1))).\(string(digits.dropFirst()))E\(exponent - 1)"
    }
    if exponent <= 0 { return "\(sign)0.\(String(repeating: "0", count: -exponent))\(string(digits))" }
    let head = digits.prefix(exponent) + [UInt8](repeating: 0x30, count: max(0, exponent - digits.count))
    return "\(sign)\(string(head)).\(string(digits.dropFirst(exponent)))"
  }
}
