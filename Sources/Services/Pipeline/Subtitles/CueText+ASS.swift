// The markup of ASS. WebVTT can express its bold, italics, underline and positions; fonts and colours are dropped.

extension CueText {
  static let styleTags: [Tag] = [.bold, .italic, .underline]

  /// - Parameter style: the tags of the line's style.
  mutating func append(ass text: Bytes, style: [Tag]) {
    reset(to: style)
    let lastCloser = text.lastIndex(of: UInt8(ascii: "}")) ?? text.startIndex
    var rest = text
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "{"), rest.startIndex <= lastCloser {
        apply(overrides: rest.take { $0 != UInt8(ascii: "}") }, style: style)
        rest = rest.dropFirst()
      } else if byte != UInt8(ascii: "\\") {
        append(byte)
      } else if let next = rest.first, "n{}".utf8.contains(next) {
        append(next == UInt8(ascii: "n") ? 0x20 : next)
        rest = rest.dropFirst()
      } else if !takeEscape(from: &rest) {
        append(byte)
      }
    }
  }

  /// Takes the letter of `\N`, a line break, or of `\h`, a no-break space.
  mutating func takeEscape(from rest: inout Bytes) -> Bool {
    switch rest.first {
    case UInt8(ascii: "N"): breakLine()
    case UInt8(ascii: "h"): append(verbatim: "\u{A0}".utf8)
    default: return false
    }
    rest = rest.dropFirst()
    return true
  }

  /// - Parameter overrides: what is between braces, such as `\an8\i1`. Anything before a backslash is a comment.
  mutating func apply(overrides: Bytes, style: [Tag]) {
    for var code in overrides.split(separator: UInt8(ascii: "\\"), omittingEmptySubsequences: false).dropFirst() {
      let name = code.take(while: \.isLetter).text
      let value = Int(code.trimmed.text)
      if name.hasPrefix("r") {
        reset(to: style)
      } else if name == "p" {
        isDrawing = (value ?? 0) > 0
      } else if let tag = Tag(rawValue: name) {
        // Bold may be given as a font weight.
        set(tag, isOn: value.map { $0 == 1 || $0 > 400 } ?? style.contains(tag))
      } else {
        position.apply(tag: name, argument: code)
      }
    }
  }

  private mutating func reset(to style: [Tag]) {
    for tag in Self.styleTags { set(tag, isOn: style.contains(tag)) }
  }
}
