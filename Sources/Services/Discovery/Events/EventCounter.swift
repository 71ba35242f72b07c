// From a player's events to the hourly totals (Cluster/docs/design/services.md, "Counting events").

import Sessions
import Web
import World

/// Loop-bound.
final class EventCounter {
  let writer: EventWriter
  private let cluster: CountingCluster
  private let queues: WorkQueues<SumTask>
  private let sweeper: MinuteSweeper
  private let worker: SumWorker

  init(
    quality: Quality, attempts: AttemptLog, plan: ShardPlan, cluster: CountingCluster, session: AvailableSession,
    world: World
  ) {
    self.cluster = cluster
    queues = WorkQueues("events", backlogHours: Quality.backlogHours, plan: plan, session: session, world: world)
    let partialSums = PartialSums(session: session, spawner: world.spawner)
    let tree = EventTree(quality: quality, queues: queues, partialSums: partialSums)
    writer = EventWriter(plan: plan, queues: queues, attempts: attempts, session: session, clock: world.clock)
    sweeper = MinuteSweeper(
      tree: tree, plan: plan, queues: queues, cursors: CountCursors(session: session), clock: world.clock)
    worker = SumWorker(tree: tree, plan: plan, queues: queues, clock: world.clock)
  }

  func count(in round: JobRound) async throws {
    if cluster.isClockRight() { await sweeper.sweep(in: round) }
    await worker.work(in: round)
  }

  func mark(_ partition: EventPartition) async throws {
    try await queues.post([.count(partition, needsAllReplicas: false)])
  }
}
