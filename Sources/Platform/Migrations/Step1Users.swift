// Format 1 had rows in `users` and `profiles`, but no accounts. Each such user becomes an account.
//
// Those two tables have the same layout in every format. Only the retired tables of encode jobs show that the data is
// of format 1, and step 2 drops them.

import Accounts
import Sessions
import Viewers
import Web

extension DataMigration {
  static var format1Users: DataMigration {
    DataMigration(1, "Makes accounts of the users of format 1", holdsServices: true) { context in
      let isFormat1 = ["marquee.encode_jobs_format1", "marquee.encode_assignments_format1"].contains(
        where: context.hasTable)
      guard isFormat1, let accounts = context.service(AccountService.self) else { return }
      try await context.scan(UserTable.all.statement.text) { rows in
        for user in try UserTable.all.decode(rows) {
          let read = ProfileTable.profiles(of: try user.id)
          let found = try await context.session.execute(
            read.statement.text, read.statement.values, options: context.options)
          try await accounts.adopt(user: user.id, email: user.email, profileIDs: read.decode(found).map { try $0.id })
        }
      }
    }
  }
}
