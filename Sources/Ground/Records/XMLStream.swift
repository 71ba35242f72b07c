// XML as a stream of tags, parsed by expat. A sheet is too large for the tree that the XML module builds.

import CExpat

enum XMLEvent {
  /// Names have no namespace prefix.
  case start(String, attributes: [String: String])
  /// `text` is what followed the previous tag.
  case end(String, text: String)
}

@safe final class XMLStream {
  private static let maxDepth = 64

  private let parser: XML_Parser?
  private var events: [XMLEvent] = []
  private var text: [UInt8] = []
  private var depth = 0
  private var isRefused = false

  private init() {
    unsafe parser = XML_ParserCreate(nil)
    unsafe XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    unsafe XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in unsafe XMLStream.from(context)?.refuse() }
    unsafe XML_SetStartElementHandler(parser) { context, name, words in
      var attributes: [String: String] = [:]
      var index = 0
      while let key = unsafe words?[index], let value = unsafe words?[index + 1] {
        unsafe attributes[XMLStream.localName(key)] = String(cString: value)
        index += 2
      }
      unsafe XMLStream.from(context)?.start(XMLStream.localName(name), attributes)
    }
    unsafe XML_SetEndElementHandler(parser) { context, name in
      unsafe XMLStream.from(context)?.end(XMLStream.localName(name))
    }
    unsafe XML_SetCharacterDataHandler(parser) { context, start, count in
      unsafe XMLStream.from(context)?.text += UnsafeRawBufferPointer(start: start, count: Int(count))
    }
  }

  deinit { unsafe XML_ParserFree(parser) }

  /// - Parameter each: returns whether to go on.
  static func read(_ part: String, of archive: ZipArchive, each: (XMLEvent) throws -> Bool) throws {
    let stream = XMLStream()
    var bytesSinceTag = 0
    try archive.read(part) { bytes in
      let events = try stream.parse(bytes, of: part)
      bytesSinceTag = events.isEmpty ? bytesSinceTag + bytes.count : 0
      guard bytesSinceTag <= Limits.rowBytes else {
        throw RecordFailure("A cell or tag is longer than the limit of \(Limits.text(Limits.rowBytes)).")
      }
      return try events.allSatisfy(each)
    }
  }

  private func parse(_ bytes: ArraySlice<UInt8>, of part: String) throws(RecordFailure) -> [XMLEvent] {
    events = []
    let status = unsafe bytes.withUnsafeBytes { buffer in
      let start = unsafe buffer.baseAddress?.assumingMemoryBound(to: CChar.self)
      return unsafe XML_Parse(parser, start, Int32(buffer.count), buffer.isEmpty ? 1 : 0)
    }
    if status == XML_STATUS_OK { return events }
    let reason =
      isRefused
      ? "a DOCTYPE, or elements nested deeper than \(Self.maxDepth)"
      : unsafe String(cString: XML_ErrorString(XML_GetErrorCode(parser)))
    throw ZipArchive.damaged("\(part.shortened): \(reason)")
  }

  private func start(_ name: String, _ attributes: [String: String]) {
    depth += 1
    if depth > Self.maxDepth { refuse() }
    text.removeAll(keepingCapacity: true)
    events.append(.start(name, attributes: attributes))
  }

  private func end(_ name: String) {
    depth -= 1
    events.append(.end(name, text: String(decoding: text, as: UTF8.self)))
    text.removeAll(keepingCapacity: true)
  }

  private func refuse() {
    isRefused = true
    _ = unsafe XML_StopParser(parser, 0)
  }

  private static func from(_ context: UnsafeMutableRawPointer?) -> XMLStream? {
    unsafe context.map { unsafe Unmanaged<XMLStream>.fromOpaque($0).takeUnretainedValue() }
  }

  private static func localName(_ name: UnsafePointer<CChar>?) -> String {
    let name = unsafe name.map { unsafe String(cString: $0) } ?? ""
    guard let colon = name.utf8.lastIndex(of: UInt8(ascii: ":")) else { return name }
    return String(name[name.utf8.index(after: colon)...])
  }
}
