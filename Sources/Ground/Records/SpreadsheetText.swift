// Text that survives a spreadsheet. A leading apostrophe keeps a cell from being run as a formula (OWASP, "CSV
// Injection"). Control characters are written as in workbooks, such as _x001B_ (ECMA-376, ST_Xstring), so the output is
// safe in a terminal too. Reading undoes both.

import Base

enum SpreadsheetText {
  private static let formulaStarts = Set("=+-@\t\r\n＝＋－＠".unicodeScalars)
  /// What database exports write for an empty cell.
  private static let nulls: Set = ["\\N", "NULL"]
  private static let errors: Set = [
    "#DIV/0!", "#N/A", "#NAME?", "#NULL!", "#NUM!", "#REF!", "#VALUE!", "#SPILL!", "#CALC!", "#ERROR!",
  ]
  private static let underscore = UInt8(ascii: "_")

  static func protected(_ text: String) -> String {
    var escaped = ""
    var rest = text.unicodeScalars[...]
    while let scalar = rest.first {
      if isControl(scalar.value) || (scalar == "_" && code(startingIn: Substring(rest).utf8).map(isEscaped) == true) {
        let digits = Hex.encode([UInt8(scalar.value >> 8), UInt8(scalar.value & 0xFF)])
        escaped += "_x\(digits.uppercased())_"
      } else {
        escaped.unicodeScalars.append(scalar)
      }
      rest = rest.dropFirst()
    }
    return needsApostrophe(escaped) ? "'" + escaped : escaped
  }

  static func cell(_ text: String) -> RecordCell {
    if text.isEmpty || nulls.contains(text) { return .empty }
    if errors.contains(text) { return error(text) }
    let isProtected = text.unicodeScalars.first == "'" && needsApostrophe(text)
    let bare = isProtected ? String(text.unicodeScalars.dropFirst()) : text
    return .value(.string(unescaped(bare, where: isEscaped)))
  }

  static func error(_ text: String) -> RecordCell { .unreadable("a spreadsheet error (\(text.shortened))") }

  static func unescaped(_ text: String, where isWanted: (UInt32) -> Bool) -> String {
    guard !text.allBytes({ $0 != underscore }) else { return text }
    var bytes: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.first {
      if let code = code(startingIn: rest), rest.dropFirst(6).first == underscore, isWanted(code),
        let scalar = Unicode.Scalar(code)
      {
        bytes += String(scalar).utf8
        rest = rest.dropFirst(7)
      } else {
        bytes.append(byte)
        rest = rest.dropFirst()
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Apostrophes that are already there do not count, so that exactly one can be removed again.
  private static func needsApostrophe(_ text: String) -> Bool {
    let rest = text.unicodeScalars.drop { $0 == "'" }
    guard let first = rest.first(where: { $0 != " " }) else { return false }
    return formulaStarts.contains(first) || nulls.contains(String(rest)) || errors.contains(String(rest))
  }

  /// Other codes are more likely part of a name, as in poster_x1080_.jpg.
  private static func isEscaped(_ code: UInt32) -> Bool { isControl(code) || code == underscore }

  /// Controls other than tab and line feed, line separators, and the marks that change the direction of text.
  private static func isControl(_ code: UInt32) -> Bool {
    switch code {
    case 0x09, 0x0A: false
    case 0..<0x20, 0x7F...0x9F, 0x061C, 0x200E, 0x200F, 0x2028...0x202E, 0x2066...0x2069: true
    default: false
    }
  }

  /// The number in a leading `_xHHHH`.
  private static func code(startingIn bytes: some Collection<UInt8>) -> UInt32? {
    guard bytes.first == underscore else { return nil }
    let head = Array(bytes.prefix(6))
    guard head.count == 6, head[1] == UInt8(ascii: "x") else { return nil }
    let digits = head[2..<6].compactMap(Hex.digit)
    return digits.count == 4 ? digits.reduce(0) { $0 << 4 | UInt32($1) } : nil
  }
}
