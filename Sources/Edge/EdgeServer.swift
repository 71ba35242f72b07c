// An edge cache: the parts of this module put together, with their listeners and background jobs.

import Base
import Delivery
import EdgeAPI
import HTTPServer
import Web
import World

/// Loop-bound.
public final class EdgeServer {
  /// Besides those of its connections: open chunks, transfers and upstream connections.
  public static let otherDescriptors = ChunkStore.maxOpenChunks + 1024

  public private(set) lazy var listener = makeListener(
    [media.route, healthRoute], audience: .everybody, maxConnections: settings.maxConnections)
  public private(set) lazy var adminListener = makeListener(
    [metricsRoute, healthRoute], audience: .operators(names: []), maxConnections: 64)
  private let settings: EdgeSettings
  private let world: World
  private let log: Logger
  private let process: () -> ProcessFigures?
  private let control: ControlLink
  private let cache: EdgeCache
  private let media: EdgeMedia
  private let filler: Filler
  private let upkeep: CacheUpkeep
  private let jobs: JobRunner
  private var isStopping = false
  private var lastSent: (bytes: Int64, at: Instant)
  private var load = 0.0

  /// - Parameter world: its disk is the cache's directory. Its HTTP client is used only to check in, so that transfers
  ///   cannot hold that up.
  public init(
    settings: EdgeSettings, key: EdgeKey, world: World, transfers: any Fetch, log: Logger,
    process: @escaping () -> ProcessFigures?
  ) {
    self.settings = settings
    self.world = world
    self.log = log
    self.process = process
    let health = EdgeHealth(clock: world.clock, log: log)
    control = ControlLink(settings: settings, key: key, fetch: world.fetch, world: world)
    cache = EdgeCache(
      store: ChunkStore(world: world, health: health),
      upstreams: Upstreams(fetch: transfers, control: control, health: health, clock: world.clock), health: health,
      spawner: world.spawner)
    let authority = NodeAuthority(
      control: control, fetch: transfers, entropy: world.entropy, graceSeconds: Int64(settings.outageGraceSeconds))
    let gate = MediaGate(authority: authority, world: world)
    media = EdgeMedia(cache: cache, control: control, fetch: transfers, gate: gate)
    filler = Filler(cache: cache, control: control, world: world)
    upkeep = CacheUpkeep(cache: cache, filler: filler, control: control, world: world)
    jobs = JobRunner(world: world, session: nil) { _ in true }
    lastSent = (0, world.clock.now)
    world.jobs.logger = log
  }

  /// Reads what an earlier run has left. It must end before the edge listens.
  public func loadCache() async throws {
    await control.load()
    await filler.load()
    await upkeep.load()
    try await cache.store.load()
    try await upkeep.fitCapacity()
    media.updateKeys()
  }

  public func start() {
    jobs.start([
      BackgroundJob("check_in", every: .seconds(1)) { _ in try await self.checkIn() },
      BackgroundJob("follow_lists", every: .seconds(1)) { _ in try await self.upkeep.followLists() },
      BackgroundJob("fit_capacity", every: .seconds(1)) { _ in try await self.upkeep.fitCapacity() },
      BackgroundJob("fill", every: .seconds(1)) { _ in try await self.filler.run() },
      BackgroundJob("purge", every: .seconds(30)) { _ in try await self.upkeep.purge() },
      BackgroundJob("scrub", every: .seconds(86_400)) { _ in try await self.upkeep.scrub() },
    ])
  }

  /// Tells the nodes, and ends the responses under way.
  public func stop(completion: @escaping () -> Void) {
    isStopping = true
    jobs.stop()
    world.spawner.spawn {
      try? await self.checkIn()
      self.listener.stop(completion: completion)
    }
  }

  private func checkIn() async throws {
    measureLoad()
    let wasNew = control.instructions == nil
    defer { media.updateKeys() }
    try await control.checkIn(report)
    guard wasNew else { return }
    log.info("checked in", ["node": control.nodes[0]])
    try await upkeep.fitCapacity()
  }

  private func measureLoad() {
    let sent = (bytes: cache.health.playerBytes + cache.health.peerBytes, at: world.clock.now)
    let microseconds = max(100_000, sent.at.microseconds(since: lastSent.at))
    let megabits = Double(sent.bytes - lastSent.bytes) * 8 / Double(microseconds)
    let connections = Double(listener.openConnections) / Double(settings.maxConnections)
    lastSent = sent
    // Players fetch in bursts.
    load = 0.7 * load + 0.3 * min(1.5, max(megabits / Double(settings.egressMegabits), connections))
  }

  /// Why players should not be sent here.
  private var trouble: String? {
    if isStopping { return "it is stopping" }
    guard let instructions = control.instructions else { return EdgeReport.notCheckedIn }
    let isFull = upkeep.capacityBytes < min(instructions.capacityBytes, 2 * Chunk.bytes)
    return isFull ? "its disk is full" : cache.health.diskTrouble
  }

  private var whyUnavailable: String? {
    if control.isRejected { return "it is not registered with this name and key; see marquee edge list" }
    return trouble ?? (control.instructions?.isDraining == true ? "it is draining" : nil)
  }

  private var report: EdgeReport {
    var report = EdgeReport.blank
    report.trouble = trouble.map { String($0.prefix(200)) }
    report.load = (min(1, load) * 1000).rounded() / 1000
    report.usedBytes = cache.store.index.usedBytes
    report.planVersion = filler.plan.version
    report.plannedBytes = filler.plan.bytes
    report.filledBytes = cache.store.index.protectedBytes
    report.fillState = filler.state
    report.servedBytes = cache.health.playerBytes
    report.missedBytes = cache.health.missedBytes.values.reduce(0, +)
    report.originBytes = cache.health.missedBytes[.origin] ?? 0
    return report
  }

  // MARK: Listeners

  private func makeListener(_ routes: [Route], audience: Audience, maxConnections: Int) -> HTTPListener {
    var options = DispatcherOptions(audience: audience)
    options.busyStatus = 429
    let dispatcher = Dispatcher(
      table: RouteTable(routes), authorization: Authorization(bearerTokens: nil), options: options, world: world,
      logger: log)
    return HTTPListener(dispatcher: dispatcher, world: world, maxConnections: maxConnections)
  }

  private var healthRoute: Route {
    Route(
      .get, "/health", access: .open, priority: .cluster, operation: "health",
      summary: "Says whether players should be sent here.", answers: [(200, "Yes."), (503, "No; see detail.")],
      result: .binary
    ) { _ in
      if let cause = self.whyUnavailable {
        return Problem(503, "edge", "The edge takes no new players", cause).response
      }
      return WebResponse(json: .object(["status": "ok", "name": .string(self.settings.name)]))
    }
  }

  private var metricsRoute: Route {
    Route(
      .get, "/metrics", access: .open, listener: .admin, operation: "metrics",
      summary: "Returns the metrics in the Prometheus text format.", answers: [(200, "Metrics.")], result: .binary
    ) { _ in
      var lines = MetricLines()
      if let figures = self.process() { lines.process(figures) }
      lines.gauges(self.gauges + self.cache.health.gauges)
      lines.backgroundJobs(self.world.jobs)
      lines.requests(self.listener.dispatcher.counters)
      return WebResponse(200, contentType: "text/plain; version=0.0.4; charset=utf-8", bytes: Array(lines.text.utf8))
    }
  }

  private var gauges: [ServiceGauge] {
    let index = cache.store.index
    let cached = "Bytes in the cache."
    return [
      ServiceGauge("edge_healthy", "1 unless it asks the nodes to steer players away.", trouble == nil ? 1 : 0),
      ServiceGauge("edge_connected", "1 while it checks in with a node.", control.isConnected ? 1 : 0),
      ServiceGauge(
        "edge_clock_offset_seconds", "The cluster's time minus this machine's.",
        Int(control.clockOffsetMilliseconds / 1000)),
      ServiceGauge(
        "edge_capacity_bytes", "The registered capacity, or what the disk allows.", Int(upkeep.capacityBytes)),
      ServiceGauge("edge_planned_bytes", "The size of its plan.", Int(filler.plan.bytes)),
      ServiceGauge("edge_cached_bytes", cached, Int(index.protectedBytes), label: ("area", "planned")),
      ServiceGauge("edge_cached_bytes", cached, Int(index.usedBytes - index.protectedBytes), label: ("area", "other")),
      ServiceGauge("http_connections", "Open HTTP connections.", listener.openConnections),
    ]
  }
}
