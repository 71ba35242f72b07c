// A password as editors save it.

public enum Password {
  private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]

  /// The line without a byte order mark.
  public static func text(of line: [UInt8]) throws(CommandFailure) -> [UInt8] {
    guard !line.starts(with: [0xFF, 0xFE]), !line.starts(with: [0xFE, 0xFF]) else {
      throw CommandFailure("the password is in UTF-16; save it as UTF-8")
    }
    return line.starts(with: utf8Mark) ? Array(line.dropFirst(utf8Mark.count)) : line
  }
}
