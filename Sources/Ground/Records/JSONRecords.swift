// JSON records in the layouts that exports have: one object a line, an array, an array inside an object, or indented
// objects one after another. This file only finds where each record ends; Base's parser reads it. Other layouts go to
// `JSONDocument`.

import Base

struct JSONRecords {
  private static let openBrace = UInt8(ascii: "{")
  private static let closeBrace = UInt8(ascii: "}")
  private static let openBracket = UInt8(ascii: "[")
  private static let closeBracket = UInt8(ascii: "]")
  private static let quote = UInt8(ascii: "\"")
  private static let comma = UInt8(ascii: ",")
  private static let maxRepairs = 32

  let stream: TextStream
  let layout: RecordLayout
  let warnings: Findings

  /// Whether the text is JSON, even if its first lines are damaged.
  static func recognizes(_ head: [UInt8]) -> Bool {
    let lines = firstLines(head).map { $0.lazy.filter { $0 > 0x20 }.prefix(2) }.map(Array.init)
    let starts = ["{", "{}", "[", "[]", "[{", "[["].map { Array($0.utf8) }
    return lines.first.map(starts.contains) == true || lines.contains([openBrace, quote])
  }

  /// - Returns: the format's name.
  func read(_ each: (Record) throws -> Void) throws -> String {
    let lines = Self.firstLines(stream.head)
    let isWrapped = try probe().startsWithWrapper()
    let isDocument = try !isWrapped && probe().startsWithDocument()
    let first = Array((lines.first ?? []).filter { $0 > 0x20 })
    let isIndented = !first.suffix(2).contains(Self.closeBrace) && lines.count > 1 && lines[1].first != Self.openBrace
    guard isWrapped || isDocument || first.first == Self.openBracket || (first.first == Self.openBrace && isIndented)
    else {
      try readLines(each)
      return "JSON Lines"
    }
    if isDocument, try nextToken() != nil { try readDocument(each) }
    while let byte = try nextToken() {
      if byte == Self.openBracket {
        try readArray(each)
      } else if byte == Self.openBrace, isWrapped {
        try readWrapper(each)
      } else {
        try readRecord(each)
      }
    }
    return "JSON"
  }

  /// Reads the start of the text again.
  private func probe() throws -> JSONRecords {
    JSONRecords(stream: try TextStream(stream.head), layout: layout, warnings: warnings)
  }

  private static func tooLong(_ limit: Int) -> String { "is longer than the limit of \(Limits.text(limit))." }

  private static func firstLines(_ head: [UInt8]) -> [ArraySlice<UInt8>] {
    Array(head.split(separator: 0x0A, maxSplits: Limits.headRows).filter { !isIgnored($0) }.prefix(5))
  }

  /// Blank lines, comments and Markdown's code fences.
  private static func isIgnored(_ line: ArraySlice<UInt8>) -> Bool {
    let text = line.drop { $0 <= 0x20 }
    return text.isEmpty || ["//", "#", "```"].contains { text.starts(with: $0.utf8) }
  }

  private func readLines(_ each: (Record) throws -> Void) throws {
    while let line = try stream.nextLine(maxBytes: layout.maxObjectBytes) {
      guard var bytes = line.bytes else {
        try each(Record(line: line.number, problem: "The line \(Self.tooLong(layout.maxObjectBytes))"))
        continue
      }
      // Files that were joined have a byte order mark each.
      if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { bytes.removeFirst(3) }
      while let last = bytes.last, last <= 0x20 || last == Self.comma { bytes.removeLast() }
      if !Self.isIgnored(bytes[...]) { try each(Self.record(bytes, line: line.number)) }
    }
  }

  private static func record(_ json: JSON, line: Int) -> Record {
    guard let members = json.members else { return Record(line: line, problem: "Expected a JSON object, in braces.") }
    guard members.count <= Limits.columns else {
      return Record(line: line, problem: "The object has more than the limit of \(Limits.columns) fields.")
    }
    return Record(line: line, names: members.map(\.key), cells: members.map { .value($0.value) })
  }

  private static func record(_ bytes: [UInt8], line: Int, repairsLeft: Int = maxRepairs) -> Record {
    do {
      var parsed = record(try JSON(parsing: bytes), line: line)
      parsed.hasExplicitNulls = repairsLeft == maxRepairs
      return parsed
    } catch {
      let faultLine = line + bytes.prefix(error.offset).count { $0 == 0x0A }
      let before = bytes.prefix(error.offset)
      let rest = bytes.dropFirst(error.offset)
      // Python writes a missing value of pandas as NaN.
      if rest.starts(with: "NaN".utf8), repairsLeft > 0 {
        return record(Array(before) + "null".utf8 + rest.dropFirst(3), line: line, repairsLeft: repairsLeft - 1)
      }
      let isAtEnd = rest.first == closeBrace || rest.first == closeBracket
      if isAtEnd, before.last(where: { $0 > 0x20 }) == comma {
        return Record(line: faultLine, problem: "Invalid JSON: remove the comma before the closing bracket.")
      }
      return Record(line: faultLine, problem: "Invalid JSON: \(error.reason.shortened).")
    }
  }

  private func readRecord(_ each: (Record) throws -> Void) throws {
    let line = stream.line
    try each(Self.record(try value(maxBytes: layout.maxObjectBytes), line: line))
  }

  private func readArray(_ each: (Record) throws -> Void) throws {
    stream.advance()
    while try hasMore(before: Self.closeBracket) { try readRecord(each) }
  }

  /// Whether the first object holds a list of records and is not one itself. The text may end anywhere inside it.
  private func startsWithWrapper() -> Bool {
    guard (try? nextToken()) == Self.openBrace else { return false }
    stream.advance()
    var names: [String] = []
    var hasList = false
    while (try? hasMore(before: Self.closeBrace)) == true, let name = try? memberName() {
      names.append(name)
      if (try? isList(name)) == true { hasList = true }
      guard (try? value()) != nil else { break }
    }
    return hasList && !names.contains("columns") && !layout.isHeader(names)
  }

  /// Whether the first object is one for `JSONDocument`, or may be one because a nested part goes beyond the text.
  private func startsWithDocument() throws -> Bool {
    let head = stream.head
    guard (try? nextToken()) == Self.openBrace else { return false }
    if let text = try? value() {
      return (try? JSON(parsing: text)).flatMap { JSONDocument(layout: layout).records(in: $0) } != nil
    }
    let lines = Self.firstLines(head)
    guard try stream.peek() == nil, lines.dropFirst().first?.first != Self.openBrace else { return false }
    return head.count { $0 == Self.openBrace || $0 == Self.openBracket } > 1
  }

  private func readDocument(_ each: (Record) throws -> Void) throws {
    let line = stream.line
    let text = try value(maxBytes: Limits.documentBytes)
    guard let json = try? JSON(parsing: text) else { return try each(Self.record(text, line: line)) }
    let records = JSONDocument(layout: layout).records(in: json) { name in
      warnings.add("The field \"\(name.shortened)\" is ignored.", line: line)
    }
    for record in records ?? [json] { try each(Self.record(record, line: line)) }
  }

  private func readWrapper(_ each: (Record) throws -> Void) throws {
    stream.advance()
    while try hasMore(before: Self.closeBrace) {
      let name = try memberName()
      if try isList(name) {
        try readArray(each)
      } else {
        warnings.add("The top-level field \"\(name.shortened)\" is ignored.", line: stream.line)
        _ = try value()
      }
    }
  }

  private func isList(_ name: String) throws -> Bool {
    try nextToken() == Self.openBracket && layout.listNames.contains(name.lowercased())
  }

  private func memberName() throws -> String {
    let line = stream.line
    guard let name = (try? JSON(parsing: try value()))?.string, try nextToken() == UInt8(ascii: ":") else {
      throw RecordFailure("Invalid JSON: expected a name in double quotes and a colon.", line: line)
    }
    stream.advance()
    return name
  }

  private func hasMore(before end: UInt8) throws -> Bool {
    guard let byte = try nextToken() else { throw truncated(line: stream.line) }
    if byte == end { stream.advance() }
    return byte != end
  }

  /// The next byte that is not white space, a comma or part of an ignored line.
  private func nextToken() throws -> UInt8? {
    while let byte = try stream.peek() {
      if "/#`".utf8.contains(byte) {
        let line = try stream.nextLine(maxBytes: Limits.objectBytes)
        guard let text = line?.bytes, Self.isIgnored(text[...]) else {
          throw RecordFailure("Invalid JSON: unexpected character.", line: line?.number)
        }
      } else if byte <= 0x20 || byte == Self.comma {
        stream.advance()
      } else {
        return byte
      }
    }
    return nil
  }

  /// The text of the next value. It takes at least one byte.
  private func value(maxBytes: Int = Limits.objectBytes) throws -> [UInt8] {
    let line = stream.line
    var bytes: [UInt8] = []
    var depth = 0
    var isInString = false
    var isEscaped = false
    while let byte = try stream.peek() {
      let isBare = depth == 0 && !isInString && !bytes.isEmpty
      if isBare, ",]}\n".utf8.contains(byte) { return bytes }
      guard bytes.count < maxBytes else {
        throw RecordFailure("The value \(Self.tooLong(maxBytes)) Save one object a line (JSON Lines).", line: line)
      }
      guard !isInString || byte != 0x0A else {
        throw RecordFailure("Invalid JSON: a string is not closed. Write a line break as \\n.", line: stream.line)
      }
      bytes.append(byte)
      stream.advance()
      if isEscaped {
        isEscaped = false
      } else if byte == Self.quote {
        isInString.toggle()
        if !isInString, depth == 0 { return bytes }
      } else if isInString {
        isEscaped = byte == UInt8(ascii: "\\")
      } else if byte == Self.openBrace || byte == Self.openBracket {
        depth += 1
        guard depth <= JSON.maxDepth else {
          throw RecordFailure("Invalid JSON: nested deeper than \(JSON.maxDepth).", line: line)
        }
      } else if byte == Self.closeBrace || byte == Self.closeBracket {
        depth -= 1
        if depth <= 0 { return bytes }
      }
    }
    guard depth == 0, !isInString else { throw truncated(line: line) }
    return bytes
  }

  private func truncated(line: Int) -> RecordFailure {
    RecordFailure("Invalid JSON: the file ends before a closing bracket or brace. Is it complete?", line: line)
  }
}
