// Files that hold a password or a signing key. They must be private, and their encoding is never guessed.

import Crypto
import Text

public enum SecretFile {
  public static let minKeyCharacters = 32
  public static let maxBytes = 1 << 20

  /// A password or an API key, also if it was saved with a byte order mark or as UTF-16.
  public static func firstLine(at path: String) throws -> [UInt8] {
    try Files.checkSecret(path)
    return Array(try Files.unmarked(path, maxBytes: maxBytes).prefix { !isLineEnd($0) })
  }

  /// The same as text; empty if the path is.
  public static func line(at path: String) throws -> String {
    path.isEmpty ? "" : String(decoding: try firstLine(at: path), as: UTF8.self)
  }

  /// The lines that are not blank, without their outer white space.
  public static func lines(at path: String) throws -> [String] {
    try Files.checkSecret(path)
    let text = String(decoding: try Files.unmarked(path, maxBytes: maxBytes), as: UTF8.self)
    return text.split(whereSeparator: \.isNewline).map { String(trimmed($0)) }.filter { !$0.isEmpty }
  }

  /// A token secret or a cluster secret: the file's bytes without the last line end. A byte order mark is part of the
  /// key, because running clusters and issued tokens depend on these bytes.
  public static func key(at path: String) throws -> [UInt8] {
    try Files.checkSecret(path)
    return try key(in: Files.read(path, maxBytes: maxBytes), path: path)
  }

  /// The same for a token secret, which has one key on each line. The line ends of UTF-16 leave no usable key, so such
  /// a file is decoded.
  public static func tokenKeys(at path: String) throws -> [UInt8] {
    let keys = try key(at: path)
    guard DecodedText.isMarked(keys), BearerTokens(secret: keys) == nil else { return keys }
    return try key(in: Files.unmarked(path, maxBytes: maxBytes), path: path)
  }

  /// A key that must be the same however its file was saved again: without a byte order mark or outer white space.
  public static func trimmedKey(at path: String) throws -> [UInt8] {
    try Files.checkSecret(path)
    let bytes = try Files.unmarked(path, maxBytes: maxBytes).filter { $0 != 0x0D }
    let text = trimmed(String(decoding: bytes, as: UTF8.self)[...])
    // A key of random bytes is no text.
    return try key(in: String(validating: bytes, as: UTF8.self) == nil ? bytes : Array(text.utf8), path: path)
  }

  /// A signing key: the first line. Its other holders have the same bytes, so a mark is part of it too.
  public static func keyLine(at path: String) throws -> [UInt8] {
    try Files.checkSecret(path)
    let text = String(decoding: try Files.read(path, maxBytes: maxBytes), as: UTF8.self)
    return Array(text.prefix { !$0.isNewline }.utf8)
  }

  private static func key(in file: [UInt8], path: String) throws(CommandFailure) -> [UInt8] {
    var bytes = file
    while let last = bytes.last, isLineEnd(last) || last == 0x20 { bytes.removeLast() }
    guard bytes.count >= minKeyCharacters else {
      throw CommandFailure(
        "\(path) has \(bytes.count) characters, but a secret needs at least \(minKeyCharacters); create one with"
          + " `openssl rand -hex 32`")
    }
    return bytes
  }

  private static func trimmed(_ text: Substring) -> Substring {
    var text = text.drop(while: \.isWhitespace)
    while text.last?.isWhitespace == true { text.removeLast() }
    return text
  }

  private static func isLineEnd(_ byte: UInt8) -> Bool { byte == 0x0A || byte == 0x0D }
}
