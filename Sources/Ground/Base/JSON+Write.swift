// JSON out: compact text, straight into a writer.

extension JSON {
  /// Compact text in UTF-8.
  public var utf8: [UInt8] {
    var writer = ByteWriter(reserving: 256)
    write(to: &writer)
    return writer.bytes
  }

  public var text: String { String(decoding: utf8, as: UTF8.self) }

  public func write(to writer: inout ByteWriter) {
    switch self {
    case .null: writer.append("null" as StaticString)
    case .bool(let value): writer.append(utf8: value ? "true" : "false")
    case .integer(let value): writer.append(utf8: String(value))
    // JSON has no infinities and no NaN.
    case .number(let value): writer.append(utf8: value.isFinite ? "\(value)" : "null")
    case .string(let text): JSON.write(text, to: &writer)
    case .array(let items):
      writer.uint8(UInt8(ascii: "["))
      for (index, item) in items.enumerated() {
        if index > 0 { writer.uint8(UInt8(ascii: ",")) }
        item.write(to: &writer)
      }
      writer.uint8(UInt8(ascii: "]"))
    case .object(let members):
      writer.uint8(UInt8(ascii: "{"))
      for (index, member) in members.enumerated() {
        if index > 0 { writer.uint8(UInt8(ascii: ",")) }
        JSON.write(member.key, to: &writer)
        writer.uint8(UInt8(ascii: ":"))
        member.value.write(to: &writer)
      }
      writer.uint8(UInt8(ascii: "}"))
    }
  }

  /// A string in quotes, with what must be escaped escaped.
  public static func write(_ text: String, to writer: inout ByteWriter) {
    writer.uint8(UInt8(ascii: "\""))
    defer { writer.uint8(UInt8(ascii: "\"")) }
    var text = text
    // Without an early exit, the loop looks at many bytes at once.
    let isPlain = text.withUTF8 { bytes in
      // Each of the three is zero for the bytes that it looks for: a quote, a backslash, a control character.
      unsafe bytes.reduce(UInt8.max) { min(min($0, $1 ^ 0x22), min($1 ^ 0x5C, $1 & 0xE0)) } != 0
    }
    if isPlain { return writer.append(utf8: text) }
    for byte in text.utf8 {
      switch byte {
      case UInt8(ascii: "\""): writer.append("\\\"" as StaticString)
      case UInt8(ascii: "\\"): writer.append("\\\\" as StaticString)
      case 0x0A: writer.append("\\n" as StaticString)
      case 0x0D: writer.append("\\r" as StaticString)
      case 0x09: writer.append("\\t" as StaticString)
      case 0..<0x20: writer.append(utf8: "\\u00" + Hex.encode([byte]))
      default: writer.uint8(byte)
      }
    }
  }
}

extension ByteWriter {
  /// Ends a JSON object of which some members are written already.
  public mutating func close(with members: [JSON.Member]) {
    for member in members {
      uint8(UInt8(ascii: ","))
      JSON.write(member.key, to: &self)
      uint8(UInt8(ascii: ":"))
      member.value.write(to: &self)
    }
    uint8(UInt8(ascii: "}"))
  }
}
