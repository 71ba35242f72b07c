// Where the services' keyspaces are, if not in the embedded store.

import World

extension Configuration {
  public struct ExternalStore: Hashable, Sendable {
    private static let defaultPort: UInt16 = 9042

    /// IP addresses, each with or without a port. Empty: the embedded store is used.
    public var contactPoints: [String] = []
    public var localDatacenter = ""
    public var user = ""
    public var passwordFile = ""
    /// Without an authority, connections are not encrypted.
    public var tls = TLSSettings(checksHost: true)
    public var isReadOnly = false

    public init() {}

    public var isEnabled: Bool { !contactPoints.isEmpty }
    public var security: WireSecurity { tls.authorityFile.isEmpty ? .plain : .tls(tls) }
    public var endpoints: [Endpoint] { contactPoints.map { Endpoint($0) ?? Endpoint($0, Self.defaultPort) } }
  }
}
