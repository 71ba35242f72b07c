// Which node a command talks to, and how. Each setting comes from the first of: its flag, its environment variable,
// the current context, its default. A context named with `--context` takes the place of the variables as well.

import Base
import CLI
import Crypto
import Frames
import LocalSystem
import World

public struct ConnectionSettings {
  /// In the order of precedence.
  public enum Source: Comparable { case flag, variable, context }

  public struct Value {
    public var text: String
    public var source: Source
    /// For messages: `--node`, `MARQUEE_NODE` or `context prod`.
    public var origin: String
  }

  private static let systemAuthorities = "/etc/ssl/certs/ca-certificates.crt"
  private static let maxPEMBytes: Int64 = 4 << 20

  public private(set) var values: [ConnectionSetting: Value] = [:]
  private let flags: (ConnectionSetting) -> [String]

  /// - Parameter flags: the flags of each setting, for a command that gives them other names.
  public init(_ arguments: Arguments, flags: @escaping (ConnectionSetting) -> [String] = { [$0.flag] }) throws {
    let named = arguments.text(OptionRule.context.name)
    let context = try ContextStore.context(named: named ?? ProcessEnvironment.nonEmpty("MARQUEE_CONTEXT"))
    self.init(
      arguments, flags: flags, variable: { named == nil ? ProcessEnvironment.nonEmpty($0) : nil }, context: context)
  }

  public init(
    _ arguments: Arguments, flags: @escaping (ConnectionSetting) -> [String], variable: (String) -> String?,
    context: SavedContext?
  ) {
    self.flags = flags
    for setting in ConnectionSetting.allCases {
      if let flag = flags(setting).first(where: arguments.has), let text = arguments.text(flag) {
        values[setting] = Value(text: text, source: .flag, origin: flag)
      } else if let name = setting.variable, let text = variable(name) {
        values[setting] = Value(text: text, source: .variable, origin: name)
      } else if let context, let text = context.values[setting] {
        values[setting] = Value(text: text, source: .context, origin: "context \(context.name)")
      }
    }
  }

  private func flag(_ setting: ConnectionSetting) -> String { flags(setting).first ?? setting.flag }
  private func path(_ setting: ConnectionSetting) -> String? { values[setting].map { Files.absolute($0.text) } }

  /// Checks both settings of a pair such as a user and its password file.
  private func requireTogether(_ first: ConnectionSetting, _ second: ConnectionSetting) throws(UsageFailure) {
    for (given, missing) in [(first, second), (second, first)] where values[missing] == nil {
      if let value = values[given] { throw UsageFailure(message: "\(value.origin) also requires \(flag(missing))") }
    }
  }

  // MARK: The node

  public func connection(to listener: NodeListener) throws -> Connection {
    let node = values[.node]
    let address = try NodeAddress(node?.text ?? "127.0.0.1", origin: node?.origin ?? flag(.node))
    let tls = try tls(address)
    let port = port(of: listener, address) ?? listener.defaultPort(usesTLS: tls != nil)
    let origins = Connection.Origins(
      node: node?.origin, authority: values[.caFile]?.origin, nodeFlag: flag(.node), authorityFlag: flag(.caFile),
      certificateFlags: "\(flag(.certFile)) and \(flag(.keyFile))")
    var connection = Connection(endpoint: Endpoint(address.host, port), listener: listener, tls: tls)
    connection.origins = origins
    return connection
  }

  /// A port in a flag is for this one command. One in a variable or context is shared by all commands, so it applies
  /// to one listener only: the one whose default it is, or else the HTTP API.
  private func port(of listener: NodeListener, _ address: NodeAddress) -> UInt16? {
    if let port = address.port {
      let owner = NodeListener(defaultPort: port) ?? .api
      if values[.node]?.source == .flag || owner == listener { return port }
    }
    return switch listener {
    case .api: nil
    case .admin: values[.adminPort].flatMap { UInt16($0.text) }
    case .cql: values[.cqlPort].flatMap { UInt16($0.text) }
    }
  }

  private func tls(_ address: NodeAddress) throws -> TLSSettings? {
    if address.usesTLS == false, let node = values[.node] {
      if let authority = values[.caFile], authority.source <= node.source {
        throw UsageFailure(
          message: "\(node.origin) has an http:// address, but \(authority.origin) names a CA; use https://")
      }
      return nil
    }
    guard address.usesTLS == true || values[.caFile] != nil || values[.certFile] != nil else { return nil }
    try requireTogether(.certFile, .keyFile)
    for setting in [ConnectionSetting.caFile, .certFile, .keyFile] {
      guard let value = values[setting] else { continue }
      let size: Int64
      do { size = try Files.size(Files.absolute(value.text)) } catch {
        throw CommandFailure("\(error); \(value.origin) must name a PEM file")
      }
      guard size <= Self.maxPEMBytes else {
        throw CommandFailure("\(value.text) is larger than 4 MiB; \(value.origin) must name a PEM file")
      }
    }
    if let key = path(.keyFile) { try Files.checkSecret(key) }
    return TLSSettings(
      certificateFile: path(.certFile) ?? "", privateKeyFile: path(.keyFile) ?? "",
      authorityFile: path(.caFile) ?? ProcessEnvironment.nonEmpty("SSL_CERT_FILE") ?? Self.systemAuthorities,
      checksHost: true)
  }

  // MARK: Credentials

  public var secretFile: String { path(.secretFile) ?? Files.absolute(".marquee/token-secret") }

  /// By `--secret-file`; else by `MARQUEE_TOKEN`; else by the secret that the other sources name.
  public func identity() throws -> Identity {
    if values[.secretFile]?.source != .flag, let token = Identity.staffToken { return .token(token) }
    return .secret(try BearerTokens(secretFile: secretFile))
  }

  /// A node on loopback is read without a token, so there need not be a secret.
  public func readingIdentity(for connection: Connection) throws -> Identity {
    let isNamed = values[.secretFile] != nil || Identity.staffToken != nil
    let isOptional = InternetAddress.isLoopback(connection.endpoint.host) || !Files.exists(secretFile)
    return isOptional && !isNamed ? .anonymous : try identity()
  }

  public func cqlCredentials() throws -> PlainCredentials? {
    try requireTogether(.user, .passwordFile)
    guard let name = values[.user]?.text, let path = path(.passwordFile) else { return nil }
    let line = try SecretFile.firstLine(at: path)
    guard !line.isEmpty else { throw CommandFailure("\(path) has no password; put it on the first line") }
    return PlainCredentials(name: name, password: line)
  }
}
