// The one rule for going on without a quorum: what was already granted continues for a time, judged by what one replica
// knows. Only replicas that are known to be down count. A timeout never does, because a client could cause one.

import Sessions

/// Loop-bound.
public struct OutageGrace {
  /// Marks an access token that was issued without a quorum.
  public static let tokenScope = "outage"

  private let period: Duration
  private let outageAge: () -> Duration?

  /// - Parameter outageAge: as `ServiceHost.outageAge`.
  public init(seconds: Int, outageAge: @escaping () -> Duration?) {
    period = .seconds(seconds)
    self.outageAge = outageAge
  }

  /// - Parameter lastKnown: runs if `strong` has found no quorum within the grace period. It returns nil if the replica
  ///   does not confirm the grant. That replica may be stale, so the client is told of the outage, not of an end.
  public func run<Value>(_ strong: () async throws -> Value, orElse lastKnown: () async throws -> Value?) async throws
    -> Value
  {
    do { return try await strong() } catch let failure as QueryFailure {
      guard failure.saysReplicasAreDown, let age = outageAge(), age < period,
        let value = try await lastKnown()
      else { throw failure }
      return value
    }
  }

  /// For `run`'s `lastKnown`: repeats code that reads strongly, but from one replica. It must cache nothing.
  public func readingLastKnown<Value>(_ body: () async throws -> Value) async rethrows -> Value {
    RequestContext.current?.readsLastKnown = true
    defer { RequestContext.current?.readsLastKnown = false }
    return try await body()
  }
}
