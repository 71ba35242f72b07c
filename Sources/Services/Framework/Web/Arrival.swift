// How a client has reached this node: so it is sent to the others, too.

import World

public struct Arrival: Equatable, Sendable {
  /// `host:port` as it called this node.
  var address: String
  /// The port that it came to, where that is under TLS; every node has the same.
  var securePort: UInt16?

  public init(address: String, securePort: UInt16? = nil) { (self.address, self.securePort) = (address, securePort) }

  public var isSecure: Bool { securePort != nil }

  /// What stands before a path.
  public var origin: String { "\(securePort == nil ? "http" : "https")://\(address)" }

  /// - Parameter address: another node's `host:port` without TLS.
  public func origin(ofNode address: String) -> String {
    guard let securePort, let node = Endpoint(address) else { return "http://\(address)" }
    return "https://\(Endpoint(node.host, securePort))"
  }
}

extension WebRequest {
  /// By the client's own words, which name the node also behind another address.
  public var arrival: Arrival {
    Arrival(address: head.host.isEmpty ? local.description : head.host, securePort: isSecure ? local.port : nil)
  }
}
