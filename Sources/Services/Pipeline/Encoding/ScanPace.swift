// When a node scans all titles. A scan reads every token range, so its cost grows with the cluster. The nodes therefore
// take turns, and scan less often in a larger cluster, which keeps each node's share of the reads the same.

import World

struct ScanPace {
  /// Up to this many nodes scan at once.
  private static let maxNodesAtOnce = 8
  private static let turn = Duration.seconds(2)

  let nodes: Int

  /// A wait before a scan that all nodes may have a reason for at the same moment.
  func delay(_ entropy: any Entropy) -> Duration {
    guard nodes > Self.maxNodesAtOnce else { return .zero }
    return Self.turn * Int(entropy.below(UInt64(nodes)))
  }

  /// By how much to stretch a period that suits a cluster of `size` nodes.
  func stretch(beyond size: Int) -> Int { max(1, (nodes + size - 1) / size) }
}
