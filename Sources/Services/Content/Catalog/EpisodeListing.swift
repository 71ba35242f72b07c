// The episodes on a series' page: all of them, or one season.
//
// For one season, only its episodes and the profile's positions in them are read. The shelf has the other seasons,
// which are needed only for their numbers and for the episode that Play starts.

import Base
import Sessions
import Titles
import Web

enum SeasonChoice: Equatable {
  case all
  case number(Int64)
  /// That of the episode that the request names, or else of the one that Play would start.
  case current

  static let noSeason = Problem(
    404, "no-season", "No such season",
    "The title has no such season, or this profile may not see it. Ask for season=current, which lists the seasons.")

  init(_ value: RequestValue?) throws(Problem) {
    guard let value else {
      self = .all
      return
    }
    let text = try value.text()
    if text == "current" {
      self = .current
    } else if let number = Int32(text), number >= 0 {
      self = .number(Int64(number))
    } else {
      throw value.refused("Expected a season's number, or current.")
    }
  }
}

/// Loop-bound.
struct EpisodeListing {
  let facts: BrowsingFacts
  let positions: EpisodePositions
  let session: AvailableSession
  let shelf: Shelf
  let restrictions: Restrictions
  let viewer: Viewer
  let profileID: UUID
  let language: String?

  /// Fills in the episodes of the page's title.
  /// - Parameter namedID: the series or the episode that the request names.
  /// - Throws: 404 if the viewer may not see that episode, or the chosen season.
  func fill(_ page: inout TitlePage, with choice: SeasonChoice, namedID: String) async throws {
    let series = page.title
    let bookmark = try await facts.or(nil) {
      try await session.read(ViewingTable.bookmark(of: series.id, profileID: profileID))
    }
    switch choice {
    case .all:
      try await fill(&page, season: nil, bookmark: bookmark, namedID: namedID)
    case .number(let season):
      try await fill(&page, season: season, bookmark: bookmark, namedID: namedID)
      guard !page.episodes.isEmpty else { throw SeasonChoice.noSeason }
    case .current:
      let named = series.episode(namedID)
      var progress = SeriesProgress()
      progress.bookmark = try bookmark?.bookmark
      let likely = named ?? ViewingOrder(of: series, shelf) { decision(on: $0).refusal }.start(with: progress)
      let season = likely?.season ?? seasons(of: series, decision: decision).first ?? 0
      try await fill(&page, season: season, bookmark: bookmark, namedID: namedID)
      // The bookmark alone does not say where a series continues after a special.
      if named == nil, let next = page.title.episode(page.playEpisodeID), next.season != season {
        page = TitlePage(title: series)
        try await fill(&page, season: next.season, bookmark: bookmark, namedID: namedID)
      }
      if page.episodes.isEmpty { page.season = nil }
    }
  }

  /// - Parameter season: nil for all.
  private func fill(_ page: inout TitlePage, season: Int64?, bookmark: ViewingRow?, namedID: String) async throws {
    var series = page.title
    var shown = series
    if let season {
      let place = series.episodes.prefix { $0.season <= season }.drop { $0.season < season }.indices
      shown.episodes = try await facts.or(Array(series.episodes[place])) {
        try await session.sharing(maxAge: .zero).read(TitleTable.episodes(of: series.id, season: season))
      }
      series.episodes.replaceSubrange(place, with: shown.episodes)
    }
    let decisions = try await facts.decisions(onEpisodesOf: shown, restrictions, for: viewer)
    let decide = { (id: String) in decisions[id] ?? decision(on: id) }
    guard series.episode(namedID) == nil || decide(namedID).isVisible else { throw Shelf.noTitle }
    let progress = try await facts.or(SeriesProgress()) {
      try await positions.progress(
        in: series, of: profileID, bookmark: bookmark, only: season == nil ? nil : shown.episodes.map(\.id))
    }
    page.playEpisodeID = ViewingOrder(of: series, shelf) { decide($0).refusal }.start(with: progress)?.id
    page.episodes = try await translated(shown.episodes).compactMap { listed($0, decide($0.id), progress[$0.id]) }
    page.title = series
    page.title.markers.removeAll { marker in
      marker.episodeID.map { id in decisions[id].map { !$0.isVisible } ?? (season != nil) } ?? false
    }
    guard let season else { return }
    page.season = season
    page.seasons = seasons(of: series, decision: decide)
  }

  /// The shelf has the translated names, and the store the synopses.
  private func translated(_ episodes: [Title.Episode]) async throws -> [Title.Episode] {
    let wanted = episodes.filter { shelf[$0.id]?.card?.title.translations[language: language] != nil }
    guard !wanted.isEmpty else { return episodes }
    let entries = try await facts.or([]) {
      try await facts.lookup.store.shared.completing(wanted.map { Title($0) })
    }
    let synopses = Dictionary(entries.map { ($0.id, $0.translations[language: language]?.synopsis) }) { $1 }
    return episodes.map { episode in
      var translated = shelf.translated(episode, into: language)
      if case let synopsis?? = synopses[episode.id] { translated.synopsis = synopsis }
      return translated
    }
  }

  private func decision(on episodeID: String) -> WatchDecision {
    facts.decision(onEpisode: episodeID, within: restrictions, for: viewer)
  }

  /// Those with an episode that the viewer may see. The specials come last.
  private func seasons(of series: Title, decision: (String) -> WatchDecision) -> [Int64] {
    var seasons: [Int64] = []
    for episode in series.episodes where episode.season != seasons.last && decision(episode.id).isVisible {
      seasons.append(episode.season)
    }
    return seasons.filter { $0 != 0 } + seasons.filter { $0 == 0 }
  }

  private func listed(_ episode: Title.Episode, _ decision: WatchDecision, _ progress: SeriesProgress.Entry)
    -> TitlePage.Episode?
  {
    guard decision.isVisible else { return nil }
    let slot = shelf[episode.id]
    var listed = TitlePage.Episode(episode: episode, isAvailable: decision.isPlayable)
    listed.episode.durationMilliseconds = episode.durationMilliseconds ?? slot?.durationMilliseconds
    listed.rating = slot?.card.flatMap { $0.title.ratings[viewer.region] ?? $0.title.rating }
    if case .scheduled(let start, _) = decision.refusal {
      listed.availableFromMilliseconds = start
      listed.episode.synopsis = nil
    }
    guard decision.isPlayable else { return listed }
    listed.positionMilliseconds = progress.resumeMilliseconds
    listed.isWatched = progress.isWatched
    if !progress.isWatched, progress.resumeMilliseconds == 0, shelf.isNew(episode: episode.id) { listed.isNew = true }
    listed.thumbnail =
      slot?.card?.title.text(in: language).artwork["thumbnail"]
      ?? shelf.images(of: episode.id, in: language).url(of: .thumbnail)
    return listed
  }
}
