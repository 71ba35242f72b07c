// A statement that `SharedReads` can pass to another node.

import Base
import Codec
import Ring
import Sessions

/// Everything that decides a read's result. Reads with equal bytes are shared.
struct SharedStatement: Equatable {
  private static let maxValues = 16

  var text: String
  var values: [CQLValue]
  var consistency: Consistency
  var pageSize: Int?
  /// Nodes differ in this while a cluster moves to an external store.
  var isStoreExternal: Bool

  /// How long a node waits for its parent before it reads the store itself. With Cassandra's Paxos v1, a second serial
  /// read would abort the one that is slow.
  var patience: Duration { isStoreExternal && consistency.isSerial ? .seconds(2) : .milliseconds(400) }

  /// What a caller gets whose deadline passes first.
  var timeout: QueryFailure {
    if isStoreExternal { return .request(.externalStore(QueryFailure.externalStoreTimedOut)) }
    return .request(.readTimeout(consistency, received: 0, required: 1, hasData: false))
  }

  /// Nil if the statement cannot be shared.
  var key: [UInt8]? {
    guard text.hasPrefix("SELECT "), values.count <= Self.maxValues else { return nil }
    var writer = ByteWriter()
    writer.lengthPrefixed(text)
    writer.uint16(consistency.rawValue)
    writer.count(pageSize ?? 0)
    writer.flag(isStoreExternal)
    for value in values where !Self.encode(value, to: &writer) { return nil }
    return writer.count <= SharedReadRequest.maxKeyBytes ? writer.take() : nil
  }

  /// The same for all reads of one title, say, so that they travel together.
  var valuesHash: UInt64 {
    var writer = ByteWriter()
    for value in values { _ = Self.encode(value, to: &writer) }
    return XXH3.hash(values.isEmpty ? Array(text.utf8) : writer.take())
  }

  private static func encode(_ value: CQLValue, to writer: inout ByteWriter) -> Bool {
    switch value {
    case .text(let text):
      writer.uint8(0)
      writer.lengthPrefixed(text)
    case .uuid(let id):
      writer.uint8(1)
      writer.uuid(id)
    case .int(let number):
      writer.uint8(2)
      writer.signedVarint(number)
    case .timestamp(let milliseconds):
      writer.uint8(3)
      writer.signedVarint(milliseconds)
    default: return false
    }
    return true
  }
}

extension SharedStatement {
  init?(key: [UInt8]) {
    let decoded = try? key.withReader { (reader: inout ByteReader) throws(DecodeError) in
      try SharedStatement(from: &reader)
    }
    guard let decoded else { return nil }
    self = decoded
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    text = try reader.lengthPrefixedString(max: SharedReadRequest.maxKeyBytes)
    guard text.hasPrefix("SELECT ") else { throw .badValue("statement") }
    consistency = try reader.enumeration("consistency level")
    let rows = try reader.count(max: Int(Int32.max))
    pageSize = rows == 0 ? nil : rows
    isStoreExternal = try reader.flag()
    values = []
    while !reader.isAtEnd {
      switch try reader.uint8() {
      case 0: values.append(.text(try reader.lengthPrefixedString() as String))
      case 1: values.append(.uuid(try reader.uuid() as UUID))
      case 2: values.append(.int(try reader.signedVarint() as Int64))
      case 3: values.append(.timestamp(try reader.signedVarint() as Int64))
      default: throw .badValue("value type")
      }
    }
  }
}
