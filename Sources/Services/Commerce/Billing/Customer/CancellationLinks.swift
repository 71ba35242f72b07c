// Signs and checks the links in emails that cancel a subscription without a password. They permit nothing else.

import Base
import Crypto
import World

struct CancellationLinks {
  private static let audience = "marquee-cancellation"
  /// A yearly receipt's link outlasts its period.
  private static let lifetimeSeconds: Int64 = 400 * 86_400

  let tokens: BearerTokens?
  let session: QuorumSession
  let clock: any Clock

  func path(for account: UUID, email: String) -> String? {
    let now = clock.wallSeconds
    let claims = BearerClaims(
      subject: "\(account)", audience: Self.audience, issuedAt: now, expiresAt: now + Self.lifetimeSeconds,
      id: Self.digest(of: email, account))
    return tokens.map { "/cancel/\($0.mint(claims))" }
  }

  /// Nil if the code is invalid, or the account no longer has the email address that it was sent to.
  func account(of code: String) async throws -> UUID? {
    guard let claims = try? tokens?.verify(code, audiences: [Self.audience], nowSeconds: clock.wallSeconds),
      let account = UUID(claims.subject), let email = try await session.email(of: account)
    else { return nil }
    return claims.id == Self.digest(of: email, account) ? account : nil
  }

  private static func digest(of email: String, _ account: UUID) -> String {
    Hex.encode(SHA256.digest(account.bytes + email.utf8).prefix(4))
  }
}
