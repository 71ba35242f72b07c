// A run on three datacenters of three nodes, with round trips of 70 ms between them, in which thousands of viewers
// start one title. `PremiereLoad` has the clients and the checks.

import Workloads

public final class PremiereRun {
  /// As `--workloads` has it. It runs alone.
  public static let name = "premiere"

  private let sites: ThreeDatacenters
  private let load: PremiereLoad

  /// - Parameter startsPerSecond: nil for 2,000.
  public init(seed: UInt64, startsPerSecond: Int?, log: ((String) -> Void)? = nil) {
    sites = ThreeDatacenters(Self.name, seed: seed, log: log)
    load = PremiereLoad(
      world: sites.client.world, options: sites.cluster.workloadOptions, seed: sites.cluster.simulation.random.next(),
      startsPerSecond: startsPerSecond ?? 2000)
  }

  public func run() -> RunReport { sites.run(load) { await self.load.run(cutOff: self.cutOff) } }

  private func cutOff(_ node: Int?) {
    let cluster = sites.cluster
    cluster.simulation.schedule(after: 0) { [sites] in
      guard let address = node.map({ cluster.hosts[$0].address }) else { return cluster.network.healAll() }
      sites.faults += 1
      for other in cluster.hosts where other.address != address {
        cluster.network.cut(from: address, to: other.address)
        cluster.network.cut(from: other.address, to: address)
      }
    }
  }
}
