// The tables of bookmarks and viewing history. Playback owns them; the home page and training read them.

import Base
import Sessions
import Web

/// A bookmark, or a row of the history. Each property throws unless the read has selected its column.
public struct ViewingRow {
  fileprivate let row: ResultRow

  public var profileID: UUID { get throws(QueryFailure) { try row.required("profile_id") } }
  public var videoID: String { get throws(QueryFailure) { try row.required("video_id") } }
  /// A bookmark's last report, or the start of a viewing.
  public var atMilliseconds: Int64 { get throws(QueryFailure) { try row.optional("at") ?? 0 } }
  public var writtenAtMicroseconds: Int64? { get throws(QueryFailure) { try row.optional("written_at") } }

  public var bookmark: Bookmark {
    get throws(QueryFailure) {
      Bookmark(
        episodeID: try row.optional("episode_id"), positionMilliseconds: max(0, try row.optional("position_ms") ?? 0),
        isCompleted: try row.optional("completed") ?? false)
    }
  }

  /// Nil unless it is in one of these episodes, which may have been a film or part of another series then.
  public func bookmark(inOneOf episodeIDs: Set<String>) throws(QueryFailure) -> Bookmark? {
    var found = try bookmark
    if found.episodeID == nil { found.episodeID = try videoID }
    return found.episodeID.map(episodeIDs.contains) == true ? found : nil
  }
}

public enum ViewingTable {
  /// Two years.
  private static let keeping = " USING TTL 63072000"
  private static let insertBookmark =
    "INSERT INTO marquee.bookmarks (profile_id, video_id, episode_id, position_ms, completed, updated_at)"
    + " VALUES (?, ?, ?, ?, ?, ?)" + keeping
  private static let insertViewing =
    "INSERT INTO marquee.viewing_history (profile_id, video_id, episode_id, progress_ms, completed, watched_at)"
    + " VALUES (?, ?, ?, ?, ?, ?)" + keeping
  private static let selectHistory =
    "SELECT profile_id, video_id, episode_id, progress_ms AS position_ms, completed, watched_at AS at"
    + " FROM marquee.viewing_history"

  public static let tables = [historyTable, bookmarkTable]
  public static let historyTable = ServiceTable(
    "marquee.viewing_history",
    "A core table, whose layout is fixed. What a profile watched, and when.",
    """
    (profile_id UUID, watched_at TIMESTAMP, video_id TEXT, episode_id TEXT, progress_ms BIGINT, completed BOOLEAN,
    PRIMARY KEY ((profile_id), watched_at, video_id)) WITH CLUSTERING ORDER BY (watched_at DESC)
    """)
  public static let bookmarkTable = ServiceTable(
    "marquee.bookmarks",
    "Where a profile left each title. Resuming reads one row, and Continue Watching one partition.",
    """
    (profile_id UUID, video_id TEXT, episode_id TEXT, position_ms BIGINT, completed BOOLEAN, updated_at TIMESTAMP,
    PRIMARY KEY ((profile_id), video_id))
    """)

  // MARK: Reading

  /// With `bookmark` and `writtenAtMicroseconds`.
  public static func bookmark(of videoID: String, profileID: UUID) -> TableRead<ViewingRow?> {
    TableRead(
      "SELECT episode_id, position_ms, completed, WRITETIME(completed) AS written_at FROM marquee.bookmarks"
        + " WHERE profile_id = ? AND video_id = ?", [.uuid(profileID), .text(videoID)]
    ) { $0.first.map(ViewingRow.init) }
  }

  /// With `videoID`, `bookmark` and `atMilliseconds`.
  public static func bookmarks(of profileID: UUID, limit: Int? = nil) -> TableRead<[ViewingRow]> {
    rows(
      "SELECT video_id, episode_id, position_ms, completed, updated_at AS at FROM marquee.bookmarks"
        + " WHERE profile_id = ?", [.uuid(profileID)], limit: limit)
  }

  /// With `videoID`, `bookmark` and `writtenAtMicroseconds`.
  static func datedBookmarks(of profileID: UUID) -> TableRead<[ViewingRow]> {
    rows(
      "SELECT video_id, episode_id, position_ms, completed, WRITETIME(completed) AS written_at FROM marquee.bookmarks"
        + " WHERE profile_id = ?", [.uuid(profileID)], limit: nil)
  }

  /// With `videoID`, `bookmark`, `atMilliseconds` and `writtenAtMicroseconds`.
  static func latestViewings(of profileID: UUID, limit: Int) -> TableRead<[ViewingRow]> {
    rows(
      "SELECT video_id, episode_id, progress_ms AS position_ms, completed, watched_at AS at,"
        + " WRITETIME(progress_ms) AS written_at FROM marquee.viewing_history WHERE profile_id = ?",
      [.uuid(profileID)], limit: limit)
  }

  /// The newest first.
  public static func history(of profileID: UUID, before milliseconds: Int64? = nil, limit: Int? = nil)
    -> TableRead<[ViewingRow]>
  {
    guard let milliseconds else {
      return rows(selectHistory + " WHERE profile_id = ?", [.uuid(profileID)], limit: limit)
    }
    return rows(
      selectHistory + " WHERE profile_id = ? AND watched_at < ?", [.uuid(profileID), .timestamp(milliseconds)],
      limit: limit)
  }

  public static var allHistory: TableRead<[ViewingRow]> { rows(selectHistory, [], limit: nil) }

  private static func rows(_ text: String, _ values: [CQLValue], limit: Int?) -> TableRead<[ViewingRow]> {
    TableRead(text + (limit.map { " LIMIT \($0)" } ?? ""), values) { $0.map(ViewingRow.init) }
  }

  // MARK: Writing

  public static func setBookmark(_ bookmark: Bookmark, of videoID: String, profileID: UUID, atMilliseconds: Int64)
    -> SimpleStatement
  {
    SimpleStatement(insertBookmark, values(profileID, videoID, bookmark, atMilliseconds))
  }

  /// - Parameter atMilliseconds: when the viewing began, which is part of its key.
  public static func setViewing(_ bookmark: Bookmark, of videoID: String, profileID: UUID, atMilliseconds: Int64)
    -> SimpleStatement
  {
    SimpleStatement(insertViewing, values(profileID, videoID, bookmark, atMilliseconds))
  }

  private static func values(_ profileID: UUID, _ videoID: String, _ bookmark: Bookmark, _ at: Int64) -> [CQLValue] {
    [
      .uuid(profileID), .text(videoID), .text(bookmark.episodeID), .bigint(bookmark.positionMilliseconds),
      .boolean(bookmark.isCompleted), .timestamp(at),
    ]
  }

  public static func deleteBookmark(of videoID: String, profileID: UUID) -> SimpleStatement {
    SimpleStatement(
      "DELETE FROM marquee.bookmarks WHERE profile_id = ? AND video_id = ?", [.uuid(profileID), .text(videoID)])
  }

  /// - Parameter starts: when each began, in milliseconds since 1970.
  public static func deleteViewings(of videoID: String, profileID: UUID, starts: [Int64]) -> SimpleStatement {
    SimpleStatement(
      "DELETE FROM marquee.viewing_history WHERE profile_id = ? AND video_id = ? AND watched_at IN ?",
      [.uuid(profileID), .text(videoID), .list(starts.map { .timestamp($0) })])
  }

  public static func deleteViewings(of profileID: UUID, before milliseconds: Int64) -> SimpleStatement {
    SimpleStatement(
      "DELETE FROM marquee.viewing_history WHERE profile_id = ? AND watched_at < ?",
      [.uuid(profileID), .timestamp(milliseconds)])
  }

  public static func deleteAll(of profileID: UUID) -> [SimpleStatement] {
    [
      SimpleStatement("DELETE FROM marquee.bookmarks WHERE profile_id = ?", [.uuid(profileID)]),
      SimpleStatement("DELETE FROM marquee.viewing_history WHERE profile_id = ?", [.uuid(profileID)]),
    ]
  }
}
