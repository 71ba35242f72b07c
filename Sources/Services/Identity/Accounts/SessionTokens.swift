// The two tokens of a device that is signed in: a short one that it shows with each request, and one that it gets the
// next pair for. What a refresh token says is signed, so no table holds it; which turn is the newest, the account says.

import Base
import Crypto

struct SessionTokens {
  static let accessSeconds: Int64 = 300
  static let refreshSeconds: Int64 = 90 * 86_400
  private static let refreshAudience = "marquee-refresh"

  struct Refresh: Equatable {
    var userID: UUID
    var sessionID: UUID
    var turn: Int64
    var isExpired = false
  }

  private let bearerTokens: BearerTokens

  init(_ bearerTokens: BearerTokens) { self.bearerTokens = bearerTokens }

  /// - Parameter lockID: of the profile that is open.
  func access(_ userID: UUID, _ sessionID: UUID?, lockID: UUID?, nowSeconds: Int64, scopes: [String] = []) -> String {
    bearerTokens.mint(
      BearerClaims(
        subject: "\(userID)", audience: BearerTokens.apiAudience, issuedAt: nowSeconds,
        expiresAt: nowSeconds + Self.accessSeconds, scopes: scopes, sessionID: sessionID, lockID: lockID))
  }

  func refresh(_ session: Refresh, nowSeconds: Int64) -> String {
    bearerTokens.mint(
      BearerClaims(
        subject: "\(session.userID)", audience: Self.refreshAudience, issuedAt: nowSeconds,
        expiresAt: nowSeconds + Self.refreshSeconds, sessionID: session.sessionID, id: "\(session.turn)"))
  }

  /// Nil for what is no refresh token of this cluster, whatever its time. One from the future only shows a wrong clock.
  func read(_ token: String, nowSeconds: Int64) -> Refresh? {
    guard let claims = try? bearerTokens.verifyIgnoringTime(token, audiences: [Self.refreshAudience]),
      let userID = UUID(claims.subject), let sessionID = claims.sessionID, let turn = claims.id.flatMap({ Int64($0) })
    else { return nil }
    return Refresh(userID: userID, sessionID: sessionID, turn: turn, isExpired: nowSeconds >= claims.expiresAt)
  }
}
