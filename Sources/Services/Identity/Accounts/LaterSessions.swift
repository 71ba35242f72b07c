// Keeps in a restored cluster what became of its sessions after the restored second: their ends, and their refreshes.
// Nearly every active session has refreshed, so an account takes one transaction, and many run at once.

import AccountRecords
import Base
import Sessions
import Web
import World

/// Loop-bound.
struct LaterSessions {
  private struct AccountRows {
    let userID: UUID
    /// By session.
    var rows: [UUID: LaterRow] = [:]
  }

  private static let maxWaitingAccounts = 1024
  private static let maxChangesAtOnce = 64

  private let store: AccountStore
  private let restore: Restore
  private let spawner: Spawner
  private var waiting: [AccountRows] = []

  init(store: AccountStore, restore: Restore, spawner: Spawner) {
    self.store = store
    self.restore = restore
    self.spawner = spawner
  }

  /// An account's rows must come together.
  mutating func add(_ row: LaterRow, of userID: UUID) async throws {
    // An erasure ends its account's sessions itself.
    guard let sessionID = row.keyUUID(2), !restore.erasedAccounts.contains(userID) else { return }
    if waiting.last?.userID != userID {
      if waiting.count == Self.maxWaitingAccounts { try await flush() }
      waiting.append(AccountRows(userID: userID))
    }
    waiting[waiting.count - 1].rows[sessionID] = row
  }

  mutating func flush() async throws {
    let signOuts = try await spawner.map(waiting, atOnce: Self.maxChangesAtOnce) { [self] in try await self.keep($0) }
    for (account, hasSignOut) in zip(waiting, signOuts) where hasSignOut {
      _ = restore.keeps(.signOuts, of: "account \(account.userID)")
    }
    waiting = []
  }

  /// - Returns: whether one of its sessions has ended later.
  private func keep(_ account: AccountRows) async throws -> Bool {
    var hasSignOut = false
    try await store.change(account.userID) { record in
      var statements: [SimpleStatement] = []
      for signIn in record.signIns {
        guard let row = account.rows[signIn.id] else { continue }
        let hasEnded = row.state != .written
        if hasEnded { hasSignOut = true }
        if hasEnded, !restore.undone.contains(.signOuts) {
          statements += AccountStore.remove(signIn, record, of: account.userID)
        } else if let refreshed = Self.refreshed(signIn, by: row) {
          statements.append(AccountStore.put(refreshed, of: account.userID))
        }
      }
      return ((), statements)
    }
    return hasSignOut
  }

  /// Nil unless the row has a later turn.
  private static func refreshed(_ signIn: SignIn, by row: LaterRow) -> SignIn? {
    // A bigint has the form of a timestamp.
    guard let turn = row.milliseconds("turn"), turn != signIn.storedTurn else { return nil }
    var later = signIn
    later.storedTurn = turn
    later.usedMilliseconds = max(signIn.usedMilliseconds, row.milliseconds("used_at") ?? 0)
    return later.turn >= signIn.turn ? later : nil
  }
}
