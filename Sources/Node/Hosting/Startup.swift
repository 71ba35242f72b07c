// Decides when a node has finished starting: it has loaded what its requests need, and the peers that it hears reach
// it. Only then may the next node of a rolling restart stop. Nothing that happens later undoes it.

import Base

struct Startup {
  /// After this, a majority is enough. Otherwise one peer that can connect to nobody would keep all others unready.
  static let maxWaitForAllPeers = Duration.seconds(120)

  private let beganAt: Instant
  private(set) var isComplete = false

  init(now: Instant) { beganAt = now }

  /// - Parameter isUnreached: whether a peer answers this node, but has not connected to it. A dead peer does not.
  mutating func update(isLoaded: Bool, isUnreached: Bool, hasQuorum: Bool, now: Instant) {
    let isMajorityEnough = hasQuorum && now - beganAt >= Self.maxWaitForAllPeers
    if isLoaded, !isUnreached || isMajorityEnough { isComplete = true }
  }
}
