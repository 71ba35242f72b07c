// Brings plays to the one node that keeps a region's sample. A play is posted to any of the work queues. These form a
// tree for each region, and each passes its plays on together, so no queue hears from more than eight others.

import Base
import Codec
import Sessions
import Titles
import Web
import World

/// A partition of the plays' table.
struct PlayPartition: Hashable {
  var hour: Hour
  var region: String
}

/// Plays of one region and hour, on their way.
struct PlayBundle {
  struct Entry {
    var digest: Int64
    var videoID: String
  }

  /// A title's ID has at most 128 bytes.
  static let maxEntries = 1000

  var part: PlayPartition
  /// In the region's tree, whose root is 0.
  var position: Int
  var entries: [Entry]
}

/// Loop-bound.
final class PlayRelay {
  private struct Stop: Hashable {
    var part: PlayPartition
    var position: Int
  }

  private static let fanIn = 8

  private let plan: ShardPlan
  private let queues: WorkQueues<PlayBundle>

  init(plan: ShardPlan, session: AvailableSession, world: World) {
    self.plan = plan
    queues = WorkQueues("plays", backlogHours: Hour.maxLate, plan: plan, session: session, world: world)
  }

  func post(_ play: PlayBundle.Entry, to part: PlayPartition) async throws(QueryFailure) {
    try await post(PlayBundle(part: part, position: Int(play.digest % Int64(plan.queueCount)), entries: [play]))
  }

  /// - Parameters:
  ///   - sample: picks the plays that may be in a part's sample.
  ///   - keep: is given those that have reached the root.
  func relay(
    in round: JobRound, sample: ([PlayBundle.Entry], PlayPartition) -> [PlayBundle.Entry],
    keep: ([PlayBundle.Entry], PlayPartition) async throws -> Void
  ) async {
    await round.each(queues.queues(in: round)) { queue in
      try await queues.poll(queue)
      let stops = Dictionary(grouping: queues.pending(in: queue)) {
        Stop(part: $0.message.part, position: $0.message.position)
      }
      // The longest waiting first.
      await round.each(stops.sorted { $0.value[0].key < $1.value[0].key }) { stop, items in
        let plays = sample(items.flatMap(\.message.entries), stop.part)
        if stop.position == 0 { try await keep(plays, stop.part) } else { try await forward(plays, from: stop) }
        try await queues.finish(items, in: queue)
      }
    }
  }

  private func forward(_ plays: [PlayBundle.Entry], from stop: Stop) async throws {
    for start in stride(from: 0, to: plays.count, by: PlayBundle.maxEntries) {
      let entries = Array(plays[start...].prefix(PlayBundle.maxEntries))
      try await post(PlayBundle(part: stop.part, position: (stop.position - 1) / Self.fanIn, entries: entries))
    }
  }

  func post(_ bundle: PlayBundle) async throws(QueryFailure) {
    try await queues.post([(bundle, XXH3.hash(Array(bundle.part.region.utf8)) &+ UInt64(bundle.position))])
  }
}

extension PlayBundle: ByteCodable {
  func encode(to writer: inout ByteWriter) {
    writer.int32(Int32(truncatingIfNeeded: part.hour.number))
    writer.lengthPrefixed(part.region)
    writer.count(position)
    writer.count(entries.count)
    for entry in entries {
      writer.int64(entry.digest)
      writer.lengthPrefixed(entry.videoID)
    }
  }

  init(from reader: inout ByteReader) throws(DecodeError) {
    part = PlayPartition(hour: Hour(number: Int64(try reader.int32())), region: try reader.lengthPrefixedString())
    position = try reader.count(max: 1 << PlaybackShard.maxBits)
    entries = []
    for _ in 0..<(try reader.count(max: Self.maxEntries)) {
      entries.append(Entry(digest: try reader.int64(), videoID: try reader.lengthPrefixedString()))
    }
  }
}
