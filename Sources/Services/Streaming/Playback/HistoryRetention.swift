// Removes viewing history and resume positions that are older than `limits.viewing_history_days`. Each deletion is one
// tombstone. That of positions is dated at the cutoff, so it cannot hit one that a player has written since.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
struct HistoryRetention {
  let session: AvailableSession
  let epochs: ProfileEpochs
  let spawner: Spawner

  func rules(days: Int64) -> [RetentionRule] {
    guard days > 0 else { return [] }
    let history = RetentionRule(ViewingTable.historyTable, key: "profile_id", days: days) {
      try await removeViewings(of: $0, before: $1)
    }
    let positions = [ViewingTable.bookmarkTable, EpisodePositions.table].map { table in
      RetentionRule(table, key: "profile_id", days: days) { try await removePositions(in: table, of: $0, before: $1) }
    }
    return [history] + positions
  }

  private func removeViewings(of profileID: UUID, before cutoff: Int64) async throws {
    guard try await !session.read(ViewingTable.history(of: profileID, before: cutoff, limit: 1)).isEmpty else { return }
    try await session.write(ViewingTable.deleteViewings(of: profileID, before: cutoff))
    try await epochs.advance(profileID)
  }

  private func removePositions(in table: ServiceTable, of profileID: UUID, before cutoff: Int64) async throws {
    let partition = "FROM \(table.qualifiedName) WHERE profile_id = ?"
    let timestamp = cutoff * 1000
    var hasOldRows = false
    try await session.scan(
      "SELECT WRITETIME(position_ms) AS written_at \(partition)", [.uuid(profileID)], pageRows: 500, spawner: spawner
    ) { rows in
      hasOldRows = try rows.contains { try ($0.optional("written_at") ?? Int64.max) <= timestamp }
      return !hasOldRows
    }
    guard hasOldRows else { return }
    let deletion = SimpleStatement("DELETE \(partition)", [.uuid(profileID)])
    _ = try await session.execute(deletion, timestampMicroseconds: timestamp)
    try await epochs.advance(profileID)
  }
}
