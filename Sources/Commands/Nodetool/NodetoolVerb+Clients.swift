// The verb clientstats.

import Connect
import Node

extension NodetoolVerb {
  private static let byLoad = NodetoolOption("--by-load", "Lists each role and IP address, the busiest first.")

  static var clientsVerb: NodetoolVerb {
    NodetoolVerb(
      name: "clientstats", summary: "Shows the node's CQL clients, and the load that they cause.",
      options: [
        byLoad, .unsupported("--all --by-protocol --client-options", "Query system_views.clients instead."),
      ]
    ) { invocation in
      let report = try NodetoolTarget(invocation).read(AdminRoutes.clients.call(), "its clients")
      return invocation.has(byLoad) ? loadLines(report) : connectionLines(report)
    }
  }

  private static func connectionLines(_ report: ClientReport) -> [String] {
    var counts: [String: Int64] = [:]
    for client in report.clients where client.connections > 0 { counts[client.role, default: 0] += client.connections }
    let rows: [[String]] = counts.sorted { $0.key < $1.key }.map { [$0.key, "\($0.value)"] }
    let total: Int64 = counts.values.reduce(0, +)
    return ["Total connected clients: \(total)", ""] + NodetoolFormat.table([["User", "Connections"]] + rows)
  }

  private static func loadLines(_ report: ClientReport) -> [String] {
    let rows: [[String]] = report.clients.map {
      [$0.role, $0.address, "\($0.connections)", "\($0.requests)", "\($0.failures)", "\($0.microseconds / 1000)"]
    }
    return NodetoolFormat.table([["User", "Address", "Connections", "Requests", "Failures", "Time(ms)"]] + rows)
  }
}
