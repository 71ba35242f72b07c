// The admin routes behind `marquee upgrade`: the cluster's feature level, holding it, and raising it.

import Base
import Membership
import Metadata
import Web
import World

/// Loop-bound.
public struct UpgradeRoutes {
  public static let status = Operation<NoContent, UpgradeStatus>(
    .get, "/upgrade", access: .operations, listener: .admin, name: "featureLevel",
    summary: "Returns the cluster's feature level and what blocks the next one.", command: ["upgrade", "status"],
    answers: [(200, "The level.")])
  public static let hold = Operation<HoldRequest, UpgradeStatus>(
    .put, "/upgrade/hold", access: .operations, listener: .admin, name: "holdFeatureLevel",
    summary: "Holds the feature level for a time, so that a rollback to the previous release stays possible.",
    command: ["upgrade", "hold"], answers: [(200, "The level is held."), (507, "The hold cannot be stored.")])
  public static let finalize = Operation<NoContent, UpgradeStatus>(
    .post, "/upgrade/finalize", access: .operations, listener: .admin, name: "raiseFeatureLevel",
    summary: "Raises the feature level now. A rollback is not possible afterwards.", command: ["upgrade", "finalize"],
    answers: [(200, "The level was raised."), (409, "A node is down or runs an older release.")])

  unowned let node: Node

  var routes: [Route] {
    [
      Self.status.route(access: NodeRoutes.reading(at: node.configuration.listen.admin)) { _, _ in status },
      Self.hold.route { _, request in
        try hold(seconds: request.seconds)
        return status
      },
      Self.finalize.route { _, _ in
        try await raise()
        return status
      },
    ]
  }

  private var status: UpgradeStatus {
    let wait = node.levelRaiser.longestWait
    return UpgradeStatus(
      level: Int(node.metadata.snapshot.level.number), supportedLevel: Int(node.peers.supportedLevel.number),
      waitSeconds: Int64(wait.seconds), waitingNode: wait.address, obstacles: node.levelRaiser.obstacles)
  }

  private func hold(seconds: Int64) throws(Problem) {
    do { try node.levelRaiser.hold(seconds: seconds) } catch {
      throw Problem(507, "hold", "The hold cannot be stored", "Try another node: \(error.reason).")
    }
  }

  private func raise() async throws(Problem) {
    // A node that has just been upgraded may be about to add them.
    _ = await wait { !node.levelRaiser.lacksTables() }
    let outcome: SchemaOutcome = await suspend { node.levelRaiser.raise(completion: $0) }
    switch outcome {
    // A node that has just started may apply the change a moment after the leader has answered.
    case .changed, .unchanged:
      if await wait(until: { node.metadata.snapshot.level >= node.peers.supportedLevel }) { return }
    case .failed(let why): throw Problem(409, "level", "The feature level cannot rise", why)
    case .conflict, .noLeader, .undecided, .overloaded: break
    }
    throw Problem(503, "level", "Too few nodes are available", "The level may still rise: see marquee upgrade status.")
  }

  /// - Returns: whether the condition came true within five seconds.
  private func wait(until isMet: () -> Bool) async -> Bool {
    for _ in 0..<50 where !isMet() { try? await node.world.spawner.sleep(.milliseconds(100)) }
    return isMet()
  }
}
