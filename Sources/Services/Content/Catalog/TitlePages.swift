// A title's page for one profile, with the episodes that it may see and its progress in each.

import Base
import Sessions
import Titles
import Viewers
import Web
import World

/// Loop-bound.
struct TitlePages {
  let facts: BrowsingFacts
  let positions: EpisodePositions
  let session: AvailableSession
  let shelf: Shelf

  /// An episode's ID leads to its series' page.
  /// - Throws: 404 if it is not published or not for the profile; 403 if its licence does not admit the viewer.
  func page(_ id: String, for viewer: Viewer, profileID: UUID, language: String?) async throws -> TitlePage {
    var (title, restrictions) = try await facts.visibleTitle(holding: id, to: viewer)
    let decisions = try await facts.decisions(onEpisodesOf: title, restrictions, for: viewer)
    guard decisions[id]?.isVisible != false else { throw Shelf.noTitle }

    var page = TitlePage()
    if !title.episodes.isEmpty {
      let progress = try await facts.or(SeriesProgress()) {
        let bookmark = try await session.read(ViewingTable.bookmark(of: title.id, profileID: profileID))
        return try await positions.progress(in: title, of: profileID, bookmark: bookmark)
      }
      page.playEpisodeID = ViewingOrder(of: title, shelf) { decisions[$0]?.refusal }.start(with: progress)?.id
      page.episodes = title.episodes.compactMap { episode in
        decisions[episode.id].flatMap { listed(episode, $0, progress[episode.id], in: viewer.region) }
      }
    }
    let playedID = title.episodes.isEmpty ? title.id : page.playEpisodeID
    page.isAvailable = playedID.flatMap { shelf[$0] }?.isEncoded == true
    try await facts.or(()) {
      if let playedID { try await describeEncode(of: playedID, on: &page) }
      let found = try await session.execute(Marks.reads(profileID))
      let marks = try Marks(list: found[0], marks: found[1])
      page.isOnMyList = marks.list.contains { $0.videoID == title.id }
      page.thumb = marks.thumbs[title.id]
    }

    let text = title.text(in: language)
    title.title = text.title
    title.synopsis = text.synopsis
    title.artwork["poster"] = title.poster
    title.rating = title.ratings[viewer.region] ?? title.rating
    title.markers.removeAll { $0.episodeID.flatMap { decisions[$0] }?.isVisible == false }
    page.title = title
    return page
  }

  private func listed(
    _ episode: Title.Episode, _ decision: WatchDecision, _ progress: SeriesProgress.Entry, in region: String
  ) -> TitlePage.Episode? {
    guard decision.isVisible else { return nil }
    let slot = shelf[episode.id]
    var listed = TitlePage.Episode(episode: episode, isAvailable: decision.isPlayable)
    listed.episode.durationMilliseconds = episode.durationMilliseconds ?? slot?.durationMilliseconds
    listed.rating = slot?.card.flatMap { $0.title.ratings[region] ?? $0.title.rating }
    if case .scheduled(let start, _) = decision.refusal {
      listed.availableFromMilliseconds = start
      listed.episode.synopsis = nil
    }
    guard decision.isPlayable else { return listed }
    listed.positionMilliseconds = progress.resumeMilliseconds
    listed.isWatched = progress.isWatched
    listed.thumbnail =
      slot?.card?.title.artwork["thumbnail"] ?? "/api/v1/titles/\(episode.id.percentEncoded)/artwork/thumbnail"
    return listed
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
