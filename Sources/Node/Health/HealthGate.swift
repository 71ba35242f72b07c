// Turns away, before any of its work is done, a request that this node is too unwell to decide.

import HTTP
import Web

/// Loop-bound.
struct HealthGate {
  static let probes: Set<String> = ["health", "ready", "quorum", "live"]
  private static let wrongClock = Problem(
    503, "unavailable", "The node's clock is wrong", "It is too far from the other nodes'. Try another node.",
    retryAfterSeconds: 1)

  let health: NodeHealth

  /// Time decides nearly every answer: tokens, passes, licence windows and release dates all depend on it.
  func publicRefusal(of head: RequestHead, for route: Route) -> WebResponse? {
    let isClockWrong = health.isClockWrong
    guard isClockWrong || !health.isPreferred, route.access != .node, !Self.probes.contains(route.operation) else {
      return nil
    }
    let area = head.target.segments.first
    if area == "assets" { return nil }
    // Without a body, so that a balancer which intercepts it can keep the connection.
    if isClockWrong || area == "api", head.canRetryElsewhere { return WebResponse(421) }
    return isClockWrong ? Self.wrongClock.response : nil
  }

  /// Operators need the other routes to find the fault.
  func adminRefusal(of head: RequestHead, for route: Route) -> WebResponse? {
    head.target.segments.first == "billing" && health.isClockWrong ? Self.wrongClock.response : nil
  }
}
