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
    writer.list(buckets) { $0.uint32($1) }
    writer.list(down) { $0.uuid($1) }
    writer.list(suspects) { $0.uuid($1) }
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    wantsReply = try reader.flag()
    digest = try reader.uint64()
    for _ in 0..<(try reader.count(max: ViewDigest.bucketCount)) { buckets.append(try reader.uint32()) }
    guard buckets.isEmpty || buckets.count == ViewDigest.bucketCount else { throw .badValue("number of buckets") }
    for _ in 0..<(try reader.count(max: Self.maxHosts)) { down.append(try reader.uuid()) }
    for _ in 0..<(try reader.count(max: Self.maxHosts)) { suspects.append(try reader.uuid()) }
  }
}
