// Which title a report is about, and how long that is.

import Base
import Sessions
import Titles
import World

/// What positions are counted in: a title, or an episode of one.
struct PlayedTitle: Hashable, Sendable {
  var videoID: String
  var episodeID: String?
}

/// What the store has said of a `PlayedTitle`.
struct TitleLength {
  /// With an episode that was named alone in its series.
  var title: PlayedTitle
  var milliseconds: Int64
  var until: Instant
}

/// Loop-bound.
final class TitleLengths {
  /// Players round, and a manifest is a little longer than its pictures.
  private static let maxBeyondEndMilliseconds: Int64 = 1000

  private let session: AvailableSession
  private let shelf: Shelf
  private let titles: any TitleSource
  private let clock: any Clock
  /// The titles that positions were reported in lately, by what the reports call them.
  private var lengths = BoundedCache<PlayedTitle, TitleLength>(capacity: 65_536)

  init(session: AvailableSession, shelf: Shelf, titles: any TitleSource, clock: any Clock) {
    self.session = session
    self.shelf = shelf
    self.titles = titles
    self.clock = clock
  }

  /// Refuses a position that no title has. What this node remembers of a title may admit a position, never refuse it:
  /// the title may have been published anew.
  func check(_ report: PositionReport) async throws -> TitleLength {
    let named = PlayedTitle(videoID: report.videoID, episodeID: report.episodeID)
    let position = report.positionMilliseconds - Self.maxBeyondEndMilliseconds
    if let known = lengths.get(named), position <= known.milliseconds, clock.now < known.until,
      !hasMoved(known.title)
    {
      return known
    }
    let length = try await length(of: named)
    lengths.set(named, length)
    guard position <= length.milliseconds else {
      throw PlaybackFailure.beyondEnd(durationMilliseconds: length.milliseconds)
    }
    return length
  }

  private func hasMoved(_ played: PlayedTitle) -> Bool {
    shelf.series(of: played.episodeID ?? played.videoID).map { $0 != played.videoID } ?? false
  }

  /// A player goes on naming the series that its episode began in.
  private func title(holding named: PlayedTitle) async throws -> Title? {
    let title = try await titles.title(holding: named.videoID)
    guard let id = named.episodeID, title?.isSeries == true, title?.episode(id) == nil,
      let holder = try await titles.title(holding: id), holder.episode(id) != nil
    else { return title }
    return holder
  }

  private func length(of named: PlayedTitle) async throws -> TitleLength {
    let title = try await title(holding: named)
    let episode = try title?.episode(named: named.videoID, named.episodeID)
    if episode == nil, title?.episodes.isEmpty == false { throw PlaybackFailure.noEpisode }
    let encode = try await session.sharing(maxAge: .zero).read(
      EncodeTable.read(.length, of: episode?.id ?? named.videoID))
    let isKnown = title?.hasBeenLive(atMilliseconds: clock.wallMilliseconds)
    guard isKnown ?? (encode != nil) else { throw WatchRefusal.unpublished }
    if let episode, let own = try await titles.entry(episode.id)?.asEpisode,
      !own.hasBeenLive(atMilliseconds: clock.wallMilliseconds)
    {
      throw WatchRefusal.unpublished
    }
    let told = episode == nil ? title?.durationMilliseconds : episode?.durationMilliseconds
    return TitleLength(
      title: PlayedTitle(videoID: title?.id ?? named.videoID, episodeID: episode?.id ?? named.episodeID),
      milliseconds: try encode?.durationMilliseconds ?? told ?? .max, until: clock.now + .seconds(600))
  }
}
