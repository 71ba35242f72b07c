// Sums each minute of this node's shards once, when no more events can arrive for it on time.

import Base
import Ring
import Sessions
import Titles
import Web
import World

/// Loop-bound.
final class MinuteSweeper {
  /// After a minute's end. The margin is for clocks that differ.
  private static let delayMilliseconds = EventWriter.onTimeMilliseconds + 30_000
  /// How fast a shard catches up.
  private static let maxMinutesPerRound: Int64 = 60

  private let tree: EventTree
  private let plan: ShardPlan
  private let queues: WorkQueues<SumTask>
  private let cursors: CountCursors
  private let clock: any Clock
  /// By cursor, in minutes since 1970.
  private var positions: [String: (next: Int64, saved: Int64)] = [:]

  init(tree: EventTree, plan: ShardPlan, queues: WorkQueues<SumTask>, cursors: CountCursors, clock: any Clock) {
    self.tree = tree
    self.plan = plan
    self.queues = queues
    self.cursors = cursors
    self.clock = clock
  }

  func sweep(in round: JobRound) async {
    let end = (clock.wallMilliseconds - Self.delayMilliseconds) / 60_000
    var shards: [(shard: PlaybackShard, cursor: String, minutes: Range<Int64>)] = []
    for size in plan.sizes {
      let first = max(size.since, end - Quality.backlogHours * 60)
      let last = min(size.until, end)
      guard first < last else { continue }
      for index in 0..<(1 << size.bits) {
        let shard = PlaybackShard(bits: size.bits, index: index)
        guard round.owns(Int32(shard.number)) else { continue }
        shards.append((shard, "shard \(shard.number) since \(size.since)", first..<last))
      }
    }
    let owned = Set(shards.map(\.cursor))
    positions = positions.filter { owned.contains($0.key) }
    await round.each(shards) { try await sweep($0.shard, $0.minutes, cursor: $0.cursor, round) }
  }

  private func sweep(_ shard: PlaybackShard, _ minutes: Range<Int64>, cursor: String, _ round: JobRound) async throws {
    if positions[cursor] == nil {
      let saved = try await cursors.minute(of: cursor) ?? minutes.lowerBound
      positions[cursor] = (saved, saved)
    }
    guard var position = positions[cursor] else { return }
    let first = max(position.next, minutes.lowerBound)
    for minute in stride(from: first, to: min(minutes.upperBound, first + Self.maxMinutesPerRound), by: 1) {
      let events = try await count(EventPartition(shard, minute: minute))
      position.next = minute + 1
      if events > 0 || position.next - position.saved >= CountCursors.maxUnsavedMinutes {
        try await cursors.save(position.next, as: cursor)
        position.saved = position.next
      }
      positions[cursor] = position
      try await round.throttle(afterRows: Int(events))
    }
  }

  /// An event that a quorum in another datacenter has acknowledged may not have arrived in this one.
  private func count(_ partition: EventPartition) async throws -> Int64 {
    guard plan.hasSeveralDatacenters else { return try await tree.count(partition, at: nil).version }
    do { return try await tree.count(partition, at: .eachQuorum).version } catch let failure as QueryFailure {
      guard failure.lacksReplicas else { throw failure }
      try await queues.post([.count(partition, needsAllReplicas: false)])
      return 0
    }
  }
}
