// Works through this node's queues of `SumTask`s: counts the marked partitions, then merges from the leaves upward.

import Base
import Ring
import Sessions
import Web
import World

struct CountedSums {
  /// It is greater for a partition's newer sums.
  let version: Int64
  /// In rows read.
  let work: Int
}

struct MergedSums {
  /// By source.
  let versions: [Int: Int64]
  /// In rows read.
  let work: Int
}

/// Each step replaces one source of the next node and then tells that node's queue, so a step may be repeated, or taken
/// by two nodes at once.
protocol SumTree: AnyObject {
  /// For so long after a mark, its partition's sums may change.
  var markLifetime: Duration { get }
  /// Reads a partition, and passes its sums on if their version is above `known`.
  /// - Parameter consistency: nil for a local quorum.
  func count(_ partition: EventPartition, at consistency: Consistency?, known: Int64) async throws -> CountedSums
  /// Adds a node's sources up, and passes the result to its parent or, from the root, to the hour's totals.
  /// - Returns: nil if it must be tried again.
  func merge(_ node: SumNode) async throws -> MergedSums?
}

/// Loop-bound.
final class SumWorker {
  private typealias Item = WorkQueues<SumTask>.Item

  /// The state of a partition that still has marks.
  private struct Progress {
    var version: Int64 = 0
    var nextCount: Instant
  }

  /// While its marks last, a large partition is counted less often than a small one.
  private static let pausePerRow = Duration.milliseconds(20)
  private static let maxPause = Duration.seconds(60)
  /// Marks get this much of a round, the newest first, so that a backlog does not hold up the merges.
  private static let countingTime = Duration.seconds(10)

  private let tree: any SumTree
  private let plan: ShardPlan
  private let queues: WorkQueues<SumTask>
  private let clock: any Clock
  /// By queue.
  private var progress: [Int: [EventPartition: Progress]] = [:]

  init(tree: any SumTree, plan: ShardPlan, queues: WorkQueues<SumTask>, clock: any Clock) {
    self.tree = tree
    self.plan = plan
    self.queues = queues
    self.clock = clock
  }

  func work(in round: JobRound) async {
    let owned = queues.queues(in: round)
    progress = progress.filter { owned.contains($0.key) }
    await round.each(owned) { queue in
      try await queues.poll(queue)
      let oldest = Hour(atMilliseconds: clock.wallMilliseconds) - Quality.backlogHours
      try await queues.finish(queues.pending(in: queue).filter { $0.message.hour < oldest }, in: queue)
      await countMarked(in: queue, round)
    }
    for depth in (0...SumNode.maxDepth).reversed() {
      for queue in owned { await merge(in: queue, depth: depth, round) }
    }
  }

  private func countMarked(in queue: Int, _ round: JobRound) async {
    var marks: [EventPartition: [Item]] = [:]
    for item in queues.pending(in: queue) {
      if case .count(let partition, _) = item.message { marks[partition, default: []].append(item) }
    }
    progress[queue] = progress[queue]?.filter { marks[$0.key] != nil }
    let deadline = clock.now + Self.countingTime
    await round.each(marks.sorted { $0.key > $1.key }) { partition, marks in
      guard clock.now < deadline else { return }
      try await count(partition, marks, in: queue, round)
    }
  }

  /// A mark is removed by a count that began when its writes had ended, and that asked enough replicas to see them.
  private func count(_ partition: EventPartition, _ marks: [Item], in queue: Int, _ round: JobRound) async throws {
    var state = progress[queue]?[partition] ?? Progress(nextCount: clock.now)
    guard clock.now >= state.nextCount else { return }
    var ended = marks.filter { clock.now - $0.seenAt >= tree.markLifetime }
    var pause = Duration.zero
    let counted: CountedSums
    do {
      counted = try await tree.count(partition, at: consistency(toRemove: ended), known: state.version)
    } catch let failure as QueryFailure where failure.lacksReplicas && !ended.isEmpty {
      // The longer the outage has lasted, the less often this is tried.
      pause = (clock.now - ended[0].seenAt) / 10
      ended = []
      counted = try await tree.count(partition, at: nil, known: state.version)
    }
    state.version = max(state.version, counted.version)
    state.nextCount = clock.now + max(pause, min(Self.maxPause, Self.pausePerRow * counted.work))
    progress[queue, default: [:]][partition] = state
    try await queues.finish(ended, in: queue)
    try await round.throttle(afterRows: counted.work)
  }

  private func consistency(toRemove marks: [Item]) -> Consistency? {
    for mark in marks {
      if case .count(_, needsAllReplicas: true) = mark.message { return .all }
    }
    return !marks.isEmpty && plan.hasSeveralDatacenters ? .eachQuorum : nil
  }

  private func merge(in queue: Int, depth: Int, _ round: JobRound) async {
    var tasks: [SumNode: [Item]] = [:]
    for item in queues.pending(in: queue) {
      if case .merge(let node, _, _) = item.message, node.depth == depth { tasks[node, default: []].append(item) }
    }
    await round.each(tasks.sorted { $0.key > $1.key }) { node, tasks in
      guard let total = try await tree.merge(node) else { return }
      // A task from another datacenter may arrive before its sums.
      let done = tasks.filter { task in
        guard case .merge(_, let source, let events) = task.message else { return false }
        return (total.versions[source] ?? 0) >= events
      }
      try await queues.finish(done, in: queue)
      try await round.throttle(afterRows: total.work)
    }
  }
}
