// Stores `SeriesProgress`. The episode that is playing has its position in the series' bookmark, so a heartbeat writes
// nothing here. A position is copied here when its player stops, or before another episode takes the bookmark.

import Base
import Sessions
import Web
import World

public struct EpisodePosition: APIObject {
  public static var blank: Self { Self() }

  var profileID = UUID.blank
  var seriesID = ""
  var episodeID = ""
  var entry = SeriesProgress.Entry()

  public mutating func list(_ field: inout APIFields) {
    field("profile_id", &profileID)
    field("video_id", &seriesID)
    field("episode_id", &episodeID)
    field("position_ms", &entry.resumeMilliseconds)
    field("is_watched", &entry.isWatched)
  }
}

/// Loop-bound.
public struct EpisodePositions {
  public static let table = ServiceTable(
    "marquee.episode_positions",
    """
    Where a profile left each episode, for two years, unless the series' bookmark is newer. A row with an empty
    episode_id says that the series' viewing history has been copied here.
    """,
    """
    (profile_id UUID, series_id TEXT, episode_id TEXT, position_ms BIGINT, is_watched BOOLEAN, PRIMARY KEY
    ((profile_id), series_id, episode_id)) WITH default_time_to_live = 63072000
    """)

  private static let historyMark = ""
  private static let select =
    "SELECT profile_id, series_id, episode_id, position_ms, is_watched, WRITETIME(position_ms) AS written_at"
    + " FROM marquee.episode_positions WHERE profile_id = ?"
  private static let delete = "DELETE FROM marquee.episode_positions WHERE profile_id = ?"
  private static let concurrentWrites = 64

  private let session: AvailableSession
  private let shelf: Shelf
  private let spawner: Spawner
  private let featureLevel: () -> FeatureLevel

  public init(session: AvailableSession, shelf: Shelf, spawner: Spawner, featureLevel: @escaping () -> FeatureLevel) {
    self.session = session
    self.shelf = shelf
    self.spawner = spawner
    self.featureLevel = featureLevel
  }

  // MARK: Reading

  /// - Parameter bookmark: the result of `ViewingTable.bookmark`.
  public func progress(in series: Title, of profileID: UUID, bookmark: ViewingRow?) async throws -> SeriesProgress {
    var progress = SeriesProgress()
    for row in try await read(Self.select + " AND series_id = ?", [.uuid(profileID), .text(series.id)]) {
      progress.entries[row.episodeID] = row.entry
    }
    guard let bookmark else { return progress }
    if progress.entries[Self.historyMark] == nil { try await addHistory(of: series, profileID, to: &progress) }
    let last = try bookmark.bookmark
    progress.bookmark = last
    progress.add(
      last, isFinished: series.progress(at: last, shelf) == nil, timestamp: try bookmark.writtenAtMicroseconds ?? 0)
    return progress
  }

  public func all(of profileID: UUID) async throws -> [EpisodePosition] {
    try await read(Self.select, [.uuid(profileID)]).filter { $0.episodeID != Self.historyMark }
  }

  private func read(_ text: String, _ values: [CQLValue]) async throws -> [EpisodePosition] {
    var found: [EpisodePosition] = []
    try await ifTableExists {
      try await session.scan(text, values, pageRows: 5000, spawner: spawner) { rows in
        for row in rows {
          let entry = try SeriesProgress.Entry(
            resumeMilliseconds: row.optional("position_ms") ?? 0, isWatched: row.optional("is_watched") ?? false,
            timestamp: row.optional("written_at") ?? 0)
          found.append(
            try EpisodePosition(
              profileID: row.required("profile_id"), seriesID: row.required("series_id"),
              episodeID: row.required("episode_id"), entry: entry))
        }
        return true
      }
    }
    return found
  }

  /// Earlier releases kept a position for each episode only in the history. A copy is dated at its viewing's start, so
  /// it replaces nothing newer and outlives no deletion.
  private func addHistory(of series: Title, _ profileID: UUID, to progress: inout SeriesProgress) async throws {
    var viewings: [ViewingRow] = []
    try await session.scanHistory(of: profileID, spawner: spawner) { rows in
      viewings += try rows.filter { try $0.videoID == series.id }
      return true
    }
    let stored = progress
    for row in viewings.reversed() {
      let viewing = try row.bookmark
      progress.add(
        viewing, isFinished: series.progress(at: viewing, shelf) == nil, timestamp: try row.atMilliseconds &* 1000 &- 1)
    }
    guard featureLevel().allows(.episodePositions), !RequestContext.hasLackedQuorum else { return }
    let copies = progress.entries.filter { $1.timestamp > stored[$0].timestamp }.sorted { $0.key < $1.key }.map {
      Self.insert($1, as: $0, of: series.id, profileID)
    }
    let mark = SeriesProgress.Entry(timestamp: session.nextTimestamp())
    try await write(copies)
    try await write([Self.insert(mark, as: Self.historyMark, of: series.id, profileID)])
  }

  // MARK: Writing

  public func isFinished(_ position: Bookmark, of seriesID: String) -> Bool {
    shelf[seriesID]?.card.map { $0.title.progress(at: position, shelf) == nil } ?? position.isCompleted
  }

  /// Does nothing for a film's position.
  /// - Parameter timestamp: the report's, in microseconds since 1970.
  public func keep(_ position: Bookmark, of seriesID: String, profileID: UUID, timestamp: Int64) async throws {
    guard let episodeID = position.episodeID, shelf[seriesID]?.card?.title.isSeries != false else { return }
    var progress = SeriesProgress()
    progress.add(position, isFinished: isFinished(position, of: seriesID), timestamp: timestamp)
    try await write([Self.insert(progress[episodeID], as: episodeID, of: seriesID, profileID)])
  }

  /// Either mark returns the episode to its beginning.
  public func mark(_ episodeID: String, of seriesID: String, isWatched: Bool, profileID: UUID, timestamp: Int64)
    async throws
  {
    let entry = SeriesProgress.Entry(isWatched: isWatched, timestamp: timestamp)
    try await session.write(Self.insert(entry, as: episodeID, of: seriesID, profileID, clearsMark: true))
  }

  /// - Parameter seriesID: nil for all.
  public func forget(_ seriesID: String?, of profileID: UUID, timestamp: Int64) async throws {
    let deletion =
      seriesID.map { SimpleStatement(Self.delete + " AND series_id = ?", [.uuid(profileID), .text($0)]) }
      ?? SimpleStatement(Self.delete, [.uuid(profileID)])
    try await ifTableExists { try await session.execute(deletion, timestampMicroseconds: timestamp) }
  }

  /// An older node's erasure would miss these rows.
  private func write(_ statements: [SimpleStatement]) async throws {
    guard featureLevel().allows(.episodePositions) else { return }
    for start in stride(from: 0, to: statements.count, by: Self.concurrentWrites) {
      try await ifTableExists { try await session.execute(Array(statements[start...].prefix(Self.concurrentWrites))) }
    }
  }

  private static func insert(
    _ entry: SeriesProgress.Entry, as episodeID: String, of seriesID: String, _ profileID: UUID,
    clearsMark: Bool = false
  ) -> SimpleStatement {
    SimpleStatement(
      "INSERT INTO marquee.episode_positions (profile_id, series_id, episode_id, position_ms, is_watched)"
        + " VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?",
      [
        .uuid(profileID), .text(seriesID), .text(episodeID), .bigint(entry.resumeMilliseconds),
        entry.isWatched || clearsMark ? .boolean(entry.isWatched) : .unset, .bigint(entry.timestamp),
      ])
  }
}
