// How a node is now: what its clock shows, and what damage has left of it. Gossip's states may be old when they arrive,
// so this is asked of each node itself, beside them; question and answer are the same.

import Base

public struct Vitals: Equatable, Sendable {
  /// Where a node stands with the metadata log.
  public enum Log: UInt8, Sendable {
    /// It keeps none, or knows of no leader.
    case unled = 0
    case led = 1
    /// What it had was damaged, and it has no vote until it has all again.
    case lost = 2
  }

  var wallMicroseconds: Int64 = 0
  /// It refuses some of its rows until other replicas have brought them.
  public var hasGaps = false
  public var log = Log.unled

  public init(hasGaps: Bool = false, log: Log = .unled) {
    self.hasGaps = hasGaps
    self.log = log
  }
}

extension Vitals: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.int64(wallMicroseconds)
    writer.flag(hasGaps)
    writer.uint8(log.rawValue)
  }

  /// What stands behind the last field is left for newer releases.
  public init(from reader: inout ByteReader) throws(DecodeError) {
    wallMicroseconds = try reader.int64()
    hasGaps = try reader.flag()
    log = Log(rawValue: try reader.uint8()) ?? .unled
  }
}
