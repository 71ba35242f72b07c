// A run on three datacenters of three nodes, with round trips of 70 ms between them. One of them loses power for good.
// `DatacenterLoad` has the clients and the checks.

import Workloads

public final class DatacenterRun {
  /// As `--workloads` has it. It runs alone.
  public static let name = "datacenters"

  private let sites: ThreeDatacenters
  private let load: DatacenterLoad
  private let lostDatacenter: Int

  /// - Parameter renewals: how many fall due while all datacenters are up. Nil for 5,000.
  public init(seed: UInt64, renewals: Int?, log: ((String) -> Void)? = nil) {
    sites = ThreeDatacenters(Self.name, seed: seed, log: log)
    lostDatacenter = Int(seed % 3)
    load = DatacenterLoad(
      world: sites.client.world, options: sites.cluster.workloadOptions, seed: sites.cluster.simulation.random.next(),
      renewals: renewals ?? 5000, lostDatacenter: lostDatacenter)
    load.log = sites.cluster.log
  }

  public func run() -> RunReport { sites.run(load) { await self.load.run(cutPower: self.cutPower) } }

  private func cutPower() {
    sites.cluster.simulation.schedule(after: 0) { [self] in
      sites.faults += 1
      for host in sites.cluster.hosts where host.datacenter == lostDatacenter { host.losePower(tornTails: nil) }
    }
  }
}
