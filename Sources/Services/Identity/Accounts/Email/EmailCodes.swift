// The signed code in an email. It names a purpose, an expiry and the account's state, so none has to be stored.

import AccountRecords
import Base
import Crypto
import Sessions
import Viewers
import Web
import World

/// Loop-bound.
struct EmailCodes {
  /// What a code is valid for.
  struct AccountState {
    var record: AccountRecord
    var address: String?
    /// Nil if the email address has never changed.
    var lastChangeID: UUID?

    /// Until the first change of email address, it is what the last release computes.
    func mark(_ kind: EmailKind) -> String {
      guard let lastChangeID else { return EmailCodes.mark(of: record.password) }
      let password = kind == .address ? nil : record.password
      return EmailCodes.mark(of: "\(lastChangeID) \(address ?? "") \(password ?? "")")
    }
  }

  let store: AccountStore
  let strong: StrongSession
  let changes: EmailChangeTable
  let bearerTokens: BearerTokens?
  let clock: any Clock

  func state(of userID: UUID) async throws -> AccountState {
    AccountState(
      record: try await store.read(userID), address: try await strong.read(UserTable.user(userID))?.email,
      lastChangeID: try await changes.lastAppliedID(of: userID))
  }

  func code(_ kind: EmailKind, for userID: UUID, mark: String) throws -> String {
    guard let bearerTokens else { throw AccountFailure.noSecret }
    let now = clock.wallSeconds
    return bearerTokens.mint(
      BearerClaims(
        subject: "\(userID)", audience: kind.audience, issuedAt: now, expiresAt: now + kind.lastsSeconds, id: mark))
  }

  func read(_ code: String, _ kind: EmailKind) throws -> (userID: UUID, mark: String?) {
    guard let bearerTokens else { throw AccountFailure.noSecret }
    let now = clock.wallSeconds
    guard let claims = try? bearerTokens.verify(code, audiences: [kind.audience], nowSeconds: now),
      let userID = UUID(claims.subject)
    else { throw AccountFailure.badCode }
    return (userID, claims.id)
  }

  static func mark(of text: String?) -> String {
    Base64URL.encode(Array(SHA256.digest(Array((text ?? "").utf8)).prefix(16)))
  }
}
