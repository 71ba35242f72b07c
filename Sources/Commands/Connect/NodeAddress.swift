// A node as a user names it, and the port that a command derives from that.

import Base
import CLI
import World

/// The listeners that commands talk to.
public enum NodeListener: CaseIterable, Sendable {
  case api, admin, cql

  public var name: String {
    switch self {
    case .api: "HTTP API"
    case .admin: "admin listener"
    case .cql: "CQL listener"
    }
  }

  /// The configuration key that turns its TLS on.
  var tlsKey: String {
    switch self {
    case .api: "listen.https_port"
    case .admin: "admin_encryption_options.enabled"
    case .cql: "client_encryption_options.enabled"
    }
  }

  func defaultPort(usesTLS: Bool) -> UInt16 {
    switch self {
    case .api: usesTLS ? 8443 : 8080
    case .admin: 10_000
    case .cql: 9042
    }
  }

  init?(defaultPort port: UInt16) {
    let found = Self.allCases.first { [$0.defaultPort(usesTLS: false), $0.defaultPort(usesTLS: true)].contains(port) }
    guard let found else { return nil }
    self = found
  }
}

/// `HOST` or `HOST:PORT`, optionally after `https://` or `http://`.
public struct NodeAddress: Equatable {
  private static let maxHostBytes = 253

  /// An IP address without brackets, or a host name.
  public var host: String
  public var port: UInt16?
  /// True for `https://`, false for `http://`, nil without a scheme.
  var usesTLS: Bool?

  /// - Parameter origin: the flag, variable or context that gave the text, for the error.
  public init(_ text: String, origin: String) throws(UsageFailure) {
    var rest = text
    for (scheme, isTLS) in [("https://", true), ("http://", false)] where text.hasPrefix(scheme) {
      usesTLS = isTLS
      rest = String(text.dropFirst(scheme.count).dropLast(text.hasSuffix("/") ? 1 : 0))
    }
    if let endpoint = Endpoint(rest) {
      host = endpoint.host
      port = endpoint.port
    } else {
      host = rest.hasPrefix("[") && rest.hasSuffix("]") ? String(rest.dropFirst().dropLast()) : rest
    }
    guard port != 0, InternetAddress.bytes(host) != nil || Self.isHostName(host) else {
      throw UsageFailure(message: "\(origin) must be HOST, HOST:PORT or https://HOST[:PORT], not \(text.prefix(300))")
    }
  }

  private static func isHostName(_ text: String) -> Bool {
    (1...maxHostBytes).contains(text.utf8.count)
      && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || ".-_".contains($0)) }
  }
}
