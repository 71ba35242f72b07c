// Who has a place on a listener, and who gives way when all are taken: a flood of connections that ask nothing, or
// never end what they ask, keeps nobody out. A value type without connections, clock or streams.
//
// A new connection is let in as long as one of the others waits for a request: for its first byte, or for its head's
// last. Of the clients that have such a connection, the one with most places gives up the one that has waited longest.
// A client is an address, and that matters only when all places are taken: behind a proxy all clients are one, and the
// longest wait decides. Who is being served is never sent away.

/// The places of one listener.
public struct ConnectionPlaces: Core {
  public typealias ID = UInt64

  private struct Place {
    var client: UInt64
    /// Its number in the order in which connections began to wait; nil while it is served.
    var turn: UInt64?
    /// Who waits before and behind it, among the same client's.
    var previous: ID?
    var next: ID?
  }

  private struct Client {
    var places = 0
    /// How many of them are served.
    var served = 0
    /// Who waits longest, and who shortest.
    var first: ID?
    var last: ID?
  }

  /// So many anybody may have served, however few places there are.
  private static let minShare = 16

  let maxPlaces: Int
  private var places: [ID: Place] = [:]
  private var clients: [UInt64: Client] = [:]
  private var lastTurn: UInt64 = 0
  private var waitingCount = 0

  public init(maxPlaces: Int) { self.maxPlaces = maxPlaces }

  public var servedCount: Int { places.count - waitingCount }

  public var isFull: Bool { places.count >= maxPlaces }

  /// Whether its client has more than half of all places served, and so could keep all others out.
  public func isGreedy(_ id: ID) -> Bool {
    guard let client = places[id]?.client, let served = clients[client]?.served else { return false }
    return served > max(Self.minShare, maxPlaces / 2)
  }

  /// A connection takes a place, and waits for its first request.
  /// - Parameter address: the other end's, in text.
  public mutating func take(_ id: ID, from address: String) {
    guard places[id] == nil else { fatalError("connection \(id) takes a second place") }
    let client = Self.client(address)
    places[id] = Place(client: client)
    clients[client, default: Client()].places += 1
    clients[client]?.served += 1
    wait(id)
  }

  /// Whoever has an IPv6 address has its whole network (a /64) to draw others from.
  private static func client(_ address: String) -> UInt64 {
    (InternetAddress.bytes(address) ?? Array(address.utf8)).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
  }

  /// It waits for a request from now on. Nothing happens where it does so already, or has no place.
  public mutating func wait(_ id: ID) {
    defer { assertInvariants() }
    guard let at = places.index(forKey: id), case let place = places.values[at], place.turn == nil,
      let client = clients.index(forKey: place.client)
    else { return }
    lastTurn += 1
    waitingCount += 1
    clients.values[client].served -= 1
    let last = clients.values[client].last
    places.values[at] = Place(client: place.client, turn: lastTurn, previous: last)
    if let last { places[last]?.next = id } else { clients.values[client].first = id }
    clients.values[client].last = id
  }

  /// It is served from now on.
  public mutating func serve(_ id: ID) {
    defer { assertInvariants() }
    guard let at = places.index(forKey: id), case let place = places.values[at], place.turn != nil,
      let client = clients.index(forKey: place.client)
    else { return }
    places.values[at] = Place(client: place.client)
    clients.values[client].served += 1
    waitingCount -= 1
    let (previous, next) = (place.previous, place.next)
    if let previous { places[previous]?.next = next } else { clients.values[client].first = next }
    if let next { places[next]?.previous = previous } else { clients.values[client].last = previous }
  }

  /// Its place is free.
  public mutating func leave(_ id: ID) {
    serve(id)
    guard let client = places.removeValue(forKey: id)?.client else { return }
    clients[client]?.places -= 1
    clients[client]?.served -= 1
    if clients[client]?.places == 0 { clients[client] = nil }
    assertInvariants()
  }

  /// Who gives way to a new connection; nil where all are being served.
  public var givingWay: ID? {
    // No two have the same turn: in which order a dictionary gives them has no effect.
    var chosen: (id: ID, places: Int, turn: UInt64)?
    for client in clients.values {
      guard let first = client.first, let turn = places[first]?.turn else { continue }
      if let chosen, (chosen.places, turn) > (client.places, chosen.turn) { continue }
      chosen = (first, client.places, turn)
    }
    return chosen?.id
  }

  public func checkInvariants() throws(BrokenInvariant) {
    try mustHold(clients.values.reduce(0) { $0 + $1.places } == places.count, "clients have other places: \(self)")
    var waiting = 0
    for client in clients.values {
      var at = client.first
      var before: ID?
      while let id = at, let place = places[id] {
        try mustHold(
          place.turn != nil && place.previous == before, "\(id) does not wait behind \(before ?? 0): \(self)")
        waiting += 1
        (before, at) = (id, place.next)
      }
      try mustHold(client.last == before, "\(before ?? 0) is not the last: \(self)")
    }
    try mustHold(
      clients.values.reduce(0) { $0 + $1.served } == places.count - waiting,
      "others are served than have places: \(self)")
    try mustHold(waiting == waitingCount, "the count of waiting connections is wrong: \(self)")
    try mustHold(waiting == places.values.count { $0.turn != nil }, "who waits is in no row: \(self)")
  }
}
