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
    RouteField("supported_level", .integer, "The newest level that the node that was asked supports."),
    RouteField("wait_seconds", .integer, "For how much longer a delay or a hold keeps the level from rising."),
    RouteField("waiting_node", .string, "The IP address of the node with that delay or hold."),
    RouteField("obstacles", .array(of: .string), "The members that keep it from rising, each with the remedy."),
  ]

  unowned let node: Node

  var routes: [Route] {
    [
      Route(
        .get, "/upgrade", access: NodeRoutes.reading(at: node.configuration.listen.admin), listener: .admin,
        operation: "featureLevel", summary: "The cluster's feature level, and what keeps it from rising.",
        answers: [(200, "The level.")], result: .json(Self.fields)
      ) { _ in status },
      Route(
        .put, "/upgrade/hold", access: .operations, listener: .admin, operation: "holdFeatureLevel",
        summary: "Keeps the feature level as it is for a while, so that the previous release can be put back.",
        body: .json([RouteField("seconds", .integer, "From now on; 0 ends this node's hold.")]),
        answers: [(200, "It is held."), (400, "The request is malformed."), (507, "The hold cannot be stored.")],
        result: .json(Self.fields)
      ) { request in
        try hold(seconds: try request.json["seconds"].integer(in: 0...LevelRaiser.maxHoldSeconds))
        return status
      },
      Route(
        .post, "/upgrade/finalize", access: .operations, listener: .admin, operation: "raiseFeatureLevel",
        summary: "Raises the feature level now. The previous release cannot be put back afterwards.",
        answers: [(200, "It is raised."), (409, "A member is down or too old."), (503, "Too few nodes answer.")],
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
      throw Problem(507, "hold", "The hold cannot be stored", "Ask another node: \(error.reason).")
    }
  }

  private func raise() async throws(Problem) {
    let outcome: SchemaOutcome = await suspend { node.levelRaiser.raise(completion: $0) }
    switch outcome {
    case .changed, .unchanged: return
    case .failed(let why): throw Problem(409, "level", "The feature level cannot rise", why)
    case .conflict, .noLeader, .undecided, .overloaded:
      throw Problem(503, "level", "Too few nodes answer", "The level may still rise: see marquee upgrade status.")
    }
  }
}
