// How a command waits for work that goes on elsewhere.

import Base
import LocalSystem
import World

/// Loop-bound.
public struct Poller {
  private static let firstPause = Duration.milliseconds(10)

  private let world: World
  private let interval: Duration
  private let patience: Duration

  /// - Parameters:
  ///   - interval: the longest pause. The first ones are shorter, so that short work is seen to end at once.
  ///   - patience: for how long a node may be down or busy before its failure is thrown.
  public init(_ world: World, every interval: Duration, patience: Duration = .zero) {
    self.world = world
    self.interval = interval
    self.patience = patience
  }

  /// Checks until there is a result. A refusal that asking again would not change is thrown at once.
  public func wait<Value>(for check: () async throws -> Value?) async throws -> Value {
    var pause = min(Self.firstPause, interval)
    var delay = RetryDelay()
    var failingSince: Instant?
    while true {
      do {
        if let value = try await check() { return value }
        failingSince = nil
        delay.reset()
      } catch let failure as CommandFailure where failure.status != APIClient.finalStatus {
        let since = failingSince ?? world.clock.now
        guard world.clock.now - since < patience else { throw failure }
        failingSince = since
        try await world.spawner.sleep(delay.next(world.entropy, retryAfter: failure.retryAfter))
        continue
      }
      try await world.spawner.sleep(pause)
      pause = min(pause * 2, interval)
    }
  }

  /// Checks until the condition is true, for however long.
  public func waitUntil(_ isMet: () async throws -> Bool) async throws {
    _ = try await wait(for: { try await isMet() ? true : nil })
  }

  /// - Returns: whether the condition came true within the limit.
  @discardableResult
  public func wait(within limit: Duration, until isMet: () async throws -> Bool) async throws -> Bool {
    let deadline = world.clock.now + limit
    return try await wait {
      if try await isMet() { return true }
      return world.clock.now < deadline ? nil : false
    }
  }
}
