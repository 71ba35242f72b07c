// The markup of SubRip and WebVTT. Only known tags are markup: `<3`, `<sighs>` and `{really}` are text.

extension CueText {
  private static let maxTagBytes = 256
  /// Tags whose content is kept without them.
  private static let ignoredTags = ["font", "span", "s", "c", "v", "lang"]
  private static let aliases: [String: Tag] = ["em": .italic, "strong": .bold]
  private static let quotes = ["quot": "\"", "apos": "'"]

  mutating func append(markup line: Bytes, isWebVTT: Bool) {
    // SubRip that was converted from ASS keeps its escapes, but the backslashes of `C:\New` are text.
    let hasEscapes = !isWebVTT && !line.indices.contains { line[$0...].starts(with: ":\\".utf8) }
    var rest = line
    while let byte = rest.popFirst() {
      let isMarkup =
        switch byte {
        case UInt8(ascii: "<"): take(upTo: ">", from: &rest) { $0.apply(tag: $1) }
        case UInt8(ascii: "{"): take(upTo: "}", from: &rest) { $0.apply(braces: $1) }
        case UInt8(ascii: "&"): take(upTo: ";", from: &rest) { $0.apply(reference: $1) }
        case UInt8(ascii: "\\"): hasEscapes && takeEscape(from: &rest)
        case 0x1B: take(upTo: "m", from: &rest) { Self.isTerminalColour($1) }
        default: false
        }
      if !isMarkup { append(byte) }
    }
  }

  private static func isTerminalColour(_ code: Bytes) -> Bool {
    code.first == UInt8(ascii: "[") && code.dropFirst().allSatisfy { $0.isDigit || $0 == UInt8(ascii: ";") }
  }

  /// Removes the bytes up to a closing character from `rest`, if `apply` knows them as markup.
  private mutating func take(
    upTo closer: Unicode.Scalar, from rest: inout Bytes, _ apply: (inout CueText, Bytes) -> Bool
  ) -> Bool {
    let stop = rest.prefix(Self.maxTagBytes).firstIndex { $0 == UInt8(ascii: closer) || $0 == UInt8(ascii: "<") }
    guard let stop, rest[stop] == UInt8(ascii: closer), apply(&self, rest[..<stop]) else { return false }
    rest = rest[(stop + 1)...]
    return true
  }

  private mutating func apply(tag content: Bytes) -> Bool {
    var rest = content.trimmed
    var time = rest
    if CueTime.take(from: &time) != nil, time.isEmpty { return true }
    let isClosing = rest.skip("/")
    rest.take(while: \.isSpace)
    let name = rest.take(while: \.isLetter).lowercased
    let isEmptyElement = rest.trimmed.elementsEqual("/".utf8)
    let hasClass = rest.first == UInt8(ascii: ".") && rest.dropFirst().first?.isSpace == false
    let hasAnnotation = rest.first == 0x20 && (name == "v" || name == "lang" || rest.contains(UInt8(ascii: "=")))
    guard rest.isEmpty || isEmptyElement || hasClass || hasAnnotation else { return false }
    if let tag = Tag(rawValue: name) ?? Self.aliases[name] {
      set(tag, isOn: !isClosing && !isEmptyElement)
    } else if name == "br" {
      breakLine()
    } else {
      return Self.ignoredTags.contains(name)
    }
    return true
  }

  /// `{\an8}` comes from ASS, `{y:i}` from MicroDVD, and `{i}` is another spelling of `<i>`.
  private mutating func apply(braces content: Bytes) -> Bool {
    var rest = content
    if rest.first == UInt8(ascii: "\\") {
      apply(overrides: content, style: [])
      return true
    }
    if rest.skip(anyOf: ["y:", "c:$"]) { return !rest.contains(0x20) }
    let isClosing = rest.skip("/")
    guard rest.count == 1, let tag = Tag(rawValue: rest.lowercased) else { return false }
    set(tag, isOn: !isClosing)
    return true
  }

  /// Numeric references and quotes are resolved, since not every player knows them.
  private mutating func apply(reference content: Bytes) -> Bool {
    var rest = content
    if rest.skip("#") {
      let radix = rest.skip("x") ? 16 : 10
      guard let scalar = UInt32(rest.text, radix: radix).flatMap(Unicode.Scalar.init) else { return false }
      for byte in String(scalar).utf8 { append(scalar == "\n" ? 0x20 : byte) }
    } else if rest.count < 2 || !rest.allSatisfy({ $0.isLetter || $0.isDigit }) {
      return false
    } else {
      append(verbatim: (Self.quotes[rest.text] ?? "&\(rest.text);").utf8)
    }
    return true
  }
}
