// What is known of who watches: shown to him, and deleted with his account.

import Base
import Query
import Titles
import Web

extension PlaybackService {
  /// Rows of a profile's history, an answer.
  private static let maxHistoryRows = 2000

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    let session = session.acting(for: .user(person.userID))
    var bookmarks: [JSON] = []
    var histories: [JSON] = []
    for profileID in person.profileIDs {
      let found = try await session.read([
        ViewingTable.bookmarks(of: profileID),
        ViewingTable.history(of: profileID, before: milliseconds, limit: Self.maxHistoryRows),
      ])
      bookmarks += try found[0].map { row throws(QueryFailure) in try Self.position(row, of: profileID) }
      let history = try found[1].map { row throws(QueryFailure) in try Self.position(row, of: profileID) }
      var members = [JSON.Member("profile_id", .string("\(profileID)")), JSON.Member("watched", .array(history))]
      if history.count == Self.maxHistoryRows, let last = history.last?["at_ms"] {
        members.append(JSON.Member("continues_before_ms", last))
      }
      histories.append(.object(members))
    }
    return [
      JSON.Member("bookmarks", .array(bookmarks)), JSON.Member("viewing_history", .array(histories)),
      JSON.Member("playback_decisions", .array(try await decisions(about: person.userID))),
    ]
  }

  static func position(_ row: ViewingRow, of profileID: UUID) throws(QueryFailure) -> JSON {
    let bookmark = try row.bookmark
    var members = [
      JSON.Member("profile_id", .string("\(profileID)")),
      JSON.Member("video_id", .string(try row.videoID)),
      JSON.Member("position_ms", .integer(bookmark.positionMilliseconds)),
      JSON.Member("completed", .bool(bookmark.isCompleted)),
      JSON.Member("at_ms", .integer(try row.atMilliseconds)),
    ]
    if let episode = bookmark.episodeID {
      members.append(JSON.Member("episode_id", .string(episode)))
    }
    return .object(members)
  }

  public func forget(profile profileID: UUID) async throws {
    let deletions = ViewingTable.deleteAll(of: profileID)
    _ = try await session.execute(deletions, timestampMicroseconds: Person.endMicroseconds(world.clock))
  }
}
