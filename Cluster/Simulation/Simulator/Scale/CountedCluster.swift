// A simulated cluster of any size whose replicas' operations are counted, and the machine of its clients.

import Base
import Data

final class CountedCluster {
  private static let maxStartSeconds = 120
  /// Every node loads the catalogue, and one sweeps it again. The cluster is idle after so long without a sweep.
  private static let quietSeconds = 35.0
  private static let maxSettleSeconds = 600.0

  let cluster: SimulatedCluster
  let client: SimulatedWorld
  /// The key is nil for a scan.
  var onOperation: (SimulatedHost, _ table: UUID, PartitionKey?, _ rows: Int) -> Void = { _, _, _, _ in }
  /// When a replica last served a scan of the titles.
  private var lastScan: Int64 = 0

  init(_ cluster: SimulatedCluster) {
    self.cluster = cluster
    client = cluster.makeClientWorld()
  }

  /// - Returns: whether all nodes have found each other.
  func startAll() -> Bool {
    // Nodes that start in the same instant would also poll in step, which shares their reads better than real ones do.
    for host in cluster.hosts {
      cluster.simulation.schedule(after: Int64(cluster.simulation.random.below(3_000_000_000))) { [self] in
        host.start()
        host.node?.replica.onOperation = { [unowned self, unowned host] table, key, rows in
          if key == nil, host.node?.metadata.snapshot.schema.table(id: table)?.name == "videos" {
            lastScan = cluster.simulation.now
          }
          onOperation(host, table, key, rows)
        }
      }
    }
    // `isWhole` looks at every pair of nodes, which is too slow to do after each event.
    for _ in 0..<Self.maxStartSeconds where !cluster.isWhole { cluster.run(seconds: 1) }
    return cluster.isWhole
  }

  func awaitSweeps() {
    lastScan = cluster.simulation.now
    let isQuiet = { [self] in Double(cluster.simulation.now - lastScan) / 1e9 >= Self.quietSeconds }
    if !cluster.run(seconds: Self.maxSettleSeconds, until: isQuiet) {
      cluster.problems.append("the sweeps did not end")
    }
  }

  /// Runs the clients' work to its end.
  func perform(_ work: @escaping () async -> Void) {
    var isDone = false
    client.perform { [client] in
      client.world.spawner.spawn {
        await work()
        isDone = true
      }
    }
    if !cluster.run(seconds: 3_600, until: { isDone }) { cluster.problems.append("the viewers did not finish") }
  }
}
