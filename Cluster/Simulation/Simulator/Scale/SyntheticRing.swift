// Members as values, for measurements at sizes that one machine cannot run.

import Base
import Ring

public enum SyntheticRing {
  public static let datacenters = ["dc1", "dc2", "dc3"]

  /// Machines are dealt to the datacenters in turn, and each is a rack.
  public static func members(count: Int, nodesPerMachine: Int = 32, seed: UInt64) -> [Member] {
    var random = SeededGenerator(seed: seed)
    return (0..<count).map { number in
      let hostID = UUID(random: random.next(), random.next())
      let machine = number / nodesPerMachine
      return Member(
        hostID: hostID, address: "10.0.\(number / 250).\(number % 250 + 1)",
        datacenter: datacenters[machine % datacenters.count], rack: "machine-\(machine)",
        tokens: Member.tokens(for: hostID, count: 16))
    }
  }

  /// With three replicas in each datacenter.
  public static func replicaMap(of members: [Member]) -> ReplicaMap {
    TokenRing(members: members).replicaMap(
      .networkTopology(Dictionary(uniqueKeysWithValues: datacenters.map { ($0, 3) })))
  }
}
