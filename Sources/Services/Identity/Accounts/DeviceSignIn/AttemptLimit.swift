// A rate limit of less than one attempt a second, for each client of this node.

import Base
import Web
import World

/// Loop-bound.
final class AttemptLimit {
  private let intervalSeconds: Int
  private let clock: any Clock
  private var seconds: RequestRates

  init(burst: Int, intervalSeconds: Int, clock: any Clock) {
    self.intervalSeconds = intervalSeconds
    self.clock = clock
    seconds = RequestRates(perSecond: 1, burstSeconds: burst * intervalSeconds)
  }

  /// Counts an attempt, unless it is over the limit.
  func admits(_ client: String) -> Bool { seconds.take(client, count: intervalSeconds, now: clock.now) }

  func charge(_ client: String) throws(DeviceCodeFailure) {
    guard admits(client) else { throw .rateLimited(seconds: intervalSeconds) }
  }

  /// Counts only a search that finds nothing. It is charged in advance, so concurrent guesses cannot pass the limit.
  func guess<Found>(by client: String, _ search: () async throws -> Found?) async throws -> Found? {
    try charge(client)
    var isWrong = false
    defer { if !isWrong { _ = seconds.take(client, count: -intervalSeconds, now: clock.now) } }
    let found = try await search()
    isWrong = found == nil
    return found
  }
}
