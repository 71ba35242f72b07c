// Format 1 had rows in `users` and `profiles`, but no accounts. Each such user becomes an account without a password,
// which reserves the email address. Signing up with that address is refused, since it would hand the user's history to
// anybody who knows the address; the owner sets a password by a reset email or with a token from an operator.

import AccountRecords
import Base
import Sessions
import Viewers
import Web
import World

struct UserMigration {
  private static let usersPerPage = 100

  let store: AccountStore
  let addresses: EmailDirectory
  let profiles: Profiles
  let logger: Logger

  /// Makes an account of every user who has none. Running it again changes nothing.
  func run(_ migration: Format1Migration) async throws {
    var options = migration.options
    options.pageSize = Self.usersPerPage
    repeat {
      try Task.checkCancellation()
      let rows = try await migration.session.execute(UserTable.all.statement.text, options: options)
      for user in try UserTable.all.decode(rows) { try await migrateUser(try user.id, email: try user.email) }
      options.pagingState = rows.pagingState
    } while options.pagingState != nil
  }

  private func migrateUser(_ userID: UUID, email: String?) async throws {
    let profileIDs = try await profiles.all(of: userID).map(\.id)
    try await store.change(userID) { record in
      guard record.password == nil, record.leaving == nil, !record.isMigrated else { return ((), []) }
      return ((), [AccountStore.unconfirm(userID)] + profileIDs.map { AccountStore.add(profile: $0, to: userID) })
    }
    if let address = email.flatMap(EmailAddress.init(_:)),
      try await addresses.claim(addresses.digest(of: address), for: userID)
    {
      return
    }
    logger.warning("a migrated user's email address is missing, invalid or another user's", ["user": "\(userID)"])
  }
}
