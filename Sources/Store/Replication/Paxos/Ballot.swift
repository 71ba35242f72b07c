// What orders the proposals for a partition: hybrid time, then who proposes.

import Base

public struct Ballot: Hashable, Comparable, Sendable, ByteCodable {
  /// So many writes go into one proposal, each with a timestamp of its own. Ballots are as far apart at least, so that
  /// a later proposal's writes are the newer ones.
  public static let maxWrites = 64
  public static let none = Ballot(microseconds: 0, node: UUID(high: 0, low: 0))
  private static let maxMicroseconds = Int64.max / 2
  /// Further ahead of a node's clock none is heard of: what others write by their clocks would not be seen beside it.
  public static let maxAheadMicroseconds: Int64 = 24 * 3600 * 1_000_000

  public var microseconds: Int64
  public var node: UUID

  public init(microseconds: Int64, node: UUID) {
    self.microseconds = microseconds
    self.node = node
  }

  public var seconds: Int64 { microseconds / 1_000_000 }

  /// One that follows all that a node has seen.
  /// - Parameter microseconds: the wall clock's.
  static func next(after highest: Ballot, microseconds: Int64, node: UUID) -> Ballot {
    Ballot(microseconds: max(microseconds, highest.microseconds + Int64(maxWrites)), node: node)
  }

  /// Whether it may be promised where `other` was.
  func follows(_ other: Ballot) -> Bool { microseconds >= other.microseconds + Int64(Self.maxWrites) }

  /// The timestamp of one of a proposal's writes.
  /// - Parameter index: below `maxWrites`; the last one's is the ballot's.
  public func timestampMicroseconds(of index: Int) -> Int64 { microseconds - Int64(Self.maxWrites - 1 - index) }

  public static func < (a: Ballot, b: Ballot) -> Bool {
    a.microseconds != b.microseconds ? a.microseconds < b.microseconds : a.node < b.node
  }

  public func encode(to writer: inout ByteWriter) {
    writer.int64(microseconds)
    writer.uuid(node)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    microseconds = try reader.int64()
    guard (0...Self.maxMicroseconds).contains(microseconds) else { throw .badValue("ballot") }
    node = try reader.uuid()
  }
}
