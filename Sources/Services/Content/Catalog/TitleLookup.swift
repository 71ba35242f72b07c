// Finds what an ID names in the store: a film, a series, or an episode with its series.

import Sessions
import Titles

/// An ID's entry, for editors.
struct CatalogEntry {
  /// As it is stored. An episode without settings of its own has an empty one.
  var stored: Title
  var series: Title?

  var shown: Title { stored.shown(in: series?.id, as: series?.episode(stored.id)) }

  var isDeleted: Bool { stored.deletedAtMilliseconds != nil || series?.deletedAtMilliseconds != nil }
}

/// Loop-bound.
struct TitleLookup {
  let store: CatalogStore
  let index: CatalogIndex

  /// An episode's series, else the title itself; nil if there is none.
  func title(holding id: String) async throws -> Title? {
    try await index.knowEpisodes()
    let store = store.shared
    if let series = try await series(store.shelf.series(of: id), listing: id, in: store) { return series }
    var title = try await store.title(id)
    // An episode may have a publication, and nothing else.
    if title == nil { title = try await store.completing([Title(id: id, title: "")]).first { $0.state != .live } }
    return try await series(title?.seriesID, listing: id, in: store) ?? title
  }

  func entry(_ id: String) async throws -> CatalogEntry? {
    try await index.knowEpisodes()
    var series = try await series(store.shelf.series(of: id), listing: id, in: store)
    // The shelf may be seconds behind.
    if series == nil { series = try await self.series(store.markedSeries(of: [id])[0], listing: id, in: store) }
    let stored = try await store.title(id) ?? series?.episode(id).map { Title($0) }
    return stored.map { CatalogEntry(stored: $0, series: series) }
  }

  private func series(_ seriesID: String?, listing id: String, in store: CatalogStore) async throws -> Title? {
    guard let seriesID, let series = try await store.title(seriesID) else { return nil }
    return series.episode(id) == nil ? nil : series
  }
}
