// What a profile has watched, as it looks through it and takes titles out.

import Base
import Query
import Titles
import Web

extension PlaybackService {
  private static let pageViewings = 50

  private func history(_ request: WebRequest) async throws -> JSON {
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
    let viewings = try read.decode(rows).map { row in
      let title = shelf.number(of: try row.videoID).flatMap {
        admits($0) ? shelf.slots[$0].card?.title : nil
      }
      let names = JSON.present([
        "title": title.map { .string($0.text(in: profile.language).title) },
        "episode": title?.episode(try row.bookmark.episodeID).map { .string($0.label) },
      ])
      return try Self.position(row, of: profile.id).adding(names.members ?? [])
    }
    return JSON.object(["viewings": .array(viewings)]).adding(cursors.next(rows.pagingState.map { Hex.encode($0) }))
  }

  /// As if it had never been watched.
  private func removeViewings(of videoID: String, _ profile: Profile) async throws {
    let writtenAt = try await bookmark(of: videoID, profile)?.writtenAtMicroseconds
    let timestamp = max(session.nextTimestamp(), writtenAt ?? 0)
    sittings.remove(Sitting.Key(profileID: profile.id, videoID: videoID))
    try await session.scan(ViewingTable.history(of: profile.id), pageRows: 500, spawner: world.spawner) { rows in
      let deletions = try rows.filter { try $0.videoID == videoID }.map { row in
        ViewingTable.deleteViewing(of: videoID, profileID: profile.id, atMilliseconds: try row.atMilliseconds)
      }
      _ = try await session.execute(deletions, timestampMicroseconds: timestamp)
      return true
    }
    // Made-up ids leave no tombstones.
    if writtenAt != nil || shelf[videoID] != nil {
      let deletion = ViewingTable.deleteBookmark(of: videoID, profileID: profile.id)
      _ = try await session.execute([deletion], timestampMicroseconds: timestamp)
    }
    try await epochs.advance(profile.id)
  }

  var historyRoutes: [Route] {
    let viewing = [
      Profile.field, RouteField("video_id", .string), RouteField("position_ms", .integer, format: "int64"),
      RouteField("completed", .boolean), RouteField("at_ms", .integer, format: "int64", "When the viewing started."),
      RouteField("episode_id", .string, isRequired: false),
      RouteField("title", .string, isRequired: false, "Absent if the title is not available to the profile."),
      RouteField("episode", .string, isRequired: false, "Such as S4:E5."),
    ]
    return [
      Route(
        .get, "/api/v1/history", access: .profile, lookup: .withAccount, importance: .browsing, operation: "history",
        summary: "Lists what a profile has watched in the last two years.", query: [Profile.field, Cursors.field],
        answers: [(200, "The viewings, newest first.")] + Profile.refusals,
        result: .json([RouteField("viewings", .array(of: .object(viewing))), Cursors.nextField])
      ) { request in WebResponse(json: try await self.history(request)) },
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
