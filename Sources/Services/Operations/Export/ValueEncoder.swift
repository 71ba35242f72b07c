// A CQL value as JSON. It differs from SELECT JSON where that loses information: NaN and the infinities are strings
// instead of null, and so are varints and decimals, which most parsers would round. Field names get no CQL quotes.

import Base
import Data

enum ValueEncoder {
  static func writeJSON(_ value: [UInt8]?, as type: CQLType, to writer: inout ByteWriter) throws(ValueError) {
    guard let value, !isNull(value, as: type) else { return writer.append("null" as StaticString) }
    switch type {
    case .frozen(let inner): try writeJSON(value, as: inner, to: &writer)
    case .list(let element), .set(let element):
      try writeArray(try type.collectionElements(of: value).map { ($0, element) }, to: &writer)
    case .vector(let element, _): try writeArray(try type.vectorElements(of: value).map { ($0, element) }, to: &writer)
    case .tuple(let types): try writeArray(Array(zip(try type.tupleParts(of: value), types)), to: &writer)
    case .map(let keyType, let valueType):
      let parts = try type.collectionElements(of: value)
      writer.uint8(UInt8(ascii: "{"))
      for index in stride(from: 0, to: parts.count, by: 2) {
        writeKey(try text(of: parts[index], as: keyType), isFirst: index == 0, to: &writer)
        try writeJSON(parts[index + 1], as: valueType, to: &writer)
      }
      writer.uint8(UInt8(ascii: "}"))
    case .user(let userType):
      writer.uint8(UInt8(ascii: "{"))
      for (index, (field, part)) in zip(userType.fields, try type.tupleParts(of: value)).enumerated() {
        writeKey(field.name, isFirst: index == 0, to: &writer)
        try writeJSON(part, as: field.type, to: &writer)
      }
      writer.uint8(UInt8(ascii: "}"))
    case .bigint, .counter, .int, .smallint, .tinyint, .boolean: writer.append(utf8: type.text(of: value))
    case .float, .double:
      let text = scalarText(of: value, as: type)
      if text == "NaN" || text.hasSuffix("Infinity") { return JSON.write(text, to: &writer) }
      writer.append(utf8: text)
    case .ascii, .blob, .date, .decimal, .duration, .inet, .text, .time, .timestamp, .timeuuid, .uuid, .varint:
      JSON.write(scalarText(of: value, as: type), to: &writer)
    }
  }

  /// A scalar's plain text, or any other value's JSON.
  static func text(of value: [UInt8], as type: CQLType) throws(ValueError) -> String {
    guard !type.innerTypes.isEmpty else { return scalarText(of: value, as: type) }
    var writer = ByteWriter()
    try writeJSON(value, as: type, to: &writer)
    return String(decoding: writer.bytes, as: UTF8.self)
  }

  /// CQL allows a value of no bytes for types such as int. Drivers read it as null.
  static func isNull(_ value: [UInt8], as type: CQLType) -> Bool {
    value.isEmpty && type != .text && type != .ascii && type != .blob
  }

  static func writeKey(_ key: String, isFirst: Bool, to writer: inout ByteWriter) {
    if !isFirst { writer.uint8(UInt8(ascii: ",")) }
    JSON.write(key, to: &writer)
    writer.uint8(UInt8(ascii: ":"))
  }

  private static func scalarText(of value: [UInt8], as type: CQLType) -> String {
    let text = type.text(of: value)
    switch type {
    case .date, .timestamp:
      // DuckDB refuses the sign of a year after 9999.
      return text.utf8.first == UInt8(ascii: "+") ? String(text.dropFirst()) : text
    case .float:
      // JSON parsers read a double. Rounding that again can give the neighbouring float, as for 7.038531E-26.
      guard let number = Values.float(value), number.isFinite, Double(text).map(Float.init) != number else {
        return text
      }
      return CQLType.double.text(of: Values.double(Double(number)))
    default: return text
    }
  }

  private static func writeArray(_ items: [([UInt8]?, CQLType)], to writer: inout ByteWriter) throws(ValueError) {
    writer.uint8(UInt8(ascii: "["))
    for (index, (value, type)) in items.enumerated() {
      if index > 0 { writer.uint8(UInt8(ascii: ",")) }
      try writeJSON(value, as: type, to: &writer)
    }
    writer.uint8(UInt8(ascii: "]"))
  }
}
