// Names the members that can have made a query fail. A call to a replica stays pending after its query has timed out,
// so the internode links show a slow replica for reads, writes and transactions alike, at no cost to any that succeed.

import Base
import Coordinator
import Metadata
import Peers
import Ring
import World

/// Loop-bound.
final class TroubledReplicas {
  private static let maxNamed = 8
  private static let slowAfter = Duration.milliseconds(500)
  /// Thousands of requests a second may fail, in a cluster of thousands.
  private static let cacheTime = Duration.milliseconds(50)

  private unowned let node: Node
  private var cached: [String] = []
  private var cachedUntil = Instant(nanoseconds: .min)

  init(node: Node) { self.node = node }

  func describe() -> [String] {
    guard node.world.clock.now >= cachedUntil else { return cached }
    let all = node.metadata.snapshot.members.compactMap { member in
      trouble(of: member.hostID).map { "\(member.address) is \($0)" }
    }
    cached = Array(all.sorted().prefix(Self.maxNamed))
    if all.count > Self.maxNamed { cached.append("and \(all.count - Self.maxNamed) more") }
    cachedUntil = node.world.clock.now + Self.cacheTime
    return cached
  }

  private func trouble(of hostID: UUID) -> String? {
    let isSlow = node.peers.longestWait(for: hostID) >= Self.slowAfter
    if !node.metadata.isAlive(hostID) { return isSlow ? "down, after being slow" : "down" }
    if isSlow { return "slow" }
    if node.peers.hasLostConnection(to: hostID) { return "unreachable" }
    return node.coordinator.avoided.contains(hostID) ? "unwell" : nil
  }
}
