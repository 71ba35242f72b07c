// Which node a shared read is passed to. The live nodes of this datacenter form a tree for each key.

import Base
import Metadata

/// Loop-bound.
final class ReadTree {
  struct Position {
    /// 0 at the root. A parent's is lower than its child's.
    var rank: Int
    var parent: UUID?
  }

  private let metadata: Metadata
  /// The nodes by host ID, and this node's index. Nil after a change.
  private var known: (nodes: [UUID], local: Int)?

  init(metadata: Metadata) {
    self.metadata = metadata
    metadata.observe { [weak self] _ in self?.known = nil }
  }

  func position(key: UInt64, fanOut: Int) -> Position {
    let (nodes, local) = known ?? findNodes()
    let root = Int(key % UInt64(nodes.count))
    let rank = (local - root + nodes.count) % nodes.count
    return Position(rank: rank, parent: rank == 0 ? nil : nodes[(root + (rank - 1) / fanOut) % nodes.count])
  }

  private func findNodes() -> (nodes: [UUID], local: Int) {
    let local = metadata.snapshot.local
    let nodes = metadata.snapshot.members.filter { $0.datacenter == local.datacenter && metadata.isAlive($0.hostID) }
      .map(\.hostID)
    let found = (nodes, nodes.firstIndex(of: local.hostID) ?? 0)
    known = found
    return found
  }
}
