// What a gossip message carries besides states.

import Base

public struct Probe: Equatable, Sendable {
  static let maxHosts = 1_024

  /// The receiver answers with its own state.
  public var wantsReply = false
  /// The sender's `ViewDigest.root`.
  var digest: UInt64 = 0
  /// The sender's `ViewDigest.buckets`, or none. They ask for the states of the buckets that differ.
  var buckets: [UInt32] = []
  /// Which of the message's states the sender believes to be down.
  var down: [UUID] = []
  /// Nodes that one of their monitors has lost. The receiver checks them itself, and passes the news on.
  var suspects: [UUID] = []
}

extension Probe: ByteCodable {
  public func encode(to writer: inout ByteWriter) {
    writer.flag(wantsReply)
    writer.uint64(digest)
    writer.list(buckets)
    writer.list(down)
    writer.list(suspects)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    wantsReply = try reader.flag()
    digest = try reader.uint64()
    buckets = try reader.list(max: ViewDigest.bucketCount)
    guard buckets.isEmpty || buckets.count == ViewDigest.bucketCount else { throw .badValue("number of buckets") }
    down = try reader.list(max: Self.maxHosts)
    suspects = try reader.list(max: Self.maxHosts)
  }
}
