// When a node rereads the whole catalogue. A restart, hints, a lost quorum or a schema change on any node makes all
// nodes doubt their copies, and so does each hour. Every node then waits for a random turn. The first one sweeps
// while the others wait, and publishes a `CatalogDigest`. A node whose copy has the same digest skips its own turn.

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
    var sharers: Int
    /// This node's random place among the turns.
    var wait: Duration
    var turn = Instant.never
    /// Another node's sweep is waited for until then, since that node may have died.
    var patience = Instant.never
  }

  private var sweptAt: Instant
  private var beganAt: Instant
  /// How long this node's longest sweep took.
  private var longestSweep = Duration.zero
  private var doubt: Doubt?
  private var nextComparison = Instant(nanoseconds: .min)

  init(now: Instant) {
    sweptAt = now
    beganAt = now
  }

  func isHourOver(now: Instant) -> Bool { doubt == nil && now - sweptAt >= Self.maxPause }

  func isDue(now: Instant) -> Bool { doubt.map { now >= $0.turn } ?? false }

  /// - Parameter sharers: how many nodes share their sweeps.
  mutating func doubt(clock: any Clock, sharers: Int, random: () -> UInt64) {
    doubt?.milliseconds = clock.wallMilliseconds
    guard doubt == nil else { return }
    // A sweep serves the others only if it begins after their doubts, by their clocks.
    let wait =
      sharers > 1 ? .milliseconds(2 * Self.skewMilliseconds) + Self.wait(among: sharers, random: random) : .zero
    doubt = Doubt(milliseconds: clock.wallMilliseconds, sharers: sharers, wait: wait)
    setTurn(after: max(clock.now, sweptAt + Self.minPause))
  }

  private mutating func setTurn(after start: Instant) {
    guard let wait = doubt?.wait else { return }
    doubt?.turn = start + wait
    doubt?.patience = start + wait + longestSweep * 3
  }

  private static func wait(among sharers: Int, random: () -> UInt64) -> Duration {
    .milliseconds(random() % UInt64(1_000 * min(sharers, maxWaitSeconds)))
  }

  /// Another node is sweeping, so a turn that has come is put off.
  mutating func waitForOther(now: Instant, random: () -> UInt64) {
    guard let waiting = doubt, now >= waiting.turn, now < waiting.patience else { return }
    doubt?.turn = now + Self.comparisonPause + Self.wait(among: waiting.sharers, random: random)
  }

  mutating func shouldCompare(now: Instant) -> Bool {
    guard let doubt, doubt.sharers > 1, now >= nextComparison || isDue(now: now) else { return false }
    nextComparison = now + Self.comparisonPause
    return true
  }

  /// Whether another node's sweep began late enough to end this node's doubt.
  func covers(beganMilliseconds: Int64, nowMilliseconds: Int64) -> Bool {
    guard let doubt else { return false }
    return beganMilliseconds >= doubt.milliseconds + Self.skewMilliseconds
      && beganMilliseconds <= nowMilliseconds + Self.skewMilliseconds
  }

  mutating func began(now: Instant) {
    doubt = nil
    beganAt = now
  }

  mutating func ended(now: Instant) {
    sweptAt = now
    longestSweep = max(longestSweep, now - beganAt)
    setTurn(after: now + Self.minPause)
  }
}
