// XML as a stream of tags. A sheet is too large for the tree that the XML module builds.

import XML

enum XMLEvent {
  /// Names have no namespace prefix.
  case start(String, attributes: [String: String])
  /// `text` is what followed the previous tag.
  case end(String, text: String)
}

final class XMLStream: XMLHandler {
  private static let maxDepth = 64

  private var events: [XMLEvent] = []
  private var text = ""
  private var depth = 0

  /// - Parameter each: returns whether to go on.
  static func read(_ part: String, of archive: ZipArchive, each: (XMLEvent) throws -> Bool) throws {
    let stream = XMLStream()
    let parser = XMLParser(handler: stream)
    var bytesSinceTag = 0
    try archive.read(part) { bytes in
      stream.events = []
      do throws(XMLParser.Failure) { try parser.parse(bytes, isLast: bytes.isEmpty) } catch {
        throw ZipArchive.damaged("\(part.shortened): \(reason(for: error))")
      }
      bytesSinceTag = stream.events.isEmpty ? bytesSinceTag + bytes.count : 0
      guard bytesSinceTag <= Limits.rowBytes else {
        throw RecordFailure("A cell or tag is longer than the limit of \(Limits.text(Limits.rowBytes)).")
      }
      return try stream.events.allSatisfy(each)
    }
  }

  func start(_ name: String, attributes: [XMLAttribute]) -> Bool {
    var byName: [String: String] = [:]
    for (name, value) in attributes { byName[Self.localName(name)] = value }
    events.append(.start(Self.localName(name), attributes: byName))
    text = ""
    depth += 1
    return depth <= Self.maxDepth
  }

  func append(_ text: String) { self.text += text }

  func end(_ name: String) {
    events.append(.end(Self.localName(name), text: text))
    text = ""
    depth -= 1
  }

  private static func reason(for failure: XMLParser.Failure) -> String {
    switch failure {
    case .refused: "a DOCTYPE, or elements nested deeper than \(maxDepth)"
    case .malformed(_, let reason): reason
    }
  }

  private static func localName(_ name: String) -> String {
    guard let colon = name.utf8.lastIndex(of: UInt8(ascii: ":")) else { return name }
    return String(name[name.utf8.index(after: colon)...])
  }
}
