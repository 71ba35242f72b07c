// When a node rereads the whole catalogue. A restart, hints, a lost quorum or a schema change on any node makes all
// nodes doubt their copies, and so does each hour. Every node then waits for a random turn. The first one sweeps and
// publishes a `CatalogDigest`, and a node whose copy has the same digest skips its own turn.

import Base
import World

struct SweepSchedule {
  private static let minPause = Duration.seconds(20)
  private static let maxPause = Duration.seconds(3600)
  /// Turns are a second apart on average, and all fall within this time.
  private static let maxWaitSeconds = 600
  /// By how much two nodes' clocks may differ.
  private static let skewMilliseconds: Int64 = 1_000
  private static let comparisonPause = Duration.seconds(1)

  private struct Doubt {
    /// When it last arose, since 1970.
    var milliseconds: Int64
    var turn: Instant
    var isShared: Bool
  }

  private var sweptAt: Instant
  private var doubt: Doubt?
  private var nextComparison = Instant(nanoseconds: .min)

  init(now: Instant) { sweptAt = now }

  func isHourOver(now: Instant) -> Bool { doubt == nil && now - sweptAt >= Self.maxPause }

  func isDue(now: Instant) -> Bool { doubt.map { now >= $0.turn } ?? false }

  /// - Parameter sharers: how many nodes share their sweeps.
  mutating func doubt(clock: any Clock, sharers: Int, random: () -> UInt64) {
    doubt?.milliseconds = clock.wallMilliseconds
    guard doubt == nil else { return }
    var turn = max(clock.now, sweptAt + Self.minPause)
    if sharers > 1 {
      // A sweep serves the others only if it begins after their doubts, by their clocks.
      turn = max(turn, clock.now + .milliseconds(2 * Self.skewMilliseconds))
      turn = turn + .milliseconds(random() % UInt64(1_000 * min(sharers, Self.maxWaitSeconds)))
    }
    doubt = Doubt(milliseconds: clock.wallMilliseconds, turn: turn, isShared: sharers > 1)
  }

  mutating func shouldCompare(now: Instant) -> Bool {
    guard doubt?.isShared == true, now >= nextComparison || isDue(now: now) else { return false }
    nextComparison = now + Self.comparisonPause
    return true
  }

  /// Whether another node's sweep began late enough to end this node's doubt.
  func covers(beganMilliseconds: Int64, nowMilliseconds: Int64) -> Bool {
    guard let doubt else { return false }
    return beganMilliseconds >= doubt.milliseconds + Self.skewMilliseconds
      && beganMilliseconds <= nowMilliseconds + Self.skewMilliseconds
  }

  mutating func began() { doubt = nil }

  mutating func ended(now: Instant) {
    sweptAt = now
    if let turn = doubt?.turn { doubt?.turn = max(turn, now + Self.minPause) }
  }
}
