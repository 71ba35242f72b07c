// Lets a viewer mark an episode as watched or as not watched.

import Base
import Sessions
import Titles
import Viewers
import Web

/// Loop-bound.
struct WatchedMarks {
  private static let path = "/api/v1/watched/{video_id}"

  let session: AvailableSession
  let shelf: Shelf
  let positions: Positions

  var routes: [Route] {
    let answers = [(204, "The mark was saved.")] + Profile.refusals
    return [
      Route(
        .put, Self.path, access: .profile, lookup: .withAccount, operation: "markWatched",
        summary: "Marks an episode as watched. If Play would have started it, Play moves on to the next one.",
        query: [Profile.field], answers: answers
      ) { try await mark($0, isWatched: true) },
      Route(
        .delete, Self.path, access: .profile, lookup: .withAccount, operation: "markUnwatched",
        summary: "Marks an episode as not watched, and deletes its resume position.", query: [Profile.field],
        answers: answers
      ) { try await mark($0, isWatched: false) },
    ]
  }

  private func mark(_ request: WebRequest, isWatched: Bool) async throws -> WebResponse {
    guard shelf.isWhole else { throw Shelf.notReady }
    let profile = try request.profile
    let viewer = try shelf.viewer(of: request)
    let id = try request.parameter("video_id").identifier()
    guard let seriesID = shelf.series(of: id), let series = shelf[seriesID]?.card?.title,
      shelf.decision(on: id, for: viewer).isPlayable
    else { throw Problem(404, "no-episode", "No such episode", "Use the ID of an episode that the profile may play.") }

    let row = try await positions.bookmarks.newest(of: seriesID, profile)
    let progress = try await positions.episodes.progress(in: series, of: profile.id, bookmark: row, only: [])
    let writtenAt = try row?.writtenAtMicroseconds ?? 0
    let timestamp = max(session.nextTimestamp(), writtenAt &+ 1)
    let isNext = isWatched && ViewingOrder(of: series, shelf, for: viewer).start(with: progress)?.id == id
    try await positions.episodes.mark(
      id, of: seriesID, isWatched: isWatched, profileID: profile.id, timestamp: timestamp)
    guard isNext || progress.bookmark?.episodeID == id else { return WebResponse(204) }

    if let last = progress.bookmark {
      try await positions.episodes.keep(last, of: seriesID, profileID: profile.id, timestamp: writtenAt)
    }
    let bookmark = Bookmark(episodeID: id, positionMilliseconds: 0, isCompleted: isWatched)
    let move = ViewingTable.setBookmark(bookmark, of: seriesID, profileID: profile.id, atMilliseconds: timestamp / 1000)
    _ = try await session.execute(move, timestampMicroseconds: timestamp)
    try await positions.epochs.advance(profile.id, after: ProfileChange(.viewing, of: seriesID))
    return WebResponse(204)
  }
}
