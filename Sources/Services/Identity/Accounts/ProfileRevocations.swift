// Keeps in a restored cluster the later deletions of profiles, and the maturity levels that were lowered later.

import Base
import Sessions
import Viewers
import Web

/// Loop-bound.
struct ProfileRevocations {
  private static let maxListedAccounts = 100

  let profiles: Profiles
  let restore: Restore

  func keep() async throws {
    var deleted: [UUID: Set<UUID>] = [:]
    // By account, also of profiles that were added later.
    var strictest: [UUID: ProfileDetails] = [:]
    var lowered: Set<UUID> = []
    try await restore.laterWrites?.eachRow(of: ProfileTable.tables[0], columns: ["maturity_level"], clustering: []) {
      row in
      guard let userID = row.keyUUID(0), let id = row.keyUUID(1), !restore.erasedAccounts.contains(userID) else {
        return
      }
      let later = ProfileDetails(level: row.text("maturity_level"))
      if row.state == .deleted {
        deleted[userID, default: []].insert(id)
      } else if later.rank < ProfileDetails.blank.rank {
        if later.rank < strictest[userID, default: .blank].rank { strictest[userID] = later }
        if try await lower(id, of: userID, to: later) { lowered.insert(userID) }
      }
    }
    for (userID, ids) in deleted.sorted(by: { $0.key < $1.key }) {
      try await delete(ids, of: userID, strictest: strictest[userID] ?? .blank)
    }
    list(Set(deleted.keys), under: "Profiles that were deleted later stay deleted")
    list(lowered, under: "Maturity levels that were lowered later stay lowered")
  }

  /// - Returns: whether the restored level was higher.
  private func lower(_ id: UUID, of userID: UUID, to later: ProfileDetails) async throws -> Bool {
    guard var details = try await profiles.all(of: userID).first(where: { $0.id == id })?.details,
      later.rank < details.rank
    else { return false }
    details.level = later.level
    return try await profiles.strong.settle(ProfileTable.updateIfExists(id, userID: userID, details.stored))
  }

  /// The profiles' own rows go last, so that a resumed restore finds them again.
  private func delete(_ ids: Set<UUID>, of userID: UUID, strictest: ProfileDetails) async throws {
    let known = try await profiles.all(of: userID)
    for id in ids.sorted() { try await profiles.forget(id, of: userID) }
    // Its other profiles were added later. Without any, a child could add one for adults without the password.
    if let first = known.first, known.allSatisfy({ ids.contains($0.id) }) {
      let level = known.map(\.details).reduce(strictest) { $1.rank < $0.rank ? $1 : $0 }.level
      let id = UUID(random: first.id.low, ~first.id.high)
      try await profiles.add(ProfileDetails(name: Registration.firstProfile, level: level), id, to: userID)
    }
    for id in ids.sorted() {
      try await profiles.strong.settle(ProfileTable.deleteLockIfExists(of: id, userID: userID))
      try await profiles.strong.settle(ProfileTable.deleteIfExists(id, userID: userID))
    }
  }

  private func list(_ accounts: Set<UUID>, under heading: String) {
    guard !accounts.isEmpty else { return }
    let shown = accounts.sorted().prefix(Self.maxListedAccounts).map { "\($0)" }
    let rest = accounts.count > shown.count ? ["and \(accounts.count - shown.count) more"] : []
    restore.notes.append("\(heading). The accounts: \((shown + rest).joined(separator: ", ")).")
  }
}
