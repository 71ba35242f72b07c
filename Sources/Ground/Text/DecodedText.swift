// A user's whole text file as a string, whatever encoding it was saved in.

/// Why some bytes are not text.
public struct TextFailure: Error, Equatable, CustomStringConvertible {
  public var line: Int?
  let problem: String
  let remedy: String

  public var description: String { message(about: line.map { "line \($0)" } ?? "the file") }

  public func message(about subject: String) -> String { "\(subject) \(problem); \(remedy)" }
}

/// A file's text without its byte order mark. Line ends are left as they are.
public struct DecodedText: Equatable, Sendable {
  public let text: String
  /// The encoding's name, as iconv knows it.
  public let encoding: String
  /// Whether the encoding is a statistical guess, which the user should be told about.
  public let isGuessed: Bool

  /// - Parameter encoding: what the user has named, if anything.
  public init(_ bytes: [UInt8], encoding: String?) throws(TextFailure) {
    try self.init(bytes, decoder: TextDecoder(encoding: encoding))
  }

  /// For a file whose encoding the user cannot name.
  public init(_ bytes: [UInt8]) throws(TextFailure) {
    var decoder = TextDecoder(encoding: nil)
    decoder.hasOverride = false
    try self.init(bytes, decoder: decoder)
  }

  private init(_ bytes: [UInt8], decoder: TextDecoder) throws(TextFailure) {
    var decoder = decoder
    text = try decoder.decode(bytes, isLast: true)
    encoding = decoder.encoding ?? "UTF-8"
    isGuessed = decoder.isGuessed
  }

  /// Whether the bytes start with a byte order mark.
  public static func isMarked(_ bytes: [UInt8]) -> Bool { TextDecoder.marks.contains { bytes.starts(with: $0.bytes) } }

  /// An encoding that is named for a whole folder must not garble its files in UTF-8.
  public static func encoding(_ named: String?, unlessUTF8 bytes: [UInt8]) -> String? {
    bytes.hasZero || String(validating: bytes, as: UTF8.self) == nil ? named : nil
  }
}
