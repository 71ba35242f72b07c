// The routes of the admin listener.

import Base
import Metadata
import Query
import Web

struct AdminRoutes {
  let node: Node
  let host: NodeHost
  let services: [any Service]
  let keeper: any SchemaKeeper

  func table(metrics: NodeMetrics) -> RouteTable {
    var table = NodeRoutes.admin(
      services, reading: host.readingAccess, metrics: { metrics.text }, trouble: { [unowned node] in node.trouble },
      documents: documents + reviews)
    let controls = NodeControls(node: node)
    let reporter = NodeReporter(node: node, controls: controls, compactions: host.compactions)
    let maintenance =
      host.repairs.routes + host.compactions.routes + controls.routes + TableRoutes(node: node).routes
      + IndexRoutes(node: node).routes + SnapshotRoutes(node: node, services: services).routes + [reporter.route]
    for route in departures + UpgradeRoutes(node: node).routes + maintenance { table.add(route) }
    table.addDocument(version: Release.version, listener: .admin)
    return table
  }

  private var documents: [NodeRoutes.Document] {
    let tables = TableFigures(node: node)
    return [
      .init(
        path: "/slow", operation: "slow",
        summary: "Lists the slowest CQL requests of the last hour, with traces where they were traced."
      ) { [unowned node] in node.engine.meter.slowRequests },
      .init(
        path: ClientReport.path, operation: "clients",
        summary: "Lists the requests and the time of each CQL role and IP address on this node.",
        result: .response(ClientReport.self)
      ) { [unowned node] in ClientReport(totals: node.engine.meter.clients).json },
      .init(
        path: PartitionReport.path, operation: "partitions",
        summary: "Lists the busiest and largest partitions in a sample of requests.",
        result: .response(PartitionReport.self)
      ) { [unowned node] in node.partitionReport },
      .init(
        path: RingReport.path, operation: "ring", summary: "Lists the cluster's nodes with their status and tokens.",
        result: .response(RingReport.self)
      ) { [unowned node] in
        var report = node.ringReport
        report.tables = tables.lines
        return report.json
      },
      .init(
        path: Availability.path, operation: "availability",
        summary: "Returns the ranges that lack a quorum, and the nodes that a quorum depends on.",
        result: .response(Availability.self)
      ) { [unowned node] in Availability(node.metadata).json },
      .init(
        path: MachineReport.path, operation: "machines",
        summary: "Lists the machines (racks), and says which can be stopped without losing a quorum.",
        result: .response(MachineReport.self)
      ) { [unowned node] in node.machineReport.json },
      .init(
        path: NodeRoutes.schemaPath, operation: "schema",
        summary: "Returns the CQL statements that the services' schema still needs.",
        result: .response(SchemaChanges.self)
      ) { [keeper] in try await keeper.missingSchema().json },
    ]
  }

  private var reviews: [NodeRoutes.Document] {
    let external = host.externalStore
    return [
      .init(
        path: StoreReport.path, operation: "store",
        summary: "Says whether the services use an external store, and lists its nodes and what is wrong with it.",
        result: .response(StoreReport.self)
      ) { (external?.report ?? .blank).json },
      .init(
        path: SecurityReview.path, operation: "security",
        summary: "Reviews this node's configuration for security risks.",
        result: .response(SecurityReview.self)
      ) { [unowned node, services] in
        _ = await node.world.spawner.concurrently(services.map { service in { await service.review() } })
        let findings =
          node.health.findings + PlacementReview.findings(node.metadata.snapshot) + services.flatMap(\.findings)
        return SecurityReview(node.configuration, services: findings, store: external?.report).json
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
