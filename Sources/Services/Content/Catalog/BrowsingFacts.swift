// Gathers the facts for a `WatchDecision` about a title's page and its images. A title's own come from the store, so an
// edit shows at once. A series has too many episodes for that, and theirs come from the shelf.

import Sessions
import Titles
import Web
import World

/// Loop-bound.
struct BrowsingFacts {
  let lookup: TitleLookup
  let clock: any Clock

  private var store: CatalogStore { lookup.store }
  private var shelf: Shelf { store.shelf }

  /// - Parameter known: the result while no replica is up.
  func or<Value>(_ known: @autoclosure () -> Value, _ read: () async throws -> Value) async throws -> Value {
    do { return try await read() } catch let failure as QueryFailure where failure.saysReplicasAreDown && shelf.isWhole
    {
      return known()
    }
  }

  /// While no replica is up, it comes from the shelf and has no synopsis.
  func visibleTitle(holding id: String, to viewer: Viewer?) async throws -> (Title, Restrictions) {
    let known = shelf[shelf.series(of: id) ?? id]?.card
    guard let title = try await or(known?.title, { try await lookup.title(holding: id) }) else { throw Shelf.noTitle }
    return try await admit(viewer, to: title)
  }

  /// The same without reading a series' episodes, if the shelf has them. There they have no synopses.
  func visibleOutline(holding id: String, to viewer: Viewer) async throws -> (Title, Restrictions) {
    guard shelf.isWhole, let card = shelf[shelf.series(of: id) ?? id]?.card, !card.title.episodes.isEmpty,
      id == card.title.id || card.title.episode(id) != nil,
      let stored = try await or(nil, { try await store.shared.rows([card.title.id]).first }), stored.exists,
      stored.title.isSeries
    else { return try await visibleTitle(holding: id, to: viewer) }
    var title = stored.title
    title.episodes = card.title.episodes
    return try await admit(viewer, to: title)
  }

  private func admit(_ viewer: Viewer?, to title: Title) async throws -> (Title, Restrictions) {
    let rights = try await or(shelf[title.id]?.rights) { try await store.rights([title.id])[0] }
    let restrictions = Restrictions(title, rights: rights)
    if let refusal = WatchDecision(restrictions, for: viewer, at: clock.wallMilliseconds).refusal {
      throw viewer == nil ? Shelf.noTitle : refusal.browsingProblem
    }
    return (title, restrictions)
  }

  /// By episode ID. Episodes that the shelf does not know yet are read from the store.
  func decisions(onEpisodesOf series: Title, _ restrictions: Restrictions, for viewer: Viewer?) async throws
    -> [String: WatchDecision]
  {
    let seasons = Set(series.episodes.map(\.season))
    let listed = shelf.isWhole ? shelf[series.id]?.card?.title.episodes ?? [] : []
    let known = Set(listed.lazy.filter { seasons.contains($0.season) }.map(\.id))
    let entries = try await store.entries(of: series.episodes.filter { !known.contains($0.id) && !$0.id.isEmpty })
    var fresh: [String: Restrictions] = [:]
    for (entry, rights) in zip(entries, try await store.rights(entries.map(\.id))) {
      fresh[entry.id] = Restrictions(entry, rights: rights)
    }
    var decisions = [String: WatchDecision](minimumCapacity: series.episodes.count)
    for episode in series.episodes {
      decisions[episode.id] = decision(onEpisode: episode.id, own: fresh[episode.id], within: restrictions, for: viewer)
    }
    return decisions
  }

  /// - Parameter own: the episode's restrictions; nil for those on the shelf.
  func decision(onEpisode id: String, own: Restrictions? = nil, within series: Restrictions, for viewer: Viewer?)
    -> WatchDecision
  {
    let slot = shelf[id]
    return WatchDecision(
      series, .episode(own ?? slot?.restrictions ?? Restrictions()), hasVideo: slot?.isEncoded == true, for: viewer,
      at: clock.wallMilliseconds)
  }

  /// Images need no token, so they are served once anybody may watch what they show.
  /// - Returns: the title, or an episode's series.
  func pictured(_ id: String) async throws -> Title {
    // A page shows many episodes' images, and each must not read the whole series.
    if shelf.isWhole, let series = shelf.series(of: id).flatMap({ shelf[$0]?.card }), series.title.episode(id) != nil {
      guard shelf.decision(on: id, for: nil).isReleased else { throw Shelf.noTitle }
      return series.title
    }
    var (title, restrictions) = try await visibleTitle(holding: id, to: nil)
    title.episodes.removeAll { $0.id != id }
    guard try await decisions(onEpisodesOf: title, restrictions, for: nil)[id]?.isReleased != false else {
      throw Shelf.noTitle
    }
    return title
  }
}
