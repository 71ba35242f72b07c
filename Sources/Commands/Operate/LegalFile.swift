// One Markdown file with all legal pages. Each starts at a heading of the first level. A published version cannot be
// deleted, so a file that looks wrong is refused.

import Branding
import LocalSystem
import Text

struct LegalFile {
  struct Part {
    let page: LegalPage
    let heading: String
    let markdown: String
  }

  private static let pages: [LegalPage] = [.terms, .privacy, .contact]
  /// Words by which a heading names its page, in English and German.
  private static let words: [LegalPage: [String]] = [
    .terms: ["terms", "bedingungen", "agb"], .privacy: ["privacy", "datenschutz"],
    .contact: ["contact", "kontakt", "impressum", "imprint"],
  ]
  private static let maxBytes = 4 << 20
  private static let rule =
    "It must have the terms, the privacy policy and the contact page, in that order, each under one line that starts"
    + " with \"# \". Use \"## \" for other headings."

  let parts: [Part]
  let warnings: [String]

  init(path: String, encoding: String?) throws {
    let decoded = try Files.decodedText(path, encoding: encoding, maxBytes: Self.maxBytes)
    do { parts = try Self.parts(of: decoded.text) } catch { throw CommandFailure("\(path) \(error). \(Self.rule)") }
    warnings = decoded.guessNote.map { ["warning: \($0)"] } ?? []
  }

  static func parts(of text: String) throws(CommandFailure) -> [Part] {
    let lines = text.split(omittingEmptySubsequences: false) { ["\n", "\r\n", "\r"].contains($0) }
    let starts = headings(in: lines)
    guard starts.count == pages.count else {
      let places = starts.prefix(10).map { String($0 + 1) }.joined(separator: ", ")
      throw CommandFailure(starts.isEmpty ? "has no main heading" : "has its main headings in line \(places)")
    }
    guard isBlank(lines[..<starts[0]]) else { throw CommandFailure("has text before its first heading") }
    var parts: [Part] = []
    for (page, (start, end)) in zip(pages, zip(starts, starts.dropFirst() + [lines.count])) {
      let heading = String(lines[start].dropFirst(2).prefix(60))
      let named = pages.filter { words[$0, default: []].contains { heading.lowercased().contains($0) } }
      guard named.isEmpty || named.contains(page) else {
        throw CommandFailure("has \"\(heading)\" in the place of the page \(page.rawValue)")
      }
      guard !isBlank(lines[start + 1..<end]) else { throw CommandFailure("has no text under \"\(heading)\"") }
      parts.append(Part(page: page, heading: heading, markdown: lines[start..<end].joined(separator: "\n")))
    }
    return parts
  }

  /// Those in a block of code do not count.
  private static func headings(in lines: [Substring]) -> [Int] {
    var isInCode = false
    return lines.indices.filter { index in
      if lines[index].hasPrefix("```") || lines[index].hasPrefix("~~~") { isInCode.toggle() }
      return !isInCode && lines[index].hasPrefix("# ")
    }
  }

  private static func isBlank(_ lines: ArraySlice<Substring>) -> Bool { lines.joined().allSatisfy(\.isWhitespace) }
}
