// A fixed-size summary of what a node believes about all nodes: which exist, which are up, and their generations and
// schema epochs. Heartbeats are left out, so the summaries of a quiet cluster are equal.

import Base

struct ViewDigest: Equatable {
  static let bucketCount = 128

  private(set) var root: UInt64 = 0
  private(set) var buckets = [UInt32](repeating: 0, count: bucketCount)

  static func bucket(of hostID: UUID) -> Int { Int(hostID.position(onRing: 0) % UInt64(bucketCount)) }

  /// Adds a node, or removes one that was added with the same values.
  mutating func toggle(_ state: NodeState, isAlive: Bool) {
    // A restarted node does not remember the generations of the nodes that are down.
    let generation = isAlive ? UInt64(bitPattern: state.generation) &+ 1 : 0
    let hash = state.member.hostID.position(onRing: generation << 32 ^ UInt64(state.schemaEpoch))
    root ^= hash
    buckets[Self.bucket(of: state.member.hostID)] ^= UInt32(truncatingIfNeeded: hash)
  }
}

extension UUID {
  /// A hash that is the same on every node, and independent for each ring.
  func position(onRing ring: UInt64) -> UInt64 {
    var first = SeededGenerator(seed: high ^ ring)
    var second = SeededGenerator(seed: first.next() ^ low)
    return second.next()
  }
}
