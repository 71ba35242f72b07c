// A title's page for one profile, with the episodes that it may see and its progress in each.

import Base
import Branding
import Sessions
import Titles
import Viewers
import Web
import World

struct TitlePageRequest {
  /// An episode's ID leads to its series' page.
  var id: String
  var viewer: Viewer
  var profileID: UUID
  var language: String?
  var translator: Translator
  var season: SeasonChoice
  /// Nil for all.
  var fields: [String]?

  func wants(anyOf names: String...) -> Bool { fields?.contains(where: names.contains) ?? true }
}

/// Loop-bound.
struct TitlePages {
  let facts: BrowsingFacts
  let positions: EpisodePositions
  let marks: MarkLookup
  let session: AvailableSession
  let shelf: Shelf

  /// It reads nothing for fields that are not wanted.
  /// - Throws: 404 if it is not published or not for the profile; 403 if its licence does not admit the viewer.
  func page(for request: TitlePageRequest) async throws -> TitlePage {
    let viewer = request.viewer
    let wantsEncode = request.wants(anyOf: "is_available", "audio_languages", "subtitle_languages")
    let wantsEpisodes =
      wantsEncode || request.wants(anyOf: "episodes", "seasons", "season_number", "play_episode_id", "markers")
    let (title, restrictions) =
      wantsEpisodes && request.season == .all
      ? try await facts.visibleTitle(holding: request.id, to: viewer)
      : try await facts.visibleOutline(holding: request.id, to: viewer)

    var page = TitlePage(title: title)
    if title.episodes.isEmpty {
      if case .number = request.season { throw SeasonChoice.noSeason }
    } else if wantsEpisodes || request.season != .all || title.episode(request.id) != nil {
      let listing = EpisodeListing(
        facts: facts, positions: positions, session: session, shelf: shelf, restrictions: restrictions, viewer: viewer,
        profileID: request.profileID, language: request.language)
      try await listing.fill(&page, with: request.season, namedID: request.id)
    }
    let playedID = title.episodes.isEmpty ? title.id : page.playEpisodeID
    page.isAvailable = playedID.flatMap { shelf[$0] }?.isEncoded == true
    try await facts.or(()) {
      if wantsEncode, let playedID { try await describeEncode(of: playedID, on: &page) }
      guard request.wants(anyOf: "is_on_my_list", "thumb") else { return }
      let found = try await marks.find(title.id, of: request.profileID)
      page.isOnMyList = !found.listings.isEmpty
      page.thumb = found.mark.thumb
    }

    page.title = page.title.translated(into: request.language)
    page.title.artwork["poster"] = shelf.posterURL(of: title, in: request.language)
    let images = shelf.images(of: title.id, in: request.language)
    for kind in ArtworkKind.allCases where page.title.artwork[kind.rawValue] == nil && images.source(of: kind) ?? 0 != 0
    {
      page.title.artwork[kind.rawValue] = images.url(of: kind)
    }
    page.title.durationMilliseconds = title.durationMilliseconds ?? shelf[title.id]?.durationMilliseconds
    page.localGenres = title.genres.map(request.translator.genre)
    page.title.rating = title.ratings[viewer.region] ?? title.rating
    return page
  }

  private func describeEncode(of id: String, on page: inout TitlePage) async throws {
    func languages(_ tracks: [JSON]?) -> Set<String>? {
      tracks.map { Set($0.compactMap { $0["language"]?.string }).subtracting(["und"]) }
    }
    let encode = try await session.read(EncodeTable.read(.languages, of: id))
    page.isAvailable = encode != nil
    page.audioLanguages = languages(try encode?.audioTracks)
    page.subtitleLanguages = languages(try encode?.subtitleTracks)
  }
}
