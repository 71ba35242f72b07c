// What a minute of one stream costs three datacenters of three nodes: replica operations, and bytes between them.

import Base
import Workloads

public final class StreamMinuteRun {
  private struct Work {
    var operations: [String: Int] = [:]
    var bytes = 0
  }

  private static let idleSeconds = 60.0
  /// Until the first minute's events have been summed.
  private static let warmUpSeconds = 240.0

  private let cluster: SimulatedCluster
  private let client: SimulatedWorld
  private let viewers: SteadyViewers
  private let viewerCount: Int
  private var work = Work()

  public init(viewersPerNode: Int, seed: UInt64) {
    var swarm = Swarm()
    swarm.datacenters = [3, 3, 3]
    cluster = SimulatedCluster(seed: seed, swarm: swarm)
    cluster.stressesStorage = false
    client = cluster.makeClientWorld()
    viewerCount = viewersPerNode * cluster.hosts.count
    viewers = SteadyViewers(count: viewerCount, world: client.world, options: cluster.workloadOptions)
    let crosses = cluster.separateDatacenters()
    cluster.network.onSend = { [unowned self] link, bytes in work.bytes += crosses(link) ? bytes : 0 }
  }

  /// - Returns: the figures for one stream and minute, less those of the idle cluster; and what went wrong.
  public func run(minutes: Int) -> (figures: JSON, problems: [String]) {
    guard prepare() else { return (.null, ["the cluster did not come up"] + viewers.problems) }
    let idle = count(seconds: Self.idleSeconds)
    client.perform { [viewers] in viewers.start() }
    cluster.run(seconds: Self.warmUpSeconds)
    let requestsBefore = (refreshes: viewers.refreshes, steering: viewers.steeringRequests)
    let playing = count(seconds: Double(60 * minutes))
    func share(_ count: Int, idle: Int = 0) -> JSON {
      let perStream = (Double(count) / Double(minutes) - Double(idle) * 60 / Self.idleSeconds) / Double(viewerCount)
      return .number((max(perStream, 0) * 100).rounded() / 100)
    }
    let tables = playing.operations.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { table, count in
      JSON.object(["table": .string(table), "operations": share(count, idle: idle.operations[table] ?? 0)])
    }
    let figures = JSON.object([
      "operations": share(playing.operations.values.reduce(0, +), idle: idle.operations.values.reduce(0, +)),
      "bytes_between_datacenters": share(playing.bytes, idle: idle.bytes),
      "refreshes": share(viewers.refreshes - requestsBefore.refreshes),
      "steering_requests": share(viewers.steeringRequests - requestsBefore.steering), "tables": .array(tables),
    ])
    return (figures, cluster.problems + viewers.problems)
  }

  private func prepare() -> Bool {
    cluster.startAll()
    guard cluster.run(seconds: 300, until: { cluster.isWhole }) else { return false }
    for host in cluster.hosts {
      host.node?.replica.onOperation = { [unowned self, unowned host] table, _, _ in
        work.operations[host.node?.metadata.snapshot.schema.table(id: table)?.name ?? "", default: 0] += 1
      }
    }
    var isDone = false
    client.perform { [client, viewers] in
      client.world.spawner.spawn {
        await viewers.prepare()
        isDone = true
      }
    }
    guard cluster.run(seconds: 1800, until: { isDone }) else { return false }
    cluster.run(seconds: Self.idleSeconds)
    return viewers.problems.isEmpty
  }

  private func count(seconds: Double) -> Work {
    work = Work()
    cluster.run(seconds: seconds)
    return work
  }
}
