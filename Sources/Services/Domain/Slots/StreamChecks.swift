// Answers media servers' questions about streams and downloads. For a metered stream, a check is its heartbeat.

import AccountRecords
import Base
import Media
import Web
import World

/// Loop-bound.
public final class StreamChecks: StreamAuthority {
  /// Less than a lease, so that media is served only while the stream holds its slot.
  private static let intervalSeconds: Int64 = 20
  /// A server reserves this fraction of the remaining budget ahead, which makes about 25 transactions a viewing.
  private static let reserveDivisor: Int64 = 64

  private let streams: Streams
  private let downloads: Downloads
  private let clock: any Clock
  /// The token of each metered stream's last renewal through this node.
  private var leaseTokens = BoundedCache<UUID, String>(capacity: 32_768)
  /// What this node has granted each stream without a quorum. The stored budget does not show it.
  private var provisionalBytes = BoundedCache<UUID, Int64>(capacity: 32_768)

  public init(streams: Streams, downloads: Downloads, clock: any Clock) {
    self.streams = streams
    self.downloads = downloads
    self.clock = clock
  }

  public var nowSeconds: Int64 { clock.wallSeconds }
  public var passSeconds: Int64 { streams.addresses.lifetimeSeconds }

  public func honours(_ endsAt: Int64) -> Bool { nowSeconds < endsAt }

  public func check(_ check: StreamCheck) async throws -> StreamAllowance {
    guard let userID = check.meteredUserID else {
      let limit = nowSeconds + passSeconds
      let end = try await streams.urlExpirySeconds(of: check.streamID)
      return StreamAllowance(
        endsAt: end > 0 ? end : min(limit, try await downloads.urlExpirySeconds(of: check.streamID)))
    }
    do {
      return try await streams.grace.run {
        try await renew(check, of: userID)
      } orElse: {
        try await renewProvisionally(check, of: userID)
      }
    } catch {
      let problem = Problem(error)
      guard problem.status < 500 else { throw error }
      // The URL may have leaked, so the refusal must not list the account's devices.
      throw Problem(403, problem.name, problem.title, "Request a new manifest.")
    }
  }

  private func renew(_ check: StreamCheck, of userID: UUID) async throws -> StreamAllowance {
    let id = check.streamID
    let now = nowSeconds
    guard let stream = try await streams.store.committedStream(id, of: userID), let budget = stream.budget else {
      throw StreamRefusal.ended
    }
    guard budget.bytes > 0 else { throw StreamRefusal.budgetSpent }
    let request = StreamRenewals.Request(
      id: id, userID: userID, sessionID: stream.sessionID, lease: leaseTokens.get(id))
    leaseTokens.set(id, try await streams.renewals.renew(request).lease)
    var allowance = allowance(within: budget, at: now)
    if check.bytes > 0 { try await reserve(check, of: userID, into: &allowance) }
    return allowance
  }

  private func renewProvisionally(_ check: StreamCheck, of userID: UUID) async throws -> StreamAllowance? {
    let now = nowSeconds
    guard var budget = try await streams.provisional.stream(check.streamID, of: userID)?.stream.budget else {
      return nil
    }
    let granted = provisionalBytes.get(check.streamID) ?? 0
    budget.bytes -= granted
    guard check.bytes < budget.bytes, now < budget.endsAtMilliseconds / 1000 else { return nil }
    let reserved = check.bytes == 0 ? 0 : Self.reservation(for: check, from: budget)
    provisionalBytes.set(check.streamID, granted + reserved)
    budget.bytes -= reserved
    var allowance = allowance(within: budget, at: now)
    allowance.reservedBytes = reserved
    return allowance
  }

  private func allowance(within budget: StreamBudget, at now: Int64) -> StreamAllowance {
    var allowance = StreamAllowance(endsAt: min(now + passSeconds, budget.endsAtMilliseconds / 1000))
    allowance.checkAt = min(now + Self.intervalSeconds, allowance.endsAt)
    allowance.unreservedBytes = budget.bytes
    return allowance
  }

  private static func reservation(for check: StreamCheck, from budget: StreamBudget) -> Int64 {
    check.bytes + max(0, budget.bytes - check.bytes) / reserveDivisor
  }

  /// A request that the budget cannot cover empties it, so that a spent stream does not go on holding its slot. If a
  /// transaction's outcome is unknown, the bytes may be taken twice, but are never granted twice.
  private func reserve(_ check: StreamCheck, of userID: UUID, into allowance: inout StreamAllowance) async throws {
    try await streams.store.change(userID) { record in
      guard var budget = record.streams.first(where: { $0.id == check.streamID })?.budget else {
        throw StreamRefusal.ended
      }
      allowance.reservedBytes = Self.reservation(for: check, from: budget)
      budget.bytes = max(0, budget.bytes - allowance.reservedBytes)
      allowance.unreservedBytes = budget.bytes
      return ((), [AccountStore.set(budget, ofStream: check.streamID, of: userID)])
    }
    guard allowance.unreservedBytes > 0 else { throw StreamRefusal.budgetSpent }
  }
}
