// `nodetool decommission` and `removenode`. Cassandra's print nothing, so their progress goes to standard error.

import CLI
import LocalSystem
import Node
import Operate

extension NodetoolVerb {
  static var membershipVerbs: [NodetoolVerb] {
    [
      NodetoolVerb(
        name: "decommission", summary: "Streams the node's data to the others, and stops it.",
        options: [NodetoolOption("-f --force", "Accepted, but enough replicas must still remain.")]
      ) { invocation in
        let departure = try Departure(NodetoolTarget(invocation).arguments)
        _ = try Console.divertingOutput(departure.decommission)
        return []
      },
      NodetoolVerb(
        name: "removenode", summary: "Removes a dead node, or shows the removal in progress.",
        positions: "HOST_ID|status", wordCount: 1...1, run: removeNode),
    ]
  }

  private static func removeNode(_ invocation: NodetoolInvocation) throws -> [String] {
    let name = invocation.words[0].lowercased()
    guard name != "force" else {
      throw UsageFailure(message: "removenode force is not supported. In Marquee: marquee removenode HOST_ID --force")
    }
    let target = try NodetoolTarget(invocation)
    let ring = try target.ring()
    if name == "status" { return ["RemovalStatus: \(removalStatus(ring))"] }
    guard let line = ring.lines.first(where: { $0.hostID == name }) else {
      throw UsageFailure(message: "Host ID not found: \(name.prefix(100)). nodetool status lists them.")
    }
    guard !line.isUp else {
      throw CommandFailure(
        "Node \(line.address) is alive and owns this ID. Use decommission command to remove it from the ring")
    }
    _ = try Console.divertingOutput { try Departure(target.arguments).remove([name]) }
    return []
  }

  private static func removalStatus(_ ring: RingReport) -> String {
    guard let token = ring.lines.first(where: { !$0.isUp && $0.state == .leaving })?.tokens.first else {
      return "No token removals in process."
    }
    return "Removing token (\(token)). " + (ring.waits.first ?? ring.movement ?? "")
  }
}
