// Turns away, before any of its work is done, a request that this node is not ready or too unwell to decide,
// or that the load balancer has no capacity for.

import Base
import HTTP
import Web
import World

/// Loop-bound.
struct HealthGate {
  static let probes: Set<String> = ["health", "ready", "quorum", "live"]
  private static let wrongClock = Problem(
    503, "unavailable", "The node's clock is wrong", "It is too far from the other nodes'. Try another node.",
    retryAfterSeconds: 1)
  private static let balancerFull = Problem.busy("The load balancer has no free connection for this page. Retry.")

  private unowned let node: Node
  private let health: NodeHealth
  private let readiness: Readiness
  /// A client that reaches the node directly must not be able to raise the overload alerts.
  private let believesBalancer: Bool

  init(node: Node, readiness: Readiness) {
    self.node = node
    self.readiness = readiness
    health = node.health
    let configuration = node.configuration
    believesBalancer =
      configuration.proxy.publicOrigin != nil || InternetAddress.isLoopback(configuration.listen.http.host)
  }

  /// Time decides nearly every answer: tokens, passes, licence windows and release dates all depend on it.
  func publicRefusal(of head: RequestHead, for route: Route) -> WebResponse? {
    // nginx has no metrics, so it has a node refuse and count what exceeds its own limit.
    if route.priority == .browsing, believesBalancer, head.value(of: "marquee-can-retry") == "busy" {
      node.world.scheduler.meter.noteShed(route.priority)
      return Self.balancerFull.response
    }
    let isClockWrong = health.isClockWrong
    let isUnready = isClockWrong || !node.isServing || readiness.isStarting
    guard isUnready || !health.isPreferred, route.access != .node, !Self.probes.contains(route.operation) else {
      return nil
    }
    let area = head.target.segments.first
    if area == "assets" { return nil }
    // Without a body, so that a balancer which intercepts it can keep the connection.
    if isUnready || area == "api", head.canRetryElsewhere { return WebResponse(421) }
    return isClockWrong ? Self.wrongClock.response : nil
  }

  /// Operators need the other routes to find the fault.
  func adminRefusal(of head: RequestHead, for route: Route) -> WebResponse? {
    head.target.segments.first == "billing" && health.isClockWrong ? Self.wrongClock.response : nil
  }
}
