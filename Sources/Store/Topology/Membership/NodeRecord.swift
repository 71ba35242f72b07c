// What a node must not forget over a restart, in one synced record: who it is, the schema, whom it knew.

import Base
import Data
import Ring

/// Written before anything in it is announced.
public struct NodeRecord: Sendable {
  /// Version 1 had no datacenter and no rack.
  static let formatVersion: UInt8 = 2
  static let maxMembers = 10_000
  static let maxTokens = 4096

  public var clusterName: String
  public var hostID: UUID
  public var tokens: [Token]
  /// Where the node stood when it last ran; empty where that is not known.
  public var datacenter: String
  public var rack: String
  /// The gossip generation of the last life.
  public var generation: Int64
  public var cluster: ClusterMetadata
  /// The other members, as last heard of.
  public var members: [Member]

  public init(
    clusterName: String, hostID: UUID, tokens: [Token], datacenter: String, rack: String, generation: Int64,
    cluster: ClusterMetadata, members: [Member]
  ) {
    self.clusterName = clusterName
    self.hostID = hostID
    self.tokens = tokens
    self.datacenter = datacenter
    self.rack = rack
    self.generation = generation
    self.cluster = cluster
    self.members = members
  }

  public var encoded: [UInt8] {
    var writer = ByteWriter()
    writer.uint8(Self.formatVersion)
    writer.lengthPrefixed(clusterName)
    writer.uuid(hostID)
    writer.list(tokens)
    writer.int64(generation)
    cluster.encode(to: &writer)
    writer.list(members)
    writer.lengthPrefixed(datacenter)
    writer.lengthPrefixed(rack)
    return writer.take()
  }

  public init(decoding bytes: [UInt8]) throws(DecodeError) {
    self = try bytes.withReader { (reader: inout ByteReader) throws(DecodeError) in try NodeRecord(from: &reader) }
  }

  private init(from reader: inout ByteReader) throws(DecodeError) {
    let version = try reader.uint8()
    guard (1...Self.formatVersion).contains(version) else { throw .badValue("node record version") }
    clusterName = try reader.lengthPrefixedString()
    hostID = try reader.uuid()
    tokens = try reader.list(max: Self.maxTokens)
    generation = try reader.int64()
    cluster = try ClusterMetadata(from: &reader)
    members = try reader.list(max: Self.maxMembers)
    datacenter = version >= 2 ? try reader.lengthPrefixedString() : ""
    rack = version >= 2 ? try reader.lengthPrefixedString() : ""
    try reader.expectEnd()
  }
}
