// The control plane of the edge caches. Every node follows the registry and the edges' reports, and steers players
// from memory. One node plans (DeliveryPlanner.swift).

import Base
import EdgeAPI
import Media
import MediaStore
import Placement
import Query
import Titles
import Web
import World

/// Loop-bound.
public final class FleetService: Service {
  /// An edge reports every second, and each node looks every second: a dead edge is dropped within five.
  private static let maxReportAgeMilliseconds: Int64 = 3500
  /// While there are no edges.
  private static let idleInterval = Duration.seconds(3)

  let registry: EdgeRegistry
  let documents: Documents
  let planner: DeliveryPlanner
  let addresses: MediaAddresses
  let streams: any StreamAuthority
  let host: any ServiceHost
  /// By name; nil until a quorum has been read.
  private(set) var registered: [String: RegisteredEdge]?
  private(set) var versions = DocumentVersions()
  private(set) var statuses: [EdgeStatus] = []
  private var reports: [String: DatedReport] = [:]
  private var reportsBeingStored: Set<String> = []
  private var holdings: [String: (version: String, titles: Set<UInt64>)] = [:]
  private var steering = Steering([])
  private var idleUntil = Instant(nanoseconds: .min)
  private var playbacks = (steered: 0, unsteered: 0)

  public init(
    host: any ServiceHost, addresses: MediaAddresses, streams: any StreamAuthority, store: FileStore,
    plays: any PlayArchive, shelf: Shelf
  ) {
    let session = host.availableSession.acting(for: .service("fleet"))
    registry = EdgeRegistry(session: session)
    documents = Documents(session: session)
    planner = DeliveryPlanner(session: session, store: store, plays: plays, shelf: shelf, world: host.world)
    self.addresses = addresses
    self.streams = streams
    self.host = host
  }

  public static var settings: [any SettingsGroup.Type] { [FleetSettings.self] }
  public static var tables: [ServiceTable] { EdgeRegistry.tables + Documents.tables + [Inventory.table] }

  public var routes: [Route] { playerAndEdgeRoutes + registryRoutes + deliveryRoutes }

  public var jobs: [BackgroundJob] {
    [
      BackgroundJob("follow_edges", every: .seconds(1)) { _ in
        if self.host.world.clock.now >= self.idleUntil { try await self.follow() }
      },
      BackgroundJob("plan_delivery", every: .seconds(2)) { round in
        try await self.planner.run(round, edges: self.statuses.map(\.record))
      },
    ]
  }

  public var gauges: [ServiceGauge] {
    let help = "Playbacks that began while edges were registered, by where they were sent."
    return EdgeStatus.State.allCases.map { state in
      ServiceGauge("edges", "Edge caches by state.", statuses.count { $0.state == state }, label: ("state", "\(state)"))
    } + [
      ServiceGauge("steered_playbacks_total", help, playbacks.steered, label: ("to", "edge")),
      ServiceGauge("steered_playbacks_total", help, playbacks.unsteered, label: ("to", "origin")),
    ]
  }

  public var findings: [ServiceFinding] {
    statuses.filter { $0.state == .down || $0.state == .unhealthy }.map { status in
      let cause = status.state == .down ? "" : status.report?.trouble.map { ": \($0)" } ?? ""
      return ServiceFinding(
        "edges", "edge \(status.record.name) is \(status.state)\(cause)",
        remedy: "read its log, or run marquee edge remove \(status.record.name)")
    }
  }

  // MARK: Following

  private func follow() async throws {
    idleUntil = host.world.clock.now + Self.idleInterval
    let edges = try await registry.session.read(EdgeRegistry.all)
    // One replica alone may lack an edge, which would then be turned away.
    if !RequestContext.hasLackedQuorum { take(edges) }
    guard registered?.isEmpty == false else { return }
    try await readState()
  }

  /// Also sees a change that has just been acknowledged.
  func followStrictly() async throws {
    take(try await registry.session.strong.read(EdgeRegistry.all))
    try await readState()
  }

  private func take(_ edges: [RegisteredEdge]) {
    registered = Dictionary(edges.map { ($0.record.name, $0) }) { first, _ in first }
    reports = reports.filter { registered?[$0.key] != nil }
    holdings = holdings.filter { registered?[$0.key] != nil }
    if edges.isEmpty { rank(at: 0) } else { idleUntil = host.world.clock.now }
  }

  private func readState() async throws {
    idleUntil = host.world.clock.now
    let now = host.world.clock.wallMilliseconds
    let stored = try await registry.reports(from: now - Self.maxReportAgeMilliseconds, to: now)
    reports.merge(stored) { $0.atMilliseconds > $1.atMilliseconds ? $0 : $1 }
    rank(at: now)
    let latest = try await documents.versions()
    if !RequestContext.hasLackedQuorum { versions = latest }
    for name in (registered ?? [:]).keys.sorted() {
      let version = versions[.titles(of: name)]
      guard holdings[name]?.version ?? "" != version,
        let titles: KeySet = try await documents.read(.titles(of: name), in: versions)
      else { continue }
      holdings[name] = (version, titles.keys)
    }
    rank(at: now)
  }

  private func rank(at now: Int64) {
    statuses = (registered ?? [:]).sorted { $0.key < $1.key }.map { name, edge in
      var status = EdgeStatus(record: edge.record)
      guard let dated = reports[name] else { return status }
      status.report = dated.report
      status.reportMilliseconds = dated.atMilliseconds
      status.hasCurrentPlan = !dated.report.planVersion.isEmpty && dated.report.planVersion == versions[.plan(of: name)]
      guard now - dated.atMilliseconds <= Self.maxReportAgeMilliseconds else { return status }
      status.state = edge.isDraining ? .draining : .up
      if dated.report.trouble != nil { status.state = .unhealthy }
      return status
    }
    steering = Steering(
      statuses.map { status in
        let record = status.record
        var edge = Steering.Edge(
          name: record.name, site: record.site, capacityBytes: record.capacityBytes,
          prefixes: record.prefixes.compactMap(IPPrefix.init))
        edge.isServing = status.state == .up
        edge.load = status.report?.load ?? 0
        edge.titles = holdings[record.name]?.titles ?? []
        return edge
      })
  }

  /// The edge gets its answer meanwhile: a slow store must not make it think that the nodes are gone.
  func take(_ report: EdgeReport, of name: String) {
    let dated = DatedReport(report: report, atMilliseconds: host.world.clock.wallMilliseconds)
    reports[name] = dated
    guard reportsBeingStored.insert(name).inserted else { return }
    host.world.spawner.spawn {
      defer { self.reportsBeingStored.remove(name) }
      do { try await self.registry.store(dated, of: name) } catch {
        self.host.world.jobs.report(error, of: "follow_edges")
      }
    }
  }
}

extension FleetService: EdgeDirectory {
  public func edges(for client: String, isSecure: Bool, videoID: String, playback: UUID) -> [Pathway] {
    guard !statuses.isEmpty else { return [] }
    let names = steering.choose(client: client, title: Rendezvous.key(videoID), playback: playback.high ^ playback.low)
    {
      !isSecure || registered?[$0]?.record.url.hasPrefix("https:") == true
    }
    if names.isEmpty { playbacks.unsteered += 1 } else { playbacks.steered += 1 }
    return pathways(names)
  }

  public func edges(listedIn list: String) -> [Pathway] {
    var names: [String] = []
    for name in list.split(separator: ",").prefix(Steering.maxPathways).map(String.init) where !names.contains(name) {
      names.append(name)
    }
    return pathways(steering.reorder(names))
  }

  public func checksStreams(_ edge: Pathway) -> Bool { reports[edge.id]?.report.checksStreams == true }

  public func hasEdge(named name: String) -> Bool { registered?[name] != nil }

  public func origins(for client: String) -> [String] { pathways(steering.candidates(for: client)).map(\.origin) }

  private func pathways(_ names: [String]) -> [Pathway] {
    names.compactMap { name in registered?[name].map { Pathway(id: name, origin: $0.record.url) } }
  }
}
