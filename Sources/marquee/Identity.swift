// How a command shows a node who runs it.

import Base
import Crypto
import Glibc
import World

enum Identity {
  case anonymous
  /// Has the cluster's secret, and mints whatever token is needed.
  case secret(BearerTokens)
  /// Has signed in: `marquee staff sign-in`.
  case token(String)

  private static let commandSeconds: Int64 = 24 * 3600

  /// By `--secret-file`; else by `MARQUEE_TOKEN`; else by the secret in its usual place.
  init(_ arguments: Arguments) throws {
    if !arguments.has("--secret-file"), let token = Self.staffToken {
      self = .token(token)
    } else {
      self = .secret(try Command.bearerTokens(arguments))
    }
  }

  /// Empty after a sign-in that failed: that is refused, rather than done with the secret under another name.
  static var staffToken: String? { variable("MARQUEE_TOKEN") }

  private static func variable(_ name: String) -> String? {
    guard let value = unsafe getenv(name) else { return nil }
    return unsafe String(cString: value)
  }

  /// Who types, as far as the system says it: whoever has the secret could say anything.
  private static var person: String {
    ["SUDO_USER", "USER", "LOGNAME"].compactMap(variable).first { !$0.isEmpty } ?? "marquee"
  }

  /// What to do when a node does not believe it.
  var advice: String {
    if case .token = self { return "marquee staff sign-in prints a new MARQUEE_TOKEN" }
    return "--secret-file names the cluster's, DIR/token-secret"
  }

  func headers(scope: String, _ world: World) -> [FetchHeader] {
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
