// Spreads a playback's rows over as many partitions as the cluster needs. The playback's ID states the number of
// shards, so a retry finds the same row on any node, also after the cluster has grown or been upgraded.

import Base

/// One of 2^`bits` shards.
public struct PlaybackShard: Hashable, Sendable {
  public static let maxBits = 13
  /// The first 24 bits of the ID's node field. The next four are `bits`.
  private static let tag: UInt64 = 0x4D_5145
  private static let tagMask: UInt64 = 0xFFFF_FFF0_0000
  /// The rest of that field, which is chosen for the shard.
  private static let freeMask: UInt64 = 0xF_FFFF
  /// A node has up to four shards.
  private static let homeBits = 2

  public let bits: Int
  public let index: Int

  /// Unique among the shards of all sizes, and at least 2.
  public var number: Int { (1 << bits) | index }

  public init(bits: Int, index: Int) {
    self.bits = bits
    self.index = index
  }

  /// Nil for an ID that was issued by an earlier release, or made up by a client.
  public init?(playbackID id: UUID) {
    let bits = Int((id.low >> 20) & 0xF)
    guard id.version == 1, (id.low >> 24) & 0xFF_FFFF == Self.tag, (1...Self.maxBits).contains(bits) else { return nil }
    self.init(bits: bits, index: Self.index(of: id.high ^ (id.low &* 0x9E37_79B9_7F4A_7C15), bits: bits))
  }

  /// A version 1 UUID with the same time. One node's playbacks fall into a few shards only, so that it can write their
  /// events together.
  /// - Parameter node: any number that tells nodes apart.
  public static func playbackID(from id: UUID, bits: Int, node: UInt64) -> UUID {
    let home = index(of: node &+ UInt64(index(of: id.high, bits: homeBits)), bits: bits)
    let tagged = (id.low & ~(tagMask | freeMask)) | (tag << 24) | (UInt64(bits) << 20)
    let candidates = (0...freeMask).lazy.map { UUID(high: id.high, low: tagged | ((id.low &+ $0) & freeMask)) }
    return candidates.first { PlaybackShard(playbackID: $0)?.index == home } ?? UUID(high: id.high, low: tagged)
  }

  /// By the finaliser of SplitMix64.
  private static func index(of value: UInt64, bits: Int) -> Int {
    var hash = (value ^ (value >> 30)) &* 0xBF58_476D_1CE4_E5B9
    hash = (hash ^ (hash >> 27)) &* 0x94D0_49BB_1331_11EB
    return Int(hash >> (64 - bits))
  }
}
