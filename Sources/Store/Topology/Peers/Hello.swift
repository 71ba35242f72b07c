// The first message on a connection between nodes, from both sides: who is there, of which cluster, and which versions
// it speaks. Its own form never changes but by growing at the end, or two versions could not find out that they differ.

import Base

public struct Hello: ByteCodable, Equatable, Sendable {
  /// Marks the port: whoever speaks something else is cut off at once.
  static let magic: UInt32 = 0x4D51_4E31  // MQN1
  public static let maxTextBytes = 256
  static let maxRemembered = 16

  /// The version that goes with a feature level. A node speaks from its cluster's level, but at least from
  /// `FeatureLevel.oldest`, up to the newest that it supports.
  static func version(of level: FeatureLevel) -> UInt8 { level.number + 1 }
  static func level(ofVersion version: UInt8) -> FeatureLevel { FeatureLevel(max(version, 1) - 1) }

  public var minVersion: UInt8
  public var maxVersion: UInt8
  public var clusterName: String
  public var hostID: UUID
  /// How new the schema is that the node knows.
  public var epoch: UInt32
  /// Where the node itself listens for other nodes; the port connected from says nothing.
  public var address: String
  public var port: UInt16
  /// What the connection is for.
  public var lane = Lane.requests
  /// The newest progress stamp that the sender has had from each node that may be at the other end.
  var remembered: [UUID: Int64] = [:]

  public init(
    clusterName: String, hostID: UUID, epoch: UInt32, address: String, port: UInt16, supporting: FeatureLevel = .newest
  ) {
    minVersion = Self.version(of: .oldest)
    maxVersion = Self.version(of: supporting)
    self.clusterName = clusterName
    self.hostID = hostID
    self.epoch = epoch
    self.address = address
    self.port = port
  }

  public func encode(to writer: inout ByteWriter) {
    writer.uint32(Self.magic)
    writer.uint8(minVersion)
    writer.uint8(maxVersion)
    writer.lengthPrefixed(clusterName)
    writer.uuid(hostID)
    writer.uint32(epoch)
    writer.lengthPrefixed(address)
    writer.uint16(port)
    writer.uint8(lane.rawValue)
    if !remembered.isEmpty { writer.dictionary(remembered) }
  }

  /// What stands behind the last field is left for newer versions.
  public init(from reader: inout ByteReader) throws(DecodeError) {
    guard try reader.uint32() == Self.magic else { throw .badValue("magic number") }
    minVersion = try reader.uint8()
    maxVersion = try reader.uint8()
    guard minVersion <= maxVersion else { throw .badValue("version range") }
    clusterName = try reader.lengthPrefixedString(max: Self.maxTextBytes)
    hostID = try reader.uuid()
    epoch = try reader.uint32()
    address = try reader.lengthPrefixedString(max: Self.maxTextBytes)
    port = try reader.uint16()
    // Version 1 had no lanes; it is told that it is too old, not that it says nonsense.
    guard maxVersion > 1 else { return }
    lane = try reader.enumeration("lane")
    if !reader.isAtEnd { remembered = try reader.dictionary(max: Self.maxRemembered) }
  }

  /// What `other` and this node speak with one another.
  /// - Throws: why they don't, in words for both nodes' logs.
  public func agreedVersion(with other: Hello) throws(HelloRefusal) -> UInt8 {
    guard other.clusterName == clusterName else {
      throw HelloRefusal("cluster_name mismatch: expected \"\(clusterName)\", got \"\(other.clusterName)\"")
    }
    guard other.hostID != hostID else { throw HelloRefusal("both ends of the connection have host id \(hostID)") }
    if other.needsFullStop {
      throw HelloRefusal(
        "\(other.address) runs an older release at feature level \(Self.level(ofVersion: other.minVersion)):"
          + " \(FeatureLevel.fullStopRemedy)")
    }
    if other.maxVersion < minVersion { throw Self.refusal(of: other, by: self) }
    if maxVersion < other.minVersion { throw Self.refusal(of: self, by: other) }
    return min(maxVersion, other.maxVersion)
  }

  /// A new node of the previous release also offers old versions, until it has joined and knows the cluster's level.
  private var needsFullStop: Bool { epoch > 0 && minVersion < Self.version(of: .oldest) }

  private static func refusal(of old: Hello, by new: Hello) -> HelloRefusal {
    HelloRefusal(
      "the cluster is at feature level \(level(ofVersion: new.minVersion)), and the release on \(old.address) supports"
        + " only level \(level(ofVersion: old.maxVersion)): install a newer release there and start it again")
  }
}

/// Why two nodes don't talk.
public struct HelloRefusal: Error, Equatable, Sendable {
  public var reason: String
  public init(_ reason: String) { self.reason = reason }
}
