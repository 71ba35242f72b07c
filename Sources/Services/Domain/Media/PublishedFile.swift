// What is published has its content's name, so that no two files of one name differ, on whatever node.

import Base

/// A file below the media directory.
public struct PublishedFile: Hashable, Sendable {
  /// Subtitles end in this, and the index of thumbnails in `vtt`.
  public static let subtitlesType = "webvtt"
  /// Stands for a title's key, which is no file.
  public static let keyType = "key"
  private static let digits = 64

  /// 64 hexadecimal digits.
  public var sha256: String
  /// The name's ending.
  public var type: String

  public var name: String { "\(sha256).\(type)" }

  public init(sha256: String, type: String) {
    self.sha256 = sha256
    self.type = type
  }

  /// nil for a name of another kind.
  public init?(name: some StringProtocol) {
    let parts = name.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 2, parts[0].utf8.count == Self.digits, parts[0].utf8.allSatisfy(Self.isDigit),
      (1...8).contains(parts[1].utf8.count), parts[1].utf8.allSatisfy({ Self.isLetter($0) || Self.isDigit($0) })
    else { return nil }
    self.init(sha256: String(parts[0]), type: String(parts[1]))
  }

  /// Whether a file is a text of ours that names others. Subtitles are not: what they say must earn nobody a permit.
  public static func namesOthers(_ name: String) -> Bool { [".m3u8", ".mpd", ".vtt"].contains(where: name.hasSuffix) }

  /// Where a line of a manifest names one; none of ours names two.
  static func range(in line: Substring) -> Range<Substring.Index>? {
    let bytes = line.utf8
    guard bytes.count > digits,
      let start = bytes.indices.first(where: { isDigit(bytes[$0]) && bytes[$0...].prefix(digits).allSatisfy(isDigit) })
    else { return nil }
    let end = bytes[start...].firstIndex { !isDigit($0) && $0 != UInt8(ascii: ".") && !isLetter($0) } ?? bytes.endIndex
    return PublishedFile(name: line[start..<end]) == nil ? nil : start..<end
  }

  private static func isDigit(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(byte)
  }

  private static func isLetter(_ byte: UInt8) -> Bool {
    (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
  }

  /// The files that a playlist or manifest names, each once for each time.
  public static func named(in text: String) -> [PublishedFile] {
    text.split { !$0.isLetter && !$0.isNumber && $0 != "." }.compactMap { PublishedFile(name: $0) }
      .filter { $0.type != keyType }
  }
}

extension PublishedFile: ByteCodable {
  public func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(name) }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    guard let file = PublishedFile(name: try reader.lengthPrefixedString()) else { throw .badValue("a file's name") }
    self = file
  }
}
