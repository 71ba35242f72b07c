// The admin routes behind `marquee upgrade`: the cluster's feature level, holding it, and raising it.

import Base
import Membership
import Metadata
import Web
import World

/// Loop-bound.
struct UpgradeRoutes {
  private static let fields = [
    RouteField("level", .integer, "The cluster's feature level."),
    RouteField("supported_level", .integer, "The newest level that this node supports."),
    RouteField("wait_seconds", .integer, "How much longer a delay or hold blocks the next level."),
    RouteField("waiting_node", .string, "The IP address of the node with that delay or hold."),
    RouteField("obstacles", .array(of: .string), "The nodes that block the next level, each with a remedy."),
  ]

  unowned let node: Node

  var routes: [Route] {
    [
      Route(
        .get, "/upgrade", access: NodeRoutes.reading(at: node.configuration.listen.admin), listener: .admin,
        operation: "featureLevel", summary: "Returns the cluster's feature level and what blocks the next one.",
        answers: [(200, "The level.")], result: .json(Self.fields)
      ) { _ in status },
      Route(
        .put, "/upgrade/hold", access: .operations, listener: .admin, operation: "holdFeatureLevel",
        summary: "Holds the feature level for a time, so that a rollback to the previous release stays possible.",
        body: .json([RouteField("seconds", .integer, "The duration from now; 0 ends this node's hold.")]),
        answers: [
          (200, "The level is held."), (400, "The request is malformed."), (507, "The hold cannot be stored."),
        ],
        result: .json(Self.fields)
      ) { request in
        try hold(seconds: try request.json["seconds"].integer(in: 0...LevelRaiser.maxHoldSeconds))
        return status
      },
      Route(
        .post, "/upgrade/finalize", access: .operations, listener: .admin, operation: "raiseFeatureLevel",
        summary: "Raises the feature level now. A rollback is not possible afterwards.",
        answers: [
          (200, "The level was raised."), (409, "A node is down or runs an older release."),
          (503, "Too few nodes are available."),
        ],
        result: .json(Self.fields)
      ) { _ in
        try await raise()
        return status
      },
    ]
  }

  private var status: WebResponse {
    let wait = node.levelRaiser.longestWait
    return WebResponse(
      json: .object([
        "level": .integer(Int64(node.metadata.snapshot.schema.level.number)),
        "supported_level": .integer(Int64(node.peers.supportedLevel.number)),
        "wait_seconds": .integer(Int64(wait.seconds)), "waiting_node": .string(wait.address),
        "obstacles": .array(node.levelRaiser.obstacles.map(JSON.string)),
      ]))
  }

  private func hold(seconds: Int64) throws(Problem) {
    do { try node.levelRaiser.hold(seconds: seconds) } catch {
      throw Problem(507, "hold", "The hold cannot be stored", "Try another node: \(error.reason).")
    }
  }

  private func raise() async throws(Problem) {
    let outcome: SchemaOutcome = await suspend { node.levelRaiser.raise(completion: $0) }
    switch outcome {
    case .changed, .unchanged: return
    case .failed(let why): throw Problem(409, "level", "The feature level cannot rise", why)
    case .conflict, .noLeader, .undecided, .overloaded:
      throw Problem(
        503, "level", "Too few nodes are available", "The level may still rise: see marquee upgrade status.")
    }
  }
}
