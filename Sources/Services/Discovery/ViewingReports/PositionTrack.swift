// Estimates the time played from a player's positions, for players that send no events. Each node keeps the points that
// it hears, and the estimate is made from their union. So a repeated point adds nothing, and a lost one is bridged.

import Titles

struct PositionTrack {
  /// In milliseconds.
  struct Point: Comparable {
    var time: Int64
    var position: Int64

    static func < (a: Point, b: Point) -> Bool { (a.time, a.position) < (b.time, b.position) }
  }

  /// How long a node may keep points before it stores them.
  static let maxUnsavedMilliseconds: Int64 = 300_000
  /// A longer gap is a pause, and not the points of a node that has died.
  private static let maxGapMilliseconds = maxUnsavedMilliseconds + 120_000
  private static let heartbeatMilliseconds: Int64 = 20_000
  private static let slackMilliseconds: Int64 = 2000

  var points: [Point] = []

  /// Keeps only the ends of a stretch at normal speed.
  mutating func append(_ point: Point) {
    if points.count >= 2, points.suffix(2).allSatisfy({ Self.isSteady(from: $0, to: point) }) { points.removeLast() }
    if point != points.last { points.append(point) }
  }

  /// - Parameter start: when the manifest was granted, since 1970.
  func playedMilliseconds(since start: Int64) -> Int64 {
    let ordered = points.sorted()
    guard let first = ordered.first else { return 0 }
    var played = max(0, min(first.position, first.time - start, Self.heartbeatMilliseconds))
    for (earlier, later) in zip(ordered, ordered.dropFirst()) {
      let gap = later.time - earlier.time
      let playable = gap <= Self.maxGapMilliseconds ? gap : Self.heartbeatMilliseconds
      let step = later.position - earlier.position
      if (0...playable * PlayedTime.maxSpeed + Self.slackMilliseconds).contains(step) {
        played += step
      } else if gap <= Self.heartbeatMilliseconds + Self.slackMilliseconds {
        // A seek, with playing before and after it.
        played += gap
      }
    }
    return min(played, PlayedTime.limit(from: start, until: ordered[ordered.count - 1].time))
  }

  private static func isSteady(from earlier: Point, to later: Point) -> Bool {
    let gap = later.time - earlier.time
    return (0...maxUnsavedMilliseconds).contains(gap)
      && abs(later.position - earlier.position - gap) <= slackMilliseconds
  }
}
