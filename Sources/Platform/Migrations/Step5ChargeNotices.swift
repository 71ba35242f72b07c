// Before format 5, an account was scheduled for its renewal only, and not for the notices that precede it. This step
// asks billing's schedule to visit such accounts once. It needs no running billing, so it also serves a ledger whose
// billing is paused after a restore, or is enabled only later.

import Base
import Billing
import Ledger
import Sessions
import Web

extension DataMigration {
  /// A hundred visits a second leave room for renewals.
  private static let millisecondsPerVisit: Int64 = 10

  static var chargeNotices: DataMigration {
    DataMigration(5, "Schedules the notices before charges") { context in
      guard try await !hasScheduledNotices(context) else { return }
      let due = DueTable(session: QuorumSession(session: context.session))
      var nextMilliseconds: Int64 = 0
      try await context.scan(
        "SELECT user_id, version, body, currentTimestamp() AS read_at FROM marquee_strong.billing"
          + " WHERE kind = 'account' AND n = 0 ALLOW FILTERING"
      ) { rows in
        var accounts: [AccountVersion] = []
        for row in rows where mayLackNotices(try row.required("body")) {
          accounts.append(AccountVersion(id: try row.required("user_id"), version: try row.required("version")))
          nextMilliseconds = max(nextMilliseconds, try row.required("read_at"))
        }
        try await due.requestVisits(of: accounts, atMilliseconds: nextMilliseconds)
        nextMilliseconds += Int64(accounts.count) * millisecondsPerVisit
      }
    }
  }

  /// Whether the job of release 0.5.0 has finished the same work.
  private static func hasScheduledNotices(_ context: MigrationContext) async throws -> Bool {
    let select = "SELECT body FROM marquee_strong.billing_checkpoints WHERE name = 'billing_notice_backfill'"
    guard let row = try await context.session.execute(select, [], options: context.options).first else { return false }
    let body: String = try row.required("body")
    return (try? JSON(parsing: body))?["is_done"] == true
  }

  /// A renewal instruction shows that the account was scheduled in format 5 or later.
  private static func mayLackNotices(_ body: String) -> Bool {
    guard let standing = try? Standing(stored: JSON(parsing: body)), let subscription = standing.subscription else {
      return false
    }
    return standing.instruction == nil && subscription.state != .cancelled
  }
}
