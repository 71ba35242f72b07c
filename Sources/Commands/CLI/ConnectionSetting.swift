// The options of every command that talks to a node.

/// The raw value is the field's name in a saved context.
public enum ConnectionSetting: String, CaseIterable, Sendable {
  case node
  case secretFile = "secret_file"
  case caFile = "ca_file"
  case certFile = "cert_file"
  case keyFile = "key_file"
  case user
  case passwordFile = "password_file"
  case adminPort = "admin_port"
  case cqlPort = "cql_port"

  public var flag: String { "--" + rawValue.replacing("_", with: "-") }
  public var isPath: Bool { rawValue.hasSuffix("_file") }
  public var isPort: Bool { rawValue.hasSuffix("_port") }

  public var variable: String? {
    if isPort { return nil }
    return (self == .user || self == .passwordFile ? "MARQUEE_CQL_" : "MARQUEE_") + rawValue.uppercased()
  }

  public var option: OptionRule {
    let (value, help) =
      switch self {
      case .node: ("ADDRESS", "The node: HOST[:PORT] or https://HOST[:PORT] (default: 127.0.0.1).")
      case .secretFile: ("FILE", "The cluster's token secret (default: .marquee/token-secret).")
      case .caFile: ("FILE", "The CA of the node's certificate, in PEM. Turns TLS on.")
      case .certFile: ("FILE", "A client certificate, for listeners that require one.")
      case .keyFile: ("FILE", "The private key of that certificate.")
      case .user: ("NAME", "The CQL user, if the cluster requires a password.")
      case .passwordFile: ("FILE", "A file whose first line is that user's password.")
      case .adminPort: ("PORT", "The admin listener's port (default: 10000).")
      case .cqlPort: ("PORT", "The CQL port (default: 9042).")
      }
    return OptionRule(name: flag, value: value, help: help)
  }
}

extension OptionRule {
  public static let context = OptionRule(
    name: "--context", value: "NAME", help: "A saved context to use instead of the current one, or none.")

  /// What every command that talks to a node accepts.
  public static let connection =
    [ConnectionSetting.node, .secretFile, .caFile, .certFile, .keyFile].map(\.option) + [context]
}
