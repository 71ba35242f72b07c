// The control plane of the edge caches. Every node keeps a copy of the registry, the edges' health and the plans, and
// steers players from memory. It reads each of the three again only when that has changed.

import Base
import EdgeAPI
import Media
import MediaStore
import Placement
import Sessions
import Titles
import Web
import World

/// Loop-bound.
public final class FleetService: Service {
  private static let maxFindings = 10

  let registry: RegistryCopy
  let health: FleetHealth
  let documents: Documents
  let directory: PlanDirectory
  let lists: ListServer
  let planner: DeliveryPlanner
  let addresses: MediaAddresses
  let streams: any StreamAuthority
  let host: any ServiceHost
  private let summariser: HealthSummariser
  private var steering = Steering([])
  /// By ID.
  private var draining: Set<UInt64> = []
  private var playbacks = (steered: 0, unsteered: 0)

  public init(
    host: any ServiceHost, addresses: MediaAddresses, streams: any StreamAuthority, store: FileStore,
    plays: any PlayArchive, shelf: Shelf
  ) {
    let session = host.availableSession.acting(for: .service("fleet"))
    let world = host.world
    registry = RegistryCopy(session: session, clock: world.clock)
    health = FleetHealth(session: session, node: host.hostID, world: world)
    summariser = HealthSummariser(tables: RosterTables(session: session), host: host)
    documents = Documents(session: session)
    directory = PlanDirectory(documents: documents)
    lists = ListServer(documents: documents)
    planner = DeliveryPlanner(
      regionPlanner: RegionPlanner(documents: documents, directory: directory, plays: plays, world: world),
      registry: registry, store: store, shelf: shelf)
    self.addresses = addresses
    self.streams = streams
    self.host = host
    registry.onChange = { [weak self] in self?.steer(to: $0) }
    health.onChange = { [weak self] in self?.updateCondition(of: $0) }
    directory.onChange = { [weak self] in self?.updateTitles() }
  }

  public static var settings: [any SettingsGroup.Type] { [FleetSettings.self] }
  public static var tables: [ServiceTable] {
    [EdgeRegistry.table] + RosterTables.tables + Documents.tables + [Inventory.table]
  }

  public var routes: [Route] { playerAndEdgeRoutes + operatorRoutes }

  /// Each `follow` job gets one small row by a shared read, and more only when that has changed. Steering goes on
  /// with one replica, and planning does not.
  public var jobs: [BackgroundJob] {
    [
      BackgroundJob("follow_edge_registry", every: .seconds(1.5), acceptsOneReplica: true) { _ in
        try await self.followRegistry()
      },
      BackgroundJob("follow_edges", every: .milliseconds(750), acceptsOneReplica: true) { _ in
        if self.hasEdges { try await self.health.follow() }
      },
      BackgroundJob("follow_edge_plans", every: .seconds(1), acceptsOneReplica: true) { _ in
        if self.hasEdges { try await self.directory.follow() }
      },
      BackgroundJob("publish_check_ins", every: CheckIns.publishInterval, acceptsOneReplica: true) { _ in
        self.health.checkIns.sweep()
        try await self.health.checkIns.publish()
      },
      BackgroundJob("summarise_edges", every: HealthSummariser.interval, acceptsOneReplica: true) { _ in
        if self.hasEdges { try await self.summariser.run() }
      },
      BackgroundJob("plan_delivery", every: .seconds(2), round: planner.coordinate),
      BackgroundJob("plan_regions", every: .seconds(1), round: planner.planRegions),
    ]
  }

  public var gauges: [ServiceGauge] {
    let help = "Playbacks that began while edges were registered, by where they were sent."
    let states = registry.edges.byName.values.map(state)
    return EdgeStatus.State.allCases.map { state in
      ServiceGauge("edges", "Edge caches by state.", states.count { $0 == state }, label: ("state", "\(state)"))
    } + [
      ServiceGauge("steered_playbacks_total", help, playbacks.steered, label: ("to", "edge")),
      ServiceGauge("steered_playbacks_total", help, playbacks.unsteered, label: ("to", "origin")),
    ]
  }

  public var findings: [ServiceFinding] {
    let lost = statuses(health.checkIns.reports).filter { $0.state == .down || $0.state == .unhealthy }
    let named = lost.prefix(Self.maxFindings).map { status in
      let cause = status.state == .down ? "" : status.report?.trouble.map { ": \($0)" } ?? ""
      return ServiceFinding(
        "edges", "edge \(status.record.name) is \(status.state)\(cause)",
        remedy: "read its log, or run marquee edge remove \(status.record.name)")
    }
    guard lost.count > named.count else { return named }
    let rest = "\(lost.count - named.count) more edges are down or unhealthy"
    return named + [ServiceFinding("edges", rest, remedy: "run marquee edge list")]
  }

  func state(of edge: RegisteredEdge) -> EdgeStatus.State {
    guard let condition = health.condition(of: edge.id) else { return .down }
    guard condition.isHealthy else { return .unhealthy }
    return edge.isDraining ? .draining : .up
  }

  /// By name.
  func statuses(_ reports: [String: DatedReport]) -> [EdgeStatus] {
    registry.edges.all.map { edge in
      var status = EdgeStatus(record: edge.record)
      status.state = state(of: edge)
      guard let dated = reports[edge.record.name] else { return status }
      status.report = dated.report
      status.reportMilliseconds = dated.atMilliseconds
      let version = dated.report.planVersion
      status.hasCurrentPlan = !version.isEmpty && version == directory.planVersion(of: edge.record)
      return status
    }
  }

  // MARK: Following

  private func followRegistry() async throws {
    let hadEdges = hasEdges
    try await registry.follow()
    guard hasEdges, !hadEdges else { return }
    try await health.follow()
    try await directory.follow()
  }

  // MARK: Steering

  private func steer(to name: String) {
    let id = Rendezvous.key(name)
    draining.remove(id)
    guard let edge = registry.edges[name] else { return steering.remove(id) }
    let record = edge.record
    if edge.isDraining { draining.insert(id) }
    var steered = Steering.Edge(
      name: name, site: record.site, capacityBytes: record.capacityBytes, prefixes: record.prefixes)
    steered.titles = directory.titles(of: record)
    steering.set(steered)
    updateCondition(of: id)
  }

  private func updateCondition(of id: UInt64) {
    let condition = health.condition(of: id)
    let isServing = condition?.isHealthy == true && !draining.contains(id)
    steering.update(id) { edge in
      edge.isServing = isServing
      edge.load = condition?.load ?? 0
    }
  }

  private func updateTitles() {
    for edge in registry.edges.byName.values {
      let titles = directory.titles(of: edge.record)
      steering.update(edge.id) { $0.titles = titles }
    }
  }
}

extension FleetService: EdgeDirectory {
  public func edges(for client: String, isSecure: Bool, videoID: String, playback: UUID) -> [Pathway] {
    guard !registry.edges.isEmpty else { return [] }
    let names = steering.choose(client: client, title: Rendezvous.key(videoID), playback: playback.high ^ playback.low)
    {
      !isSecure || registry.edges[$0]?.record.url.hasPrefix("https:") == true
    }
    if names.isEmpty { playbacks.unsteered += 1 } else { playbacks.steered += 1 }
    return pathways(names)
  }

  public func edges(listedIn list: String) -> [Pathway] { pathways(steering.reorder(Self.names(in: list))) }

  /// For how long a player may keep the order of these edges.
  func steeringSeconds(forEdgesListedIn list: String) -> Int {
    let settings = host.settings[FleetSettings.self]
    return steering.isSteady(Self.names(in: list)) ? settings.steadySteeringSeconds : settings.steeringSeconds
  }

  private static func names(in list: String) -> [String] {
    var names: [String] = []
    for name in list.split(separator: ",").prefix(Steering.maxPathways).map(String.init) where !names.contains(name) {
      names.append(name)
    }
    return names
  }

  public var hasEdges: Bool { !registry.edges.isEmpty }

  public func hasEdge(named name: String) -> Bool { registry.edges[name] != nil }

  public func origins(for client: String) -> [String] { pathways(steering.candidates(for: client)).map(\.origin) }

  private func pathways(_ names: [String]) -> [Pathway] {
    names.compactMap { name in registry.edges[name].map { Pathway(id: name, origin: $0.record.url) } }
  }
}
