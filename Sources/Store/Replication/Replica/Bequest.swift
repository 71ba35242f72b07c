// What a node that leaves gives to one that stays.

import Base

/// A record that waits for `host`, on its way from a node that leaves to one that stays.
struct Bequest: Equatable {
  var host: UUID
  /// As `HintRecord` writes it.
  var record: [UInt8]
}

extension Bequest: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.uuid(host)
    writer.append(record)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    host = try reader.uuid()
    record = try reader.bytes(reader.remaining)
  }
}
