// How a client has reached this node, and so which URLs it can use.

import World

/// Where all clients reach a cluster that is behind a load balancer.
public struct PublicOrigins: Equatable, Sendable {
  let site: String
  let media: String

  public init?(_ settings: ProxySettings) {
    guard let site = settings.publicOrigin else { return nil }
    self.site = site
    media = settings.mediaOrigin ?? site
  }
}

public struct Arrival: Equatable, Sendable {
  /// What stands before a path.
  public let origin: String
  /// The same for the media of viewers.
  public let mediaOrigin: String
  /// If so, the client reaches no node by its address, and its next request may go to any.
  public let isBalanced: Bool
  /// The port that it came to, where that is under TLS; every node has the same.
  private var securePort: UInt16?

  /// - Parameters:
  ///   - address: `host:port` as the client called this node.
  ///   - isSecure: what a proxy says of the client's connection.
  public init(address: String, securePort: UInt16? = nil, isSecure: Bool? = nil) {
    let scheme = (isSecure ?? (securePort != nil)) ? "https" : "http"
    origin = "\(scheme)://\(address)"
    mediaOrigin = origin
    isBalanced = false
    self.securePort = securePort
  }

  init(_ origins: PublicOrigins) {
    origin = origins.site
    mediaOrigin = origins.media
    isBalanced = true
  }

  public var isSecure: Bool { origin.hasPrefix("https:") }

  /// - Parameter address: another node's `host:port` without TLS.
  public func origin(ofNode address: String) -> String {
    if isBalanced { return origin }
    guard let securePort, let node = Endpoint(address) else { return "http://\(address)" }
    return "https://\(Endpoint(node.host, securePort))"
  }
}

extension WebRequest {
  /// Without a public URL, by the client's own words, which name the node also behind another address.
  public var arrival: Arrival {
    if let publicOrigins { return Arrival(publicOrigins) }
    return Arrival(
      address: head.host.isEmpty ? local.description : head.host, securePort: isSecure ? local.port : nil,
      isSecure: isFromProxy ? head.isForwardedSecurely : nil)
  }
}
