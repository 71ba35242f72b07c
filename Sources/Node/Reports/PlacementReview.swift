// For `marquee doctor`: keyspaces that lose a quorum with one rack, which `marquee init` makes one machine.

import Data
import Metadata
import Ring
import Web

enum PlacementReview {
  static func findings(_ snapshot: ClusterSnapshot) -> [ServiceFinding] {
    let datacenters = Dictionary(grouping: snapshot.members, by: \.datacenter)
    let rackCounts = datacenters.mapValues { Set($0.map(\.rack)).count }
    // One rack for all says nothing about machines.
    let shared = rackCounts.filter { $0.value > 1 && $0.value < datacenters[$0.key, default: []].count }
    guard !shared.isEmpty else { return [] }
    return snapshot.schema.keyspaces.values.sorted { $0.name < $1.name }.compactMap { keyspace -> ServiceFinding? in
      switch keyspace.replication.placement {
      case .simple(let factor) where factor > 1:
        let factors = datacenters.keys.sorted().map { ", '\($0.replacing("'", with: "''"))': \(factor)" }.joined()
        return ServiceFinding(
          "keyspace \(keyspace.name)", "SimpleStrategy can put two replicas of a row on one machine or rack",
          remedy:
            "ALTER KEYSPACE \"\(keyspace.name)\" WITH replication = {'class': 'NetworkTopologyStrategy'\(factors)}")
      case .networkTopology(let factors):
        return shared.filter { $0.value < min(3, factors[$0.key] ?? 0) }.keys.min().map { datacenter in
          ServiceFinding(
            "keyspace \(keyspace.name)", "\(datacenter) has only two machines or racks, so replicas of a row share one",
            remedy: "add a third machine")
        }
      default: return nil
      }
    }
  }
}
