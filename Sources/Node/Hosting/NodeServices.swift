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
  /// The same with `listen.drain_s`: a request that a balancer sent last still gets the whole time of any request.
  private static let balancedDrainTimeout = Duration.seconds(15)

  private let node: Node
  private let host: NodeHost
  private let services: [any Service]
  /// Those of them that are the node's own, and do not wait for the gate.
  private let ownServices: [any Service]
  private let gate: ServiceGate
  private let readiness: Readiness
  private let forwarder: RequestForwarder
  private let api: HTTPListener
  private let admin: HTTPListener
  /// Since 1970; 0 if this node has not crashed.
  let lastCrashSeconds: Int64

  /// - Parameters:
  ///   - process: what the system says of this process, asked for the metrics.
  ///   - secretLine: reads the external store's password file.
  ///   - accessLog: takes each line of the access log, if there is one.
  /// - Throws: what a service does if its settings cannot work.
  public init(
    node: Node, modules: ServiceModules, process: @escaping () -> ProcessFigures? = { nil },
    secretLine: @escaping (_ path: String) throws -> String = { _ in "" }, accessLog: ((String) -> Void)? = nil
  ) throws {
    self.node = node
    lastCrashSeconds = process()?.lastCrashSeconds ?? 0
    let external =
      node.configuration.externalStore.isEnabled
      ? ExternalStoreService(node: node, tables: modules.tables, secretLine: secretLine) : nil
    let host = NodeHost(node, externalStore: external)
    self.host = host
    let (made, authorization) = try modules.make(host)
    let keeper: any SchemaKeeper = external ?? SchemaUpgrader(node: node, modules: modules)
    let auditors = made.compactMap { $0 as? AuditService }.map { StatementAuditor(audit: $0, node: node) }
    node.engine.auditObserver = auditors.first?.note
    let others: [any Service] = [
      MigrationRunner(steps: modules.migrations, node: node, host: host, keeper: keeper),
      FigureService(node: node, host: host), FailureService(node: node, accessLog: accessLog),
      SettingsReview(node: node),
    ]
    ownServices = auditors + [keeper] + others
    let services = made + ownServices
    self.services = services
    let gate = ServiceGate(node: node, keeper: keeper, services: made)
    self.gate = gate
    host.jobRunner.hasTables = { [weak gate] in gate?.openIfReady() ?? false }
    node.levelRaiser.lacksTables = { [weak keeper] in keeper?.standing == .incomplete }
    let configuration = node.configuration
    let proxy = configuration.proxy
    let readiness = Readiness(node: node, services: services, gate: gate)
    self.readiness = readiness
    let forwarder = RequestForwarder(peers: node.peers, metadata: node.metadata, clock: node.world.clock)
    self.forwarder = forwarder
    func listener(_ kind: RouteListener, _ table: RouteTable, maxConnections: Int) -> HTTPListener {
      var options = Self.options(for: kind, of: node, gate: gate, readiness: readiness)
      for service in services { service.configure(&options, for: kind) }
      if kind == .api {
        forwarder.dispatcher = Dispatcher(
          table: RouteTable(table.routes.filter { $0.preferredNode != nil }), authorization: authorization,
          options: options.forForwardedRequests, world: node.world)
        options.forward = forwarder.forward
      }
      let dispatcher = Dispatcher(
        table: table, authorization: authorization, options: options, world: node.world, logger: node.log)
      var limits = HTTPLimits()
      limits.idleTimeout = .seconds(proxy.idleSeconds)
      return HTTPListener(dispatcher: dispatcher, world: node.world, limits: limits, maxConnections: maxConnections)
    }
    let trouble = { [unowned node] in node.trouble }
    api = listener(
      .api,
      NodeRoutes.api(
        services, more: readiness.routes, version: Release.version, trouble: trouble),
      maxConnections: configuration.limits.httpConnections)
    // The keeper comes first, since it adds the tables that the others need in a restore.
    host.assembled = ([keeper] + services.filter { $0 !== keeper }, api.dispatcher)
    let metrics = NodeMetrics(node: node, running: services, web: api, process: process)
    let operations = AdminRoutes(node: node, host: host, services: services, keeper: keeper).table(metrics: metrics)
    admin = listener(.admin, operations, maxConnections: configuration.limits.adminConnections)
  }

  private static func options(for kind: RouteListener, of node: Node, gate: ServiceGate, readiness: Readiness)
    -> DispatcherOptions
  {
    let configuration = node.configuration
    var options = DispatcherOptions(proxies: configuration.listen.httpProxies)
    options.publicOrigins = PublicOrigins(configuration.proxy)
    let health = HealthGate(node: node, readiness: readiness)
    let healthRefusal = kind == .api ? health.publicRefusal : health.adminRefusal
    options.gate = { healthRefusal($0, $1) ?? gate.refusal(of: $1) }
    let isBehindProxy = kind == .api && configuration.proxy.publicOrigin != nil
    options.hold = { route in
      try await gate.hold(route)
      if isBehindProxy { try await readiness.hold(route) }
    }
    if kind == .api {
      options.maxRequestsPerSecond = configuration.limits.httpRequestsPerSecond
    } else {
      options.audience = .operators(names: configuration.listen.adminNames + [configuration.listen.address])
    }
    return options
  }

  /// Whether a service has something that must go to other nodes before this one leaves.
  var isOwing: Bool { gate.isOwing }

  /// Whether the node is going to serve viewers, and is not ready yet.
  var isStarting: Bool { readiness.isStarting && gate.hasKeyspace }

  /// Once a second.
  func tick() { readiness.updateStartup() }

  /// Ends the services as the node leaves. Operators are answered until the end.
  func retire(completion: @escaping () -> Void) { stop([api], completion) }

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
    for service in ownServices { service.start() }
    gate.start()
    host.jobRunner.start(services.flatMap(\.independentJobs), needsTables: false)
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
    forwarder.dispatcher = nil
    gate.stop()
    host.jobRunner.stop()
    for service in services { service.stop() }
    var left = listeners.count + 1
    var isDone = false
    let finish = {
      if !isDone {
        isDone = true
        completion()
      }
    }
    let timeout = node.configuration.proxy.drainSeconds > 0 ? Self.balancedDrainTimeout : Self.drainTimeout
    let timer = node.world.timers.schedule(after: timeout, finish)
    let finishOne = { [node] in
      left -= 1
      if left == 0 {
        node.world.timers.cancel(timer)
        finish()
      }
    }
    for listener in listeners { listener.stop(completion: finishOne) }
    node.world.spawner.spawn { [services] in
      for service in services { await service.flush() }
      finishOne()
    }
  }
}
