// One server's share of each metered stream: the time until its next check, and the bytes reserved for it.
//
// Bytes are reserved before they are sent, so all servers together stay within the budget. The exception is an outage.
// A server then goes on until the URLs expire, within the budget that it last heard of, and reports the debt later.

import Base
import Media
import Web
import World

/// Loop-bound.
final class StreamMeters {
  private final class Meter {
    var allowance = StreamAllowance(endsAt: 0)
    /// Negative after an outage.
    var creditBytes: Int64 = 0
    /// Set if the last check failed.
    var problem: Problem?
    /// After a failure, when to check again; seconds since 1970.
    var retryAt: Int64 = 0
  }

  /// At most about 20 MiB. An evicted stream loses its credit here.
  private static let maxStreams = 32_768
  /// Concurrent requests may use up what a check has reserved.
  private static let maxChecksPerRequest = 16
  private static let retrySeconds: Int64 = 2
  static let unavailable = Problem(
    503, "unavailable", "The stream cannot be checked now", "Retry shortly.", retryAfterSeconds: Int(retrySeconds))

  private let authority: any StreamAuthority
  private let spawner: Spawner
  private let checks: SharedWork<UUID, Void>
  private var meters = BoundedCache<UUID, Meter>(capacity: maxStreams)

  init(authority: any StreamAuthority, world: World) {
    self.authority = authority
    spawner = world.spawner
    checks = SharedWork(spawner: world.spawner)
  }

  /// - Returns: when the stream's URLs expire.
  func spend(_ cost: StreamCheck) async throws(Problem) -> Int64 {
    let meter = meters.get(cost.streamID) ?? Meter()
    meters.set(cost.streamID, meter)
    for _ in 0..<Self.maxChecksPerRequest {
      if covers(cost.bytes, meter) {
        meter.creditBytes -= cost.bytes
        if meter.problem != nil { retryInBackground(cost, meter) }
        return meter.allowance.endsAt
      }
      if let problem = meter.problem, authority.nowSeconds < meter.retryAt { throw problem }
      await check(cost, meter)
    }
    throw Self.unavailable
  }

  private func covers(_ bytes: Int64, _ meter: Meter) -> Bool {
    guard let problem = meter.problem else {
      return authority.nowSeconds < meter.allowance.checkAt && bytes <= meter.creditBytes
    }
    return problem == Self.unavailable && authority.honours(meter.allowance.endsAt)
      && bytes <= meter.creditBytes + meter.allowance.unreservedBytes
  }

  private func retryInBackground(_ cost: StreamCheck, _ meter: Meter) {
    guard authority.nowSeconds >= meter.retryAt else { return }
    meter.retryAt = authority.nowSeconds + Self.retrySeconds
    spawner.spawn { await self.check(cost, meter) }
  }

  private func check(_ cost: StreamCheck, _ meter: Meter) async {
    try? await checks.value(for: cost.streamID) { [authority] in
      var shortfall = cost
      shortfall.bytes = max(0, cost.bytes - meter.creditBytes)
      do {
        meter.allowance = try await authority.check(shortfall)
        meter.creditBytes += meter.allowance.reservedBytes
        meter.problem = nil
      } catch {
        let problem = Problem(error)
        let isRefusal = problem.status == 403
        // A later outage must not revive a stream that was refused.
        if isRefusal { meter.allowance.endsAt = 0 }
        meter.problem = isRefusal ? problem : Self.unavailable
        meter.retryAt = authority.nowSeconds + Self.retrySeconds
      }
    }
  }
}
