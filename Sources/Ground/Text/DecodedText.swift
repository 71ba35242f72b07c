// Turns the bytes of a user's text file into a string, whatever encoding it was saved in.

/// Why some bytes are not text.
public struct TextFailure: Error, Equatable, CustomStringConvertible {
  public let description: String
}

/// A file's text without its byte order mark. Line ends are left as they are.
public struct DecodedText: Equatable, Sendable {
  public let text: String
  /// The encoding's name, as iconv knows it. A guess of UTF-8 means that stray bytes were read in a legacy encoding.
  public let encoding: String
  /// Whether the encoding is a statistical guess, which the user should be told about.
  public let isGuessed: Bool

  /// A byte order mark decides, then `encoding`. Otherwise the text is UTF-16 or UTF-8 if it looks so, or a guess.
  /// - Parameters:
  ///   - encoding: the encoding that the user or the file's own header names.
  ///   - language: the text's BCP 47 tag, if it is known. It makes a guess more reliable.
  public init(_ bytes: [UInt8], encoding: String? = nil, language: String? = nil) throws(TextFailure) {
    if let mark = Self.marks.first(where: { bytes.starts(with: $0.bytes) }) {
      try self.init(bytes.dropFirst(mark.bytes.count), as: mark.encoding)
    } else if let encoding = encoding ?? Self.unmarkedUTF16(bytes) {
      try self.init(bytes[...], as: encoding)
    } else if bytes.contains(0) {
      throw TextFailure(description: "the file is not text: it contains zero bytes")
    } else if let text = String(validating: bytes, as: UTF8.self) {
      self.init(text: text, encoding: "UTF-8", isGuessed: false)
    } else {
      let guess = try EncodingGuess(bytes, language: language.flatMap(WrittenLanguage.init)).decode(bytes)
      self.init(text: guess.text, encoding: guess.encoding, isGuessed: true)
    }
  }

  /// Whether the bytes start with a byte order mark.
  public static func isMarked(_ bytes: [UInt8]) -> Bool { marks.contains { bytes.starts(with: $0.bytes) } }

  private init(text: String, encoding: String, isGuessed: Bool) {
    self.text = text
    self.encoding = encoding
    self.isGuessed = isGuessed
  }

  private init(_ bytes: ArraySlice<UInt8>, as encoding: String) throws(TextFailure) {
    self.init(text: try Charsets.convert(bytes, from: encoding), encoding: encoding, isGuessed: false)
  }

  /// UTF-32's little-endian mark starts with UTF-16's, so it comes first.
  private static let marks: [(bytes: [UInt8], encoding: String)] = [
    ([0xEF, 0xBB, 0xBF], "UTF-8"), ([0xFF, 0xFE, 0, 0], "UTF-32LE"), ([0, 0, 0xFE, 0xFF], "UTF-32BE"),
    ([0xFF, 0xFE], "UTF-16LE"), ([0xFE, 0xFF], "UTF-16BE"),
  ]

  /// The ASCII characters of UTF-16 text put zero bytes at only odd or only even offsets.
  private static func unmarkedUTF16(_ bytes: [UInt8]) -> String? {
    let head = bytes.prefix(4096)
    let even = head.indices.count { $0 % 2 == 0 && head[$0] == 0 }
    let odd = head.indices.count { $0 % 2 == 1 && head[$0] == 0 }
    guard max(even, odd) * 10 > head.count, min(even, odd) * 10 < max(even, odd) else { return nil }
    return odd > even ? "UTF-16LE" : "UTF-16BE"
  }
}
