// What a profile has stored about a series' episodes under other titles, to which editors had given them before.

import Base
import Codec

struct MovedEpisodes {
  /// A bookmark whose episode belongs to the series.
  struct MovedBookmark {
    /// The title that it is stored under.
    let videoID: String
    let bookmark: Bookmark
    /// Microseconds since 1970.
    let timestamp: Int64
  }

  let positions: [EpisodePosition]
  /// The oldest first.
  let bookmarks: [MovedBookmark]
  let hasOwnBookmark: Bool

  /// - Parameters:
  ///   - positions: all of the profile's.
  ///   - bookmarks: all of the profile's.
  init(into series: Title, positions: [EpisodePosition], bookmarks: [ViewingRow]) throws {
    let ids = series.episodeIDs
    hasOwnBookmark = try bookmarks.contains { try $0.videoID == series.id }
    self.positions = positions.filter { $0.seriesID != series.id && ids.contains($0.episodeID) }
    self.bookmarks = try bookmarks.compactMap { row -> MovedBookmark? in
      guard try row.videoID != series.id, let bookmark = try row.bookmark(inOneOf: ids) else { return nil }
      return try MovedBookmark(videoID: row.videoID, bookmark: bookmark, timestamp: row.writtenAtMicroseconds ?? 0)
    }.sorted { $0.timestamp < $1.timestamp }
  }
}

extension Title {
  public var episodeIDs: Set<String> { Set(episodes.map(\.id)).subtracting([""]) }

  /// Changes when the series gains or loses an episode. It is positive.
  var episodesDigest: Int64 {
    Int64(XXH3.hash(Array(episodes.map(\.id).joined(separator: " ").utf8)) >> 1) | 1
  }
}
