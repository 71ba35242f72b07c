// A bookmark, together with the newer position that a journal may have.
//
// While a node only journals a player's positions, the bookmark names that journal and a period. The positions are in
// that period or the next. Once the node has caught up, only an erasure still looks there.

import Base
import Journal
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
struct Bookmarks {
  let session: AvailableSession
  let clock: any Clock

  /// The newest position that any node has acknowledged. Without a replica of its journal, it is the bookmark's own.
  func newest(of videoID: String, _ profile: Profile) async throws -> ViewingRow? {
    let read = ViewingTable.bookmark(of: videoID, profileID: profile.id)
    guard var row = try await session.acting(for: .user(profile.userID)).read(read) else { return nil }
    if let sitting = try await newestSitting(after: row, of: videoID, profileID: profile.id) {
      sometimes("position found in a journal")
      row.overlay(sitting.position, writtenAtMicroseconds: sitting.timestamp)
    }
    return row
  }

  /// The positions that journals have and the bookmarks lack, by title.
  func journaled(of profileID: UUID) async throws -> [String: Sitting] {
    var sittings: [String: Sitting] = [:]
    for row in try await session.read(ViewingTable.journaledBookmarks(of: profileID)) {
      sittings[try row.videoID] = try await newestSitting(after: row, of: row.videoID, profileID: profileID)
    }
    return sittings
  }

  /// For an erasure, before the bookmarks are deleted.
  func deleteAllFromJournals(of profileID: UUID) async throws {
    for row in try await session.read(ViewingTable.journaledBookmarks(of: profileID)) {
      try await deleteFromJournals(row, of: row.videoID, profileID: profileID, timestamp: Person.endMicroseconds(clock))
    }
  }

  /// - Parameter row: with `journals` and `writtenAtMicroseconds`.
  /// - Returns: nil unless a journal has a newer position.
  private func newestSitting(after row: ViewingRow, of videoID: String, profileID: UUID) async throws -> Sitting? {
    var newest: JournalEntry?
    let key = Sitting.Key(profileID: profileID, videoID: videoID).inJournal
    for named in try row.journals where !named.isCaughtUp {
      let periods = named.period...(named.period + 1)
      guard let entry = await read(JournalTable.newest(key, in: named.journal, periods: periods)) else { continue }
      if try entry.timestampMicroseconds > (newest?.timestampMicroseconds ?? row.writtenAtMicroseconds ?? 0) {
        newest = entry
      }
    }
    return newest.flatMap { try? Sitting($0, heardAt: clock.now) }
  }

  /// Deletes a title's positions from the journals that its bookmark names.
  /// - Parameter row: with `journals`.
  func deleteFromJournals(_ row: ViewingRow, of videoID: String, profileID: UUID, timestamp: Int64) async throws {
    let key = Sitting.Key(profileID: profileID, videoID: videoID).inJournal
    let deletions = try row.journals.map {
      JournalTable.delete(key, in: $0.journal, periods: ($0.period - 1)...($0.period + 1))
    }
    _ = try await session.execute(deletions, timestampMicroseconds: timestamp)
  }

  /// Another datacenter may have taken the position.
  private func read(_ entry: TableRead<JournalEntry?>) async -> JournalEntry? {
    do { return try await session.atQuorum.read(entry) } catch { return try? await session.read(entry) }
  }
}
