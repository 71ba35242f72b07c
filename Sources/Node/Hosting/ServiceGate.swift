// Keeps the services' requests and jobs waiting until all of this release's tables and columns exist, so that a service
// can assume them. Below `FeatureLevel.oldest` it turns every client away.

import Base
import HTTP
import Metadata
import Sessions
import Web
import World

/// Loop-bound.
final class ServiceGate {
  /// Adding tables takes a second or two, which a request waits out rather than fail.
  private static let maxWait = Duration.seconds(10)
  private static let lacksTables = Problem(
    503, "no-keyspace", "The service tables are missing or out of date",
    "After an upgrade, the cluster updates the schema within seconds. Otherwise an operator must run: marquee schema"
      + " apply", retryAfterSeconds: 10)
  private static let converting = Problem(
    503, "upgrading", "Data of an older release is being converted",
    "Retry shortly. Operators see the progress as the job migrate_data in marquee work list.", retryAfterSeconds: 10)
  private static let belowOldestLevel = Problem(
    503, "upgrading", "The cluster's feature level is too old",
    "This node waits for the others: \(FeatureLevel.fullStopRemedy).", retryAfterSeconds: 10)

  private unowned let node: Node
  private let keeper: any SchemaKeeper
  private let services: [any Service]
  private let heldRoutes: [RouteListener: Set<String>]
  /// The node has started its services, and the gate has not opened since.
  private var isStartDue = false

  /// - Parameter services: those that use the tables.
  init(node: Node, keeper: any SchemaKeeper, services: [any Service]) {
    self.node = node
    self.keeper = keeper
    self.services = services
    let held = services.flatMap(\.routes).filter(Self.isHeld)
    heldRoutes = Dictionary(grouping: held, by: \.listener).mapValues { Set($0.map(\.operation)) }
    node.metadata.observe { [weak self] change in
      if case .schema = change { self?.openIfReady() }
    }
  }

  /// Nodes keep fetching media from each other, and operators can still read the state of jobs and backups.
  private static func isHeld(_ route: Route) -> Bool {
    let isForOperators = route.listener == .admin && (route.access == .open || route.access == .operations)
    return route.access != .node && !(isForOperators && route.method == .get)
  }

  /// Whether a service has something that must go to other nodes before this one leaves. Without the keyspace, only one
  /// with `independentJobs` has ever worked.
  var isOwing: Bool {
    services.contains { $0.isOwing && (hasKeyspace || !$0.independentJobs.isEmpty) }
  }

  /// False in a cluster that is used only by CQL, whose nodes never load a catalogue.
  var hasKeyspace: Bool { keeper.standing != .absent }

  func start() {
    isStartDue = true
    openIfReady()
  }

  func stop() { isStartDue = false }

  /// Starts the services the first time that they can work.
  /// - Returns: whether they can.
  @discardableResult
  func openIfReady() -> Bool {
    guard !node.isBelowOldestLevel, !node.metadata.isRestoring, keeper.standing == .complete else { return false }
    if isStartDue {
      isStartDue = false
      // The caller may be a request, whose deadline and priority the services' tasks would keep for ever.
      RequestContext(id: "", priority: Workload.unspecified.priority).starting {
        for service in services { service.start() }
      }
    }
    return true
  }

  /// Why requests are refused. Without the keyspace they pass, since a cluster may be used only by CQL, or be about to
  /// be restored: those that need a table then fail with the remedy. A restore has its own refusal.
  var problem: Problem? {
    if node.isBelowOldestLevel { return Self.belowOldestLevel }
    guard !openIfReady(), !node.metadata.isRestoring else { return nil }
    return switch keeper.standing {
    case .absent, .complete: nil
    case .incomplete: Self.lacksTables
    case .unconverted: Self.converting
    }
  }

  /// Below `FeatureLevel.oldest` only probes are answered, and operators' requests that change nothing.
  func refusal(of route: Route) -> WebResponse? {
    guard node.isBelowOldestLevel else { return nil }
    let isAnswered = route.listener == .admin ? route.method == .get : HealthGate.probes.contains(route.operation)
    return isAnswered ? nil : Self.belowOldestLevel.response
  }

  /// - Throws: a `Problem`, if the wait was in vain.
  func hold(_ route: Route) async throws {
    guard !openIfReady(), heldRoutes[route.listener]?.contains(route.operation) == true else { return }
    let deadline = node.world.clock.now + Self.maxWait
    await keeper.refresh()
    while let problem {
      guard node.world.clock.now < deadline else { throw problem }
      try await node.world.spawner.sleep(.milliseconds(50))
    }
  }
}
