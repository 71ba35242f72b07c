// Where events are stored, and the tree in which their sums are added up.

import Base
import Codec
import Titles

/// A partition of the events' table. Shards below 64 hold a whole hour of the playbacks whose ID states no shard.
/// The others hold one minute of a `PlaybackShard`.
struct EventPartition: Hashable, Comparable {
  static let hourShards = 64

  var hour: Hour
  var shard: Int

  init(hour: Hour, shard: Int) {
    self.hour = hour
    self.shard = shard
  }

  /// - Parameter minute: since 1970.
  init(_ playbacks: PlaybackShard, minute: Int64) {
    self.init(hour: Hour(number: minute / 60), shard: playbacks.number * Self.hourShards + Int(minute % 60))
  }

  init(_ event: PlaybackEvent, of batch: EventBatch, region: String) {
    if let playbacks = PlaybackShard(playbackID: batch.sessionID) {
      self.init(playbacks, minute: event.atMilliseconds / 60_000)
    } else {
      let hash = XXH3.hash(Array((batch.videoID + region + batch.device).utf8))
      self.init(hour: Hour(atMilliseconds: event.atMilliseconds), shard: Int(hash % UInt64(Self.hourShards)))
    }
  }

  static func < (a: Self, b: Self) -> Bool { (a.hour, a.shard) < (b.hour, b.shard) }

  /// Since 1970; nil if it holds a whole hour.
  var minute: Int64? { shard < Self.hourShards ? nil : hour.number * 60 + Int64(shard % Self.hourShards) }

  /// Those of its `PlaybackShard`, if it has a `minute`.
  var bits: Int { Int.bitWidth - 1 - (shard / Self.hourShards).leadingZeroBitCount }

  var parent: SumNode { SumNode(hour: hour, above: shard) }
}

/// Adds up 16 shards of a minute, or 16 such nodes. The top node of each minute, and the partitions of a whole hour,
/// are added up by the hour's root.
struct SumNode: Hashable, Comparable {
  static let maxDepth = 1 + (PlaybackShard.maxBits + fanInBits - 1) / fanInBits
  private static let fanInBits = 4

  var hour: Hour
  /// 0 for the root. The others are numbered like shards: 64 times a position in a binary heap, plus the minute.
  var number: Int

  init(hour: Hour, number: Int) {
    self.hour = hour
    self.number = number
  }

  fileprivate init(hour: Hour, above child: Int) {
    let (position, minute) = child.quotientAndRemainder(dividingBy: EventPartition.hourShards)
    let parent = max(1, position >> Self.fanInBits) * EventPartition.hourShards + minute
    self.init(hour: hour, number: position <= 1 ? 0 : parent)
  }

  static func < (a: Self, b: Self) -> Bool { (a.hour, a.number) < (b.hour, b.number) }

  var parent: SumNode? { number == 0 ? nil : SumNode(hour: hour, above: number) }
  var depth: Int { parent.map { $0.depth + 1 } ?? 0 }

  /// Its name among its parent's sources, where a partition is named by its shard.
  var source: Int { -number }
}
