// The result of a shared read, with its wire form.

import Base
import Codec
import Data
import Sessions

struct SharedRows {
  let rows: Rows
  let bytes: [UInt8]
  let digest: UInt64

  init(_ rows: Rows) {
    var writer = ByteWriter()
    writer.list(rows.columns.columns) { writer, column in
      for name in [column.keyspace, column.table, column.name] { writer.lengthPrefixed(name) }
      column.type.encode(to: &writer)
    }
    writer.lengthPrefixed(rows.pagingState ?? [])
    for row in rows {
      for index in 0..<rows.columns.count {
        let value = row.value(at: index)
        writer.count(value.map { $0.count + 1 } ?? 0)
        writer.append(value ?? [])
      }
    }
    self.rows = rows
    bytes = writer.take()
    digest = XXH3.hash(bytes)
  }

  init(bytes: [UInt8]) throws(DecodeError) {
    rows = try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in
      let columns = try reader.list { (reader: inout ByteReader) throws(DecodeError) in
        ResultColumn(
          keyspace: try reader.lengthPrefixedString(), table: try reader.lengthPrefixedString(),
          name: try reader.lengthPrefixedString(), type: try CQLType(from: &reader))
      }
      let pagingState = try reader.lengthPrefixed()
      var values: [[UInt8]?] = []
      while !reader.isAtEnd {
        let length = try reader.count(max: reader.remaining)
        values.append(length == 0 ? nil : try reader.bytes(length - 1))
      }
      let count = columns.isEmpty ? 0 : values.count / columns.count
      guard values.count == count * columns.count else { throw .badValue("number of values") }
      return Rows(
        columns: ResultColumns(columns), values: values, count: count,
        pagingState: pagingState.isEmpty ? nil : pagingState)
    }
    self.bytes = bytes
    digest = XXH3.hash(bytes)
  }
}
