// When a write came into being. It travels with the mutation, also through hints and the batch log, so that a replica
// can refuse one that is older than the tombstones it has purged.

import Base

public struct WriteDate: Equatable, Sendable {
  /// Since 1970, by the cluster's clock.
  public var seconds: Int64
  /// True for rows that were read from replicas at that time (repair and read repair), false for a client's write.
  public var isCopy: Bool

  public init(seconds: Int64, isCopy: Bool = false) {
    self.seconds = seconds
    self.isCopy = isCopy
  }

  public func encode(to writer: inout ByteWriter) { writer.varint(UInt64(max(0, seconds)) << 1 | (isCopy ? 1 : 0)) }

  /// Reads the date that follows a mutation; nil if the sender's release writes none.
  static func trailing(in reader: inout ByteReader) throws(DecodeError) -> WriteDate? {
    if reader.isAtEnd { return nil }
    let value = try reader.varint()
    return WriteDate(seconds: Int64(value >> 1), isCopy: value & 1 == 1)
  }
}

/// A mutation as it is sent to a replica. A release ignores the trailing bytes that it does not know.
public struct DatedMutation: ByteCodable, Equatable, Sendable {
  public var mutation: Mutation
  public var date: WriteDate?
  /// The replica answers once its log has the write, without waiting for a sync. It is only sent with a date.
  public var skipsSync: Bool

  public init(_ mutation: Mutation, date: WriteDate?, skipsSync: Bool = false) {
    self.mutation = mutation
    self.date = date
    self.skipsSync = skipsSync
  }

  public func encode(to writer: inout ByteWriter) {
    mutation.encode(to: &writer)
    guard let date else { return }
    date.encode(to: &writer)
    if skipsSync { writer.uint8(1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    mutation = try Mutation(from: &reader)
    date = try WriteDate.trailing(in: &reader)
    skipsSync = reader.isAtEnd ? false : try reader.uint8() == 1
  }
}
