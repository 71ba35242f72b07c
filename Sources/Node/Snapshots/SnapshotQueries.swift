// What a node that restores a table asks the nodes that have its snapshot.

import Base
import Data

/// Asks for a table of a snapshot.
struct SnapshotQuery: ByteCodable {
  var name: String
  var keyspace: String
  var table: String
  /// If it is not 0, the automatic snapshot of this incarnation is meant, whatever its name.
  var incarnation: UInt32 = 0

  func encode(to writer: inout ByteWriter) {
    for text in [name, keyspace, table] { writer.lengthPrefixed(text) }
    writer.uint32(incarnation)
  }
}

extension SnapshotQuery {
  init(from reader: inout ByteReader) throws(DecodeError) {
    name = try reader.lengthPrefixedString()
    keyspace = try reader.lengthPrefixedString()
    table = try reader.lengthPrefixedString()
    incarnation = try reader.uint32()
  }
}

/// Asks for a page of a table's rows.
struct SnapshotRead: ByteCodable {
  var name: String
  var incarnation: UInt32
  var range: TokenRange
  var cursor: ReadCursor?

  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(name)
    writer.uint32(incarnation)
    range.encode(to: &writer)
    writer.flag(cursor != nil)
    cursor?.encode(to: &writer)
  }
}

extension SnapshotRead {
  init(from reader: inout ByteReader) throws(DecodeError) {
    name = try reader.lengthPrefixedString()
    incarnation = try reader.uint32()
    range = try TokenRange(from: &reader)
    cursor = try reader.flag() ? try ReadCursor(from: &reader) : nil
  }
}
