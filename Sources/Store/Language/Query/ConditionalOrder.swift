// Conditional statements are decided by the node where the changes of their partition meet
// (`RequestCoordinator.home`), so that none stands in another's way: whoever is asked passes them on with their values,
// and answers its client by the rows that come back.

import Base
import Data
import Ring

/// Statements that are decided together, as another node binds them again.
struct ConditionalOrder: Equatable {
  struct Statement: Equatable {
    var id: UUID
    var text: String
    var keyspace: String?
    var values: [BoundValue]
  }

  var statements: [Statement]
  var isBatch: Bool
  var isLocal: Bool
  var consistency: Consistency
  /// What the client judges expiry by, if it says so.
  var nowInSeconds: Int64?
}

extension ConditionalOrder: ByteCodable {
  private static let maxStatements = 65_535

  func encode(to writer: inout ByteWriter) {
    writer.uint8((isBatch ? 1 : 0) | (isLocal ? 2 : 0) | (nowInSeconds == nil ? 0 : 4))
    writer.uint16(consistency.rawValue)
    if let nowInSeconds { writer.int64(nowInSeconds) }
    writer.list(statements)
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    let flags = try reader.uint8()
    (isBatch, isLocal) = (flags & 1 != 0, flags & 2 != 0)
    consistency = try reader.enumeration("consistency")
    nowInSeconds = flags & 4 != 0 ? try reader.int64() : nil
    statements = try reader.list(max: Self.maxStatements)
  }
}

extension ConditionalOrder.Statement: ByteCodable {
  private static let maxTextBytes = 1 << 20
  private static let maxNameBytes = 256
  private static let maxValues = 65_535
  private static let maxValueBytes = 16 << 20

  func encode(to writer: inout ByteWriter) {
    writer.uuid(id)
    writer.lengthPrefixed(text)
    writer.lengthPrefixed(keyspace ?? "")
    writer.list(values) { writer, value in
      switch value {
      case .null: writer.uint8(0)
      case .unset: writer.uint8(1)
      case .bytes(let bytes):
        writer.uint8(2)
        writer.lengthPrefixed(bytes)
      }
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    id = try reader.uuid()
    text = try reader.lengthPrefixedString(max: Self.maxTextBytes)
    let name = try reader.lengthPrefixedString(max: Self.maxNameBytes)
    keyspace = name.isEmpty ? nil : name
    values = []
    for _ in 0..<(try reader.count(max: Self.maxValues)) {
      switch try reader.uint8() {
      case 0: values.append(.null)
      case 1: values.append(.unset)
      case 2: values.append(.bytes(try reader.lengthPrefixed(max: Self.maxValueBytes)))
      default: throw .badValue("value")
      }
    }
  }
}
