// What is known of who watches: shown to him, and deleted with his account.

import Base
import Sessions
import Titles
import Web

private struct ExportedHistory: APIObject {
  static var blank: Self { Self() }
  var profileID = UUID.blank
  var watched: [ListedViewing] = []
  var continuesBeforeMilliseconds: Int64?

  mutating func list(_ field: inout APIFields) {
    field("profile_id", &profileID)
    field("watched", &watched)
    field("continues_before_ms", &continuesBeforeMilliseconds)
  }
}

extension PlaybackService {
  /// Rows of a profile's history, an answer.
  private static let maxHistoryRows = 2000

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    let session = session.acting(for: .user(person.userID))
    var bookmarks: [ListedViewing] = []
    var histories: [ExportedHistory] = []
    for profileID in person.profileIDs {
      let found = try await session.read([
        ViewingTable.bookmarks(of: profileID),
        ViewingTable.history(of: profileID, before: milliseconds, limit: Self.maxHistoryRows),
      ])
      bookmarks += try found[0].map { try ListedViewing($0, of: profileID) }
      let watched = try found[1].map { try ListedViewing($0, of: profileID) }
      let next = watched.count == Self.maxHistoryRows ? watched.last?.atMilliseconds : nil
      histories.append(ExportedHistory(profileID: profileID, watched: watched, continuesBeforeMilliseconds: next))
    }
    var decisions = try await decisions(about: person.userID)
    return APIFields.members { field in
      field("bookmarks", &bookmarks)
      field("viewing_history", &histories)
      field("playback_decisions", &decisions)
    }
  }

  public func forget(profile profileID: UUID) async throws {
    let deletions = ViewingTable.deleteAll(of: profileID)
    _ = try await session.execute(deletions, timestampMicroseconds: Person.endMicroseconds(world.clock))
  }
}
