// Drivers' connections to this node: accepted within bounds, told of events, drained when the node stops.

import Access
import Base
import Data
import Frames
import Metadata
import Query
import Ring
import Sessions
import World

/// What drivers that registered for it are told.
public enum CQLEvent {
  case schemaChange(SchemaChangeEvent)
  case statusChange(ServerEvent.Status, Member)
  case topologyChange(ServerEvent.Topology, Member)
}

/// Loop-bound.
public final class CQLListener {
  let engine: QueryEngine
  let world: World
  let configuration: CQLConfiguration
  let logger: Logger
  /// Asked before anybody is served; nil serves everybody.
  let authenticator: (any Authenticator)?
  public internal(set) var counters = CQLCounters()
  public internal(set) var traffic = Traffic()
  var metadataCache = MetadataCache()
  /// Streams tell that they are drained from 256 KiB on.
  let maxUnsentBytes: Int
  let resultBudget: ResultBudget
  private var listeners: [any Listener] = []
  private var connections: [ObjectIdentifier: CQLConnection] = [:]
  /// Connections with frames that the tick's end puts into segments.
  private var unsealed: [CQLConnection] = []
  private(set) var isServing = false
  private var isDraining = false
  private var drained: (() -> Void)?
  private var sweepTimer: RepeatingTimer?
  /// Whether this node may take living replicas for dead, since it has just started.
  let isUnsure: () -> Bool

  public init(
    engine: QueryEngine, world: World, configuration: CQLConfiguration = .init(),
    authenticator: (any Authenticator)? = nil, logger: Logger = .silent, isUnsure: @escaping () -> Bool
  ) {
    self.isUnsure = isUnsure
    self.engine = engine
    self.world = world
    self.configuration = configuration
    maxUnsentBytes = max(configuration.maxUnsentBytes, 256 << 10)
    self.authenticator = authenticator
    self.logger = logger
    var limits = ResultBudget.Limits()
    limits.maxResultBytes = configuration.maxResultBytes
    limits.maxUnsentBytes = maxUnsentBytes
    resultBudget = ResultBudget(clock: world.clock, timers: world.timers, limits: limits)
    engine.resultBudget = resultBudget
    engine.scheduler = world.scheduler
    engine.facts.clients = { [weak self] in self?.sortedConnections.compactMap(\.facts) ?? [] }
    engine.facts.runningStatements = { [weak self] in
      self?.sortedConnections.flatMap { $0.session?.runningStatements(at: world.clock.now) ?? [] } ?? []
    }
    engine.metadata.observe { [weak self] change in
      if case .schema(let old) = change { self?.updateServiceLevels(since: old) }
    }
    world.tick.onTickEnd { [weak self] in self?.sealAll() ?? false }
  }

  /// Accepts connections, and reads from none of them before `serve`.
  /// - Throws: `addressInUse`, `addressNotAvailable`, `invalidAddress`, `permissionDenied`, `security`.
  public func listen(_ endpoint: Endpoint) throws(WireFailure) {
    listeners.append(try world.wire.listen(endpoint, security: configuration.security) { [unowned self] _ in accept() })
    sweepTimer = sweepTimer ?? world.timers.every(.seconds(5)) { [weak self] in self?.sweep() }
  }

  public var isListening: Bool { !listeners.isEmpty }

  public func serve() {
    isServing = true
    for connection in sortedConnections { connection.serve() }
  }

  private var sortedConnections: [CQLConnection] { connections.values.sorted { $0.number < $1.number } }

  private func updateServiceLevels(since old: ClusterMetadata) {
    let new = engine.metadata.snapshot.cluster
    guard new.serviceLevels != old.serviceLevels || new.roles != old.roles else { return }
    for connection in sortedConnections { connection.session?.adoptServiceLevel(from: new) }
  }

  private func accept() -> CQLConnection? {
    if connections.count >= configuration.maxConnections { makeRoom(among: \.isStranger) }
    if isDraining || connections.count >= configuration.maxConnections + configuration.maxTurnedAway {
      counters.connectionsRefused += 1
      return nil
    }
    let isFull = connections.count >= configuration.maxConnections
    let text = "All \(configuration.maxConnections) connections are in use; try another node or retry later"
    let connection = CQLConnection(self, refusal: isFull ? ErrorMessage(.overloaded, text) : nil)
    connections[ObjectIdentifier(connection)] = connection
    counters.connectionsAccepted += 1
    counters.connectionsNow = connections.count
    return connection
  }

  /// For a connection over the limit, once its client speaks. Who says nothing takes nobody's place: there may be any
  /// number of those.
  func findPlace() -> Bool {
    let taken = connections.values.count { $0.core.hasPlace }
    if taken < configuration.maxConnections || makeRoom(among: \.core.hasPlace) { return true }
    counters.connectionsRefused += 1
    return false
  }

  /// Ends the connection that has been idle longest, strangers first.
  /// - Returns: whether there was one.
  @discardableResult
  private func makeRoom(among isMeant: (CQLConnection) -> Bool) -> Bool {
    let now = world.clock.now
    let idle = connections.values.filter { $0.isIdle && isMeant($0) && $0.lastHeard + configuration.minIdle <= now }
    func order(_ connection: CQLConnection) -> (Int, Instant, UInt64) {
      (connection.isStranger ? 0 : 1, connection.lastHeard, connection.number)
    }
    guard let oldest = idle.min(by: { order($0) < order($1) }) else { return false }
    connections[ObjectIdentifier(oldest)] = nil
    oldest.evict("idle, evicted to admit a new client")
    return true
  }

  private func sweep() {
    let now = world.clock.now
    for connection in sortedConnections { connection.evictIfUnread(now: now) }
  }

  func ended(_ connection: CQLConnection) {
    connections[ObjectIdentifier(connection)] = nil
    counters.connectionsNow = connections.count
    finishDraining()
  }

  // MARK: Segments

  func willSeal(_ connection: CQLConnection) { unsealed.append(connection) }

  private func sealAll() -> Bool {
    if unsealed.isEmpty { return false }
    let sealing = unsealed
    unsealed = []
    for connection in sealing { connection.seal() }
    return true
  }

  // MARK: Events

  /// Tells every connection that registered for this kind of event.
  public func publish(_ event: CQLEvent) {
    guard let event = message(event) else { return }
    let listening = connections.values.filter { $0.isRegistered(event.type) }
    var frames: [ProtocolVersion: [UInt8]] = [:]
    for connection in listening.sorted(by: { $0.number < $1.number }) {
      let version = connection.version
      let frame = frames[version] ?? Self.frame(event, version)
      frames[version] = frame
      connection.push(frame)
    }
  }

  private static func frame(_ event: ServerEvent, _ version: ProtocolVersion) -> [UInt8] {
    var writer = ByteWriter()
    ResponseWriter(stream: ResponseWriter.eventStream, version: version).event(event, to: &writer)
    return writer.take()
  }

  private func message(_ event: CQLEvent) -> ServerEvent? {
    func address(_ member: Member) -> InetAddress? {
      InternetAddress.bytes(engine.facts.driverAddress(member)).map {
        InetAddress(bytes: $0, port: Int32(member.cqlPort))
      }
    }
    switch event {
    case .schemaChange(let change): return .schemaChange(SchemaChangeMessage(change))
    case .statusChange(let status, let member): return address(member).map { .statusChange(status, $0) }
    case .topologyChange(let change, let member): return address(member).map { .topologyChange(change, $0) }
    }
  }

  // MARK: Stopping

  /// Drivers that were told of the stop are served until they ask nothing for one of these, and for so many at most.
  private static let leaveInterval = Duration.milliseconds(50)
  private static let leaveIntervals = 20

  /// Tells drivers that this node stops, and gives them a moment to turn to others.
  public func takeLeave(as member: Member, completion: @escaping () -> Void) {
    publish(.statusChange(.down, member))
    let wasHeard = connections.values.contains { $0.isRegistered(.statusChange) }
    waitForSilence(intervals: wasHeard ? Self.leaveIntervals : 1, completion)
  }

  private func waitForSilence(intervals: Int, _ completion: @escaping () -> Void) {
    let began = world.clock.now
    world.timers.schedule(after: Self.leaveInterval) { [self] in
      let isAsked = connections.values.contains { $0.lastHeard > began }
      isAsked && intervals > 1 ? waitForSilence(intervals: intervals - 1, completion) : completion()
    }
  }

  /// Takes no new connection and no new request, answers what is under way, then ends every connection.
  /// - Parameter completion: called when none is left; at once if there is none.
  public func drain(completion: @escaping () -> Void) {
    isDraining = true
    drained = completion
    sweepTimer?.stop()
    stopListening()
    finishDraining()
  }

  /// Closes the port, and each connection once its requests are answered. `listen` opens the port again.
  public func stopListening() {
    for listener in listeners { listener.close() }
    listeners = []
    for connection in sortedConnections { connection.drain() }
  }

  private func finishDraining() {
    guard isDraining, connections.isEmpty, let completion = drained else { return }
    drained = nil
    completion()
  }
}
