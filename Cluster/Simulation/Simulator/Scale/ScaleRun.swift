// The whole platform at one size: idle, a premiere with viewers in proportion to the nodes, then a restart of all.

import Base
import Workloads
import World

public final class ScaleRun {
  /// A simulated node's address ends in its number.
  public static let maxNodes = 250
  private static let maxStartSeconds = 120
  private static let idleSeconds = 20.0
  /// Every node loads the catalogue, and one sweeps it again. The run is idle after so long without a sweep.
  private static let quietSeconds = 35.0
  private static let maxSettleSeconds = 600.0

  private let cluster: SimulatedCluster
  private let client: SimulatedWorld
  private let audience: Audience
  private var censuses: [Census] = []
  private var phases: [JSON.Member] = []
  private var problems: [String] = []
  /// When a replica last served a scan of the titles.
  private var lastScan: Int64 = 0

  public init(nodes: Int, viewersPerNode: Int, seed: UInt64) {
    var swarm = Swarm()
    swarm.datacenters = [nodes]
    swarm.tokenCount = 16
    cluster = SimulatedCluster(seed: seed, swarm: swarm)
    client = cluster.makeClientWorld()
    audience = Audience(count: nodes * viewersPerNode, world: client.world, options: cluster.workloadOptions)
  }

  /// - Parameter startSeconds: the time within which all viewers start.
  /// - Returns: the counts of each phase, and what went wrong.
  public func run(startSeconds: Int, restarts: Bool = false) -> (phases: JSON, problems: [String]) {
    guard startAll() else { return (.null, ["the cluster did not form"]) }
    perform { [audience] in await audience.prepare() }
    awaitSweeps()
    count("idle") { cluster.run(seconds: Self.idleSeconds) }
    count("premiere") {
      count("starting") { perform { [audience] in await audience.start(within: .seconds(startSeconds)) } }
      count("playing") {
        for _ in 0..<3 { perform { [audience] in await audience.playOneInterval() } }
      }
    }
    if restarts { restartAll() }
    return (.object(phases), problems + cluster.problems + audience.problems)
  }

  private func restartAll() {
    for host in cluster.hosts { host.kill() }
    count("restarting") {
      if !startAll() { problems.append("the cluster did not restart") }
      awaitSweeps()
    }
  }

  /// - Returns: whether all nodes have found each other.
  private func startAll() -> Bool {
    // Nodes that start in the same instant would also poll in step, which shares their reads better than real ones do.
    for host in cluster.hosts {
      cluster.simulation.schedule(after: Int64(cluster.simulation.random.below(3_000_000_000))) { [self] in
        host.start()
        host.node?.replica.onOperation = { [unowned self, unowned host] table, key, rows in
          if key == nil, host.node?.metadata.snapshot.schema.table(id: table)?.name == "videos" {
            lastScan = cluster.simulation.now
          }
          for census in censuses { census.count(node: host.index, table: table, key: key, rows: rows) }
        }
      }
    }
    // `isWhole` looks at every pair of nodes, which is too slow to do after each event.
    for _ in 0..<Self.maxStartSeconds where !cluster.isWhole { cluster.run(seconds: 1) }
    return cluster.isWhole
  }

  private func awaitSweeps() {
    lastScan = cluster.simulation.now
    let isQuiet = { [self] in Double(cluster.simulation.now - lastScan) / 1e9 >= Self.quietSeconds }
    if !cluster.run(seconds: Self.maxSettleSeconds, until: isQuiet) { problems.append("the sweeps did not end") }
  }

  private func count(_ name: String, during body: () -> Void) {
    censuses.append(Census(cluster))
    body()
    phases.append(JSON.Member(name, censuses.removeLast().report))
  }

  private func perform(_ work: @escaping () async -> Void) {
    var isDone = false
    client.perform { [client] in
      client.world.spawner.spawn {
        await work()
        isDone = true
      }
    }
    if !cluster.run(seconds: 3_600, until: { isDone }) { problems.append("the viewers did not finish") }
  }
}
