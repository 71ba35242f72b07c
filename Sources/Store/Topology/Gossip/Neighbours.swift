// The few nodes that a node gossips with. The live nodes are ordered on two independent rings, and each monitors its
// successors. The links form a random graph, so news crosses thousands of nodes in about ten hops (as in Rapid: Suresh
// et al., 2018).

import Base

struct Neighbours {
  private static let rings: [UInt64] = [1, 2]

  /// This node's successors.
  private(set) var monitored: [UUID] = []
  /// With its predecessors.
  private(set) var all: [UUID] = []

  init() {}

  init(of local: UUID, among live: [UUID]) {
    var predecessors: [UUID] = []
    for ring in Self.rings {
      let origin = local.position(onRing: ring)
      let distances = live.map { (hostID: $0, distance: $0.position(onRing: ring) &- origin) }
      // Skipping the first ring's choice makes a cluster of three fully connected.
      let successor = distances.lazy.filter { [monitored] in !monitored.contains($0.hostID) }
        .min { $0.distance < $1.distance }
      if let successor { monitored.append(successor.hostID) }
      if let predecessor = distances.max(by: { $0.distance < $1.distance }) { predecessors.append(predecessor.hostID) }
    }
    all = Set(monitored + predecessors).sorted()
  }
}
