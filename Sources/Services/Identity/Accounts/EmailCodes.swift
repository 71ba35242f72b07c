// The signed code in an email. It names a purpose, an expiry and the current password, so none has to be stored.

import AccountRecords
import Base
import Crypto
import World

/// Loop-bound.
struct EmailCodes {
  let store: AccountStore
  let bearerTokens: BearerTokens?
  let clock: any Clock

  func code(_ kind: LetterKind, for userID: UUID) async throws -> String {
    guard let bearerTokens else { throw AccountFailure.noSecret }
    let now = clock.wallSeconds
    return bearerTokens.mint(
      BearerClaims(
        subject: "\(userID)", audience: kind.audience, issuedAt: now, expiresAt: now + kind.lastsSeconds,
        id: Self.mark(of: try await store.read(userID).password)))
  }

  /// Whose a code is, and the password that it was made under.
  func read(_ code: String, _ kind: LetterKind) throws -> (userID: UUID, mark: String?) {
    guard let bearerTokens else { throw AccountFailure.noSecret }
    let now = clock.wallSeconds
    guard let claims = try? bearerTokens.verify(code, audiences: [kind.audience], nowSeconds: now),
      let userID = UUID(claims.subject)
    else { throw AccountFailure.badCode }
    return (userID, claims.id)
  }

  static func mark(of password: String?) -> String {
    Base64URL.encode(Array(SHA256.digest(Array((password ?? "").utf8)).prefix(16)))
  }
}
