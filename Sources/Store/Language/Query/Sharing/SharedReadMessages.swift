// What nodes send each other for `SharedReads`.

import Base

struct SharedReadRequest: ByteCodable, Equatable {
  static let maxKeyBytes = 4_096

  /// A `SharedStatement.key`.
  var key: [UInt8]
  var isPoll: Bool
  /// The sender's `ReadTree.Position.rank`.
  var rank: Int
  var maxAgeMicroseconds: Int
  /// The `SharedRows.digest` of the rows that the sender has, or 0.
  var knownDigest: UInt64

  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(key)
    writer.flag(isPoll)
    writer.count(rank)
    writer.count(maxAgeMicroseconds)
    writer.uint64(knownDigest)
  }
}

extension SharedReadRequest {
  init(from reader: inout ByteReader) throws(DecodeError) {
    key = try reader.lengthPrefixed(max: Self.maxKeyBytes)
    isPoll = try reader.flag()
    rank = try reader.count(max: Int(Int32.max))
    maxAgeMicroseconds = try reader.count(max: Int(Int32.max))
    knownDigest = try reader.uint64()
  }
}

struct SharedReadResponse: ByteCodable, Equatable {
  static let maxRowBytes = 1 << 20

  /// The read began at most this long before the request arrived.
  var ageMicroseconds: Int
  /// `SharedRows.bytes`; empty if the rows are the known ones.
  var rows: [UInt8]

  func encode(to writer: inout ByteWriter) {
    writer.count(ageMicroseconds)
    writer.lengthPrefixed(rows)
  }
}

extension SharedReadResponse {
  init(from reader: inout ByteReader) throws(DecodeError) {
    ageMicroseconds = try reader.count(max: Int(Int32.max))
    rows = try reader.lengthPrefixed(max: Self.maxRowBytes)
  }
}
