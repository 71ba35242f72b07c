// The parts that a schema and a change of it write alike. What has no order is written in the order of its names, so
// that equal schemas are equal bytes.

import Base
import Ring

extension Replication {
  func encode(to writer: inout ByteWriter) {
    writer.uint8(strategy.rawValue)
    writer.dictionary(factors) { $0.count($1) }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(strategy: try reader.enumeration("strategy"), factors: try reader.factors(max: Schema.maxOptions))
  }
}

extension [Column] {
  func encode(to writer: inout ByteWriter) {
    writer.list(self) { writer, column in
      writer.lengthPrefixed(column.name)
      column.type.encode(to: &writer)
      writer.uint8(column.kind.rawValue)
      writer.count(column.position)
      writer.uint16(column.id)
      writer.flag(column.isDescending)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    self = try reader.list(max: Schema.maxColumns) { (reader: inout ByteReader) throws(DecodeError) in
      Column(
        name: try reader.lengthPrefixedString(), type: try CQLType(from: &reader),
        kind: try reader.enumeration("column kind"), position: try reader.count(max: Schema.maxColumns),
        id: try reader.uint16(), isDescending: try reader.flag())
    }
  }
}

extension TableOptions {
  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(comment)
    writer.int32(defaultTimeToLiveSeconds)
    writer.int32(gcGraceSeconds)
    writer.dictionary(others)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    comment = try reader.lengthPrefixedString()
    defaultTimeToLiveSeconds = try reader.int32()
    gcGraceSeconds = try reader.int32()
    others = try reader.dictionary(max: Schema.maxOptions)
  }
}
