// Listens for the connections that other nodes make to this one.

import Base
import World

/// Loop-bound.
final class PeerListener {
  private unowned let peers: Peers
  var counters = PeerCounters()
  private var listener: (any Listener)?
  /// By number. Those that gave way are here until their streams have ended.
  private var connections: [UInt64: PeerInbound] = [:]
  private var accepted: UInt64 = 0
  private var places: ConnectionPlaces
  /// What has come of messages whose rest has not.
  var unfinishedBytes = 0
  private var warnings = LineBound()

  init(_ peers: Peers) {
    self.peers = peers
    places = ConnectionPlaces(maxPlaces: peers.configuration.maxConnections)
  }

  /// Where it listens, once it does.
  var local: Endpoint? { listener?.local }
  var connectionCount: Int { connections.count }

  func listen(_ endpoint: Endpoint) throws(WireFailure) {
    let security = peers.configuration.security
    listener = try peers.world.wire.listen(endpoint, security: security) { [unowned self] stream in
      guard !places.isFull || makeRoom() else {
        counters.connectionsRefused += 1
        return nil
      }
      let connection = PeerInbound(peers, number: accepted, stream: stream)
      connections[accepted] = connection
      places.take(accepted, from: stream.peer.host)
      accepted += 1
      return connection
    }
  }

  /// Has a stranger end, so that a node finds a place.
  private func makeRoom() -> Bool {
    guard let number = places.givingWay else { return false }
    places.leave(number)
    connections[number]?.end("evicted before its handshake to admit a new connection")
    return true
  }

  /// A connection's hello was accepted: it keeps its place.
  func greeted(_ connection: PeerInbound) { places.serve(connection.number) }

  /// Once a second.
  func sweep(now: Instant) {
    for number in connections.keys.sorted() { connections[number]?.sweep(now: now) }
  }

  /// Takes no new connection, and ends those that are there once their queued answers are sent.
  func close() {
    listener?.close()
    listener = nil
    for connection in connections.values.sorted(by: { $0.number < $1.number }) { connection.finish() }
  }

  func warn(_ event: String, why: String, from address: String) {
    guard let unsaid = warnings.pass(peers.world.clock.now) else { return }
    peers.logger.warning(event, ["why": why, "from": address, "suppressed": "\(unsaid)"])
  }

  func ended(_ connection: PeerInbound) {
    connections[connection.number] = nil
    places.leave(connection.number)
  }
}
