// Lists a series' episodes with their states, and adds or releases many in one request.

import Base
import Titles
import Web
import World

/// Loop-bound.
struct EpisodeRoutes {
  private static let path = "/api/v1/catalog/{video_id}/episodes"

  let store: CatalogStore
  let clock: any Clock

  var routes: [Route] {
    let refusals = [(404, "No such series."), (503, "Too few nodes are up.")]
    return [
      Route(
        .get, Self.path, access: .content, operation: "listEpisodes",
        summary: "Lists a series' episodes, each with its own state and date.",
        answers: [(200, "The episodes, in order.")] + refusals, result: .response(APIList<EpisodeRelease>.self)
      ) { WebResponse(APIList(try await releases(of: series($0)))) },
      Route(
        .put, Self.path, access: .content, maxBodyBytes: 1 << 20, operation: "putEpisodes",
        summary: "Adds or changes episodes with their states and dates. The others stay as they are. Safe to retry.",
        body: .request(EpisodeChanges.self),
        answers: [
          (204, "The episodes were saved."), (400, "The request is malformed."),
          (409, "The series or an episode was deleted, or an upgrade is unfinished."),
        ] + refusals
      ) { request in
        try await put(EpisodeChanges(request: request.json).releases, request)
        return WebResponse(204)
      },
    ]
  }

  private func series(_ request: WebRequest) async throws -> Title {
    guard let series = try await store.title(request.parameter("video_id").identifier()), series.isSeries else {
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
        hasVideo: slot?.isEncoded == true, isTakenDown: slot?.rights?.takeDown != nil, rating: own.rating,
        licensor: own.licensor)
    }
  }

  /// The states are written before the list, so that no episode is shown without its own.
  private func put(_ releases: [EpisodeRelease], _ request: WebRequest) async throws {
    let old = try await series(request)
    let stored = try await store.entries(of: releases.map(\.episode))
    guard (stored + [old]).allSatisfy({ $0.deletedAtMilliseconds == nil }) else { throw Shelf.deleted }
    var series = old
    let named = Set(releases.map(\.episode.id))
    series.episodes = old.episodes.filter { !named.contains($0.id) } + releases.map(\.episode)
    guard series.episodes.count <= Title.maxEpisodes else {
      throw request.json["episodes"].refused("A series can have at most \(Title.maxEpisodes) episodes.")
    }
    try series.validate(request.json)
    try await store.check(series)

    let listed = Set(old.episodes.map(\.id))
    let marks = try await store.markedSeries(of: stored.map(\.id))
    var entries: [Title] = []
    for (release, (stored, mark)) in zip(releases, zip(stored, marks)) {
      let isNew = !listed.contains(stored.id) && mark == nil
      var own = stored.asEpisode
      if let state = release.state ?? (isNew ? .draft : nil) {
        own.state = state
        own.liveFromMilliseconds = release.liveFromMilliseconds
        own.isAnnounced = release.isAnnounced
      }
      try await store.check(own)
      let next = TitleEdit(title: own).result(
        replacing: stored, isNew: isNew, seriesID: old.id, now: clock.wallMilliseconds)
      if next != stored { entries.append(next) }
    }
    let editor = request.bearer?.subject ?? ""
    try await store.put(entries, .edited, members: ["state", "live_from_ms"], by: editor)
    try await store.put(releases.map(\.episode), into: old, by: editor)
  }
}
