// Reads the file of `marquee billing prices`, and says where and why one is not a price book.

import Base
import Ledger
import LocalSystem
import Text

struct PriceBookFile {
  /// In the form in which it is stored.
  let json: JSON
  let version: PriceBook.Version
  /// Nil unless the encoding had to be guessed.
  let guessedEncoding: String?

  init(path: String, encoding: String?) throws {
    try self.init(Files.read(path, maxBytes: PriceBook.maxBytes), path: path, encoding: encoding)
  }

  init(_ bytes: [UInt8], path: String, encoding: String?) throws(CommandFailure) {
    do {
      let decoded = try DecodedText(bytes, encoding: encoding)
      guessedEncoding = decoded.isGuessed ? decoded.encoding : nil
      json = PriceBook.normalized(try Self.parse(Array(decoded.text.utf8)))
      version = try PriceBook.Version(checking: json)
    } catch { throw CommandFailure("\(path): \(error)") }
  }

  private static func parse(_ bytes: [UInt8]) throws(CommandFailure) -> JSON {
    do { return try JSON(parsing: bytes) } catch {
      let before = String(decoding: bytes.prefix(error.offset), as: UTF8.self)
      let rest = String(decoding: bytes.dropFirst(error.offset).prefix(8), as: UTF8.self)
      let line = before.count(where: \.isNewline) + 1
      throw CommandFailure("line \(line): \(cause(before: before, rest: rest) ?? error.reason)")
    }
  }

  /// The usual mistakes in JSON that was typed or pasted.
  private static func cause(before: String, rest: String) -> String? {
    let last = before.last { !$0.isWhitespace }
    return switch rest.first {
    case nil: last == nil ? "the file is empty" : "the file ends too early; a closing bracket or quote is missing"
    case "/", "#": "JSON has no comments; remove this one"
    case "`": "remove the Markdown code fence (```)"
    case "'", "“", "”", "„": "JSON needs straight double quotes (\")"
    case "}", "]": last == "," ? "remove the comma before the closing bracket" : nil
    case "N", "I": "a value must be a finite number or quoted text"
    default: nil
    }
  }
}
