// Rows of CSV (RFC 4180) that are safe to open in a spreadsheet, and that `RecordFile` reads back unchanged.

import Base

public enum CSVWriter {
  /// The byte order mark tells Excel that the file is UTF-8.
  /// - Parameter names: plain words.
  public static func header(_ names: [String]) -> String { "\u{FEFF}" + names.joined(separator: ",") }

  /// Arrays and objects are written as JSON text.
  public static func row(_ values: [JSON]) -> String {
    values.map { value in
      switch value {
      case .null: ""
      case .integer(let number): String(number)
      default: quoted(SpreadsheetText.protected(value.string ?? value.text))
      }
    }.joined(separator: ",")
  }

  private static func quoted(_ text: String) -> String {
    let quote = UInt8(ascii: "\"")
    let parts = Array(text.utf8).split(separator: quote, omittingEmptySubsequences: false)
    return "\"" + String(decoding: Array(parts.joined(separator: [quote, quote])), as: UTF8.self) + "\""
  }
}
