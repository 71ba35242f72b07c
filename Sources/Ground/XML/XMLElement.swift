// XML as a tree, read by expat. A document type is refused: without one there are no entities to expand or to fetch.

import CExpat

public struct XMLElement: Equatable, Sendable {
  public struct Unreadable: Error, CustomStringConvertible {
    public let description: String
  }

  /// Without its namespace's prefix.
  public var name: String
  public var attributes: [String: String] = [:]
  /// What stands in it, outside its children.
  public var text = ""
  public var children: [XMLElement] = []
  /// How many UTF-8 bytes of its parent's `text` come before it.
  public var textOffset = 0

  /// The root element; what follows it is passed over, and so is what stands more than 16 deep.
  /// - Parameter bytes: the caller has bounded them.
  public static func root(of bytes: [UInt8]) throws(Unreadable) -> XMLElement { try Reader().read(bytes) }

  /// Those at a path below this one, such as `actor/name`, in the document's order.
  public func all(_ path: String) -> [XMLElement] {
    path.split(separator: "/").reduce([self]) { found, name in found.flatMap(\.children).filter { $0.name == name } }
  }
}

private final class Reader {
  private static let maxDepth = 16

  private var open: [XMLElement] = []
  private var depth = 0
  private var root: XMLElement?
  private var stop = {}

  private static func of(_ data: UnsafeMutableRawPointer?) -> Reader? {
    unsafe data.map { unsafe Unmanaged<Reader>.fromOpaque($0).takeUnretainedValue() }
  }

  func read(_ bytes: [UInt8]) throws(XMLElement.Unreadable) -> XMLElement {
    guard let parser = unsafe XML_ParserCreate(nil) else { throw .init(description: "out of memory while parsing XML") }
    defer { unsafe XML_ParserFree(parser) }
    stop = { _ = unsafe XML_StopParser(parser, 0) }
    unsafe XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    unsafe XML_SetStartDoctypeDeclHandler(parser) { data, _, _, _, _ in unsafe Reader.of(data)?.stop() }
    unsafe XML_SetStartElementHandler(parser) { data, name, attributes in
      var words: [String] = []
      while let word = unsafe attributes?[words.count] { words.append(unsafe String(cString: word)) }
      unsafe Reader.of(data)?.begin(name.map { unsafe String(cString: $0) } ?? "", attributes: words)
    }
    unsafe XML_SetEndElementHandler(parser) { data, _ in unsafe Reader.of(data)?.end() }
    unsafe XML_SetCharacterDataHandler(parser) { data, start, count in
      let text = unsafe String(decoding: UnsafeRawBufferPointer(start: start, count: Int(count)), as: UTF8.self)
      unsafe Reader.of(data)?.take(text)
    }
    _ = unsafe XML_Parse(parser, bytes.map { CChar(truncatingIfNeeded: $0) }, Int32(clamping: bytes.count), 1)
    if let root { return root }
    let code = unsafe XML_GetErrorCode(parser)
    if code == XML_ERROR_ABORTED { throw .init(description: "a DOCTYPE declaration is not allowed: remove it") }
    let line = unsafe cexpat_line_number(parser)
    throw .init(description: "line \(line): \(unsafe String(cString: XML_ErrorString(code)))")
  }

  /// - Parameter attributes: names and values in turns.
  private func begin(_ name: String, attributes: [String]) {
    depth += 1
    guard depth <= Self.maxDepth else { return }
    var element = XMLElement(name: String(name.split(separator: ":").last ?? ""))
    for at in stride(from: 1, to: attributes.count, by: 2) { element.attributes[attributes[at - 1]] = attributes[at] }
    element.textOffset = open.last?.text.utf8.count ?? 0
    open.append(element)
  }

  private func take(_ text: String) { if depth == open.count, depth > 0 { open[depth - 1].text += text } }

  private func end() {
    depth -= 1
    guard depth < open.count, let element = open.popLast() else { return }
    if open.isEmpty { root = element } else { open[open.count - 1].children.append(element) }
  }
}
