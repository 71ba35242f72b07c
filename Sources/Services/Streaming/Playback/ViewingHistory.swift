// What a profile has watched, to look through, to export and to delete.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

struct ListedViewing: APIListItem {
  static let listName = "viewings"
  static var blank: Self { Self() }
  var profileID = UUID.blank
  var videoID = ""
  var positionMilliseconds: Int64 = 0
  var isCompleted = false
  var atMilliseconds: Int64 = 0
  var episodeID: String?
  var title: String?
  var episode: String?

  mutating func list(_ field: inout APIFields) {
    field("profile_id", &profileID, "The viewer's profile.")
    field("video_id", &videoID)
    field("position_ms", &positionMilliseconds)
    field("completed", &isCompleted)
    field("at_ms", &atMilliseconds, "When the viewing started.")
    field("episode_id", &episodeID)
    field("title", &title, "Absent if the title is not available to the profile.")
    field("episode", &episode, "Such as S4:E5.")
  }
}

extension ListedViewing {
  /// As its bookmark will be.
  fileprivate init(_ sitting: Sitting) {
    self.init(
      profileID: sitting.profileID, videoID: sitting.report.videoID,
      positionMilliseconds: sitting.report.positionMilliseconds, atMilliseconds: sitting.timestamp / 1000,
      episodeID: sitting.report.episodeID)
  }

  /// For the rows of `ViewingTable.bookmarks` and `ViewingTable.history`.
  fileprivate static func all(in rows: Rows, of profileID: UUID) throws(QueryFailure) -> [ListedViewing] {
    try Viewing.all(in: rows).map {
      ListedViewing(
        profileID: profileID, videoID: $0.videoID, positionMilliseconds: $0.bookmark.positionMilliseconds,
        isCompleted: $0.bookmark.isCompleted, atMilliseconds: $0.atMilliseconds, episodeID: $0.bookmark.episodeID)
    }
  }
}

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

/// Loop-bound.
struct ViewingHistory {
  private static let pageViewings = 50
  /// For each profile in one export.
  private static let maxHistoryRows = 2000
  /// So many deletions fit into one batch, whatever their IDs.
  private static let viewingsAtOnce = 250

  let session: AvailableSession
  let shelf: Shelf
  let positions: Positions
  let world: World

  func data(about person: Person, before milliseconds: Int64) async throws -> [JSON.Member] {
    let session = session.acting(for: .user(person.userID))
    var bookmarks: [ListedViewing] = []
    var histories: [ExportedHistory] = []
    var episodes: [EpisodePosition] = []
    for profileID in person.profileIDs {
      episodes += try await positions.episodes.all(of: profileID)
      let found = try await session.execute([
        ViewingTable.bookmarksWithJournals(of: profileID),
        ViewingTable.history(of: profileID, before: milliseconds, limit: Self.maxHistoryRows).statement,
      ])
      let journaled = try await positions.bookmarks.journaled(in: found[0], of: profileID)
      bookmarks += try ListedViewing.all(in: found[0], of: profileID).map {
        journaled[$0.videoID].map(ListedViewing.init) ?? $0
      }
      let watched = try ListedViewing.all(in: found[1], of: profileID)
      let next = watched.count == Self.maxHistoryRows ? watched.last?.atMilliseconds : nil
      histories.append(ExportedHistory(profileID: profileID, watched: watched, continuesBeforeMilliseconds: next))
    }
    return APIFields.members { field in
      field("bookmarks", &bookmarks)
      field("viewing_history", &histories)
      field("episode_positions", &episodes)
    }
  }

  static func deleteAll(of profileID: UUID) -> [SimpleStatement] {
    ViewingTable.deleteAll(of: profileID) + [EpisodePositions.deleteAll(of: profileID)]
  }

  private func history(_ request: WebRequest) async throws -> APIPage<ListedViewing> {
    let profile = try request.profile
    let cursors = Cursors(of: "history \(profile.id)")
    let state = try cursors.place(request.query).map { Hex.decode($0) ?? [] }
    let read = ViewingTable.history(of: profile.id)
    let rows: Rows
    do {
      rows = try await session.execute(
        read.statement.text, read.statement.values, pageSize: Self.pageViewings,
        pagingState: state)
    } catch {
      // The store knows its own pages by their seal.
      throw state != nil && error.problem.status == 500 ? Cursors.refusal : error.problem
    }
    let admits = shelf.filter(for: try shelf.viewer(of: request))
    let language = request.language
    let viewings = try ListedViewing.all(in: rows, of: profile.id).map { listed in
      var viewing = listed
      let title = shelf.number(of: viewing.videoID).flatMap { admits($0) ? shelf.slots[$0].card?.title : nil }
      viewing.title = title?.text(in: language).title
      viewing.episode = title?.episode(viewing.episodeID)?.label
      return viewing
    }
    return APIPage(viewings, nextCursor: cursors.cursor(at: rows.pagingState.map { Hex.encode($0) }))
  }

  /// As if it had never been watched.
  private func removeViewings(of videoID: String, _ profile: Profile) async throws {
    let row = try await positions.bookmarks.newest(of: videoID, profile)
    let writtenAt = try row?.writtenAtMicroseconds
    let timestamp = max(session.nextTimestamp(), writtenAt ?? 0)
    if let row {
      try await positions.bookmarks.deleteFromJournals(row, of: videoID, profileID: profile.id, timestamp: timestamp)
    }
    positions.writer.sittings.remove(Sitting.Key(profileID: profile.id, videoID: videoID))
    var episodeIDs: Set<String> = []
    if let series = shelf[videoID]?.card?.title, !series.episodes.isEmpty {
      episodeIDs = series.episodeIDs
      try await positions.plays.forget(videoID, of: profile)
      for id in try await positions.episodes.forgetMovedEpisodes(of: series, profile.id, timestamp: timestamp) {
        positions.writer.sittings.remove(Sitting.Key(profileID: profile.id, videoID: id))
      }
    }
    var viewings: [ViewingRow] = []
    try await session.scan(ViewingTable.history(of: profile.id), pageRows: 500, spawner: world.spawner) { rows in
      viewings += try rows.filter { try $0.videoID == videoID || $0.bookmark(inOneOf: episodeIDs) != nil }
      return true
    }
    // The newest go last, so a title whose removal a crash has interrupted is still listed.
    while viewings.count > Self.viewingsAtOnce {
      let count = min(Self.viewingsAtOnce, viewings.count - Self.viewingsAtOnce)
      let oldest = try Self.deletions(of: viewings.suffix(count), profile.id)
      _ = try await session.execute(oldest, timestampMicroseconds: timestamp)
      viewings.removeLast(count)
    }
    var deletions = try Self.deletions(of: viewings[...], profile.id)
    // Made-up ids leave no tombstones.
    if writtenAt != nil || shelf[videoID] != nil {
      deletions.append(ViewingTable.deleteBookmark(of: videoID, profileID: profile.id))
      deletions += positions.episodes.deletions(of: videoID, profileID: profile.id)
    }
    try await session.writeTogether(deletions, timestampMicroseconds: timestamp)
    try await positions.epochs.advance(profile.id)
  }

  private static func deletions(of viewings: ArraySlice<ViewingRow>, _ profileID: UUID) throws -> [SimpleStatement] {
    try Dictionary(grouping: viewings) { try $0.videoID }.sorted { $0.key < $1.key }.map { videoID, rows in
      ViewingTable.deleteViewings(of: videoID, profileID: profileID, starts: try rows.map { try $0.atMilliseconds })
    }
  }

  var routes: [Route] {
    [
      Route(
        .get, "/api/v1/history", access: .profile, lookup: .withAccount, priority: .browsing, operation: "history",
        summary: "Lists what a profile has watched in the last two years.", query: [Profile.field, Cursors.field],
        answers: [(200, "The viewings, newest first.")] + Profile.refusals,
        result: .response(APIPage<ListedViewing>.self)
      ) { request in WebResponse(try await self.history(request)) },
      Route(
        .delete, "/api/v1/history/{video_id}", access: .profile, operation: "removeFromHistory",
        summary: "Removes a title from the viewing history and deletes its resume position.", query: [Profile.field],
        answers: [(204, "The title was removed from the history.")] + Profile.refusals
      ) { request in
        let id = try request.parameter("video_id").identifier()
        try await self.removeViewings(of: self.shelf.series(of: id) ?? id, request.profile)
        return WebResponse(204)
      },
    ]
  }
}
