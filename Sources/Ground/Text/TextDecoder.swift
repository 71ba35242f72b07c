// Turns the bytes of a user's text file into text, block by block: uchardet detects, iconv converts.

import CUchardet

/// A byte order mark decides, then a named encoding. Otherwise the first block that is not ASCII does: it is valid
/// UTF-8, or has an XML declaration, or uchardet guesses.
public struct TextDecoder {
  /// UTF-32's little-endian mark starts with UTF-16's, so it comes first.
  static let marks: [(bytes: [UInt8], encoding: String)] = [
    ([0xEF, 0xBB, 0xBF], "UTF-8"), ([0xFF, 0xFE, 0, 0], "UTF-32LE"), ([0, 0, 0xFE, 0xFF], "UTF-32BE"),
    ([0xFF, 0xFE], "UTF-16LE"), ([0xFE, 0xFF], "UTF-16BE"),
  ]

  /// As iconv knows it. Nil while all has been ASCII.
  public private(set) var encoding: String?
  public private(set) var isGuessed = false
  /// Whether the user could name another encoding.
  var hasOverride = true
  private var isFirst = true
  private var isDeclared: Bool
  private var converter: Converter?
  /// The start of a character that ends in the next block.
  private var carried: [UInt8] = []

  public init(encoding: String?) {
    self.encoding = encoding?.uppercased()
    isDeclared = encoding != nil
  }

  /// - Throws: with a line that counts from the start of the block.
  public mutating func decode(_ block: [UInt8], isLast: Bool) throws(TextFailure) -> String {
    var bytes = carried + block
    if isFirst, let mark = Self.marks.first(where: { bytes.starts(with: $0.bytes) }) {
      bytes.removeFirst(mark.bytes.count)
      encoding = mark.encoding
      isDeclared = true
      hasOverride = false
    }
    isFirst = false
    guard isDeclared || !bytes.hasZero else {
      throw failure("has zero bytes, so it is not text, or is UTF-16 without a byte order mark")
    }
    var text = try convert(bytes, isLast: isLast)
    if encoding == nil, !text.isWhole {
      encoding = Self.xmlEncoding(of: bytes)
      isGuessed = encoding == nil
      if isGuessed { encoding = try guess(bytes) }
      converter = nil
      text = try convert(bytes, isLast: isLast)
    }
    guard text.isWhole else {
      throw failure("is not valid \(encoding ?? "UTF-8")", line: text.value.utf8.count { $0 == 0x0A } + 1)
    }
    if encoding == nil, text.value.utf16.count < text.value.utf8.count { encoding = "UTF-8" }
    return text.value
  }

  private mutating func convert(_ bytes: [UInt8], isLast: Bool) throws(TextFailure) -> (value: String, isWhole: Bool) {
    let name = encoding ?? "UTF-8"
    carried = []
    if name == "UTF-8", let text = String(validating: bytes, as: UTF8.self) { return (text, true) }
    converter = converter ?? Converter(from: name)
    guard let result = converter?.convert(bytes, isLast: isLast) else {
      throw TextFailure(
        problem: "has the unknown encoding \(name.prefix(40))", remedy: "`iconv --list` prints the names for --encoding"
      )
    }
    carried = bytes.suffix(result.bytesLeft)
    // iconv lets code points beyond Unicode through.
    guard let text = String(validating: result.utf8, as: UTF8.self) else {
      throw failure("is not valid \(name)")
    }
    return (text, result.bytesLeft == 0 || (result.endsInCharacter && !isLast))
  }

  /// An editor that saves in another encoding leaves the declaration as it was, so one of Unicode does not count.
  private static func xmlEncoding(of bytes: [UInt8]) -> String? {
    let head = String(decoding: bytes.prefix(200), as: UTF8.self)
    let name = head.firstMatch(of: /<\?xml[^>]*encoding\s*=\s*["']([\w-]+)/.ignoresCase())?.1.uppercased()
    return name?.hasPrefix("UTF") == true ? nil : name
  }

  private func guess(_ bytes: [UInt8]) throws(TextFailure) -> String {
    let detector = unsafe uchardet_new()
    defer { unsafe uchardet_delete(detector) }
    unsafe uchardet_handle_data(detector, bytes.map(CChar.init(truncatingIfNeeded:)), bytes.count)
    unsafe uchardet_data_end(detector)
    let name = unsafe String(cString: uchardet_get_charset(detector))
    guard !name.isEmpty else { throw failure("is not valid UTF-8, and its encoding is not recognised") }
    return Converter.supersets[name] ?? name
  }

  private func failure(_ problem: String, line: Int? = nil) -> TextFailure {
    let override = hasOverride ? ", or name its encoding with --encoding (in the API, ?encoding=)" : ""
    return TextFailure(line: line, problem: problem, remedy: "save the file as UTF-8\(override)")
  }
}

extension [UInt8] {
  var hasZero: Bool { unsafe strnlen(self, count) < count }
}
