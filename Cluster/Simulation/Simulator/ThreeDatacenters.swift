// Three datacenters of three nodes, with round trips of 70 ms between them, and the machine of their clients.

import Base
import Workloads

final class ThreeDatacenters {
  let cluster: SimulatedCluster
  let client: SimulatedWorld
  var faults = 0
  private var report: RunReport

  /// - Parameter name: the workload's.
  init(_ name: String, seed: UInt64, log: ((String) -> Void)?) {
    var swarm = Swarm()
    swarm.datacenters = [3, 3, 3]
    // This gives the nodes a payment provider.
    swarm.workloads = ["billing"]
    cluster = SimulatedCluster(seed: seed, swarm: swarm)
    cluster.stressesStorage = false
    swarm.workloads = [name]
    report = RunReport(seed: seed, swarm: swarm)
    if let log { cluster.log = Logger(sink: SimulatedLog(simulation: cluster.simulation, print: log), minimum: .debug) }
    cluster.separateDatacenters()
    client = cluster.makeClientWorld()
  }

  /// - Parameter work: runs on the clients' machine, once the cluster is up.
  func run(_ load: some MeasuredLoad, work: @escaping () async -> Void) -> RunReport {
    cluster.startAll()
    if cluster.run(seconds: 300, until: { cluster.isWhole }) {
      var isDone = false
      client.perform { [client] in
        _ = client.world.spawner.spawn {
          await work()
          isDone = true
        }
      }
      if !cluster.run(seconds: 1800, until: { isDone }) { report.problems.append("the load has no end") }
    } else {
      report.problems.append("the cluster did not come up: \(cluster.waiting)")
    }
    report.problems += load.problems + cluster.problems
    report.counters = load.counters
    report.figures = load.figures
    report.faults = faults
    report.virtualSeconds = Double(cluster.simulation.now) / 1e9
    report.hash = cluster.hash
    for host in cluster.hosts { host.kill() }
    client.kill()
    return report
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
