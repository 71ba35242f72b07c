// What the migration steps need to store an earlier release's users and emails. Each call can be repeated.

import AccountRecords
import Base
import Emails
import Web
import World

extension AccountService {
  private static let maxEmailAgeMilliseconds: Int64 = 5 * 86_400_000

  /// Gives a user an account without a password, which reserves the email address. Signing up with that address is
  /// then refused, since it would hand the user's history to anybody who knows the address. The owner sets a password
  /// by a reset email or with a token from an operator.
  public func adopt(user userID: UUID, email: String?, profileIDs: [UUID]) async throws {
    try await registration.store.change(userID) { record in
      guard record.password == nil, record.leaving == nil, !record.isMigrated else { return ((), []) }
      return ((), [AccountStore.unconfirm(userID)] + profileIDs.map { AccountStore.add(profile: $0, to: userID) })
    }
    let addresses = registration.addresses
    if let address = email.flatMap(EmailAddress.init(_:)),
      try await addresses.claim(addresses.digest(of: address), for: userID)
    {
      return
    }
    logger.warning("a migrated user's email address is missing, invalid or another user's", ["user": "\(userID)"])
  }

  /// Queues an email under the ID that it has, whose time is when it is due. One that is too old is dropped.
  /// - Parameter queuedAt: the row's timestamp; nil for now.
  public func requeueEmail(_ id: UUID, kind: String, to userID: UUID, tries: Int64, queuedAt: Int64? = nil) async throws
  {
    // A request for an unknown email address has no account.
    guard let kind = EmailKind(rawValue: kind), userID != .blank else { return }
    guard queue.world.clock.wallMilliseconds - (TimeUUIDs.milliseconds(of: id) ?? 0) <= Self.maxEmailAgeMilliseconds
    else {
      return outcomes.dropped(kind.rawValue, to: userID, .expired, cause: "it was queued more than five days ago")
    }
    try await queue.add(kind, for: userID, id: id, tries: tries, queuedAt: queuedAt)
    outbox?.rescan()
  }
}
