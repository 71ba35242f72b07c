// From a player's events to the hourly totals (Cluster/docs/design/services.md, "Counting events").

import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class EventCounter {
  let writer: EventWriter
  let tree: SumTree
  private let quality: Quality
  private let plan: ShardPlan
  private let cluster: CountingCluster
  private let recounts: Recounts
  private let queues: WorkQueues<SumTask>
  private let sweeper: MinuteSweeper
  private let worker: SumWorker

  init(quality: Quality, plan: ShardPlan, cluster: CountingCluster, session: AvailableSession, world: World) {
    self.quality = quality
    self.plan = plan
    self.cluster = cluster
    recounts = Recounts(
      "events", backlogHours: Quality.backlogHours, session: session, world: world, upheavals: cluster.upheavals)
    queues = WorkQueues("events", backlogHours: Quality.backlogHours, plan: plan, session: session, world: world)
    tree = SumTree(quality: quality, queues: queues, partialSums: PartialSums(session: session, spawner: world.spawner))
    writer = EventWriter(
      quality: quality, plan: plan, queues: queues, recounts: recounts, session: session, clock: world.clock)
    sweeper = MinuteSweeper(
      tree: tree, plan: plan, queues: queues, cursors: CountCursors(session: session), clock: world.clock)
    worker = SumWorker(tree: tree, plan: plan, queues: queues, clock: world.clock)
  }

  func count(in round: JobRound) async throws {
    guard plan.isInUse else { return try await recounts.recount(in: round, countAsBeforeLevel4) }
    try await recounts.drain(in: round) { part in
      try await queues.post([.count(EventPartition(part), needsAllReplicas: false)])
      return 0
    }
    if cluster.isClockRight() { await sweeper.sweep(in: round) }
    await worker.work(in: round)
  }

  /// Such a partition has all events of its titles, regions and devices, so its sums are the totals.
  private func countAsBeforeLevel4(_ part: Recounts.Part) async throws -> Int {
    let timestamp = quality.session.nextTimestamp()
    let sums = try await quality.sumEvents(in: EventPartition(part), at: nil)
    guard !RequestContext.hasLackedQuorum else { return Int(sums.events) }
    return Int(sums.events) + (try await quality.saveTotals(sums, of: part.hour, over: [:], at: timestamp))
  }
}

extension EventPartition {
  fileprivate init(_ part: Recounts.Part) { self.init(hour: part.hour, shard: Int(part.name) ?? 0) }
}
