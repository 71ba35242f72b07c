// Applies an editor's or an import's change to one film, series or episode.

import Base
import HTTP
import Titles
import Web
import World

/// Loop-bound.
struct TitleEditor {
  let transaction: CatalogTransaction

  /// - Throws: a `Problem` if the change is refused, and then the transaction is as it was.
  func apply(_ request: TitleRequest) async throws {
    let entry = try await entry(for: request)
    if entry?.isDeleted == true { throw Shelf.deleted }
    let seriesID = entry?.series?.id ?? request.importedSeriesID
    let old = request.isExportedEpisode ? entry?.stored.shown(in: seriesID) : entry?.shown
    if let head = request.head, Precondition(head, tag: old.map { "\"\(Title.version($0.json.text))\"" }) != .holds {
      throw Problem.preconditionFailed
    }
    var title = try request.result(changing: old)
    if !request.isImport, let named = title.seriesID, named != seriesID {
      throw Problem.badRequest("Add it to the episodes of \(named) first.", pointer: "/episode_of")
    }
    try title.checkNames()
    try title.refuseIgnoredSettings(since: old, seriesID: seriesID)
    if request.isImport, title.isSeries, let old {
      title.episodes += try await deletedEpisodes(of: old, missingFrom: title)
      title.episodes.sort { ($0.season, $0.number) < ($1.season, $1.number) }
    }

    let next = try await stored(title, for: request, replacing: entry, seriesID: seriesID)
    let shown = next.shown(in: seriesID)
    let own = try await transaction.check(next)
    if let series = entry?.series, let old, let listing = Self.listing(title, was: old, in: series, for: request) {
      try await transaction.save(listing, .edited, members: ["episodes"])
    }
    if request.isImport {
      transaction.put(own, .imported)
    } else {
      transaction.put(own, Self.kind(from: old, to: shown), members: old.map(shown.changedMembers) ?? [])
    }
  }

  /// An exported episode that keeps its name and synopsis needs no read of its series' list, which may be long.
  private func entry(for request: TitleRequest) async throws -> CatalogEntry? {
    guard request.isExportedEpisode, let named = request.importedSeriesID else {
      return try await transaction.entry(request.id)
    }
    let own = try await transaction.title(request.id)
    let keepsTexts = own.map {
      request.json["title"]?.string == $0.title && request.json["synopsis"]?.string == $0.synopsis
    }
    let known = try await transaction.publication(of: request.id).seriesID ?? transaction.shelf.series(of: request.id)
    let isSeriesDeleted = try await transaction.publication(of: named).deletedAtMilliseconds != nil
    guard keepsTexts != false, (known ?? named) == named, !isSeriesDeleted else {
      return try await transaction.entry(request.id)
    }
    return own.map { CatalogEntry(stored: $0) }
  }

  private func stored(
    _ title: Title, for request: TitleRequest, replacing entry: CatalogEntry?, seriesID: String?
  ) async throws -> Title {
    let stored = if let entry { entry.stored } else { try await transaction.publication(of: title.id) }
    let now = transaction.nowMilliseconds
    let edit = TitleEdit(title: title, hasState: request.hasState, isMerged: entry != nil && !request.replaces)
    var next = edit.result(replacing: stored, isNew: entry == nil, seriesID: seriesID, now: now)
    // An episode that no series lists stays one until an edit gives it a state.
    if !request.replaces, !request.hasState { next.seriesID = next.seriesID ?? stored.seriesID }
    // All that are imported on one day share a date, so that the order of a file does not decide New Releases.
    if request.isImport, entry == nil, stored.publishedAtMilliseconds == nil {
      next.publishedAtMilliseconds? -= now % CivilTime.millisecondsPerDay
    }
    return next
  }

  /// The series with the episode's new name and synopsis; nil if they stay.
  private static func listing(_ title: Title, was old: Title, in series: Title, for request: TitleRequest) -> Title? {
    guard let index = series.episodes.firstIndex(where: { $0.id == title.id }) else { return nil }
    var episode = series.episodes[index]
    if title.title != old.title { episode.title = title.title }
    if request.json["synopsis"] != nil, title.synopsis != old.synopsis || !request.isExportedEpisode {
      episode.synopsis = title.synopsis
    }
    guard episode != series.episodes[index] else { return nil }
    var changed = series
    changed.episodes[index] = episode
    return changed
  }

  /// An export leaves them out, but their deletion can still be undone.
  private func deletedEpisodes(of old: Title, missingFrom series: Title) async throws -> [Title.Episode] {
    let ids = Set(series.episodes.map(\.id))
    let labels = Set(series.episodes.map(\.label))
    let missing = old.episodes.filter { !ids.contains($0.id) && !labels.contains($0.label) }
    return zip(missing, try await transaction.entries(of: missing)).filter { $1.deletedAtMilliseconds != nil }.map(\.0)
  }

  private static func kind(from old: Title?, to new: Title) -> TitleChange.Kind {
    if new.state == .withdrawn { return .withdrawn }
    guard let old else { return .added }
    return new.state == .live && old.state != .live ? .published : .edited
  }
}
