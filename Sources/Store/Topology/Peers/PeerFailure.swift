// Why a node did not do what it was asked to: one type from the store of the node that was asked to the coordinator.

import Base

public enum PeerFailure: Error, Equatable, Sendable {
  /// There is no connection, or it broke before the answer came: the node may have done it.
  case unreachable
  /// The node has too much to do; it did not do it.
  case overloaded
  /// It is about something that the node does not know (yet), such as a table of a newer schema.
  case unknown(String)
  /// Who holds what has changed, and who asks does not know it yet; the node did not do it.
  case outdated
  /// The write is older than tombstones that the node has purged, and will never be taken.
  case expired
  /// The node could not: disk full, damage, a question that it cannot read.
  case failed(String)
}

extension PeerFailure: CustomStringConvertible {
  public var description: String {
    switch self {
    case .unreachable: "unreachable"
    case .overloaded: "overloaded"
    case .outdated: "outdated"
    case .expired: "expired"
    case .unknown(let text): "unknown: \(text)"
    case .failed(let text): "failed: \(text)"
    }
  }
}

extension PeerFailure: ByteCodable {
  public static let maxTextBytes = 4096

  public func encode(to writer: inout ByteWriter) {
    switch self {
    case .overloaded: writer.uint8(1)
    case .unknown(let text): Self.encode(2, text, to: &writer)
    case .failed(let text): Self.encode(3, text, to: &writer)
    case .unreachable: writer.uint8(7)
    case .outdated: writer.uint8(8)
    case .expired: writer.uint8(9)
    }
  }

  private static func encode(_ code: UInt8, _ text: String, to writer: inout ByteWriter) {
    writer.uint8(code)
    let isShort = text.utf8.count <= maxTextBytes
    writer.lengthPrefixed(isShort ? text : text.unicodeScalars.prefix(maxTextBytes / 4).map(String.init).joined())
  }

  /// A code that is newer than this node still is a failure.
  public init(from reader: inout ByteReader) throws(DecodeError) {
    switch try reader.uint8() {
    case 1: self = .overloaded
    case 2: self = .unknown(try reader.lengthPrefixedString(max: Self.maxTextBytes))
    case 7: self = .unreachable
    case 8: self = .outdated
    case 9: self = .expired
    case let code: self = .failed(code == 3 ? try reader.lengthPrefixedString(max: Self.maxTextBytes) : "code \(code)")
    }
  }
}
