// The part of the metadata log's records that changes with nearly every write.

import Base

struct LogHead: Equatable, ByteCodable {
  static let formatVersion: UInt8 = 1

  /// The log's own: a message of another log is none for this one.
  var log: UUID
  var term: UInt64 = 0
  var vote: UUID?
  /// Entries that stand behind it were cut off.
  var lastIndex: UInt64 = 0
  /// As far as it was known.
  var decided: UInt64 = 0

  init(log: UUID) { self.log = log }

  func encode(to writer: inout ByteWriter) {
    writer.uint8(Self.formatVersion)
    writer.uuid(log)
    writer.varint(term)
    writer.optional(vote)
    writer.varint(lastIndex)
    writer.varint(decided)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    guard try reader.uint8() == Self.formatVersion else { throw .badValue("metadata log header version") }
    log = try reader.uuid()
    term = try reader.varint()
    vote = try reader.optional()
    lastIndex = try reader.varint()
    decided = try reader.varint()
  }
}
