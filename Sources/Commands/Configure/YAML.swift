// A small strict reader of YAML over libyaml: mappings, sequences and scalars, each with its line. What configuration
// files do not need is refused by name: anchors, aliases, tags, several documents, repeated keys. The parser's events
// are C structures with unions, so this is the one file of the command line that touches unsafe memory for them.

import CYAML

/// A value of the file and the line it stands on, counted from 1.
struct YAMLNode: Equatable {
  indirect enum Content: Equatable {
    /// A scalar's text. `isPlain`: written without quotes, so `yes` and `12` may mean more than their letters.
    case scalar(String, isPlain: Bool)
    case sequence([YAMLNode])
    case mapping([YAMLEntry])
  }
  var line: Int
  var content: Content

  /// Whether nothing at all is written.
  var isEmpty: Bool { content == .scalar("", isPlain: true) }
}

/// A key of a mapping with its line and value.
struct YAMLEntry: Equatable {
  var key: String
  var line: Int
  var value: YAMLNode
}

/// Why a file is no configuration: the line, and what is wrong there.
struct YAMLFailure: Error, Equatable {
  var line: Int
  var message: String
}

/// Reads one document.
struct YAMLReader {
  static let maxDepth = 8
  private static let maxEvents = 10_000
  private static let curlyQuotes = "“”„‘’‚«»"

  private enum Event {
    case scalar(String, isPlain: Bool)
    case sequenceStart, sequenceEnd, mappingStart, mappingEnd
    case documentStart, documentEnd, streamEnd, other
  }

  private var events: [(event: Event, line: Int)] = []
  private var at = 0

  /// - Returns: nil for an empty file.
  /// - Throws: a failure with its line.
  static func read(_ text: String) throws(YAMLFailure) -> YAMLNode? {
    let bytes = Array(text.utf8)
    // libyaml compares each directive with all earlier ones before it reports any event.
    guard bytes.count(where: { $0 == UInt8(ascii: "%") }) <= maxEvents else {
      throw YAMLFailure(line: 1, message: "more than \(maxEvents) directives or other percent signs")
    }
    var reader = YAMLReader()
    reader.events = try scan(bytes)
    var node: YAMLNode?
    var documents = 0
    while reader.at < reader.events.count {
      let (event, line) = reader.events[reader.at]
      switch event {
      case .documentStart:
        documents += 1
        guard documents == 1 else { throw YAMLFailure(line: line, message: "only one YAML document is allowed") }
        reader.at += 1
        node = try reader.node()
      default:
        reader.at += 1
      }
    }
    return node?.isEmpty == true ? nil : node
  }

  private mutating func node() throws(YAMLFailure) -> YAMLNode {
    guard at < events.count else { throw YAMLFailure(line: 1, message: "the file ends too early") }
    let (event, line) = events[at]
    at += 1
    switch event {
    case .scalar(let text, let isPlain):
      // Word processors replace quotes, and YAML would keep these as part of the value.
      if isPlain, let first = text.first, Self.curlyQuotes.contains(first) {
        throw YAMLFailure(line: line, message: "YAML does not take \(first) as a quote; put the value in straight ones")
      }
      return YAMLNode(line: line, content: .scalar(text, isPlain: isPlain))
    case .sequenceStart:
      var items: [YAMLNode] = []
      while at < events.count {
        if case .sequenceEnd = events[at].event { break }
        items.append(try node())
      }
      at += 1
      return YAMLNode(line: line, content: .sequence(items))
    case .mappingStart:
      return YAMLNode(line: line, content: .mapping(try entries()))
    default:
      throw YAMLFailure(line: line, message: "a value is missing")
    }
  }

  private mutating func entries() throws(YAMLFailure) -> [YAMLEntry] {
    var entries: [YAMLEntry] = []
    var lines: [String: Int] = [:]
    while at < events.count {
      if case .mappingEnd = events[at].event { break }
      let keyNode = try node()
      guard case .scalar(let key, _) = keyNode.content else {
        throw YAMLFailure(line: keyNode.line, message: "a key must be a string")
      }
      if let first = lines.updateValue(keyNode.line, forKey: key) {
        throw YAMLFailure(line: keyNode.line, message: "\(key.prefix(100)) is already set on line \(first)")
      }
      entries.append(YAMLEntry(key: key, line: keyNode.line, value: try node()))
    }
    at += 1
    return entries
  }

  /// Every event of the stream, copied out of libyaml's memory. The limits apply here, because libyaml's time grows
  /// with the square of the depth.
  private static func scan(_ bytes: [UInt8]) throws(YAMLFailure) -> [(event: Event, line: Int)] {
    var parser = unsafe yaml_parser_t()
    guard unsafe yaml_parser_initialize(&parser) == 1 else {
      throw YAMLFailure(line: 1, message: "out of memory")
    }
    defer { unsafe yaml_parser_delete(&parser) }
    let result: Result<[(event: Event, line: Int)], YAMLFailure> = unsafe bytes.withUnsafeBufferPointer { buffer in
      unsafe yaml_parser_set_input_string(&parser, buffer.baseAddress, buffer.count)
      do throws(YAMLFailure) { return .success(try unsafe events(of: &parser, in: bytes)) } catch {
        return .failure(error)
      }
    }
    return try result.get()
  }

  private static func events(
    of parser: inout yaml_parser_t, in bytes: [UInt8]
  ) throws(YAMLFailure) -> [(event: Event, line: Int)] {
    var events: [(event: Event, line: Int)] = []
    var depth = 0
    while true {
      var event = unsafe yaml_event_t()
      guard unsafe yaml_parser_parse(&parser, &event) == 1 else { throw unsafe failure(of: parser, in: bytes) }
      defer { unsafe yaml_event_delete(&event) }
      let line = unsafe Int(event.start_mark.line) + 1
      let read = try unsafe translate(event, line: line)
      events.append((read, line))
      switch read {
      case .streamEnd: return events
      case .sequenceStart, .mappingStart: depth += 1
      case .sequenceEnd, .mappingEnd: depth -= 1
      default: break
      }
      guard depth <= maxDepth else { throw YAMLFailure(line: line, message: "nested deeper than \(maxDepth)") }
      guard events.count <= maxEvents else {
        throw YAMLFailure(line: line, message: "more than the limit of \(maxEvents) keys and values")
      }
    }
  }

  private static func failure(of parser: yaml_parser_t, in bytes: [UInt8]) -> YAMLFailure {
    let problem = unsafe parser.problem.map { unsafe String(cString: $0) } ?? "invalid YAML"
    let lines = bytes.split(separator: 0x0A, omittingEmptySubsequences: false)
    // An invalid character has an offset, but no line.
    let offset = unsafe parser.problem_offset
    let index =
      unsafe parser.error == YAML_READER_ERROR ? lines.count { $0.endIndex < offset } : parser.problem_mark.line
    let line = index < lines.count ? lines[index] : []
    if line.drop(while: { $0 == 0x20 }).first == 0x09 {
      return YAMLFailure(line: index + 1, message: "YAML does not allow tabs here; indent with spaces")
    }
    if line.starts(with: "```".utf8) {
      return YAMLFailure(line: index + 1, message: "remove the Markdown code fence (```)")
    }
    // The parser notices it only at the next key.
    if let pasted = lines.prefix(index + 1).lastIndex(where: { $0.contains(Array(":\u{A0}".utf8)) }) {
      return YAMLFailure(line: pasted + 1, message: "a no-break space follows the colon; type a normal one")
    }
    return YAMLFailure(line: index + 1, message: problem)
  }

  private static func translate(_ event: yaml_event_t, line: Int) throws(YAMLFailure) -> Event {
    switch unsafe event.type {
    case YAML_SCALAR_EVENT:
      let scalar = unsafe event.data.scalar
      guard unsafe scalar.anchor == nil else { throw YAMLFailure(line: line, message: "anchors (&) are not supported") }
      guard unsafe scalar.tag == nil else { throw YAMLFailure(line: line, message: "tags (!) are not supported") }
      let text = unsafe UnsafeBufferPointer(start: scalar.value, count: scalar.length)
      let isPlain = unsafe scalar.style == YAML_PLAIN_SCALAR_STYLE
      return .scalar(unsafe String(decoding: text, as: UTF8.self), isPlain: isPlain)
    case YAML_ALIAS_EVENT:
      throw YAMLFailure(line: line, message: "aliases (*) are not supported")
    case YAML_SEQUENCE_START_EVENT: return .sequenceStart
    case YAML_SEQUENCE_END_EVENT: return .sequenceEnd
    case YAML_MAPPING_START_EVENT: return .mappingStart
    case YAML_MAPPING_END_EVENT: return .mappingEnd
    case YAML_DOCUMENT_START_EVENT: return .documentStart
    case YAML_DOCUMENT_END_EVENT: return .documentEnd
    case YAML_STREAM_END_EVENT: return .streamEnd
    default: return .other
    }
  }
}
