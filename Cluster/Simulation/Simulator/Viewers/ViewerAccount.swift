// A subscriber with one signed-in device, and a title that nobody else watches.

import Base
import Codec
import Crypto

struct ViewerAccount {
  let number: Int

  var user: UUID { id(1) }
  var profile: UUID { id(2) }
  var session: UUID { id(3) }
  var title: String { "film-\(number)" }

  private func id(_ kind: UInt64) -> UUID { UUID(random: XXH3.hash([UInt8(number)], seed: kind), UInt64(number)) }

  /// A real sign-up would hash a password, which costs more than the rest of a viewer's run.
  func rows(holders: [UUID]) -> [String] {
    [
      "INSERT INTO marquee.users (user_id, country) VALUES (\(user), 'US')",
      "INSERT INTO marquee.profiles (user_id, profile_id) VALUES (\(user), \(profile))",
      "INSERT INTO marquee_strong.accounts (user_id, kind, id, turn, created_at, used_at)"
        + " VALUES (\(user), 'session', \(session), 1, 0, 0)",
      "INSERT INTO marquee.videos (video_id, title, type) VALUES ('\(title)', 'A film', 'movie')",
      "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('\(title)', 'd', 'h',"
        + " {\(holders.map { "'\($0)'" }.joined(separator: ", "))})",
    ]
  }

  func firstRefreshToken(now: Int64) -> String {
    Self.mint(
      BearerClaims(
        subject: "\(user)", audience: "marquee-refresh", issuedAt: now, expiresAt: now + 86_400, sessionID: session,
        id: "1"))
  }

  /// An access token that belongs to no session.
  func ownerToken(now: Int64) -> String {
    Self.mint(BearerClaims(subject: "\(user)", audience: BearerTokens.apiAudience, issuedAt: now, expiresAt: now + 600))
  }

  /// Whether an access token was issued without a quorum.
  static func isLimited(_ token: String, now: Int64) -> Bool {
    (try? tokens?.verify(token, audiences: [BearerTokens.apiAudience], nowSeconds: now))?.scopes.isEmpty == false
  }

  private static var tokens: BearerTokens? { BearerTokens(secret: SimulatedCluster.tokenSecret) }

  private static func mint(_ claims: BearerClaims) -> String { tokens?.mint(claims) ?? "" }
}
