// What a coordinator hands to the nodes that keep a logged batch until it is done.

import Base

/// A batch on its way to who keeps it, unread.
struct KeptBatch {
  var id: UUID
  /// Its mutations as `LoggedBatch.encodeMutations` writes them.
  var body: [UInt8]
}

extension KeptBatch: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.uuid(id)
    writer.append(body)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    id = try reader.uuid()
    body = reader.rest().copied()
  }
}
