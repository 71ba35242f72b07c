// What nodes send each other for `LastKnownRows`.

import Base

struct RecallRequest: ByteCodable, Equatable {
  /// A `SharedStatement.key`.
  var key: [UInt8]

  func encode(to writer: inout ByteWriter) { writer.lengthPrefixed(key) }
}

extension RecallRequest {
  init(from reader: inout ByteReader) throws(DecodeError) {
    key = try reader.lengthPrefixed(max: SharedReadRequest.maxKeyBytes)
  }
}

struct RecallResponse: ByteCodable, Equatable {
  /// A day. Nothing older is used.
  static let maxAgeMicroseconds = 86_400_000_000

  /// `SharedRows.bytes`; empty if the node has none.
  var rows: [UInt8] = []
  /// Since the rows were read. Without rows, since the node last wrote to their partition.
  var ageMicroseconds = maxAgeMicroseconds

  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(rows)
    writer.count(ageMicroseconds)
  }
}

extension RecallResponse {
  init(from reader: inout ByteReader) throws(DecodeError) {
    rows = try reader.lengthPrefixed(max: SharedReadResponse.maxRowBytes)
    ageMicroseconds = try reader.count(max: Self.maxAgeMicroseconds)
  }
}
