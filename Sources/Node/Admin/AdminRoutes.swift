// The routes of the admin listener.

import Base
import Metadata
import Query
import Web

public struct AdminRoutes {
  public static let clients: Report<ClientReport> = report(
    "/clients", name: "clients", "Lists the requests and the time of each CQL role and IP address on this node.")
  private static let partitions: Report<PartitionReport> = report(
    "/partitions", name: "partitions", "Lists the busiest and largest partitions in a sample of requests.")
  public static let ring: Report<RingReport> = report(
    "/ring", name: "ring", "Lists the cluster's nodes with their status and tokens.", command: ["ring"])
  private static let availability: Report<Availability> = report(
    "/availability", name: "availability",
    "Returns the ranges that lack a quorum, and the nodes that a quorum depends on.")
  public static let machines: Report<MachineReport> = report(
    "/machines", name: "machines",
    "Lists the machines (racks), and says which can be stopped without losing a quorum.")
  public static let missingSchema: Report<SchemaChanges> = report(
    "/schema", name: "schema", "Returns the CQL statements that the services' schema still needs.")
  public static let store: Report<StoreReport> = report(
    "/store", name: "store",
    "Says whether the services use an external store, and lists its nodes and what is wrong with it.")
  public static let security: Report<SecurityReview> = report(
    "/security", name: "security", "Reviews this node's configuration for security risks.", command: ["doctor"])

  public typealias Report<Output: APIResponse> = Operation<NoContent, Output>

  private static func report<Output>(_ path: String, name: String, _ summary: String, command: [String] = [])
    -> Report<Output>
  {
    Operation(
      .get, path, access: .operations, listener: .admin, name: name, summary: summary, command: command,
      answers: [(200, "JSON.")])
  }

  let node: Node
  let host: NodeHost
  let services: [any Service]
  let keeper: any SchemaKeeper

  func table(metrics: NodeMetrics) -> RouteTable {
    var table = NodeRoutes.admin(
      services, reading: host.readingAccess, metrics: { metrics.text }, trouble: { [unowned node] in node.trouble })
    let controls = NodeControls(node: node)
    let reporter = NodeReporter(node: node, controls: controls, compactions: host.compactions)
    let maintenance =
      host.repairs.routes + host.compactions.routes + controls.routes + TableRoutes(node: node).routes
      + IndexRoutes(node: node).routes + SnapshotRoutes(node: node, services: services).routes + [reporter.route]
    for route in reports + departures + UpgradeRoutes(node: node).routes + maintenance { table.add(route) }
    table.addDocument(version: Release.version, listener: .admin)
    return table
  }

  private var reports: [Route] {
    let reading = host.readingAccess
    let external = host.externalStore
    let tables = TableFigures(node: node)
    return [
      Route(
        .get, "/slow", access: reading, listener: .admin, operation: "slow",
        summary: "Lists the slowest CQL requests of the last hour, with traces where they were traced.",
        answers: [(200, "JSON.")], result: .freeForm
      ) { [unowned node] _ in WebResponse(json: node.engine.meter.slowRequests) },
      Self.clients.route(access: reading) { [unowned node] _, _ in ClientReport(totals: node.engine.meter.clients) },
      Self.partitions.route(access: reading) { [unowned node] _, _ in node.partitionReport },
      Self.ring.route(access: reading) { [unowned node] _, _ in
        var report = node.ringReport
        report.tables = tables.lines
        return report
      },
      Self.availability.route(access: reading) { [unowned node] _, _ in Availability(node.metadata) },
      Self.machines.route(access: reading) { [unowned node] _, _ in node.machineReport },
      Self.missingSchema.rawRoute(access: reading) { [keeper] _ in
        WebResponse(json: try await keeper.missingSchema().json)
      },
      Self.store.route(access: reading) { _, _ in external?.report ?? .blank },
      Self.security.route(access: reading) { [unowned node, services] _, _ in
        _ = await node.world.spawner.concurrently(services.map { service in { await service.review() } })
        let findings =
          node.health.findings + PlacementReview.findings(node.metadata.snapshot) + services.flatMap(\.findings)
        return SecurityReview(node.configuration, services: findings, store: external?.report)
      },
    ]
  }

  /// How operators have nodes leave.
  private var departures: [Route] {
    let members = { [unowned node] in node.metadata.snapshot.members }
    return [
      NodeRoutes.removeMembers(among: members) { [unowned node] in node.remove($0, completion: $1) },
      NodeRoutes.abandonMembers(among: members) { [unowned node] in node.abandon($0, completion: $1) },
      NodeRoutes.tryRemoval(access: host.readingAccess, among: members) { [unowned node] in node.refusal(ofRemoving: $0)
      },
    ]
  }
}

extension Node {
  /// What an operation needs that only reads this node's state.
  var readingAccess: RouteAccess { NodeRoutes.reading(at: configuration.listen.admin) }
}
