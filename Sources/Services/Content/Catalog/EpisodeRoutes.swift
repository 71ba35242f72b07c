// Lists a series' episodes with their states, and adds or releases many in one request.

import Base
import Titles
import Web
import World

/// Loop-bound.
public struct EpisodeRoutes {
  private static let path = "/api/v1/catalog/{video_id}/episodes"

  public static let listEpisodes = Operation<NoContent, APIList<EpisodeRelease>>(
    .get, path, access: .content, name: "listEpisodes",
    summary: "Lists a series' episodes, each with its own state and date.", command: ["title", "episodes"],
    answers: [(200, "The episodes, in order."), (404, "No such series.")])
  public static let putEpisodes = Operation<EpisodeChanges, NoContent>(
    .put, path, access: .content, name: "putEpisodes",
    summary: "Adds or changes episodes with their states and dates. The others stay as they are. Safe to retry.",
    answers: [
      (204, "The episodes were saved."), (404, "No such series."),
      (409, "The series or an episode was deleted, or the catalogue is full."),
      (412, "If-Match does not match the series' current version."), (413, "The series would be larger than 1 MiB."),
    ], maxBodyBytes: 1 << 20)

  let store: CatalogStore
  let edits: CatalogEdits
  let clock: any Clock

  var routes: [Route] {
    [
      Self.listEpisodes.route { request, _ in
        let id = try request.parameter("video_id").identifier()
        return APIList(try await edits.journal.read { try await releases(of: Self.series(store.title(id))) })
      },
      Self.putEpisodes.perform { request, changes in
        try await edits.perform(for: request) { try await Self.put(changes, request, in: $0) }
      },
    ]
  }

  private static func series(_ title: Title?) throws -> Title {
    guard let series = title, series.isSeries else {
      throw Problem(404, "no-title", "No such series", "Use the ID of a title whose type is series.")
    }
    return series
  }

  private func releases(of series: Title) async throws -> [EpisodeRelease] {
    zip(series.episodes, try await store.entries(of: series.episodes).map(\.asEpisode)).map { episode, own in
      let slot = store.shelf[episode.id]
      return EpisodeRelease(
        episode: episode, state: own.state, liveFromMilliseconds: own.liveFromMilliseconds,
        isAnnounced: own.isAnnounced, status: TitleStatus(own, nowMilliseconds: clock.wallMilliseconds),
        hasVideo: slot?.isEncoded == true, isTakenDown: store.shelf.isTakenDownItselfOrWithSeries(episode.id),
        rating: own.rating, licensor: own.licensor, subtitles: slot?.languages?.subtitles)
    }
  }

  private static func put(
    _ changes: EpisodeChanges, _ request: WebRequest, in transaction: CatalogTransaction
  ) async throws {
    let old = try series(await transaction.title(request.parameter("video_id").identifier()))
    try request.head.requireVersion(of: old.shown(in: nil))
    let releases = try changes.releases(in: old)
    var pairs = Array(zip(releases, try await transaction.entries(of: releases.map(\.episode))))
    if changes.skipsWithdrawn {
      pairs.removeAll { $1.deletedAtMilliseconds != nil || $1.asEpisode.state == .withdrawn }
    }
    guard (pairs.map(\.1) + [old]).allSatisfy({ $0.deletedAtMilliseconds == nil }) else { throw Shelf.deleted }
    var series = old
    let named = Set(pairs.map(\.1.id))
    series.episodes = old.episodes.filter { !named.contains($0.id) } + pairs.map(\.0.episode)
    try series.validate(request.json)
    try series.checkNames()

    let listed = Set(old.episodes.map(\.id))
    var entries: [Title] = []
    for (release, stored) in pairs {
      let isNew = try await transaction.publication(of: stored.id).seriesID == nil && !listed.contains(stored.id)
      var own = stored.asEpisode
      if let state = release.state ?? (isNew ? .draft : nil) {
        own.state = state
        own.liveFromMilliseconds = release.liveFromMilliseconds
        own.isAnnounced = release.isAnnounced
      }
      entries.append(
        TitleEdit(title: own).result(
          replacing: stored, isNew: isNew, seriesID: old.id, now: transaction.nowMilliseconds))
    }
    try await transaction.save(series, .edited, members: ["episodes"])
    for entry in entries { try await transaction.save(entry, .edited, members: ["state", "live_from_ms"]) }
  }
}
