// The write log, from which backups are cut at a second: what a node has stored, as a run of records.
//
//     kind 1 | seconds (varint) | a mutation; or a length and a batch's mutations; or a length and cluster metadata;
//     or, from feature level 4 on, an epoch and its `LogQuorums`
//
// A record's second is the same on every replica, and for every part of a batch or a lightweight transaction.

import Base

public struct LoggedWrite {
  public enum Kind: UInt8 {
    case mutation = 1
    case batch = 2
    case definitions = 3
    case quorums = 4
  }

  public enum Content {
    case mutations([Mutation])
    /// `ClusterMetadata.definitions`, encoded.
    case definitions([UInt8])
    case quorums(epoch: UInt32, LogQuorums)
  }

  /// When it was made, since 1970.
  public let seconds: Int64
  public let content: Content

  public init(from reader: inout ByteReader) throws(DecodeError) {
    guard let kind = Kind(rawValue: try reader.uint8()) else { throw .badValue("kind of a logged write") }
    seconds = try reader.seconds()
    switch kind {
    case .mutation: content = .mutations([try Mutation(from: &reader)])
    case .definitions: content = .definitions(try reader.lengthPrefixed())
    case .quorums: content = .quorums(epoch: try reader.uint32(), try LogQuorums(from: &reader))
    case .batch:
      content = .mutations(
        try reader.lengthPrefixed().withReader { (reader: inout ByteReader) throws(DecodeError) in
          try LoggedBatch.decodeMutations(from: &reader)
        })
    }
  }
}

/// Encoded `LoggedWrite`s, and what a reader wants to know without decoding them.
public struct WriteRecords: ByteCodable, Sendable {
  private var writer = ByteWriter()
  /// `Int64.max` if there are no records.
  public private(set) var oldestSeconds = Int64.max
  private(set) var newestSeconds: Int64 = 0
  public private(set) var hasDefinitions = false

  public init() {}

  public var bytes: [UInt8] { writer.bytes }
  public var byteCount: Int { writer.count }
  public var isEmpty: Bool { writer.isEmpty }

  @inline(__always)
  private mutating func begin(_ kind: LoggedWrite.Kind, _ seconds: Int64) {
    writer.uint8(kind.rawValue)
    writer.seconds(seconds)
    oldestSeconds = min(oldestSeconds, seconds)
    newestSeconds = max(newestSeconds, seconds)
  }

  public mutating func append(_ mutation: Mutation, seconds: Int64) {
    begin(.mutation, seconds)
    mutation.encode(to: &writer)
  }

  /// - Parameter body: as `LoggedBatch.encodeMutations` writes it.
  public mutating func append(batch body: [UInt8], seconds: Int64) {
    begin(.batch, seconds)
    writer.lengthPrefixed(body)
  }

  public mutating func append(_ cluster: ClusterMetadata, seconds: Int64) {
    begin(.definitions, seconds)
    writer.lengthPrefixed(cluster.definitions.encoded)
    hasDefinitions = true
  }

  public mutating func append(_ quorums: LogQuorums, epoch: UInt32, seconds: Int64) {
    begin(.quorums, seconds)
    writer.uint32(epoch)
    quorums.encode(to: &writer)
    hasDefinitions = true
  }

  public mutating func append(_ other: WriteRecords) {
    writer.append(other.bytes)
    oldestSeconds = min(oldestSeconds, other.oldestSeconds)
    newestSeconds = max(newestSeconds, other.newestSeconds)
    hasDefinitions = hasDefinitions || other.hasDefinitions
  }

  /// Keeps the memory, unless it is large.
  public mutating func removeAll() {
    if writer.count > 1 << 20 { writer = ByteWriter() } else { writer.removeAll() }
    oldestSeconds = .max
    newestSeconds = 0
    hasDefinitions = false
  }

  public func encode(to writer: inout ByteWriter) {
    writer.reserve(byteCount + 32)
    writer.int64(oldestSeconds)
    writer.seconds(newestSeconds)
    writer.flag(hasDefinitions)
    writer.lengthPrefixed(bytes)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    oldestSeconds = try reader.int64()
    newestSeconds = try reader.seconds()
    hasDefinitions = try reader.flag()
    writer.append(try reader.slice(try reader.count(max: reader.remaining)))
  }
}

/// A part of one node's write log. With the segments before it, it has everything that the node stored in the seconds
/// `from..<until`.
public struct LogSegment: ByteCodable, Sendable {
  /// A segment takes no more records once it has so many bytes.
  public static let fullBytes = 4 << 20

  public let number: UInt64
  public let from: Int64
  public let until: Int64
  public let records: WriteRecords
  /// Whether more records wait. `until` is then `from`.
  public let hasMore: Bool

  public init(number: UInt64, from: Int64, until: Int64, records: WriteRecords, hasMore: Bool) {
    self.number = number
    self.from = from
    self.until = until
    self.records = records
    self.hasMore = hasMore
  }

  public func encode(to writer: inout ByteWriter) {
    writer.uint64(number)
    writer.seconds(from)
    writer.seconds(until)
    writer.flag(hasMore)
    records.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    number = try reader.uint64()
    from = try reader.seconds()
    until = try reader.seconds()
    hasMore = try reader.flag()
    records = try WriteRecords(from: &reader)
  }
}
