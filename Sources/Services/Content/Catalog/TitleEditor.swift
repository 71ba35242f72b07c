// Saves an editor's change to one film, series or episode.

import Base
import HTTP
import Titles
import Web
import World

/// Loop-bound.
struct TitleEditor {
  /// Viewers are shown the series' values of these.
  private static let seriesFields = [
    "type", "release_year", "genres", "cast", "directors", "trailer_id", "popularity", "markers", "translations",
  ]

  let lookup: TitleLookup
  let clock: any Clock

  private var store: CatalogStore { lookup.store }

  /// - Throws: 412 if the request's If-Match names another version than the one that is read before the write.
  func put(_ title: Title, _ request: WebRequest) async throws {
    let entry = try await lookup.entry(title.id)
    let old = entry?.shown
    if entry?.isDeleted == true { throw Shelf.deleted }
    guard Precondition(request.head, tag: old.map { "\"\(Title.version($0.json.text))\"" }) == .holds else {
      throw Problem.preconditionFailed
    }
    try Self.refuseIgnoredSettings(of: title, entry)
    try await store.check(title)
    let stored = if let entry { entry.stored } else { try await store.completing([Title(id: title.id, title: "")])[0] }
    let next = TitleEdit(title: title, hasState: request.json.optional("state") != nil)
      .result(replacing: stored, isNew: entry == nil, seriesID: entry?.series?.id, now: clock.wallMilliseconds)
    let shown = next.shown(in: entry?.series?.id)
    let editor = request.bearer?.subject ?? ""
    try await store.put(
      [next], Self.kind(from: old, to: shown), members: old.map(shown.changedMembers) ?? [],
      keepsEpisodes: old?.episodes == next.episodes && old?.type == next.type, by: editor)

    guard let series = entry?.series, var episode = series.episode(title.id) else { return }
    episode.title = title.title
    episode.synopsis = title.synopsis ?? episode.synopsis
    try await store.put([episode], into: series, by: editor)
  }

  private static func kind(from old: Title?, to new: Title) -> TitleChange.Kind {
    if new.state == .withdrawn { return .withdrawn }
    guard let old else { return .added }
    return new.state == .live && old.state != .live ? .published : .edited
  }

  /// A stored value may stay, or be cleared.
  private static func refuseIgnoredSettings(of title: Title, _ entry: CatalogEntry?) throws(Problem) {
    if title.isAnnounced, entry?.stored.isAnnounced != true, entry?.series == nil || title.liveFromMilliseconds == nil {
      throw .badRequest("Only an episode with a release date can be announced.", pointer: "/is_announced")
    }
    if let named = title.seriesID, named != entry?.series?.id {
      throw .badRequest("Add it to the episodes of \(named) first.", pointer: "/episode_of")
    }
    guard let entry, let series = entry.series else { return }
    let changed = Set(title.changedMembers(since: entry.shown)).intersection(title.changedMembers(since: .blank))
    guard let name = seriesFields.first(where: changed.contains) else { return }
    throw .badRequest(
      "An episode has no \(name) of its own. Set that on its series, \(series.id).", pointer: "/\(name)")
  }
}
