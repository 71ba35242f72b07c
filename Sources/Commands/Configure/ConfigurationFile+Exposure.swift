// Whether a configuration exposes its node to other machines, and the ports that then stay closed to them.

import Base
import Delivery
import Node
import Platform
import Web
import World

extension ConfigurationFile {
  public static let usualHTTPPort = 8080

  /// A name may resolve to any address later.
  private static func isLocal(_ host: String) -> Bool {
    InternetAddress.isLoopback(host) || host.lowercased() == "localhost"
  }

  /// Where a listener with this address of its own binds, on each node of the machine.
  private func hosts(of ownAddress: String) -> [String] {
    if !ownAddress.isEmpty { return [ownAddress] }
    return hostAddresses.isEmpty ? [address] : hostAddresses
  }

  /// Whether a listener or the public URL is not on loopback.
  public var isExposed: Bool {
    var listeners = [ownAddresses.http, ownAddresses.internode, ownAddresses.admin]
    if mayOpenCQL { listeners.append(ownAddresses.cql) }
    var reachable = listeners.flatMap { hosts(of: $0) }
    if let authority = values.proxy.publicOrigin?.split(separator: "/").last.map({ String($0) }) {
      reachable.append((Endpoint(authority) ?? Endpoint(authority + ":443"))?.host ?? authority)
    }
    return !reachable.allSatisfy(Self.isLocal)
  }

  /// The services' keys, and whether the node is exposed.
  public var serviceSettings: Settings {
    var settings = values.services
    settings[Exposure.self].isExposed = isExposed
    return settings
  }

  // MARK: CQL

  private var mayOpenCQL: Bool {
    allowsUnauthenticatedCQL || authenticator != Configuration.Authentication.allowAll.rawValue
      || (clientEncryption.isEnabled && clientEncryption.requiresClientCertificate)
  }

  /// Where CQL would listen if its clients had to authenticate, and does not.
  public var closedCQLEndpoints: [Endpoint] {
    if mayOpenCQL { return [] }
    return hosts(of: ownAddresses.cql).filter { !Self.isLocal($0) }.map { Endpoint($0, UInt16(ports.cql)) }
  }

  /// Where it listens instead. The nodes of a machine have one port, so each needs its own address.
  var loopbackCQLAddress: String {
    InternetAddress.isLoopback(address) ? address : "127.0.\(nodeNumber / 256).\(nodeNumber % 256)"
  }

  // MARK: Plain HTTP

  /// Whether `http_port: auto` closes the port. Varnish has no TLS, and neither has a site with an http:// URL.
  public var closesPlainHTTP: Bool {
    let isNeeded =
      values.services[CDNSettings.self].provider == .varnish || values.proxy.publicOrigin?.hasPrefix("http:") == true
    return ports.http == nil && ports.https != 0 && isExposed && !isNeeded
  }

  /// 0 if it is closed.
  public var httpPort: Int { ports.http ?? (closesPlainHTTP ? 0 : Self.usualHTTPPort) }

  /// Why the node cannot close the port, although it should.
  public var plainHTTPProblem: String? {
    guard closesPlainHTTP, ports.media == 0 else { return nil }
    return "listen.https_port closes the plain HTTP port, so nodes need listen.media_port to exchange media. Set that,"
      + " or keep plain HTTP open with listen.http_port: \(Self.usualHTTPPort)"
  }
}
