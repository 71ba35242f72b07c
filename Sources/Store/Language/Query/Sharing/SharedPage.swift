// What nodes send each other for `SharedScans`.

import Base

struct SharedPageRequest: ByteCodable, Hashable {
  /// A `SharedStatement.key`.
  var statement: [UInt8]
  /// Empty for the first page.
  var pagingState: [UInt8]

  func encode(to writer: inout ByteWriter) {
    writer.lengthPrefixed(statement)
    writer.lengthPrefixed(pagingState)
  }
}

extension SharedPageRequest {
  init(from reader: inout ByteReader) throws(DecodeError) {
    statement = try reader.lengthPrefixed(max: SharedReadRequest.maxKeyBytes)
    pagingState = try reader.lengthPrefixed(max: SharedReadRequest.maxKeyBytes)
  }
}

enum SharedPage: ByteCodable, Equatable {
  static let maxBytes = 8 << 20

  /// `SharedRows.bytes`, whose read began at most this long before the request arrived.
  case rows([UInt8], ageMicroseconds: Int)
  /// Too few replicas answered, which another node would find too.
  case lacksReplicas

  func encode(to writer: inout ByteWriter) {
    switch self {
    case .rows(let bytes, let age):
      writer.flag(true)
      writer.lengthPrefixed(bytes)
      writer.count(age)
    case .lacksReplicas: writer.flag(false)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    if try reader.flag() {
      let bytes = try reader.lengthPrefixed(max: Self.maxBytes)
      self = .rows(bytes, ageMicroseconds: try reader.count(max: Int(Int32.max)))
    } else {
      self = .lacksReplicas
    }
  }
}
