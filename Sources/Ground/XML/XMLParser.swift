// The wrapper around expat. A document type is refused: without one there are no entities to expand or to fetch.

import CExpat

public typealias XMLAttribute = (name: String, value: String)

/// Receives a document's parts in order. Names keep their namespace prefix.
public protocol XMLHandler: AnyObject {
  /// - Returns: false to refuse the document.
  func start(_ name: String, attributes: [XMLAttribute]) -> Bool
  /// A run of text may come in several pieces.
  func append(_ text: String)
  func end(_ name: String)
}

@safe public final class XMLParser {
  public enum Failure: Error {
    /// The document has a DOCTYPE, or the handler refused it.
    case refused
    case malformed(line: UInt, reason: String)
  }

  private let parser: XML_Parser
  private let handler: any XMLHandler

  public init(handler: any XMLHandler) {
    guard let parser = unsafe XML_ParserCreate(nil) else { preconditionFailure("out of memory while parsing XML") }
    unsafe self.parser = parser
    self.handler = handler
    unsafe XML_SetUserData(parser, Unmanaged.passUnretained(self).toOpaque())
    unsafe XML_SetStartDoctypeDeclHandler(parser) { context, _, _, _, _ in unsafe XMLParser.from(context)?.stop() }
    unsafe XML_SetStartElementHandler(parser) { context, name, words in
      guard let owner = unsafe XMLParser.from(context), let name = unsafe name else { return }
      var attributes: [XMLAttribute] = []
      while let key = unsafe words?[2 * attributes.count], let value = unsafe words?[2 * attributes.count + 1] {
        unsafe attributes.append((String(cString: key), String(cString: value)))
      }
      if !owner.handler.start(unsafe String(cString: name), attributes: attributes) { owner.stop() }
    }
    unsafe XML_SetEndElementHandler(parser) { context, name in
      if let name = unsafe name { unsafe XMLParser.from(context)?.handler.end(String(cString: name)) }
    }
    unsafe XML_SetCharacterDataHandler(parser) { context, start, count in
      let text = unsafe String(decoding: UnsafeRawBufferPointer(start: start, count: Int(count)), as: UTF8.self)
      unsafe XMLParser.from(context)?.handler.append(text)
    }
  }

  deinit { unsafe XML_ParserFree(parser) }

  /// Parses the document's next bytes.
  public func parse(_ bytes: ArraySlice<UInt8>, isLast: Bool) throws(Failure) {
    let status = unsafe bytes.withUnsafeBytes { buffer in
      let start = unsafe buffer.baseAddress?.assumingMemoryBound(to: CChar.self)
      return unsafe XML_Parse(parser, start, Int32(clamping: buffer.count), isLast ? 1 : 0)
    }
    if status == XML_STATUS_OK { return }
    let code = unsafe XML_GetErrorCode(parser)
    if code == XML_ERROR_ABORTED { throw .refused }
    throw unsafe .malformed(line: cexpat_line_number(parser), reason: String(cString: XML_ErrorString(code)))
  }

  private func stop() { _ = unsafe XML_StopParser(parser, 0) }

  private static func from(_ context: UnsafeMutableRawPointer?) -> XMLParser? {
    unsafe context.map { unsafe Unmanaged<XMLParser>.fromOpaque($0).takeUnretainedValue() }
  }
}
