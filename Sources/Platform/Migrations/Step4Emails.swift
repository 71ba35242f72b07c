// Below feature level 4, an hour's queued emails shared a partition, whose key was the hour since 1970. They move to
// the shards, whose keys are negative.

import Accounts
import Base
import Sessions
import Web

extension DataMigration {
  static var emailShards: DataMigration {
    DataMigration(4, "Moves queued emails into shards") { context in
      guard let accounts = context.service(AccountService.self) else { return }
      try await context.scan("SELECT DISTINCT hour FROM marquee.letters") { partitions in
        for hour in try partitions.map({ try $0.required("hour") as Int64 }) where hour >= 0 {
          try await moveEmails(of: hour, to: accounts, context)
        }
      }
    }
  }

  /// A copy keeps its row's timestamp. If it is sent and deleted before a killed run is repeated, it stays deleted.
  /// In an external store the queue's trims would hide such a copy, so there a kill may cause one email to go twice.
  private static func moveEmails(of hour: Int64, to accounts: AccountService, _ context: MigrationContext) async throws
  {
    let select = "SELECT id, user_id, kind, tries, WRITETIME(kind) AS queued_at FROM marquee.letters WHERE hour = ?"
    try await context.scan(select, [.int(hour)]) { rows in
      for row in rows {
        let id: UUID = try row.required("id")
        try await accounts.requeueEmail(
          id, kind: row.optional("kind") ?? "", to: row.optional("user_id") ?? .blank,
          tries: row.optional("tries") ?? 0,
          queuedAt: context.session.isStoreExternal ? nil : row.optional("queued_at"))
        _ = try await context.session.execute(
          "DELETE FROM marquee.letters WHERE hour = ? AND id = ?", [.int(hour), .uuid(id)], options: context.options)
      }
    }
  }
}
