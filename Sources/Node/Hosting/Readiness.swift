// Whether a load balancer should send this node requests. Unlike /health, it holds for a node with a full disk, which
// still plays titles and coordinates writes.

import Base
import Web
import World

/// Loop-bound.
final class Readiness {
  private static let maxHold = Duration.seconds(10)

  private unowned let node: Node
  private let services: [any Service]
  private let gate: ServiceGate
  private let holdUntil: Instant
  private var startup: Startup
  var isDraining = false

  init(node: Node, services: [any Service], gate: ServiceGate) {
    self.gate = gate
    self.node = node
    self.services = services
    holdUntil = node.world.clock.now + Self.maxHold
    startup = Startup(now: node.world.clock.now)
  }

  var isStarting: Bool {
    updateStartup()
    return !startup.isComplete
  }

  /// At least once a second, so that a start ends even if nobody asks.
  func updateStartup() {
    guard !startup.isComplete else { return }
    startup.update(
      isLoaded: node.isServing && services.allSatisfy(\.isReady) && gate.problem == nil,
      isUnreached: node.membership.isUnreached, hasQuorum: node.health.hasQuorum, now: node.world.clock.now)
  }

  private var obstacle: String? {
    if isDraining { return "The node is stopping." }
    if let problem = gate.problem { return problem.text }
    if !node.isServing { return "The node is starting, joining or leaving." }
    if node.health.isClockWrong { return "Its clock is too far from the other nodes'." }
    if !services.allSatisfy(\.isReady) {
      return "The catalogue is not loaded. A new cluster needs marquee schema apply."
    }
    return isStarting ? "Another node cannot connect to this one yet. marquee status on that node says so." : nil
  }

  /// A balancer sends requests to a starting node if it has no other, or no health checks. They wait here.
  func hold(_ route: Route) async throws {
    guard node.world.clock.now < holdUntil, route.access != .node, route.operation != "health" else {
      return
    }
    let needsCatalogue = route.access != .open
    while node.world.clock.now < holdUntil, !isDraining, needsCatalogue ? obstacle != nil : !node.isServing {
      try await node.world.spawner.sleep(.milliseconds(20))
    }
  }

  var routes: [Route] { [readyRoute, quorumRoute, liveRoute] }

  /// For a supervisor that restarts a process which hangs. A restart fixes none of the other obstacles.
  private var liveRoute: Route {
    let response = { WebResponse(HealthStatus(status: "live")) }
    let route = Route(
      .get, "/live", access: .open, priority: .cluster, operation: "live",
      summary: "Tells a liveness probe that the process answers, whatever the state of the node and the cluster.",
      answers: [(200, "The process answers.")], result: .response(HealthStatus.self)
    ) { _ in response() }
    route.shortcut = { _, _ in response() }
    return route
  }

  private var readyRoute: Route {
    let route = Route(
      .get, "/ready", access: .open, priority: .cluster, operation: "ready",
      summary: "Tells a load balancer whether to send this node requests.",
      answers: [
        (200, "The node is ready."), (404, "With ?quorum=1, it answers like /quorum."),
        (503, "The node is starting or about to stop."),
      ],
      result: .response(HealthStatus.self)
    ) { _ in self.response }
    // No rate limit or injected fault may take the node out of service.
    route.shortcut = { head, _ in head.target.parameter("quorum") == "1" ? self.quorumResponse : self.response }
    return route
  }

  /// Its refusal is 404, because nginx tries another node after that without counting this one as failed.
  private var quorumRoute: Route {
    let route = Route(
      .get, "/quorum", access: .open, priority: .cluster, operation: "quorum",
      summary: "Tells a load balancer whether to prefer this node to others that are ready.",
      answers: [(200, "The node is ready and well, and reaches a quorum."), (404, "It is not, or does not.")],
      result: .response(HealthStatus.self)
    ) { _ in self.quorumResponse }
    route.shortcut = { _, _ in self.quorumResponse }
    return route
  }

  private var quorumResponse: WebResponse {
    guard obstacle != nil || !node.health.isPreferred else { return response }
    return Problem(404, "no-quorum", "Prefer another node", obstacle ?? "It has no quorum, or is unwell.")
      .response
  }

  private var response: WebResponse {
    guard let obstacle else { return WebResponse(HealthStatus(status: "ready")) }
    return Problem(503, "unavailable", "The node is not ready", obstacle).response
  }
}
