// HTML or XML. In a literal of this type, every interpolated string is escaped.

import Base
import Branding

struct Markup: ExpressibleByStringInterpolation {
  struct StringInterpolation: StringInterpolationProtocol {
    fileprivate var text = ""

    init(literalCapacity: Int, interpolationCount: Int) { text.reserveCapacity(2 * literalCapacity) }

    mutating func appendLiteral(_ literal: String) { text += literal }
    mutating func appendInterpolation(_ markup: Markup?) { text += markup?.text ?? "" }
    mutating func appendInterpolation(_ parts: [Markup]) { for part in parts { text += part.text } }

    mutating func appendInterpolation(_ plain: String) {
      text += plain.allBytes { !Self.isSpecial($0) } ? plain : HTML.escape(plain)
    }

    /// For a script element, in which entities are not decoded.
    mutating func appendInterpolation(script json: JSON) {
      var bytes: [UInt8] = []
      var isInString = false
      var isEscaped = false
      for byte in json.utf8 {
        let isQuote = byte == UInt8(ascii: "\"")
        if isQuote, !isEscaped { isInString.toggle() }
        isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
        if isInString, !isQuote, Self.isSpecial(byte) {
          bytes += ("\\u00" + Hex.encode([byte])).utf8
        } else {
          bytes.append(byte)
        }
      }
      text += String(decoding: bytes, as: UTF8.self)
    }

    private static func isSpecial(_ byte: UInt8) -> Bool {
      switch Unicode.Scalar(byte) {
      case "&", "<", ">", "\"", "{": true
      default: false
      }
    }
  }

  let text: String

  init(stringLiteral: String) { text = stringLiteral }
  init(stringInterpolation: StringInterpolation) { text = stringInterpolation.text }

  func when(_ condition: Bool) -> Markup? { condition ? self : nil }
}
