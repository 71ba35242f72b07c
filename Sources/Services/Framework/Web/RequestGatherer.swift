// Holds requests that no viewer waits for, and starts them together. They then find the processor's caches warm, and
// share their internode packets and their writes.

import Base
import World

/// Loop-bound.
final class RequestGatherer {
  /// A group of this size starts at once. A larger one would delay other requests.
  static let maxGroup = 64
  /// A request that has waited alone shows that waiting does not pay, so none waits for this long.
  static let quietTime = Duration.seconds(2)

  private let interval: Duration
  private let world: World
  private var waiting: [() -> Void] = []
  private var timer: TimerToken?
  private var nextStart: Instant
  private var quietUntil: Instant

  /// - Parameter interval: between two groups. On a quiet node, no request waits.
  init(interval: Duration, world: World) {
    self.interval = interval
    self.world = world
    nextStart = world.clock.now
    quietUntil = world.clock.now
  }

  func add(_ start: @escaping () -> Void) {
    let now = world.clock.now
    if waiting.isEmpty, now >= nextStart || now < quietUntil {
      nextStart = now + interval
      return start()
    }
    waiting.append(start)
    if waiting.count == 1 { startAll(after: nextStart - now) }
    if waiting.count == Self.maxGroup { startAll(after: .zero) }
  }

  private func startAll(after delay: Duration) {
    if let timer { world.timers.cancel(timer) }
    timer = world.timers.schedule(after: delay) { [self] in
      let group = waiting
      let now = world.clock.now
      waiting = []
      timer = nil
      nextStart = now + interval
      if group.count == 1, delay > interval / 2 { quietUntil = now + Self.quietTime }
      for start in group { start() }
    }
  }
}
