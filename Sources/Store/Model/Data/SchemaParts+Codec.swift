// The parts that a schema and a change of it write alike. What has no order is written in the order of its names, so
// that equal schemas are equal bytes.

import Base

extension [String: Int] {
  func encode(to writer: inout ByteWriter) {
    writer.count(count)
    for (name, number) in sorted(by: { $0.key < $1.key }) {
      writer.lengthPrefixed(name)
      writer.count(number)
    }
  }

  /// Factors of a replication.
  init(from reader: inout ByteReader) throws(DecodeError) {
    self = [:]
    for _ in 0..<(try reader.count(max: Schema.maxOptions)) {
      let name = try reader.lengthPrefixedString()
      self[name] = try reader.count(max: Replication.maxEncodedFactor)
    }
  }
}

extension [String: String] {
  func encode(to writer: inout ByteWriter) {
    writer.count(count)
    for (name, text) in sorted(by: { $0.key < $1.key }) {
      writer.lengthPrefixed(name)
      writer.lengthPrefixed(text)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self = [:]
    for _ in 0..<(try reader.count(max: Schema.maxOptions)) {
      let name = try reader.lengthPrefixedString()
      self[name] = try reader.lengthPrefixedString()
    }
  }
}

extension Replication {
  static let maxEncodedFactor = 1_000_000

  func encode(to writer: inout ByteWriter) {
    writer.uint8(strategy.rawValue)
    factors.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    guard let strategy = Strategy(rawValue: try reader.uint8()) else { throw .badValue("strategy") }
    self.init(strategy: strategy, factors: try [String: Int](from: &reader))
  }
}

extension [Column] {
  func encode(to writer: inout ByteWriter) {
    writer.count(count)
    for column in self {
      writer.lengthPrefixed(column.name)
      column.type.encode(to: &writer)
      writer.uint8(column.kind.rawValue)
      writer.count(column.position)
      writer.uint16(column.id)
      writer.flag(column.isDescending)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self = []
    for _ in 0..<(try reader.count(max: Schema.maxColumns)) {
      let name = try reader.lengthPrefixedString()
      let type = try CQLType(from: &reader)
      guard let kind = ColumnKind(rawValue: try reader.uint8()) else { throw .badValue("column kind") }
      let position = try reader.count(max: Schema.maxColumns)
      let id = try reader.uint16()
      append(
        Column(name: name, type: type, kind: kind, position: position, id: id, isDescending: try reader.flag()))
    }
  }
}

extension TableOptions {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(comment)
    writer.int32(defaultTimeToLiveSeconds)
    writer.int32(gcGraceSeconds)
    others.encode(to: &writer)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    comment = try reader.lengthPrefixedString()
    defaultTimeToLiveSeconds = try reader.int32()
    gcGraceSeconds = try reader.int32()
    others = try [String: String](from: &reader)
  }
}
