// Parses a TTML file. A paragraph that is not valid XML, such as one with a bare ampersand, is left out.

import XML

struct TTMLDocument {
  let root: XMLElement
  let skipped: SkippedCues

  init(_ text: String) throws(SubtitleFailure) {
    // The text is UTF-8 by now, whatever its declaration says.
    var bytes = Bytes(text.utf8).trimmed
    if bytes.skip("<?xml") { bytes = bytes.drop { $0 != UInt8(ascii: ">") }.dropFirst() }
    var skipped = SkippedCues()
    if let whole = try? XMLElement.root(of: Array(bytes)) {
      root = whole
    } else {
      let rest = Self.removingInvalidParagraphs(bytes, &skipped)
      do { root = try XMLElement.root(of: rest) } catch { throw SubtitleFailure("the file is not valid XML: \(error)") }
    }
    self.skipped = skipped
  }

  private static func removingInvalidParagraphs(_ bytes: Bytes, _ skipped: inout SkippedCues) -> [UInt8] {
    var kept: [UInt8] = []
    var paragraphStart: Int?
    var line = 1
    for index in bytes.indices {
      var rest = bytes[index...]
      if rest.skip("<"), rest.skip(anyOf: ["p", "tt:p"]), rest.first?.isLetter == false { paragraphStart = kept.count }
      kept.append(bytes[index])
      if bytes[index] == 0x0A { line += 1 }
      guard bytes[index] == UInt8(ascii: ">"), let start = paragraphStart,
        ["</p>", "</tt:p>"].contains(where: { kept.suffix($0.utf8.count).elementsEqual($0.utf8) })
      else { continue }
      paragraphStart = nil
      let paragraph = Array(kept[start...])
      guard (try? XMLElement.root(of: paragraph)) == nil else { continue }
      // Later errors keep their line numbers.
      kept.replaceSubrange(start..., with: paragraph.filter { $0 == 0x0A })
      skipped.add(SubtitleFailure("the file is not valid XML: line \(line) ends a malformed paragraph"))
    }
    return kept
  }
}
