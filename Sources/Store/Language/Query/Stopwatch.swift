// The time that a SELECT has used of its timeout. It is paused while the statement waits for its turn.

import Base

struct Stopwatch {
  private var start: Instant
  private var pausedAt: Instant?

  init(start: Instant) { self.start = start }

  func elapsed(at now: Instant) -> Duration { (pausedAt ?? now) - start }

  mutating func restart(at now: Instant) { start = pausedAt ?? now }

  mutating func pause(at now: Instant) { pausedAt = pausedAt ?? now }

  mutating func resume(at now: Instant) {
    guard let pausedAt else { return }
    start = start + (now - pausedAt)
    self.pausedAt = nil
  }
}
