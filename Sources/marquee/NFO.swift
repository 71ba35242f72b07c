// The XML that Jellyfin and Kodi keep beside a film (https://kodi.wiki/view/NFO_files), read by expat. None has a
// document type, so one that does is refused: without it there are no entities to expand or to fetch.

import Base
import CExpat

struct NFO {
  static let maxBytes = 1 << 20
  /// As many genres or people as the catalogue takes.
  private static let maxNames = 100

  /// By the path below the root element, such as `actor/name`.
  private var texts: [String: [String]] = [:]

  init() {}

  /// Release notes and bare links have the same ending; they say nothing here.
  init(_ bytes: [UInt8]) throws(CommandFailure) {
    guard bytes.first(where: { (0x21..<0x7F).contains($0) }) == UInt8(ascii: "<") else { return }
    texts = try XMLReader().read(bytes)
  }

  /// The first at a path, on one line.
  func line(_ path: String) -> String? { lines(path).first }

  private func lines(_ path: String) -> [String] {
    texts[path, default: []].map(\.singleLine).filter { !$0.isEmpty }
  }

  var synopsis: String? {
    let lines = (texts["plot"] ?? texts["outline"])?.first?.split(whereSeparator: \.isNewline) ?? []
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

private final class XMLReader {
  /// Deeper elements are passed over.
  private static let maxDepth = 3

  private var path: [String] = []
  private var text: [UInt8] = []
  private var texts: [String: [String]] = [:]
  private var isWhole = false
  private var stop = {}

  private static func of(_ data: UnsafeMutableRawPointer?) -> XMLReader? {
    unsafe data.map { unsafe Unmanaged<XMLReader>.fromOpaque($0).takeUnretainedValue() }
  }

  func read(_ bytes: [UInt8]) throws(CommandFailure) -> [String: [String]] {
    guard let parser = unsafe XML_ParserCreate(nil) else { throw CommandFailure("there is no memory to read it") }
    defer { unsafe XML_ParserFree(parser) }
    stop = { _ = unsafe XML_StopParser(parser, 0) }
    unsafe XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    unsafe XML_SetStartDoctypeDeclHandler(parser) { data, _, _, _, _ in unsafe XMLReader.of(data)?.stop() }
    unsafe XML_SetStartElementHandler(parser) { data, name, _ in
      unsafe XMLReader.of(data)?.begin(name.map { unsafe String(cString: $0) } ?? "")
    }
    unsafe XML_SetEndElementHandler(parser) { data, _ in unsafe XMLReader.of(data)?.end() }
    unsafe XML_SetCharacterDataHandler(parser) { data, start, count in
      unsafe XMLReader.of(data)?.text.append(contentsOf: UnsafeRawBufferPointer(start: start, count: Int(count)))
    }
    _ = unsafe XML_Parse(parser, bytes.map { CChar(truncatingIfNeeded: $0) }, Int32(clamping: bytes.count), 1)
    // Kodi allows a link, or a second episode, behind the root element.
    if isWhole { return texts }
    let code = unsafe XML_GetErrorCode(parser)
    if code == XML_ERROR_ABORTED { throw CommandFailure("an NFO file has no DOCTYPE: remove it") }
    let line = unsafe XML_GetCurrentLineNumber(parser)
    throw CommandFailure("line \(line): \(unsafe String(cString: XML_ErrorString(code)))")
  }

  private func begin(_ name: String) {
    path.append(String(name.prefix(32)))
    text = []
  }

  private func end() {
    if path.count <= Self.maxDepth, !text.isEmpty {
      texts[path.dropFirst().joined(separator: "/"), default: []].append(String(decoding: text, as: UTF8.self))
    }
    text = []
    _ = path.popLast()
    isWhole = path.isEmpty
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
