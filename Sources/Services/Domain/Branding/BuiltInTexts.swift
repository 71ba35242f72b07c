// Every text that viewers see, read from the web app's German table. A test keeps that table complete.

import Base
import CSite

public enum BuiltInTexts {
  public static let english = german.keys.sorted()

  public static func has(_ text: String) -> Bool { german[text] != nil }

  static let german: [String: String] = {
    var texts: [String: String] = [:]
    for line in table.split(separator: UInt8(ascii: "\n")) where line.starts(with: "  \"".utf8) {
      // Without its comma, the line is a member of a JSON object.
      let object = Array("{".utf8) + Array(line.dropLast()) + Array("}".utf8)
      for member in (try? JSON(parsing: object))?.members ?? [] { texts[member.key] = member.value.string }
    }
    return texts
  }()

  private static var table: [UInt8] {
    for index in 0..<csite_count() {
      let file = unsafe csite_file_at(index)
      guard unsafe String(cString: file.path) == "frame/german.js" else { continue }
      return unsafe Array(UnsafeBufferPointer(start: file.bytes, count: file.size))
    }
    return []
  }
}
