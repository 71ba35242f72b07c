// The XML that Jellyfin and Kodi keep beside a film (https://kodi.wiki/view/NFO_files).

import Base
import XML

struct NFO {
  static let maxBytes = 1 << 20
  /// As many genres or people as the catalogue takes.
  private static let maxNames = 100

  private var root: XMLElement?

  init() {}

  /// Release notes and bare links have the same ending; they say nothing here.
  init(_ bytes: [UInt8]) throws(CommandFailure) {
    guard bytes.first(where: { (0x21..<0x7F).contains($0) }) == UInt8(ascii: "<") else { return }
    do { root = try XMLElement.root(of: bytes) } catch { throw CommandFailure("\(error)") }
  }

  /// - Parameter path: below the root element, such as `actor/name`.
  private func texts(_ path: String) -> [String] { root?.all(path).map(\.text).filter { !$0.isEmpty } ?? [] }

  /// The first at a path, on one line.
  func line(_ path: String) -> String? { lines(path).first }

  private func lines(_ path: String) -> [String] {
    texts(path).map(\.singleLine).filter { !$0.isEmpty }
  }

  var synopsis: String? {
    let lines = (texts("plot") + texts("outline")).first?.split(whereSeparator: \.isNewline) ?? []
    let text = lines.map(\.singleLine).filter { !$0.isEmpty }.joined(separator: "\n")
    return text.isEmpty ? nil : text
  }

  /// As the catalogue takes them; what the file does not say comes from `name`.
  func members(or name: LibraryName) -> [JSON.Member] {
    let year = ["year", "premiered"].compactMap { line($0).flatMap { Int64($0.prefix(4)) } }.first { $0 >= 1800 }
    // `Rated R for violence`, `US:R / US:Rated R`.
    let rating = line("mpaa")?.split(separator: "/").first?.replacing(/^.*:|Rated | for .*/, with: "").singleLine
    let genres = lines("genre").flatMap { $0.split(separator: " / ").map(String.init) }
    return JSON.members([
      "title": .string(line("title") ?? name.title), "release_year": (year ?? name.year).map(JSON.integer),
      "maturity_rating": rating.flatMap { $0.isEmpty ? nil : .string($0) }, "synopsis": synopsis.map(JSON.string),
      "genres": Self.list(genres), "cast": Self.list(lines("actor/name")),
    ])
  }

  private static func list(_ names: [String]) -> JSON? {
    names.isEmpty ? nil : .array(names.prefix(maxNames).map(JSON.string))
  }
}

extension JSON {
  /// Those that have a value.
  static func members(_ pairs: KeyValuePairs<String, JSON?>) -> [Member] {
    pairs.compactMap { name, value in value.map { Member(name, $0) } }
  }
}

extension StringProtocol {
  /// Its words with a space between, and no control character: fit for the catalogue and for a terminal.
  var singleLine: String {
    String(self).unicodeScalars.split { $0.properties.isWhitespace || $0.properties.generalCategory == .control }
      .map { String($0) }.joined(separator: " ")
  }
}
