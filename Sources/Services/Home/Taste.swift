// What the store has of a profile. Its two halves are read side by side, each within a deadline: one that fails is
// taken as it was known, and where it was not, the page has popular titles in its rows' place.

import Base
import Query
import Titles

struct Taste: Equatable {
  struct Watched: Equatable {
    var videoID: String
    var bookmark: Bookmark
    /// Since 1970.
    var atMilliseconds: Int64
  }

  /// Half of it for a quorum, the rest for any replica.
  private static let patience = Duration.seconds(1)

  /// The latest first, each title once.
  private(set) var watched: [Watched] = []
  private(set) var marks = Marks()

  /// About.
  var byteCount: Int {
    watched.reduce(0) { $0 + 64 + $1.videoID.utf8.count } + 128
      * (marks.list.count + marks.surplus.count + marks.markedCount)
  }

  /// - Returns: whether both halves were read.
  mutating func read(_ profileID: UUID, _ session: AvailableSession) async -> Bool {
    let reads = [
      "SELECT video_id, episode_id, position_ms, completed, updated_at AS at FROM marquee.bookmarks"
        + " WHERE profile_id = ? LIMIT 5000",
      // Other systems write only this table (Cluster/docs/cql.md, "Core tables").
      "SELECT video_id, episode_id, progress_ms AS position_ms, completed, watched_at AS at"
        + " FROM marquee.viewing_history WHERE profile_id = ? LIMIT 20",
    ].map { SimpleStatement($0, [.uuid(profileID)]) }
    let found = await session.attempt(reads + Marks.reads(profileID), within: Self.patience)
    if let bookmarks = found[0], let history = found[1], let read = try? Self.watched([bookmarks, history]) {
      watched = read
    }
    if let list = found[2], let rows = found[3], let read = try? Marks(list: list, marks: rows) { marks = read }
    return found.allSatisfy { $0 != nil }
  }

  private static func watched(_ tables: [Rows]) throws -> [Watched] {
    var (all, known): ([Watched], Set<String>) = ([], [])
    for row in tables.joined() {
      let id: String = try row.required("video_id")
      guard known.insert(id).inserted else { continue }
      all.append(Watched(videoID: id, bookmark: try Bookmark(row), atMilliseconds: try row.optional("at") ?? 0))
    }
    return all.sorted { $0.atMilliseconds > $1.atMilliseconds }
  }
}
