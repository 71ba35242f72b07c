// What is known of who watches: shown to him, and deleted with his account.

import Base
import Query
import Web

extension PlaybackService {
  /// Rows of a profile's history, an answer.
  private static let maxHistoryRows = 2000

  public func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    let session = session.acting(for: .user(person.userID))
    var bookmarks: [JSON] = []
    var histories: [JSON] = []
    for profileID in person.profileIDs {
      let found = try await session.execute([
        SimpleStatement(
          "SELECT video_id, episode_id, position_ms, completed, updated_at AS at FROM marquee.bookmarks"
            + " WHERE profile_id = ?", [.uuid(profileID)]),
        SimpleStatement(
          "SELECT video_id, episode_id, progress_ms AS position_ms, completed, watched_at AS at"
            + " FROM marquee.viewing_history WHERE profile_id = ? AND watched_at < ? LIMIT \(Self.maxHistoryRows)",
          [.uuid(profileID), .timestamp(milliseconds)]),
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

  static func position(_ row: ResultRow, of profileID: UUID) throws(QueryFailure) -> JSON {
    var members = [
      JSON.Member("profile_id", .string("\(profileID)")),
      JSON.Member("video_id", .string(try row.required("video_id"))),
      JSON.Member("position_ms", .integer(try row.optional("position_ms") ?? 0)),
      JSON.Member("completed", .bool(try row.optional("completed") ?? false)),
      JSON.Member("at_ms", .integer(try row.optional("at") ?? 0)),
    ]
    if let episode: String = try row.optional("episode_id") {
      members.append(JSON.Member("episode_id", .string(episode)))
    }
    return .object(members)
  }

  public func forget(profile profileID: UUID) async throws {
    let deletions = ["bookmarks", "viewing_history"].map {
      SimpleStatement("DELETE FROM marquee.\($0) WHERE profile_id = ?", [.uuid(profileID)])
    }
    _ = try await session.execute(deletions, timestampMicroseconds: Person.endMicroseconds(world.clock))
  }

  public func forget(account userID: UUID) async throws {
    let deletion = SimpleStatement("DELETE FROM marquee.playback_decisions WHERE user_id = ?", [.uuid(userID)])
    _ = try await session.execute([deletion], timestampMicroseconds: Person.endMicroseconds(world.clock))
  }
}
