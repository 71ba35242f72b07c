// What a title may be called by: the id stands in URLs, in file names and in command lines.

public enum VideoID {
  static let maxBytes = 128
  /// A title's name has so many bytes at most.
  static let maxTitleBytes = 512

  /// What is wrong with an id for a new title, in words; nil where nothing is.
  public static func problem(with id: String) -> String? {
    let isPlain = id.utf8.allSatisfy { byte in
      switch byte {
      case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
        UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "."):
        true
      default: false
      }
    }
    guard isPlain, (1...maxBytes).contains(id.utf8.count), !id.hasPrefix("-"), !id.hasPrefix(".") else {
      return "An ID must be 1 to \(maxBytes) characters (A-Z, a-z, 0-9, '-', '_', '.') and not start with '-' or '.'."
    }
    return nil
  }

  /// What is wrong with a title's name.
  public static func problem(withTitle name: String) -> String? {
    let isText = name.unicodeScalars.allSatisfy { $0.value >= 0x20 && $0.value != 0x7F }
    return isText && (1...maxTitleBytes).contains(name.utf8.count)
      ? nil : "a title must be 1 to \(maxTitleBytes) bytes long, without control characters"
  }
}
