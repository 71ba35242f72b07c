// Values as JSON (doc/cql3 "JSON Support"): what SELECT JSON and toJson() show, what INSERT JSON takes.

import Base

extension CQLType {
  /// The value as JSON text; bytes that are no value of the type show as a string.
  public func json(of bytes: [UInt8]?) -> String {
    var writer = ByteWriter()
    writeJSON(of: bytes, to: &writer)
    return String(decoding: writer.bytes, as: UTF8.self)
  }

  public func writeJSON(of bytes: [UInt8]?, to writer: inout ByteWriter) {
    guard let bytes else { return writer.append("null") }
    switch self {
    case .bigint, .counter, .int, .smallint, .tinyint, .varint, .decimal, .boolean:
      writer.append(utf8: bytes.isEmpty ? "\"\"" : text(of: bytes))
    case .float, .double:
      let isNumber = !bytes.isEmpty && double(of: bytes[...])?.isFinite != false
      writer.append(utf8: isNumber ? text(of: bytes) : "null")
    case .frozen(let inner): inner.writeJSON(of: bytes, to: &writer)
    case .list(let element), .set(let element):
      // The write times of a type's fields, and the TTLs of a collection's elements, may be null.
      writer.list("[", (try? Values.elements(bytes)) ?? [], "]") { element.writeJSON(of: $0, to: &$1) }
    case .map(let key, let value):
      writer.list("{", (try? elementSpans(of: bytes[...])) ?? [], "}") { entry, writer in
        writer.append(utf8: key.jsonKey(of: Array(bytes[entry.key])))
        writer.append(": ")
        value.writeJSON(of: Array(bytes[entry.value]), to: &writer)
      }
    case .vector(let element, _):
      writer.list("[", (try? vectorElements(of: bytes)) ?? [], "]") { element.writeJSON(of: $0, to: &$1) }
    case .tuple(let types):
      writer.list("[", zip(types, (try? tupleParts(of: bytes)) ?? []), "]") { $0.0.writeJSON(of: $0.1, to: &$1) }
    case .user(let type):
      writer.list("{", zip(type.fields, (try? tupleParts(of: bytes)) ?? []), "}") { member, writer in
        writer.append(Self.jsonLabel(member.0.name))
        member.0.type.writeJSON(of: member.1, to: &writer)
      }
    case .ascii, .blob, .date, .duration, .inet, .text, .time, .timestamp, .timeuuid, .uuid:
      JSON.write(text(of: bytes), to: &writer)
    }
  }

  /// What precedes the value of a column or a field in a JSON object.
  public static func jsonLabel(_ name: String) -> [UInt8] { JSON.string(jsonName(name)).utf8 + ": ".utf8 }

  /// A column's or field's name as a JSON key: one with capitals keeps its CQL quotes.
  static func jsonName(_ name: String) -> String {
    name.utf8.contains { (0x41...0x5A).contains($0) } ? "\"\(name)\"" : name
  }

  /// The column or field that a JSON key names.
  public static func name(ofJSONKey key: String) -> String {
    let isQuoted = key.utf8.count >= 2 && key.hasPrefix("\"") && key.hasSuffix("\"")
    return isQuoted ? String(key.dropFirst().dropLast()) : key.lowercased()
  }

  private func jsonKey(of bytes: [UInt8]) -> String {
    let shown = json(of: bytes)
    return shown.hasPrefix("\"") ? shown : JSON.string(shown).text
  }

  /// The value that a JSON value stands for; nil for null.
  public func value(fromJSON json: JSON) throws(ValueError) -> [UInt8]? {
    switch (self, json) {
    case (_, .null): return nil
    case (.frozen(let inner), _): return try inner.value(fromJSON: json)
    case (.list(let element), .array(let items)):
      return Values.collection(try element.elements(fromJSON: items, "list"))
    case (.set(let element), .array(let items)):
      return Values.collection(sortedSet(try element.elements(fromJSON: items, "set")))
    case (.tuple(let types), .array(let items)):
      guard items.count <= types.count else {
        throw ValueError("Tuple contains extra items (expected \(types.count)): \(json.text)")
      }
      var parts: [[UInt8]?] = []
      for (type, item) in zip(types, items) { parts.append(try type.value(fromJSON: item)) }
      return Values.tuple(parts)
    case (.map(let key, let value), .object(let members)):
      var pairs: [(key: [UInt8], value: [UInt8])] = []
      for member in members {
        guard let bytes = try value.value(fromJSON: member.value) else {
          throw ValueError("Invalid null value in map")
        }
        pairs.append((try key.value(fromJSONKey: member.key), bytes))
      }
      return Values.map(alternating: sortedMap(pairs))
    case (.vector(let element, let dimension), .array(let items)):
      guard items.count == dimension else {
        throw ValueError(
          "List had incorrect size: expected \(dimension) but given \(items.count);"
            + " [\(items.map(\.text).joined(separator: ", "))]")
      }
      return vector(try element.elements(fromJSON: items, "list"))
    case (.user(let type), .object(let members)):
      var parts = [[UInt8]?](repeating: nil, count: type.fields.count)
      for member in members {
        let name = Self.name(ofJSONKey: member.key)
        guard let position = type.position(of: name) else {
          throw ValueError("Unknown field '\(name)' in value of user defined type \(type.name)")
        }
        parts[position] = try type.fields[position].type.value(fromJSON: member.value)
      }
      return Values.tuple(parts)
    case (.list, _), (.set, _), (.map, _), (.tuple, _), (.vector, _), (.user, _):
      throw ValueError("Expected \(self), but got a different JSON value: \(json.text)")
    default: return try scalar(fromJSON: json)
    }
  }

  private func elements(fromJSON items: [JSON], _ word: String) throws(ValueError) -> [[UInt8]] {
    var elements: [[UInt8]] = []
    for item in items {
      guard let bytes = try value(fromJSON: item) else { throw ValueError("Invalid null element in \(word)") }
      elements.append(bytes)
    }
    return elements
  }

  /// A map's key is always a JSON string: of a scalar its text, of a collection its JSON.
  private func value(fromJSONKey key: String) throws(ValueError) -> [UInt8] {
    switch unfrozen {
    case .list, .set, .map, .tuple, .vector, .user:
      guard let json = try? JSON(parsing: key), let bytes = try value(fromJSON: json) else {
        throw ValueError("Unable to make \(self) from '\(key)'")
      }
      return bytes
    case let type: return try type.value(fromText: key)
    }
  }

  private func scalar(fromJSON json: JSON) throws(ValueError) -> [UInt8] {
    switch (self, json) {
    case (_, .string(let text)): return try value(fromText: text)
    case (.boolean, .bool(let flag)): return Values.boolean(flag)
    case (.text, _), (.ascii, _), (.blob, _), (.uuid, _), (.timeuuid, _), (.inet, _), (.duration, _):
      throw ValueError("Expected a UTF-8 string, but got a different JSON value: \(json.text)")
    case (_, .integer), (.float, _), (.double, _), (.decimal, _): return try value(fromText: json.text)
    default: throw ValueError("Unable to make \(self) from '\(json.text)'")
    }
  }
}

extension ByteWriter {
  /// Items in brackets, with Cassandra's spacing.
  @inlinable
  public mutating func list<Items: Sequence>(
    _ open: StaticString, _ items: Items, _ close: StaticString, _ write: (Items.Element, inout ByteWriter) -> Void
  ) {
    append(open)
    for (index, item) in items.enumerated() {
      if index > 0 { append(", ") }
      write(item, &self)
    }
    append(close)
  }
}
