// What gossip knows about the other nodes, with the summaries that must not cost a pass over all of them.

import Base

struct GossipPeer {
  var state: NodeState
  var isAlive: Bool
  var lastHeard: Instant
  /// A running mean of the time between heartbeats.
  var meanMilliseconds: Double
  /// It has said something itself, in this life of ours or an earlier one.
  var hasSpoken = true
}

struct PeerTable {
  private(set) var all: [UUID: GossipPeer] = [:]
  private(set) var down: Set<UUID> = []
  private(set) var digest = ViewDigest()
  /// No peer has had a higher one.
  private(set) var highestEpoch: UInt32 = 0
  /// Grows whenever the set of live peers changes.
  private(set) var livenessChanges = 0

  var count: Int { all.count }
  var live: [UUID] { all.compactMap { $0.value.isAlive ? $0.key : nil } }

  subscript(hostID: UUID) -> GossipPeer? {
    get { all[hostID] }
    set {
      let old = all[hostID]
      all[hostID] = newValue
      if let old { digest.toggle(old.state, isAlive: old.isAlive) }
      if let newValue { digest.toggle(newValue.state, isAlive: newValue.isAlive) }
      highestEpoch = max(highestEpoch, newValue?.state.schemaEpoch ?? 0)
      guard old?.isAlive != newValue?.isAlive else { return }
      livenessChanges += 1
      if newValue?.isAlive == false { down.insert(hostID) } else { down.remove(hostID) }
    }
  }
}
