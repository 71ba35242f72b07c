// Which account has an email address.

import Base
import Crypto
import Query
import Web
import World

/// Loop-bound.
struct EmailDirectory {
  static let tables = [
    ServiceTable(
      "marquee_strong.addresses",
      "The account of each email address. The key is a keyed digest, because a key outlives its row in the files.",
      """
      (digest BLOB PRIMARY KEY, user_id UUID)
      """),
    ServiceTable(
      "marquee_strong.secrets",
      "The key of those digests, made once for a cluster.",
      """
      (name TEXT PRIMARY KEY, secret TEXT)
      """),
  ]

  let strong: StrongSession
  let entropy: any Entropy

  func digest(of email: EmailAddress) async throws(QueryFailure) -> [UInt8] {
    hmacSHA256(key: Array(try await key().utf8), Array(email.text.utf8))
  }

  func owner(of digest: [UInt8]) async throws(QueryFailure) -> UUID? {
    let rows = try await strong.read("SELECT user_id FROM marquee_strong.addresses WHERE digest = ?", [.blob(digest)])
    return try rows.first?.optional("user_id")
  }

  /// - Returns: whether the email address is this account's now.
  func claim(_ digest: [UInt8], for userID: UUID) async throws(QueryFailure) -> Bool {
    let insert = "INSERT INTO marquee_strong.addresses (digest, user_id) VALUES (?, ?) IF NOT EXISTS"
    if case .applied = try await strong.change(insert, [.blob(digest), .uuid(userID)]) { return true }
    // The insert was refused, or its outcome is unknown.
    return try await owner(of: digest) == userID
  }

  func release(_ digest: [UInt8], of userID: UUID) async throws(QueryFailure) {
    _ = try await strong.settle(
      "DELETE FROM marquee_strong.addresses WHERE digest = ? IF user_id = ?", [.blob(digest), .uuid(userID)])
  }

  /// Made at its first use. It is not cached, because an operator may have dropped the tables.
  private func key() async throws(QueryFailure) -> String {
    if let key = try await storedKey() { return key }
    _ = try await strong.change(
      "INSERT INTO marquee_strong.secrets (name, secret) VALUES ('addresses', ?) IF NOT EXISTS",
      [.text("\(entropy.uuid())\(entropy.uuid())")])
    if let key = try await storedKey() { return key }
    throw .request(.overloaded("the key for hashing email addresses could not be read"))
  }

  private func storedKey() async throws(QueryFailure) -> String? {
    let rows = try await strong.read("SELECT secret FROM marquee_strong.secrets WHERE name = 'addresses'", [])
    guard let row = rows.first else { return nil }
    return try row.required("secret") as String
  }
}
