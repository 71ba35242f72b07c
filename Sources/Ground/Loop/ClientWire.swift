// Connections of the command line, with TLS chosen by endpoint. Clients that know nothing of TLS (the CQL client) get
// it through the World that they are given.

import World

extension World {
  /// This world with a wire that uses TLS for the given endpoints.
  public func connecting(tls: [Endpoint: TLSSettings]) -> World {
    guard let wires = wire as? Wires else { preconditionFailure("only a real loop's world can make TLS connections") }
    return World(
      clock: clock, timers: timers, entropy: entropy, wire: ClientWire(wires, tls: tls), disk: disk,
      processes: processes, workers: workers, fetch: fetch, tick: tick, spawner: spawner, scheduler: scheduler)
  }

  /// This world's HTTP client, which uses these files for https URLs instead of the system's authorities.
  public func fetch(tls: TLSSettings) -> any Fetch {
    guard let curl = fetch as? CurlFetch else { preconditionFailure("only a real loop's world can make TLS requests") }
    return CurlFetch(sharing: curl, tls: tls)
  }
}

private final class ClientWire: Wire {
  private let wires: Wires
  private let tls: [Endpoint: TLSSettings]

  init(_ wires: Wires, tls: [Endpoint: TLSSettings]) {
    self.wires = wires
    self.tls = tls
  }

  func listen(
    _ endpoint: Endpoint, accept: @escaping (any ByteStream) -> (any StreamHandler)?
  ) throws(WireFailure) -> any Listener {
    try wires.listen(endpoint, accept: accept)
  }

  func connect(to endpoint: Endpoint, handler: any StreamHandler, timeout: Duration) -> any ByteStream {
    connect(to: endpoint, security: tls[endpoint].map(WireSecurity.tls) ?? .plain, handler: handler, timeout: timeout)
  }

  func connect(
    to endpoint: Endpoint, security: WireSecurity, handler: any StreamHandler, timeout: Duration
  ) -> any ByteStream {
    wires.connect(to: endpoint, security: security, server: endpoint.host, handler: handler, timeout: timeout)
  }
}
