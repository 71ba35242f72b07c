// Turns away, before any of its work is done, a request that this node is too unwell to decide.

import HTTP
import Web

/// Loop-bound.
struct HealthGate {
  /// A load balancer sends it to say that it would try another node after a 421.
  private static let retryHeader = "marquee-can-retry"
  private static let probes: Set<String> = ["health", "ready", "quorum"]
  private static let wrongClock = Problem(
    503, "unavailable", "The node's clock is wrong", "It is too far from the other nodes'. Try another node.",
    retryAfterSeconds: 1)
  private static let misdirected = Problem(
    421, "misdirected", "The node is unwell", "Nothing was done. Try another node.")

  let health: NodeHealth

  /// Time decides nearly every answer: tokens, passes, licence windows and release dates all depend on it.
  func publicRefusal(of head: RequestHead, for route: Route) -> Problem? {
    let isClockWrong = health.isClockWrong
    guard isClockWrong || !health.hasMajority, route.access != .node, !Self.probes.contains(route.operation) else {
      return nil
    }
    let area = head.target.segments.first
    if area == "assets" { return nil }
    // A body that streams through a balancer cannot be sent again, so the balancer leaves the header out.
    if isClockWrong || area == "api", head.value(of: Self.retryHeader) != nil { return Self.misdirected }
    return isClockWrong ? Self.wrongClock : nil
  }

  /// Operators need the other routes to find the fault.
  func adminRefusal(of head: RequestHead, for route: Route) -> Problem? {
    head.target.segments.first == "billing" && health.isClockWrong ? Self.wrongClock : nil
  }
}
