// What a node says of itself and the others pass on.

import Base
import Ring

/// One node's state; of two the one with the greater generation, then the greater version, is the newer.
public struct NodeState: ByteCodable, Equatable, Sendable {
  public var member: Member
  /// Grows with each start of the node: seconds since 1970 when it started, or more than the last one.
  public var generation: Int64
  /// Grows with each heartbeat.
  public var version: Int64
  public var schemaEpoch: UInt32
  /// True once the node was told to stop: it is not asked any more.
  public var isLeaving: Bool
  /// About how many bytes it stores; 0 until it says so.
  public var loadBytes: Int64

  public init(
    member: Member, generation: Int64, version: Int64 = 0, schemaEpoch: UInt32 = 0, isLeaving: Bool = false,
    loadBytes: Int64 = 0
  ) {
    self.member = member
    self.generation = generation
    self.version = version
    self.schemaEpoch = schemaEpoch
    self.isLeaving = isLeaving
    self.loadBytes = loadBytes
  }

  func isNewer(than other: NodeState) -> Bool {
    (generation, version) > (other.generation, other.version)
  }

  public func encode(to writer: inout ByteWriter) {
    member.encode(to: &writer)
    writer.int64(generation)
    writer.int64(version)
    writer.uint32(schemaEpoch)
    writer.flag(isLeaving)
    writer.int64(loadBytes)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    self.init(
      member: try Member(from: &reader), generation: try reader.int64(), version: try reader.int64(),
      schemaEpoch: try reader.uint32(), isLeaving: try reader.flag(), loadBytes: try reader.int64())
  }
}

/// A gossip message.
public struct NodeStates: ByteCodable, Equatable, Sendable {
  static let maxStates = 10_000

  public var states: [NodeState]
  /// A message without one is answered with the receiver's state.
  public var probe: Probe?

  public init(_ states: [NodeState], probe: Probe? = nil) {
    self.states = states
    self.probe = probe
  }

  public func encode(to writer: inout ByteWriter) {
    writer.list(states)
    probe?.encode(to: &writer)
  }

  public init(from reader: inout ByteReader) throws(DecodeError) {
    states = try reader.list(max: Self.maxStates)
    if !reader.isAtEnd { probe = try Probe(from: &reader) }
    try reader.expectEnd()
  }
}
