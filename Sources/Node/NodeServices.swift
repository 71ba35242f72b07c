// The half of a node that people and players talk to: the services, their routes, and the two HTTP listeners, one for
// everybody and one for operators.

import Base
import Data
import ExternalStore
import HTTP
import HTTPServer
import Metadata
import Query
import Repair
import Ring
import Web
import World

/// Loop-bound.
public final class NodeServices {
  /// Connections that are still busy get so long when the node stops.
  private static let drainTimeout = Duration.seconds(5)
  static let version = "0.1.0"

  private let node: Node
  private let host: NodeHost
  private let services: [any Service]
  private let readiness: Readiness
  private let api: HTTPListener
  private let admin: HTTPListener

  /// - Parameters:
  ///   - process: what the system says of this process, asked for the metrics.
  ///   - secretLine: reads the external store's password file.
  /// - Throws: what a service does if its settings cannot work.
  public init(
    node: Node, modules: ServiceModules, process: @escaping () -> ProcessFigures? = { nil },
    secretLine: @escaping (_ path: String) throws -> String = { _ in "" }
  ) throws {
    self.node = node
    let external =
      node.configuration.externalStore.isEnabled
      ? ExternalStoreService(node: node, tables: modules.tables, secretLine: secretLine) : nil
    let host = NodeHost(node, tables: modules.tables, externalStore: external)
    self.host = host
    let (made, authorization) = try modules.make(host)
    let keeper: any SchemaKeeper = external ?? SchemaUpgrader(node: node, tables: modules.tables, services: made)
    let services = made + [keeper, FigureService(node: node, host: host)]
    self.services = services
    node.isOwing = { services.contains(where: \.isOwing) }
    let configuration = node.configuration
    let proxy = configuration.proxy
    let readiness = Readiness(node: node, services: services)
    self.readiness = readiness
    func listener(_ kind: RouteListener, _ table: RouteTable, maxConnections: Int) -> HTTPListener {
      var options = DispatcherOptions(proxies: configuration.listen.httpProxies)
      options.publicOrigins = PublicOrigins(proxy)
      if kind == .api {
        options.maxRequestsPerSecond = configuration.limits.httpRequestsPerSecond
        if proxy.publicOrigin != nil { options.hold = { try await readiness.hold($0) } }
      } else {
        options.audience = .operators(names: configuration.listen.adminNames + [configuration.listen.address])
      }
      for service in services { service.configure(&options, for: kind) }
      let dispatcher = Dispatcher(
        table: table, authorization: authorization, options: options, world: node.world, logger: node.log)
      var limits = HTTPLimits()
      limits.idleTimeout = .seconds(proxy.idleSeconds)
      return HTTPListener(dispatcher: dispatcher, world: node.world, limits: limits, maxConnections: maxConnections)
    }
    let trouble = { [unowned node] in node.trouble }
    api = listener(
      .api, NodeRoutes.api(services, more: [readiness.route], version: Self.version, trouble: trouble),
      maxConnections: configuration.limits.httpConnections)
    host.assembled = (services, api.dispatcher)
    let metrics = NodeMetrics(node: node, running: services, web: api, process: process)
    var operations = NodeRoutes.admin(
      services, reading: host.readingAccess, metrics: { metrics.text }, trouble: trouble,
      documents: Self.documents(node, keeper) + Self.reviews(node, services, external))
    let controls = NodeControls(node: node)
    let reporter = NodeReporter(node: node, controls: controls, compactions: host.compactions)
    let maintenance =
      host.repairs.routes + host.compactions.routes + controls.routes + TableRoutes(node: node).routes
      + IndexRoutes(node: node).routes + SnapshotRoutes(node: node).routes + [reporter.route]
    for route in Self.departures(node) + UpgradeRoutes(node: node).routes + maintenance { operations.add(route) }
    operations.addDocument(version: Self.version, listener: .admin)
    admin = listener(.admin, operations, maxConnections: configuration.limits.adminConnections)
    // Operators are answered until the end.
    node.retireServices = { [unowned self] in stop([api], $0) }
  }

  /// What operators read.
  private static func documents(_ node: Node, _ keeper: any SchemaKeeper) -> [NodeRoutes.Document] {
    let tables = TableFigures(node: node)
    return [
      .init(
        path: "/slow", operation: "slow",
        summary: "Lists the slowest CQL requests of the last hour, with traces where they were traced."
      ) { [unowned node] in node.engine.meter.slowRequests },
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
        path: NodeRoutes.schemaPath, operation: "schema",
        summary: "Returns the CQL statements that the services' schema still needs.",
        result: .response(SchemaChanges.self)
      ) { try await keeper.missingSchema().json },
    ]
  }

  private static func reviews(_ node: Node, _ services: [any Service], _ external: ExternalStoreService?) -> [NodeRoutes
    .Document]
  {
    [
      .init(
        path: StoreReport.path, operation: "store",
        summary: "Says whether the services use an external store, and lists its nodes and what is wrong with it.",
        result: .response(StoreReport.self)
      ) { (external?.report ?? .blank).json },
      .init(
        path: SecurityReview.path, operation: "security",
        summary: "Reviews this node's configuration for security risks.",
        result: .response(SecurityReview.self)
      ) { [unowned node] in
        await external?.review()
        let findings = PlacementReview.findings(node.metadata.snapshot) + services.flatMap(\.findings)
        return SecurityReview(node.configuration, services: findings, store: external?.report).json
      },
    ]
  }

  /// How operators have nodes leave.
  private static func departures(_ node: Node) -> [Route] {
    [
      NodeRoutes.removeMembers { [unowned node] in node.remove($0, completion: $1) },
      NodeRoutes.abandonMembers { [unowned node] in node.abandon($0, completion: $1) },
      NodeRoutes.tryRemoval { [unowned node] in node.refusal(ofRemoving: $0) },
    ]
  }

  /// Takes the token secrets anew, as they stand in their file.
  /// - Returns: false where they are too short, or there are none: then those that are known stay.
  public func take(tokenSecrets text: [UInt8]) -> Bool { host.secrets.replace(with: text) }

  /// Applies `store.external.read_only`.
  /// - Returns: whether that has changed anything.
  public func take(isStoreReadOnly: Bool) -> Bool {
    guard let runner = host.externalStore?.runner, runner.isReadOnly != isStoreReadOnly else { return false }
    runner.isReadOnly = isStoreReadOnly
    return true
  }

  public func start() throws(NodeStartFailure) {
    let listen = node.configuration.listen
    let proxies = node.configuration.proxy.usesProxyProtocol ? listen.httpProxies.compactMap(IPPrefix.init) : []
    do throws(WireFailure) {
      if listen.http.port != 0 { try api.listen(listen.http, proxies: proxies) }
      if let media = listen.media { try api.listen(media, node.configuration.internodeSecurity) }
      if let https = listen.https { try api.listen(https, node.configuration.webSecurity, proxies: proxies) }
      try admin.listen(listen.admin, node.configuration.adminSecurity)
    } catch { throw .wire(error) }
    host.externalStore?.runner.cluster.start()
    for service in services { service.start() }
    host.jobRunner.start(services.flatMap(\.jobs))
  }

  /// Ends the services (other nodes take their work over) and connections; those that are busy get a few seconds.
  public func stop(completion: @escaping () -> Void) {
    stop([api, admin]) { [host] in
      host.externalStore?.runner.cluster.stop()
      completion()
    }
  }

  private func stop(_ listeners: [HTTPListener], _ completion: @escaping () -> Void) {
    readiness.isDraining = true
    api.drain(for: .seconds(node.configuration.proxy.drainSeconds)) { [self] in stopNow(listeners, completion) }
  }

  private func stopNow(_ listeners: [HTTPListener], _ completion: @escaping () -> Void) {
    host.jobRunner.stop()
    for service in services { service.stop() }
    var left = listeners.count
    var isDone = false
    let finish = {
      if !isDone {
        isDone = true
        completion()
      }
    }
    let timer = node.world.timers.schedule(after: Self.drainTimeout, finish)
    for listener in listeners {
      listener.stop { [node] in
        left -= 1
        if left == 0 {
          node.world.timers.cancel(timer)
          finish()
        }
      }
    }
  }
}

extension Node {
  /// Data that moves between nodes: for a change of the ring, or to rebuild what this node has lost.
  var streams: [WorkItem] {
    let report = ringReport
    var items: [WorkItem] = []
    if let movement = report.movement {
      items.append(WorkItem(.stream, "ring", .running, detail: ([movement] + report.waits).joined(separator: ". ")))
    }
    if store.hasGaps { items.append(WorkItem(.stream, "rebuild", .running, detail: "fetching quarantined ranges")) }
    return items
  }

  /// Without the tables.
  var ringReport: RingReport {
    let local = metadata.snapshot.localHostID
    var report = RingReport(metadata, awaited: metadataService.transitions.awaited) { [membership] host in
      host == local ? loadBytes : membership.loadBytes(of: host)
    }
    if metadataService.joiner.isKeptOut {
      // What this node knows of its joining is over.
      report.joinTrouble = joinTrouble
      report.movement = joinTrouble == nil ? "\(metadata.snapshot.local.address) asks to join" : nil
      report.waits = []
    }
    for (index, line) in report.lines.enumerated() {
      guard let host = UUID(line.hostID) else { continue }
      report.lines[index].skewMilliseconds = membership.vitals.skewMicroseconds(of: host).map { $0 / 1_000 }
      report.lines[index].isBehind = repairs.missedWrites.behind.contains(host)
      let repaired = host == local ? repairs.oldestRepairSeconds : repairs.missedWrites.oldestRepairSeconds(of: host)
      report.lines[index].oldestUnrepairedSeconds = age(ofRepairAt: repaired)
      guard let vitals = membership.vitals.vitals(of: host) else { continue }
      report.lines[index].isClockRefused = vitals.isClockRefused
      report.lines[index].rows = vitals.rows == .whole ? .whole : vitals.rows == .lost ? .lost : .rebuilding
    }
    report.purgingHeldBy = report.lines.filter { !$0.isUp || $0.rows == .rebuilding }.map(\.address)
    report.dataDirectory = configuration.dataDirectory
    report.seedTroubles = membership.seedTroubles.map { "\($0.seed): \($0.why)" }
    return report
  }

  /// About how many bytes of the tables' rows are stored here.
  var loadBytes: Int64 {
    metadata.snapshot.schema.tables.reduce(Int64(clamping: store.unflushedBytes)) { sum, table in
      sum + Int64(clamping: store.approximateBytes(incarnation: table.incarnation))
    }
  }
}
