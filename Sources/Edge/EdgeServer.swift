// An edge cache: the parts of this module put together, with their listeners and background jobs. This is its first
// loop, which has the cache and checks in. The others are `EdgeWorker`s.

import Base
import Crypto
import Delivery
import EdgeAPI
import HTTPServer
import Web
import World

/// Loop-bound.
public final class EdgeServer {
  private static let maxKeyBytes: Int64 = 64 << 10

  /// Besides those of its connections: open chunks, transfers, upstream connections, and each loop's own.
  public static func otherDescriptors(loops: Int) -> Int {
    ChunkStore.maxOpenChunks + 1024 + (loops - 1) * 16
  }

  public var listener: HTTPListener { serving.listener }
  public private(set) lazy var adminListener = MediaServing.listener(
    for: [metricsRoute, serving.healthRoute], audience: .operators(names: []), maxConnections: 64, world: world,
    log: log)
  let cache: EdgeCache
  let streams: KnownStreams
  private lazy var serving = MediaServing(
    cache: cache, streams: streams, terms: CurrentTerms(clock: world.clock),
    maxConnections: settings.connectionsPerLoop, world: world, log: log, key: fetchKey(at:), health: checkAvailable,
    probe: answerProbe, name: settings.name)
  private var workers: [Inbox<EdgeWorker>] = []
  private var caller: Caller?
  private let transfers: any Fetch
  private let settings: EdgeSettings
  private let world: World
  private let log: Logger
  private let process: () -> ProcessFigures?
  private let control: ControlLink
  private let filler: Filler
  private let upkeep: CacheUpkeep
  private let disk: DiskCheck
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
    self.transfers = transfers
    let health = EdgeHealth(clock: world.clock, log: log)
    control = ControlLink(settings: settings, key: key, fetch: world.fetch, world: world)
    cache = EdgeCache(
      store: ChunkStore(world: world, health: health),
      upstreams: Upstreams(fetch: transfers, control: control, health: health, clock: world.clock), health: health,
      world: world)
    let authority = NodeAuthority(
      control: control, fetch: transfers, entropy: world.entropy, graceSeconds: Int64(settings.outageGraceSeconds))
    streams = KnownStreams(authority: authority, world: world)
    filler = Filler(cache: cache, control: control, world: world)
    upkeep = CacheUpkeep(cache: cache, filler: filler, control: control, world: world)
    disk = DiskCheck(health: health, world: world)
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
    shareTerms()
  }

  /// Takes on further loops. Each must then make its `EdgeWorker`.
  /// - Parameter wake: makes this loop run a tick, from any thread.
  public func lead(_ loops: EdgeLoops, wake: @escaping @Sendable () -> Void) {
    workers = loops.workers
    caller = Caller(world: world, wake: wake)
    cache.store.recall = { [unowned self] chunks in _ = await onWorkers { $0.cache.giveBack(chunks) } }
    loops.server.serve(self, world: world, wake: wake)
    shareTerms()
  }

  public func reloadSecurity() {
    world.wire.reloadSecurity()
    for worker in workers { worker.post { $0.world.wire.reloadSecurity() } }
  }

  /// Stops the further loops, whatever they are doing.
  public func endWorkers() {
    for worker in workers { worker.post { $0.end() } }
  }

  public func start() {
    jobs.start([
      BackgroundJob("check_in", every: .seconds(1)) { _ in try await self.checkIn() },
      BackgroundJob("follow_lists", every: .seconds(1)) { _ in try await self.upkeep.followLists() },
      BackgroundJob("fit_capacity", every: .seconds(1)) { _ in try await self.upkeep.fitCapacity() },
      BackgroundJob("fill", every: .seconds(1)) { _ in try await self.filler.run() },
      BackgroundJob("check_disk", every: .seconds(5)) { _ in _ = try await self.disk.block() },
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
      _ = await self.onEachLoop { await $0.stop() }
      completion()
    }
  }

  /// Only a node may give a content key out.
  func fetchKey(at path: String) async throws -> FetchResponse {
    try await transfers.send(
      FetchRequest(.get, control.nodes[0] + path, maxBodyBytes: Self.maxKeyBytes, timeout: .seconds(5)))
  }

  /// - Returns: the first loop's result comes first.
  private func onEachLoop<Value: Sendable>(_ body: @escaping @Sendable (MediaServing) async -> Value) async -> [Value] {
    let others = world.spawner.begin { await self.onWorkers { await body($0.serving) } }
    let own = await body(serving)
    return [own] + ((try? await others.result().get()) ?? [])
  }

  private func onWorkers<Value: Sendable>(_ body: @escaping @Sendable (EdgeWorker) async -> Value) async -> [Value] {
    guard let caller, !workers.isEmpty else { return [] }
    let calls = workers.map { worker -> () async -> Value? in { try? await caller.ask(worker) { await body($0) } } }
    return await world.spawner.concurrently(calls).compactMap { $0 }
  }

  private func shareTerms() {
    let terms = control.terms
    serving.media.follow(terms)
    for worker in workers { worker.post { $0.serving.media.follow(terms) } }
  }

  private func checkIn() async throws {
    let loops = await onEachLoop { $0.figures }
    measureLoad(loops)
    let wasNew = control.instructions == nil
    defer { shareTerms() }
    try await control.checkIn(report(loops.served))
    guard wasNew else { return }
    shareTerms()
    log.info("checked in", ["node": control.nodes[0]])
    try await upkeep.fitCapacity()
  }

  private func measureLoad(_ loops: [MediaServing.Figures]) {
    let sent = (bytes: loops.served.sentBytes, at: world.clock.now)
    let microseconds = max(100_000, sent.at.microseconds(since: lastSent.at))
    let megabits = Double(sent.bytes - lastSent.bytes) * 8 / Double(microseconds)
    let connections = Double(loops.connections) / Double(settings.maxConnections)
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

  func checkAvailable() throws {
    if let cause = whyUnavailable { throw Problem(503, "edge", "The edge takes no new players", cause) }
  }

  func answerProbe(_ nonce: String) async throws -> [UInt8] {
    let salt = world.entropy.bytes(SealingKey.nonceBytes)
    return EdgeProbe.answer(to: nonce, with: try await disk.block(), key: control.key, salt: salt)
  }

  private func report(_ served: ServedCounts) -> EdgeReport {
    var report = EdgeReport.blank
    report.trouble = trouble.map { String($0.prefix(200)) }
    report.load = (min(1, load) * 1000).rounded() / 1000
    report.usedBytes = cache.store.index.usedBytes
    report.planVersion = filler.plan.version
    report.plannedBytes = filler.plan.bytes
    report.filledBytes = cache.store.index.protectedBytes
    report.fillState = filler.state
    report.servedBytes = served.playerBytes
    report.missedBytes = cache.health.missedBytes.values.reduce(0, +)
    report.originBytes = cache.health.missedBytes[.origin] ?? 0
    return report
  }

  // MARK: Metrics

  private var metricsRoute: Route {
    Route(
      .get, "/metrics", access: .open, listener: .admin, operation: "metrics",
      summary: "Returns the metrics in the Prometheus text format.", answers: [(200, "Metrics.")],
      result: .file(["text/plain"])
    ) { _ in
      let loops = await self.onEachLoop { $0.figures }
      var lines = MetricLines()
      if let figures = self.process() { lines.process(figures) }
      lines.gauges(self.gauges(loops) + self.cache.health.gauges(with: loops.served))
      lines.turns(self.world)
      lines.backgroundJobs(self.world.jobs)
      lines.requests(loops.map(\.requests))
      return WebResponse(200, contentType: "text/plain; version=0.0.4; charset=utf-8", bytes: Array(lines.text.utf8))
    }
  }

  private func gauges(_ loops: [MediaServing.Figures]) -> [ServiceGauge] {
    let index = cache.store.index
    let cached = "Bytes in the cache."
    let byLoop = loops.enumerated().map { number, loop in
      ServiceGauge(
        "edge_loop_sent_bytes_total", "Bytes of files sent, by event loop.", Int(loop.served.sentBytes),
        label: ("loop", "\(number)"))
    }
    return byLoop + [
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
      ServiceGauge("http_connections", "Open HTTP connections.", loops.connections),
    ]
  }
}

extension [MediaServing.Figures] {
  fileprivate var served: ServedCounts { map(\.served).reduce(ServedCounts(), +) }
  fileprivate var connections: Int { map(\.connections).reduce(0, +) }
}
