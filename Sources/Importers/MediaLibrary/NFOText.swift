// Turns an NFO file into well-formed UTF-8. Library managers and editors write XML that a strict parser refuses: other
// encodings, a bare `&`, HTML entities and markup, control characters, or text before the declaration.

import Text

struct NFOText {
  /// The root elements of Jellyfin and Kodi.
  static let roots = ["movie", "tvshow", "episodedetails", "musicvideo"]
  private static let inlineTags = ["b": "", "i": "", "u": "", "em": "", "strong": "", "p": "\n", "br": "\n"]
  private static let xmlEntities = wordSet("amp lt gt quot apos")
  private static let htmlEntities: [String: Int] = {
    let latin1 = """
      nbsp iexcl cent pound curren yen brvbar sect uml copy ordf laquo not shy reg macr deg plusmn sup2 sup3 acute micro
      para middot cedil sup1 ordm raquo frac14 frac12 frac34 iquest Agrave Aacute Acirc Atilde Auml Aring AElig Ccedil
      Egrave Eacute Ecirc Euml Igrave Iacute Icirc Iuml ETH Ntilde Ograve Oacute Ocirc Otilde Ouml times Oslash Ugrave
      Uacute Ucirc Uuml Yacute THORN szlig agrave aacute acirc atilde auml aring aelig ccedil egrave eacute ecirc euml
      igrave iacute icirc iuml eth ntilde ograve oacute ocirc otilde ouml divide oslash ugrave uacute ucirc uuml yacute
      thorn yuml
      """
    var codes = [
      "OElig": 0x152, "oelig": 0x153, "ndash": 0x2013, "mdash": 0x2014, "lsquo": 0x2018, "rsquo": 0x2019,
      "ldquo": 0x201C, "rdquo": 0x201D, "bdquo": 0x201E, "bull": 0x2022, "hellip": 0x2026, "euro": 0x20AC,
      "trade": 0x2122,
    ]
    for (at, name) in latin1.split(whereSeparator: \.isWhitespace).enumerated() { codes[String(name)] = 0xA0 + at }
    return codes
  }()

  private(set) var xml: [UInt8] = []
  /// The encoding, if the file does not say it truthfully.
  let guessedEncoding: String?

  /// Nil for release notes and bare links, which have the same extension.
  init?(_ bytes: [UInt8], encoding: String?) throws(TextFailure) {
    // Without the zero bytes of UTF-16, markup reads the same in every encoding.
    let ascii = bytes.filter { (0x09..<0x7F).contains($0) }.drop { $0 <= 0x20 }
    let isXML = ascii.starts(with: "<?xml".utf8)
    // An empty file is what a crash leaves of one, so it is passed on and found to be broken.
    guard ascii.isEmpty || isXML || Self.rootStart(ascii) != nil || Self.startsWithElement(ascii) else { return nil }
    let decoded = try DecodedText(bytes, encoding: DecodedText.encoding(encoding, unlessUTF8: bytes))
    guessedEncoding = decoded.isGuessed ? decoded.encoding : nil
    var rest = Array(decoded.text.utf8)[...]
    // Line breaks are kept, so that an error names the right line.
    let start = ascii.first == UInt8(ascii: "<") ? rest.firstIndex(of: UInt8(ascii: "<")) : Self.rootStart(rest)
    xml = rest[..<(start ?? 0)].filter { $0 == 0x0A }
    rest = rest[(start ?? 0)...]
    while !rest.isEmpty { repair(&rest) }
  }

  private static func rootStart(_ bytes: ArraySlice<UInt8>) -> Int? {
    bytes.indices.first { at in
      bytes[at] == UInt8(ascii: "<") && roots.contains(name(bytes[(at + 1)...]).lowercased())
    }
  }

  private static func startsWithElement(_ bytes: ArraySlice<UInt8>) -> Bool {
    let isCutOff = !bytes.contains(UInt8(ascii: ">"))
    return bytes.first == UInt8(ascii: "<") && !name(bytes.dropFirst()).isEmpty
      && (isCutOff || bytes.contains("</".utf8))
  }

  /// The leading ASCII letters and digits; longer names are cut off.
  private static func name(_ bytes: ArraySlice<UInt8>) -> String {
    let name = bytes.prefix(16).prefix { (0x61...0x7A).contains($0 | 0x20) || (0x30...0x39).contains($0) }
    return String(decoding: name, as: UTF8.self)
  }

  // MARK: Markup

  /// Moves the next byte or construct to `xml`.
  private mutating func repair(_ rest: inout ArraySlice<UInt8>) {
    if rest.first == UInt8(ascii: "&") { return repairReference(&rest) }
    guard rest.first == UInt8(ascii: "<") else { return append(rest.removeFirst()) }
    if rest.starts(with: "<![CDATA[".utf8) {
      for byte in Self.take(&rest, through: "]]>") { append(byte) }
    } else if rest.starts(with: "<!--".utf8) {
      xml += Self.take(&rest, through: "-->").filter { $0 == 0x0A }
    } else if rest.starts(with: "<?".utf8) {
      xml += Self.take(&rest, through: ">").filter { $0 == 0x0A }
    } else {
      repairTag(&rest)
    }
  }

  private mutating func append(_ byte: UInt8) { xml.append(byte < 0x20 && byte != 0x0A && byte != 0x0D ? 0x20 : byte) }

  private static func take(_ rest: inout ArraySlice<UInt8>, through end: String) -> ArraySlice<UInt8> {
    let taken = rest[..<(rest.firstRange(of: end.utf8)?.upperBound ?? rest.endIndex)]
    rest = rest[taken.endIndex...]
    return taken
  }

  private mutating func repairTag(_ rest: inout ArraySlice<UInt8>) {
    rest.removeFirst()
    let tag = rest.first == UInt8(ascii: "/") ? rest.dropFirst() : rest
    let name = Self.name(tag)
    let ending = tag.dropFirst(name.utf8.count)
    if let text = Self.inlineTags[name.lowercased()],
      [">", "/>", " />"].contains(where: { ending.starts(with: $0.utf8) })
    {
      xml += text.utf8
      _ = Self.take(&rest, through: ">")
    } else {
      let isMarkup = name.first?.isLetter ?? (tag.first == UInt8(ascii: "!") || tag.first == UInt8(ascii: "_"))
      xml += (isMarkup || (tag.first ?? 0) >= 0x80 ? "<" : "&lt;").utf8
    }
  }

  private mutating func repairReference(_ rest: inout ArraySlice<UInt8>) {
    rest.removeFirst()
    let isNumeric = rest.first == UInt8(ascii: "#")
    let name = Self.name(rest.dropFirst(isNumeric ? 1 : 0))
    let after = rest.dropFirst(name.utf8.count + (isNumeric ? 1 : 0))
    var code = Self.htmlEntities[name]
    if isNumeric { code = name.lowercased().hasPrefix("x") ? Int(name.dropFirst(), radix: 16) : Int(name) }
    if after.first != UInt8(ascii: ";") {
      xml += "&amp;".utf8
    } else if let code {
      let isAllowed =
        code == 0x0A || (code >= 0x20 && code & 0xFFFE != 0xFFFE && Unicode.Scalar(UInt32(clamping: code)) != nil)
      xml += (isAllowed ? "&#\(code);" : " ").utf8
      rest = after.dropFirst()
    } else {
      xml += (!isNumeric && Self.xmlEntities.contains(name) ? "&" : "&amp;").utf8
    }
  }
}
