// The export's pages. They go by the stored rows, since the shelf may be seconds behind.

import Base
import Sessions
import Titles
import Web

/// Loop-bound.
struct TitleExport {
  private struct Listing {
    let seriesID: String
    let episode: Title.Episode
  }

  let store: CatalogStore

  /// It leaves out deleted titles and episodes, which an import elsewhere would bring back.
  func page(after last: String?) async throws -> (titles: [JSON], next: String?) {
    let page = try await store.page(after: last)
    let titles = page.titles.filter { $0.deletedAtMilliseconds == nil }
    let listings = try await listings(of: titles)
    let deleted = try await deleted(among: titles.flatMap { $0.episodes.map(\.id) } + listings.values.map(\.seriesID))
    let rows = titles.compactMap { stored -> JSON? in
      guard let listing = listings[stored.id] else {
        var title = stored.shown(in: nil)
        title.episodes.removeAll { deleted.contains($0.id) }
        return title.exportedJSON
      }
      guard !deleted.contains(listing.seriesID) else { return nil }
      let row = stored.shown(in: listing.seriesID, as: listing.episode).exportedJSON
      return row.adding([JSON.Member(ListedTexts.field, .string(ListedTexts.digest(of: row)))])
    }
    return (rows, page.next)
  }

  private func deleted(among ids: [String]) async throws -> Set<String> {
    let titles = try await store.completing(Set(ids).subtracting([""]).sorted().map { Title(id: $0, title: "") })
    return Set(titles.filter { $0.deletedAtMilliseconds != nil }.map(\.id))
  }

  /// By ID, for those that a series lists. Where the shelf knows an episode's numbers, one row of the list is enough.
  private func listings(of titles: [Title]) async throws -> [String: Listing] {
    let expected = titles.compactMap { title -> Listing? in
      guard let seriesID = store.shelf.series(of: title.id) else { return nil }
      return store.shelf[seriesID]?.card?.title.episode(title.id).map { Listing(seriesID: seriesID, episode: $0) }
    }
    var found: [String: Listing] = [:]
    let stored = try await store.session.read(
      expected.map { TitleTable.episode(numberedAs: $0.episode, of: $0.seriesID) })
    for case (let listing, let episode?) in zip(expected, stored) where episode.id == listing.episode.id {
      found[episode.id] = Listing(seriesID: listing.seriesID, episode: episode)
    }
    var lists: [String: [Title.Episode]] = [:]
    for title in titles {
      for case let seriesID? in [title.seriesID, store.shelf.series(of: title.id)] where found[title.id] == nil {
        if lists[seriesID] == nil { lists[seriesID] = try await store.title(seriesID)?.episodes ?? [] }
        found[title.id] = lists[seriesID]?.first { $0.id == title.id }.map { Listing(seriesID: seriesID, episode: $0) }
      }
    }
    return found
  }
}
