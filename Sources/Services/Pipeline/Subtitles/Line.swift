// A line of a subtitle file. Formats are parsed as UTF-8 bytes: their syntax is ASCII, and a combining mark after a tag
// must not become part of it.

typealias Bytes = ArraySlice<UInt8>

struct Line {
  static let byteOrderMark: [UInt8] = [0xEF, 0xBB, 0xBF]

  /// Counted from 1.
  let number: Int
  /// Without spaces at either end.
  let bytes: Bytes

  var isBlank: Bool { bytes.isEmpty }
  /// `2`, or `2.` as a word processor numbers it.
  var isNumber: Bool {
    let digits = bytes.last == UInt8(ascii: ".") ? bytes.dropLast() : bytes
    return !digits.isEmpty && digits.allSatisfy(\.isDigit)
  }
  var integer: Int? { isNumber ? Int(bytes.prefix(while: \.isDigit).text) : nil }

  /// Splits at LF, CR LF and CR, and at the CR CR LF of a file that was converted twice.
  static func split(_ text: String) -> [Line] {
    var lines: [Line] = []
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      var bytes = rest.take { $0 != 0x0A && $0 != 0x0D }
      // Files that were joined have a mark in the middle.
      if bytes.starts(with: byteOrderMark) { bytes.removeFirst(byteOrderMark.count) }
      lines.append(Line(number: lines.count + 1, bytes: bytes.trimmed))
      if !rest.skip("\r\r\n"), !rest.skip("\r\n") { rest = rest.dropFirst() }
    }
    return lines
  }

  func isSection(_ name: String) -> Bool { bytes.count == name.utf8.count && bytes.lowercased == name }

  /// What follows `key:`, in any letter case.
  func value(of key: String) -> Bytes? {
    var rest = bytes
    return rest.skip(key) && rest.skip(":") ? rest.trimmed : nil
  }
}

extension UInt8 {
  var isDigit: Bool { (0x30...0x39).contains(self) }
  var isLetter: Bool { (0x61...0x7A).contains(lowercased) }
  /// A space or a control character other than ESC, which starts a terminal's colour code.
  var isSpace: Bool { self <= 0x20 && self != 0x1B }
  var lowercased: UInt8 { (0x41...0x5A).contains(self) ? self + 0x20 : self }
}

extension Bytes {
  var text: String { String(decoding: self, as: UTF8.self) }
  var lowercased: String { String(decoding: map(\.lowercased), as: UTF8.self) }

  var trimmed: Bytes {
    var rest = drop { $0.isSpace }
    while rest.last?.isSpace == true { rest = rest.dropLast() }
    return rest
  }

  /// Removes the first bytes that meet a condition, and returns them.
  @discardableResult
  mutating func take(while isTaken: (UInt8) -> Bool) -> Bytes {
    let taken = prefix(while: isTaken)
    self = self[taken.endIndex...]
    return taken
  }

  /// Removes a prefix, given in lower case, if the bytes start with it in any case.
  mutating func skip(_ prefix: String) -> Bool {
    guard starts(with: prefix.utf8, by: { $0.lowercased == $1 }) else { return false }
    self = dropFirst(prefix.utf8.count)
    return true
  }

  mutating func skip(anyOf prefixes: [String]) -> Bool { prefixes.contains { skip($0) } }
}
