// What a minute of one stream costs a cluster: replica operations, messages, and bytes between datacenters.

import Base
import Workloads

public final class StreamMinuteRun {
  private struct Work {
    var operations: [String: Int] = [:]
    /// Sends from one node to another. Requests that share a send count once, as they share a TCP segment.
    var messages = 0
    var bytes = 0
    var allOperations: Int { operations.values.reduce(0, +) }
  }

  private static let idleSeconds = 60.0
  /// Until every stream has sent its first heartbeats, and the first minute's events have been summed.
  private static let warmUpSeconds = Double(SteadyViewers.startSeconds + 45)

  private let site: CountedCluster
  private let viewers: SteadyViewers
  private let viewerCount: Int
  private var work = Work()

  /// - Parameter nodes: of one datacenter; nil for three datacenters of three.
  public init(nodes: Int?, viewersPerNode: Int, seed: UInt64) {
    var swarm = Swarm()
    swarm.datacenters = nodes.map { [$0] } ?? [3, 3, 3]
    swarm.tokenCount = 16
    let cluster = SimulatedCluster(seed: seed, swarm: swarm)
    cluster.stressesStorage = false
    site = CountedCluster(cluster)
    viewerCount = viewersPerNode * cluster.hosts.count
    viewers = SteadyViewers(count: viewerCount, world: site.client.world, options: cluster.workloadOptions)
    let crosses = cluster.separateDatacenters()
    let client = SimulationRun.clientAddress
    cluster.network.onSend = { [unowned self] link, bytes in
      guard bytes > 0, link.from != client, link.to != client else { return }
      work.messages += 1
      if crosses(link) { work.bytes += bytes }
    }
    site.onOperation = { [unowned self] host, table, _, _ in
      work.operations[host.node?.metadata.snapshot.schema.table(id: table)?.name ?? "", default: 0] += 1
    }
  }

  /// - Returns: the figures for one stream and minute, less those of the idle cluster; and what went wrong.
  public func run(minutes: Int) -> (figures: JSON, problems: [String]) {
    guard site.startAll() else { return (.null, ["the cluster did not form"]) }
    site.perform { [viewers] in await viewers.prepare() }
    guard viewers.problems.isEmpty else { return (.null, viewers.problems) }
    site.awaitSweeps()
    let idle = count(seconds: Self.idleSeconds)
    site.client.perform { [viewers] in viewers.start() }
    site.cluster.run(seconds: Self.warmUpSeconds)
    let requestsBefore = (refreshes: viewers.refreshes, steering: viewers.steeringRequests)
    let playing = count(seconds: Double(60 * minutes))
    func share(_ count: Int, idle: Int = 0, among parts: Int = 1) -> JSON {
      let perStream = (Double(count) / Double(minutes) - Double(idle) * 60 / Self.idleSeconds) / Double(viewerCount)
      return .number((max(perStream, 0) / Double(parts) * 100).rounded() / 100)
    }
    let tables = playing.operations.sorted { ($1.value, $0.key) < ($0.value, $1.key) }.map { table, count in
      JSON.object(["table": .string(table), "operations": share(count, idle: idle.operations[table] ?? 0)])
    }
    let heartbeats = 60 / SteadyViewers.heartbeatSeconds
    let heartbeat = JSON.object([
      "operations": share(playing.allOperations, idle: idle.allOperations, among: heartbeats),
      "messages": share(playing.messages, idle: idle.messages, among: heartbeats),
    ])
    let figures = JSON.object([
      "operations": share(playing.allOperations, idle: idle.allOperations),
      "bytes_between_datacenters": share(playing.bytes, idle: idle.bytes),
      "refreshes": share(viewers.refreshes - requestsBefore.refreshes),
      "steering_requests": share(viewers.steeringRequests - requestsBefore.steering), "tables": .array(tables),
      "heartbeat": heartbeat,
    ])
    return (figures, site.cluster.problems + viewers.problems)
  }

  private func count(seconds: Double) -> Work {
    work = Work()
    site.cluster.run(seconds: seconds)
    return work
  }
}
