// How a command shows a node who runs it.

import Base
import Crypto
import LocalSystem
import World

public enum Identity {
  case anonymous
  /// Has the cluster's secret, and mints whatever token is needed.
  case secret(BearerTokens)
  /// Has signed in: `marquee staff sign-in`.
  case token(String)

  private static let commandSeconds: Int64 = 24 * 3600

  /// Empty after a sign-in that failed: that is refused, rather than done with the secret under another name.
  static var staffToken: String? { ProcessEnvironment.value("MARQUEE_TOKEN") }

  /// Who types, as far as the system says it: whoever has the secret could say anything.
  public static var person: String {
    ["SUDO_USER", "USER", "LOGNAME"].compactMap(ProcessEnvironment.nonEmpty).first ?? "marquee"
  }

  /// What to do when a node does not believe it.
  var advice: String {
    if case .token = self { return "get a new MARQUEE_TOKEN with marquee staff sign-in" }
    return
      "pass the cluster's token secret (the nodes' token_secret_file) with --secret-file; it must be an exact copy,"
      + " without a byte order mark that an editor added, and this machine's clock must agree with the node's"
  }

  public func headers(scope: String, _ world: World) -> [FetchHeader] {
    switch self {
    case .anonymous: return []
    case .token(let token): return [FetchHeader("Authorization", "Bearer \(token)")]
    case .secret(let tokens):
      let now = world.clock.wallSeconds
      let claims = BearerClaims(
        subject: Self.person, audience: BearerTokens.apiAudience, issuedAt: now,
        expiresAt: now + Self.commandSeconds, scopes: [scope])
      return [FetchHeader("Authorization", "Bearer \(tokens.mint(claims))")]
    }
  }
}

extension BearerTokens {
  public init(secretFile path: String) throws {
    guard Files.exists(path) else {
      throw CommandFailure(
        "\(path) does not exist; name the cluster's token secret with --secret-file, MARQUEE_SECRET_FILE or a context")
    }
    guard let tokens = BearerTokens(secret: try SecretFile.tokenKeys(at: path)) else {
      throw CommandFailure("a secret in \(path) is too short; each line must have at least 32 characters")
    }
    self = tokens
  }
}
