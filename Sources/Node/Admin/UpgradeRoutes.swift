// The admin routes behind `marquee upgrade`: the cluster's feature level, holding it, and raising it.

import Base
import Membership
import Metadata
import Web
import World

/// Loop-bound.
struct UpgradeRoutes {
  unowned let node: Node

  var routes: [Route] {
    [
      Route(
        .get, "/upgrade", access: NodeRoutes.reading(at: node.configuration.listen.admin), listener: .admin,
        operation: "featureLevel", summary: "Returns the cluster's feature level and what blocks the next one.",
        answers: [(200, "The level.")], result: .response(UpgradeStatus.self)
      ) { _ in status },
      Route(
        .put, "/upgrade/hold", access: .operations, listener: .admin, operation: "holdFeatureLevel",
        summary: "Holds the feature level for a time, so that a rollback to the previous release stays possible.",
        body: .request(HoldRequest.self),
        answers: [
          (200, "The level is held."), (400, "The request is malformed."), (507, "The hold cannot be stored."),
        ],
        result: .response(UpgradeStatus.self)
      ) { request in
        try hold(seconds: try HoldRequest(request: request.json).seconds)
        return status
      },
      Route(
        .post, "/upgrade/finalize", access: .operations, listener: .admin, operation: "raiseFeatureLevel",
        summary: "Raises the feature level now. A rollback is not possible afterwards.",
        answers: [
          (200, "The level was raised."), (409, "A node is down or runs an older release."),
          (503, "Too few nodes are available."),
        ],
        result: .response(UpgradeStatus.self)
      ) { _ in
        try await raise()
        return status
      },
    ]
  }

  private var status: WebResponse {
    let wait = node.levelRaiser.longestWait
    return WebResponse(
      UpgradeStatus(
        level: Int(node.metadata.snapshot.level.number), supportedLevel: Int(node.peers.supportedLevel.number),
        waitSeconds: Int64(wait.seconds), waitingNode: wait.address, obstacles: node.levelRaiser.obstacles))
  }

  private func hold(seconds: Int64) throws(Problem) {
    do { try node.levelRaiser.hold(seconds: seconds) } catch {
      throw Problem(507, "hold", "The hold cannot be stored", "Try another node: \(error.reason).")
    }
  }

  private func raise() async throws(Problem) {
    let outcome: SchemaOutcome = await suspend { node.levelRaiser.raise(completion: $0) }
    switch outcome {
    case .changed, .unchanged: if await hasRisen() { return }
    case .failed(let why): throw Problem(409, "level", "The feature level cannot rise", why)
    case .conflict, .noLeader, .undecided, .overloaded: break
    }
    throw Problem(503, "level", "Too few nodes are available", "The level may still rise: see marquee upgrade status.")
  }

  /// A node that has just started may apply the change a moment after the leader has answered.
  private func hasRisen() async -> Bool {
    for _ in 0..<50 where node.metadata.snapshot.level < node.peers.supportedLevel {
      try? await node.world.spawner.sleep(.milliseconds(100))
    }
    return node.metadata.snapshot.level >= node.peers.supportedLevel
  }
}
