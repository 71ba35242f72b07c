// Group commit for heartbeats. Those that run in one turn of the loop share their internode packets and their appends
// to the replicas' logs. No viewer waits for a heartbeat.

import Base
import World

/// Loop-bound.
final class HeartbeatBatcher {
  private struct Waiter {
    let profileID: UUID
    let resume: (()) -> Void
  }

  static let maxWait = Duration.milliseconds(50)
  /// A batch of this size runs in the current turn of the loop. A larger one would delay other requests.
  static let maxBatch = 32
  /// At a lower rate, a heartbeat would often wait alone.
  static let minPerSecond = 40

  private let clock: any Clock
  private let timers: any Timers
  private var waiting: [Waiter] = []
  private var timer: TimerToken?
  private var count = 0
  private var countedSince: Instant
  private var busyUntil: Instant

  init(clock: any Clock, timers: any Timers) {
    self.clock = clock
    self.timers = timers
    countedSince = clock.now
    busyUntil = clock.now
  }

  /// Returns when a heartbeat may run, which is at once on a quiet node.
  func join(_ profileID: UUID) async {
    let now = clock.now
    count += 1
    if count == Self.minPerSecond {
      if now - countedSince < .seconds(1) { busyUntil = now + .seconds(1) }
      count = 0
      countedSince = now
    }
    if now < busyUntil || !waiting.isEmpty { await wait(profileID) }
  }

  /// Keeps a position report from overtaking its profile's heartbeat, which has an older position.
  func follow(_ profileID: UUID) async {
    if waiting.contains(where: { $0.profileID == profileID }) { await wait(profileID) }
  }

  private func wait(_ profileID: UUID) async {
    await suspend { resume in
      waiting.append(Waiter(profileID: profileID, resume: resume))
      if waiting.count == 1 { release(after: Self.maxWait) }
      if waiting.count == Self.maxBatch { release(after: .zero) }
    }
  }

  private func release(after delay: Duration) {
    if let timer { timers.cancel(timer) }
    timer = timers.schedule(after: delay) {
      let batch = self.waiting
      self.waiting = []
      self.timer = nil
      for waiter in batch { waiter.resume(()) }
    }
  }
}
