// What a statement of an `AvailableSession` does when it finds no quorum: it goes on with one replica, or it throws.
//
// A request goes on, and a background job throws. A session can say otherwise for its table or its read
// (`acceptingOneReplica`, `needingQuorum`), and a piece of work for all its statements, with the functions below.

import World

/// Loop-bound.
public final class OutagePolicy {
  /// A result that may have come from one replica.
  public struct Served<Value> {
    public let value: Value
    public let hadQuorum: Bool
  }

  @TaskLocal private static var held: OnLoop<OutagePolicy>?

  /// That of the running task. Tasks inherit it.
  static var current: OutagePolicy? { held?.value }

  let needsQuorum: Bool
  private let outer: OutagePolicy?
  private var hasLackedQuorum = false

  private init(needsQuorum: Bool) {
    self.needsQuorum = needsQuorum
    outer = Self.current
  }

  /// For work that would lose or overwrite what one replica lacks.
  /// - Throws: a `QueryFailure` that `lacksReplicas`, from the first statement without a quorum.
  public static func requiringQuorum<Value>(_ work: () async throws -> Value) async rethrows -> Value {
    try await $held.withValue(OnLoop(value: OutagePolicy(needsQuorum: true))) { try await work() }
  }

  /// For work that goes on with one replica, but trusts the result less or for a shorter time.
  @discardableResult
  public static func acceptingOneReplica<Value>(_ work: () async throws -> Value) async rethrows -> Served<Value> {
    let policy = OutagePolicy(needsQuorum: false)
    let value = try await $held.withValue(OnLoop(value: policy)) { try await work() }
    return Served(value: value, hadQuorum: !policy.hasLackedQuorum)
  }

  func noteOneReplica() {
    hasLackedQuorum = true
    outer?.noteOneReplica()
  }
}
