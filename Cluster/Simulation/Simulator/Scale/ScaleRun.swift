// The whole platform at one size: idle, a premiere with viewers in proportion to the nodes, then a restart of all.

import Base
import Workloads
import World

public final class ScaleRun {
  /// A simulated node's address ends in its number.
  public static let maxNodes = 250
  private static let idleSeconds = 20.0

  private let cluster: SimulatedCluster
  private let site: CountedCluster
  private let audience: Audience
  private var censuses: [Census] = []
  private var phases: [JSON.Member] = []
  private var problems: [String] = []

  public init(nodes: Int, viewersPerNode: Int, seed: UInt64) {
    var swarm = Swarm()
    swarm.datacenters = [nodes]
    swarm.tokenCount = 16
    cluster = SimulatedCluster(seed: seed, swarm: swarm)
    site = CountedCluster(cluster)
    audience = Audience(count: nodes * viewersPerNode, world: site.client.world, options: cluster.workloadOptions)
    site.onOperation = { [unowned self] host, table, key, rows in
      for census in censuses { census.count(node: host.index, table: table, key: key, rows: rows) }
    }
  }

  /// - Parameter startSeconds: the time within which all viewers start.
  /// - Returns: the counts of each phase, and what went wrong.
  public func run(startSeconds: Int, restarts: Bool = false) -> (phases: JSON, problems: [String]) {
    guard site.startAll() else { return (.null, ["the cluster did not form"]) }
    site.perform { [audience] in await audience.prepare() }
    site.awaitSweeps()
    count("idle") { cluster.run(seconds: Self.idleSeconds) }
    count("premiere") {
      count("starting") { site.perform { [audience] in await audience.start(within: .seconds(startSeconds)) } }
      count("playing") {
        for _ in 0..<3 { site.perform { [audience] in await audience.playOneInterval() } }
      }
    }
    if restarts { restartAll() }
    return (.object(phases), problems + cluster.problems + audience.problems)
  }

  private func restartAll() {
    for host in cluster.hosts { host.kill() }
    count("restarting") {
      if !site.startAll() { problems.append("the cluster did not restart") }
      site.awaitSweeps()
    }
  }

  private func count(_ name: String, during body: () -> Void) {
    censuses.append(Census(cluster))
    body()
    phases.append(JSON.Member(name, censuses.removeLast().report))
  }
}
