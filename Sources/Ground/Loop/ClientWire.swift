// Connections of the command line: to host names as well as IP addresses, with TLS chosen by endpoint. Clients that
// know nothing of either (the CQL client) get both through the World that they are given.

import Base
import Glibc
import World

extension World {
  /// This world with a wire that resolves host names and uses TLS for the given endpoints. Resolving blocks the loop,
  /// so this is for commands, not for nodes.
  public func connecting(tls: [Endpoint: TLSSettings]) -> World {
    guard let wires = wire as? Wires else { preconditionFailure("only a real loop's world can make TLS connections") }
    return World(
      clock: clock, timers: timers, entropy: entropy, wire: ClientWire(wires, tls: tls), disk: disk,
      processes: processes, workers: workers, fetch: fetch, tick: tick, spawner: spawner)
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
    let resolved = Endpoint(HostNames.address(of: endpoint.host) ?? endpoint.host, endpoint.port)
    return wires.connect(to: resolved, security: security, server: endpoint.host, handler: handler, timeout: timeout)
  }
}

/// The system's resolver. It blocks.
public enum HostNames {
  /// An IP address of a host, IPv4 if it has one; nil if the name is unknown.
  public static func address(of host: String) -> String? {
    if InternetAddress.bytes(host) != nil { return host }
    return address(of: host, family: AF_INET) ?? address(of: host, family: AF_INET6)
  }

  private static func address(of host: String, family: Int32) -> String? {
    var hints = unsafe addrinfo()
    unsafe hints.ai_family = family
    var list: UnsafeMutablePointer<addrinfo>?
    guard unsafe getaddrinfo(host, nil, &hints, &list) == 0, let first = unsafe list else { return nil }
    defer { unsafe freeaddrinfo(first) }
    var text = [CChar](repeating: 0, count: Int(INET6_ADDRSTRLEN))
    let size = socklen_t(text.count)
    let code = unsafe getnameinfo(first.pointee.ai_addr, first.pointee.ai_addrlen, &text, size, nil, 0, NI_NUMERICHOST)
    guard code == 0 else { return nil }
    return String(decoding: text.prefix { $0 != 0 }.map { UInt8(truncatingIfNeeded: $0) }, as: UTF8.self)
  }
}
