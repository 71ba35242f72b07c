// Carries sums from a partition of events up to the hour's totals.

import Ring
import Sessions
import Web
import World

/// Loop-bound.
final class EventTree: SumTree {
  /// An empty source of the root. It says that the tree includes the events behind an earlier release's totals.
  private static let adoptedSource = -1

  let markLifetime = SumMarks.writeTime
  private let partialSums: PartialSums
  private let quality: Quality
  private let queues: WorkQueues<SumTask>

  init(quality: Quality, queues: WorkQueues<SumTask>, partialSums: PartialSums) {
    self.quality = quality
    self.queues = queues
    self.partialSums = partialSums
  }

  /// Its version is its number of events.
  func count(_ partition: EventPartition, at consistency: Consistency?, known: Int64 = 0) async throws -> CountedSums {
    let sums = try await quality.sumEvents(in: partition, at: consistency)
    if sums.events > known { try await pass(sums, as: partition.shard, to: partition.parent) }
    return CountedSums(version: sums.events, work: Int(sums.events))
  }

  func merge(_ node: SumNode) async throws -> MergedSums? {
    guard var total = try await partialSums.total(of: node) else { return nil }
    if let parent = node.parent {
      try await pass(total.sums, as: node.source, to: parent)
      return MergedSums(versions: total.events, work: total.work)
    }
    let stored = try await quality.totals(of: node.hour)
    if total.events[Self.adoptedSource] == nil {
      if !stored.isEmpty { try await countHourShards(of: node) }
      guard let whole = try await partialSums.total(of: node) else { return nil }
      try await partialSums.save(EventSums(), as: Self.adoptedSource, of: node)
      total = whole
    }
    total.work += stored.count
    total.work += try await quality.saveTotals(total.sums, of: node.hour, over: stored)
    return MergedSums(versions: total.events, work: total.work)
  }

  private func pass(_ sums: EventSums, as source: Int, to node: SumNode) async throws {
    try await partialSums.save(sums, as: source, of: node)
    try await queues.post([.merge(node, source: source, events: sums.events)])
  }

  private func countHourShards(of root: SumNode) async throws {
    for shard in 0..<EventPartition.hourShards {
      let sums = try await quality.sumEvents(in: EventPartition(hour: root.hour, shard: shard), at: nil)
      if sums.events > 0 { try await partialSums.save(sums, as: shard, of: root) }
    }
  }
}
