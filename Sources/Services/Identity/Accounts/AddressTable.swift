// Which account has an email address.

import Base
import Query
import Web

enum AddressTable {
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

  static func owner(of digest: [UInt8]) -> TableRead<UUID?> {
    TableRead("SELECT user_id FROM marquee_strong.addresses WHERE digest = ?", [.blob(digest)]) {
      rows throws(QueryFailure) in try rows.first?.optional("user_id")
    }
  }

  static func claim(_ digest: [UInt8], for userID: UUID) -> SimpleStatement {
    SimpleStatement(
      "INSERT INTO marquee_strong.addresses (digest, user_id) VALUES (?, ?) IF NOT EXISTS",
      [.blob(digest), .uuid(userID)])
  }

  static func release(_ digest: [UInt8], of userID: UUID) -> SimpleStatement {
    SimpleStatement(
      "DELETE FROM marquee_strong.addresses WHERE digest = ? IF user_id = ?", [.blob(digest), .uuid(userID)])
  }

  static var key: TableRead<String?> {
    TableRead("SELECT secret FROM marquee_strong.secrets WHERE name = 'addresses'") { rows throws(QueryFailure) in
      guard let row = rows.first else { return nil }
      return try row.required("secret") as String
    }
  }

  static func insertKeyIfMissing(_ secret: String) -> SimpleStatement {
    SimpleStatement(
      "INSERT INTO marquee_strong.secrets (name, secret) VALUES ('addresses', ?) IF NOT EXISTS", [.text(secret)])
  }
}
