// Format 1 had rows in `users` and `profiles`, but no accounts. Each such user becomes an account without a password,
// which reserves the email address. Signing up with that address is refused, since it would hand the user's history to
// anybody who knows the address; the owner sets a password by a reset email or with a token from an operator.

import Base
import Query

extension AccountService {
  private static let usersPerPage = 100

  /// Makes an account of every user who has none. Running it again changes nothing.
  /// - Parameter options: with a consistency level at which every row is found.
  public func migrateUsers(reading session: Session, options: SessionOptions) async throws {
    var options = options
    options.pageSize = Self.usersPerPage
    repeat {
      try Task.checkCancellation()
      let rows = try await session.execute("SELECT user_id, email FROM marquee.users", options: options)
      for row in rows { try await migrateUser(try row.required("user_id"), email: try row.optional("email")) }
      options.pagingState = rows.pagingState
    } while options.pagingState != nil
  }

  private func migrateUser(_ userID: UUID, email: String?) async throws {
    let profileIDs = try await profiles(of: userID).map(\.id)
    try await store.change(userID) { record in
      guard record.password == nil, record.leaving == nil, !record.isMigrated else { return ((), []) }
      return ((), [AccountStore.unconfirm(userID)] + profileIDs.map { AccountStore.add(profile: $0, to: userID) })
    }
    if let address = email.flatMap(EmailAddress.init), try await claim(try await digest(of: address), for: userID) {
      return
    }
    logger.warning("a migrated user's email address is missing, invalid or another user's", ["user": "\(userID)"])
  }
}
