// A run on three datacenters of three nodes, with round trips of 70 ms between them. One of them loses power for good.
// `DatacenterLoad` has the clients and the checks.

import Base
import Workloads

public final class DatacenterRun {
  /// As `--workloads` has it. It runs alone.
  public static let name = "datacenters"

  private let cluster: SimulatedCluster
  private let client: SimulatedWorld
  private let load: DatacenterLoad
  private let lostDatacenter: Int
  private var report: RunReport

  /// - Parameter renewals: how many fall due while all datacenters are up. Nil for 5,000.
  public init(seed: UInt64, renewals: Int?, log: ((String) -> Void)? = nil) {
    var swarm = Swarm()
    swarm.datacenters = [3, 3, 3]
    // This gives the nodes a payment provider.
    swarm.workloads = ["billing"]
    let cluster = SimulatedCluster(seed: seed, swarm: swarm)
    self.cluster = cluster
    cluster.stressesStorage = false
    swarm.workloads = [Self.name]
    report = RunReport(seed: seed, swarm: swarm)
    lostDatacenter = Int(seed % 3)
    if let log { cluster.log = Logger(sink: SimulatedLog(simulation: cluster.simulation, print: log), minimum: .debug) }
    cluster.separateDatacenters()
    client = cluster.makeClientWorld()
    load = DatacenterLoad(
      world: client.world, options: cluster.workloadOptions, seed: cluster.simulation.random.next(),
      renewals: renewals ?? 5000,
      lostDatacenter: lostDatacenter)
    load.log = cluster.log
  }

  public func run() -> RunReport {
    cluster.startAll()
    if cluster.run(seconds: 300, until: { cluster.isWhole }) {
      var isDone = false
      client.perform { [self] in load.start(cutPower: cutPower) { isDone = true } }
      if !cluster.run(seconds: 1800, until: { isDone }) { report.problems.append("the load has no end") }
    } else {
      report.problems.append("the cluster did not come up: \(cluster.waiting)")
    }
    report.problems += load.problems + cluster.problems
    report.counters = load.counters
    report.figures = load.figures
    report.virtualSeconds = Double(cluster.simulation.now) / 1e9
    report.hash = cluster.hash
    for host in cluster.hosts { host.kill() }
    client.kill()
    return report
  }

  private func cutPower() {
    cluster.simulation.schedule(after: 0) { [self] in
      report.faults += 1
      for host in cluster.hosts where host.datacenter == lostDatacenter { host.losePower(tornTails: nil) }
    }
  }
}

extension SimulatedCluster {
  /// Puts round trips of 70 ms between the datacenters. Clients are near all of them, so that latencies are the
  /// cluster's own.
  /// - Returns: tells whether a link crosses between datacenters.
  @discardableResult
  func separateDatacenters() -> (SimulatedNetwork.Link) -> Bool {
    let datacenters = Dictionary(uniqueKeysWithValues: hosts.map { ($0.address, $0.datacenter) })
    func crosses(_ link: SimulatedNetwork.Link) -> Bool {
      guard let from = datacenters[link.from], let to = datacenters[link.to] else { return false }
      return from != to
    }
    network.distance = { crosses($0) ? 35_000_000 : 0 }
    return crosses
  }
}
