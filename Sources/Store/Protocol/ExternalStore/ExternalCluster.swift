// The connections to an external Cassandra cluster. It follows the topology, and chooses a coordinator for each
// request among the nodes of the local datacenter.

import Base
import Frames
import World

/// Loop-bound.
public final class ExternalCluster {
  public struct Options {
    var contactPoints: [Endpoint]
    var localDatacenter: String
    var security: WireSecurity
    var credentials: () throws -> PlainCredentials?

    /// - Parameters:
    ///   - localDatacenter: empty if the cluster has only one.
    ///   - credentials: is called for each connection, so that a corrected password needs no restart.
    public init(
      contactPoints: [Endpoint], localDatacenter: String, security: WireSecurity,
      credentials: @escaping () throws -> PlainCredentials?
    ) {
      self.contactPoints = contactPoints
      self.localDatacenter = localDatacenter
      self.security = security
      self.credentials = credentials
    }
  }

  private static let tickInterval = Duration.milliseconds(100)
  /// Events may be lost with a connection.
  private static let refreshInterval = Duration.seconds(60)
  /// A new node is announced before the system tables list it.
  private static let eventDelay = Duration.seconds(1)
  /// Hints have usually reached a node this long after its return.
  private static let hintsDelay = Duration.seconds(30)
  private static let startPatience = Duration.seconds(3)
  private static let agreementPatience = Duration.seconds(60)

  let world: World
  let options: Options
  let log: Logger
  /// The local datacenter's, sorted by address. Before those are known, the contact points.
  public private(set) var nodes: [StoreNode] = []
  /// The number of nodes in each datacenter; empty until the topology is known.
  public private(set) var nodeCounts: [String: Int] = [:]
  /// Grows when rows may have changed without a write through this node: by hints, or by a schema change.
  public private(set) var upheavals: UInt64 = 0
  /// Sorted by token.
  private var ring: [(token: Token, node: StoreNode)] = []
  /// Contact points that are not among `nodes`. They are asked for the topology while none of those answers.
  private var spares: [StoreNode] = []
  private var turn = 0
  private var timer: RepeatingTimer?
  private var refreshAt = Instant.never
  private var isRefreshing = false
  private var hintsDueAt = Instant.never
  private var startedAt: Instant

  public init(_ options: Options, world: World, log: Logger) {
    self.options = options
    self.world = world
    self.log = log
    startedAt = world.clock.now
    nodes = Self.sorted(Set(options.contactPoints).map { StoreNode($0, in: self) })
  }

  public func start() {
    startedAt = world.clock.now
    timer = world.timers.every(Self.tickInterval) { [weak self] in self?.tick() }
    tick()
  }

  public func stop() {
    timer?.stop()
    for node in nodes + spares { node.close() }
  }

  /// Nil until it is known.
  public var localDatacenter: String? {
    if options.localDatacenter.isEmpty { return nodeCounts.count == 1 ? nodeCounts.keys.first : nil }
    return nodeCounts[options.localDatacenter] == nil ? nil : options.localDatacenter
  }

  /// Why no request can be sent; nil if one can.
  public var failure: ExternalFailure? {
    if !nodeCounts.isEmpty, localDatacenter == nil {
      return .noSuchDatacenter(options.localDatacenter, found: nodeCounts.keys.sorted())
    }
    if !nodeCounts.isEmpty, nodes.contains(where: { $0.state == .ready }) { return nil }
    let failures = nodes.compactMap { if case .down(let failure) = $0.state { failure } else { nil } }
    // A node that answers has more to say than one that does not.
    return failures.first { !$0.isUnreachable } ?? failures.first ?? .unreachable("no contact point has answered yet")
  }

  /// Whether so many nodes cannot be connected to that some rows may lack a quorum.
  public var lacksQuorum: Bool {
    let down = nodes.count { if case .down(.unreachable) = $0.state { true } else { false } }
    return down >= 2 || (down == 1 && nodes.count <= 2)
  }

  /// Whether the first connections are still being made, so that a request should wait.
  public var isStarting: Bool {
    nodeCounts.isEmpty && world.clock.now - startedAt < Self.startPatience
      && nodes.contains { $0.state == .connecting || $0.state == .ready }
  }

  enum Route {
    /// The first local node after a token is a replica, and so are the next ones unless racks say otherwise.
    case token(Token)
    case anyNode
    /// Cassandra orders schema changes only within one coordinator.
    case firstNode
  }

  /// Nil if every untried node is disconnected or at its request limit.
  func coordinator(for route: Route, besides tried: [StoreNode]) -> StoreNode? {
    guard localDatacenter != nil else { return nil }
    func choose(count: Int, from start: Int, _ node: (Int) -> StoreNode) -> StoreNode? {
      var suspect: StoreNode?
      for step in 0..<count {
        let next = node((start + step) % count)
        guard next.state == .ready, next.hasRoom, !tried.contains(where: { $0 === next }) else { continue }
        guard next.isSuspect else { return next }
        suspect = suspect ?? next
      }
      return suspect
    }
    switch route {
    case .token(let token) where !ring.isEmpty:
      return choose(count: ring.count, from: place(of: token)) { ring[$0].node }
    case .firstNode: return choose(count: nodes.count, from: 0) { nodes[$0] }
    case .token, .anyNode:
      turn = (turn + 1) % max(1, nodes.count)
      return choose(count: nodes.count, from: turn) { nodes[$0] }
    }
  }

  /// The index of the first token that is not smaller.
  private func place(of token: Token) -> Int {
    var low = 0
    var high = ring.count
    while low < high {
      let middle = (low + high) / 2
      if ring[middle].token < token { low = middle + 1 } else { high = middle }
    }
    return low
  }

  /// Waits until the connected nodes have the same schema.
  /// - Returns: false if they still differ after a minute.
  public func awaitSchemaAgreement() async -> Bool {
    let deadline = world.clock.now + Self.agreementPatience
    repeat {
      var versions: Set<[[[UInt8]?]]> = []
      for node in nodes where node.state == .ready {
        if let found = await node.rows("SELECT schema_version FROM system.local") { versions.insert(found.rows) }
      }
      if versions.count <= 1 { return true }
      do { try await world.spawner.sleep(.milliseconds(50)) } catch { return false }
    } while world.clock.now < deadline
    return false
  }

  /// A value of cassandra.yaml on one node. Nil if it is not shown to this user.
  public func setting(_ name: StaticString) async -> String? {
    let node = nodes.first { $0.state == .ready && !$0.isSuspect }
    return await node?.rows("SELECT value FROM system_views.settings WHERE name = '\(name)'")?.rows.first?.text(at: 0)
  }

  // MARK: Following the topology

  private func tick() {
    for node in nodes { node.tick() }
    if failure != nil { for spare in spares { spare.tick() } }
    if world.clock.now >= hintsDueAt {
      hintsDueAt = .never
      upheavals += 1
    }
    if world.clock.now >= refreshAt { refresh() }
  }

  func connected(_ node: StoreNode, wasDown: Bool) {
    if wasDown {
      log.info("a node of the external store is back", ["node": "\(node.endpoint)"])
      hintsDueAt = world.clock.now + Self.hintsDelay
    }
    if wasDown || nodeCounts.isEmpty { refresh() }
  }

  func take(_ event: ServerEvent) {
    switch event {
    case .schemaChange: upheavals += 1
    case .topologyChange: refreshAt = min(refreshAt, world.clock.now + Self.eventDelay)
    case .statusChange(.up, _):
      hintsDueAt = world.clock.now + Self.hintsDelay
      for node in nodes { node.reconnectSoon() }
    // Another node's opinion counts less than this node's own connection.
    case .statusChange(.down, _): break
    }
  }

  private func refresh() {
    refreshAt = world.clock.now + Self.eventDelay
    guard !isRefreshing, let source = (nodes + spares).first(where: { $0.state == .ready && !$0.isSuspect }) else {
      return
    }
    isRefreshing = true
    world.spawner.spawn { [self] in
      defer { isRefreshing = false }
      guard let topology = await StoreTopology(asking: source) else { return }
      adopt(topology)
      if localDatacenter != nil { refreshAt = world.clock.now + Self.refreshInterval }
    }
  }

  private func adopt(_ topology: StoreTopology) {
    nodeCounts = Dictionary(grouping: topology.members, by: \.datacenter).mapValues(\.count)
    guard let localDatacenter else { return }
    var known = Dictionary((nodes + spares).map { ($0.endpoint, $0) }) { first, _ in first }
    let local = topology.members.filter { $0.datacenter == localDatacenter }
    nodes = []
    ring = []
    for member in local where !nodes.contains(where: { $0.endpoint == member.endpoint }) {
      let node = known.removeValue(forKey: member.endpoint) ?? StoreNode(member.endpoint, in: self)
      nodes.append(node)
      ring += member.tokens.map { ($0, node) }
    }
    nodes = Self.sorted(nodes)
    ring.sort { $0.token < $1.token }
    for node in Self.sorted(Array(known.values)) { node.close() }
    let others = Set(options.contactPoints).subtracting(nodes.map(\.endpoint))
    spares = Self.sorted(others.map { StoreNode($0, in: self) })
    for node in nodes { node.tick() }
  }

  private static func sorted(_ nodes: [StoreNode]) -> [StoreNode] {
    nodes.sorted { $0.endpoint.description < $1.endpoint.description }
  }
}
