// Accepts HTTP connections up to a bound and knows those that are open, so that a stopping node can let them end.

import Base
import HTTP
import Web
import World

/// Counters of one listener.
public struct HTTPListenerCounters {
  public var accepted: UInt64 = 0
  /// Told that too many are open, or closed at once.
  public var refused: UInt64 = 0
  /// Ended while they asked nothing, for a new one.
  public var evicted: UInt64 = 0
  public var requests: UInt64 = 0
}

/// One HTTP listener over one table of routes. Loop-bound.
public final class HTTPListener {
  public let dispatcher: Dispatcher
  public private(set) var counters = HTTPListenerCounters()
  let world: World
  let limits: HTTPLimits
  private let maxConnections: Int
  private var listeners: [any Listener] = []
  /// By number. Those that gave way are here until their streams have ended: they have descriptors still.
  private var connections: [UInt64: HTTPConnection] = [:]
  /// Who made room and has not ended yet.
  private var givingWay: Set<UInt64> = []
  /// Idle connections whose last request was a page, or was shed. They give way before those of players.
  private var expendable: Set<UInt64> = []
  private var lastNumber: UInt64 = 0
  private var places: ConnectionPlaces
  private(set) var isDraining = false
  private var isStopping = false
  /// Handlers of requests other than GET, which may outlive their connections.
  private var runningChanges = 0
  private var onStopped: (() -> Void)?

  public init(dispatcher: Dispatcher, world: World, limits: HTTPLimits = HTTPLimits(), maxConnections: Int = 1024) {
    self.dispatcher = dispatcher
    self.world = world
    self.limits = limits
    self.maxConnections = maxConnections
    places = ConnectionPlaces(maxPlaces: maxConnections)
  }

  /// How many over the limit are told so. Further ones are closed at once.
  private static func maxTurnedAway(maxConnections: Int) -> Int { min(32, maxConnections / 8 + 1) }
  /// Who made room has a descriptor until the turn of the loop ends, which accepts up to 64.
  private static func maxGivingWay(maxConnections: Int) -> Int { min(64, maxConnections) }

  /// How many descriptors are needed besides those of the connections that may be open.
  public static func moreDescriptors(maxConnections: Int) -> Int {
    maxTurnedAway(maxConnections: maxConnections) + maxGivingWay(maxConnections: maxConnections)
  }

  var use: ConnectionUse { ConnectionUse(busy: places.servedCount, limit: maxConnections) }

  public var openConnections: Int { connections.count }

  /// Listens at one more endpoint; where, with its true port, is returned.
  /// - Parameter proxies: those that use the PROXY protocol.
  /// - Throws: `addressInUse`, `addressNotAvailable`, `invalidAddress`, `permissionDenied`, `security`.
  @discardableResult
  public func listen(_ endpoint: Endpoint, _ security: WireSecurity = .plain, proxies: [IPPrefix] = [])
    throws(WireFailure) -> Endpoint
  {
    let listener = try world.wire.listen(endpoint, security: security, proxies: proxies) { stream in
      self.accept(stream, isSecure: security != .plain)
    }
    listeners.append(listener)
    return listener.local
  }

  private func accept(_ stream: any ByteStream, isSecure: Bool) -> (any StreamHandler)? {
    let most = maxConnections + Self.maxTurnedAway(maxConnections: maxConnections)
    guard !isStopping, connections.count - givingWay.count < most,
      givingWay.count < Self.maxGivingWay(maxConnections: maxConnections)
    else {
      counters.refused += 1
      return nil
    }
    let isFull = places.isFull && !makeRoom()
    lastNumber += 1
    let connection = HTTPConnection(
      listener: self, number: lastNumber, stream: stream, isSecure: isSecure, isTurnedAway: isFull)
    connections[lastNumber] = connection
    if isFull {
      counters.refused += 1
    } else {
      counters.accepted += 1
      places.take(lastNumber, from: stream.peer.host)
    }
    return connection
  }

  /// Ends a connection that asks nothing, so that a new client finds a place.
  /// - Returns: whether there was one.
  private func makeRoom() -> Bool {
    while let number = expendable.min() ?? places.givingWay {
      expendable.remove(number)
      guard let connection = connections[number], connection.giveWay() else {
        places.serve(number)
        continue
      }
      places.leave(number)
      givingWay.insert(number)
      counters.evicted += 1
      return true
    }
    return false
  }

  /// A connection's request is being served.
  /// - Returns: false where its client has so much under way that nobody else would find a place.
  func serves(_ connection: HTTPConnection, from host: String) -> Bool {
    counters.requests += 1
    if connection.isExpendable { expendable.remove(connection.number) }
    places.serve(connection.number)
    return !places.isGreedy(connection.number) || dispatcher.isProxy(host)
  }

  /// A connection asks nothing.
  func waits(_ connection: HTTPConnection) {
    places.wait(connection.number)
    if connection.isExpendable, !givingWay.contains(connection.number) { expendable.insert(connection.number) }
  }

  func ended(_ connection: HTTPConnection) {
    connections[connection.number] = nil
    givingWay.remove(connection.number)
    expendable.remove(connection.number)
    places.leave(connection.number)
    stopIfIdle()
  }

  func changeBegan() { runningChanges += 1 }

  func changeEnded() {
    runningChanges -= 1
    stopIfIdle()
  }

  /// Prepares for `stop`. A load balancer cannot repeat a POST that crosses the closing of its connection. So for a
  /// period each response closes its connection, and those accepted last get a moment to send their request.
  public func drain(for period: Duration, completion: @escaping () -> Void) {
    guard period > .zero, !isStopping else { return completion() }
    isDraining = true
    world.timers.schedule(after: period) { [self] in
      stopListening()
      world.timers.schedule(after: .milliseconds(500), completion)
    }
  }

  private func stopListening() {
    for listener in listeners { listener.close() }
    listeners = []
  }

  /// Takes no more connections, ends the idle ones, lets the others answer what they began. `completion` is called
  /// when the last has ended, and so have changes whose clients have left; the caller bounds how long it waits.
  public func stop(completion: @escaping () -> Void) {
    isStopping = true
    onStopped = completion
    stopListening()
    for (_, connection) in connections.sorted(by: { $0.key < $1.key }) { connection.shutDown() }
    stopIfIdle()
  }

  private func stopIfIdle() {
    guard isStopping, connections.isEmpty, runningChanges == 0 else { return }
    let completion = onStopped
    onStopped = nil
    completion?()
  }
}
