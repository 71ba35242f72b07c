// Where one viewer begins a title and goes on in it: the same for Play, autoplay, the title's page and the home page.

/// Where a title goes on.
public struct Resumption: Equatable, Sendable {
  /// A series' alone.
  public var episode: Title.Episode?
  public var positionMilliseconds: Int64
  /// How much of the film or the episode is seen: 0 to 1, and 0 where its length is not known.
  public var progress: Double
}

public struct AnnouncedEpisode: Equatable, Sendable {
  public var episode: Title.Episode
  /// Since 1970.
  public let fromMilliseconds: Int64
}

public struct ViewingOrder {
  private let title: Title
  private let shelf: Shelf
  private let refusal: (_ episodeID: String) -> WatchRefusal?

  public init(of title: Title, _ shelf: Shelf, refusal: @escaping (_ episodeID: String) -> WatchRefusal?) {
    self.title = title
    self.shelf = shelf
    self.refusal = refusal
  }

  /// By what the shelf knows.
  public init(of title: Title, _ shelf: Shelf, for viewer: Viewer?) {
    self.init(of: title, shelf) { shelf.decision(on: $0, for: viewer).refusal }
  }

  public var first: Title.Episode? { title.episodesFromStart.first { refusal($0.id) == nil } }

  /// The episode that Play starts; nil if the viewer may play none.
  public func start(with progress: SeriesProgress) -> Title.Episode? {
    guard let bookmark = progress.bookmark, let last = title.episode(bookmark.episodeID) else { return first }
    return resumption(after: bookmark, regular: last.isSpecial ? progress.latestRegular(in: title) : nil)?.episode
      ?? episodes(after: last).first { refusal($0.id) == nil } ?? first
  }

  /// - Parameter regular: the latest viewing of a regular episode, if the bookmark is in a special.
  /// - Returns: nil if nothing is left that the viewer may watch now.
  public func resumption(after bookmark: Bookmark, regular: Bookmark?) -> Resumption? {
    let episode = title.episode(bookmark.episodeID)
    let progress = title.progress(at: bookmark, shelf)
    // The episode may have left the series.
    if episode == nil, !title.episodes.isEmpty { return progress == nil ? nil : first.map(Self.beginning) }
    if let progress {
      guard let obstacle = episode.flatMap({ refusal($0.id) }) else {
        return Resumption(episode: episode, positionMilliseconds: bookmark.positionMilliseconds, progress: progress)
      }
      if obstacle.isTemporary { return nil }
    }
    return episode.flatMap { resumption(afterFinishing: $0, regular: regular) }
  }

  /// A special leads back to where the profile left the seasons. If that is nowhere, it leads to the next special, and
  /// the last one leads to the first episode of a profile that has not begun the seasons.
  /// - Parameter regular: the profile's latest viewing of a regular episode.
  public func resumption(afterFinishing episode: Title.Episode, regular: Bookmark?) -> Resumption? {
    var candidates = episodes(after: episode)
    if episode.isSpecial {
      if let regular, let resumed = resumption(after: regular, regular: nil) { return resumed }
      if regular == nil { candidates = title.episodes[candidates.startIndex...] }
    }
    for next in candidates {
      guard let obstacle = refusal(next.id) else { return Self.beginning(of: next) }
      // An episode that is still to come is waited for, so that nobody misses it.
      if obstacle.isTemporary { return nil }
    }
    return nil
  }

  /// The episode that a viewer waits for after this one, if its date is announced.
  public func announced(after episode: Title.Episode) -> AnnouncedEpisode? {
    for next in episodes(after: episode) {
      let obstacle = refusal(next.id)
      if case .scheduled(let start, isAnnounced: true) = obstacle {
        return AnnouncedEpisode(episode: next, fromMilliseconds: start)
      }
      if obstacle?.isTemporary != false { break }
    }
    return nil
  }

  /// The specials after a special, or the regular episodes after a regular one.
  private func episodes(after episode: Title.Episode) -> ArraySlice<Title.Episode> {
    let later = title.episodes.drop { $0.id != episode.id }.dropFirst()
    return episode.isSpecial ? later.prefix(while: \.isSpecial) : later
  }

  private static func beginning(of episode: Title.Episode) -> Resumption {
    Resumption(episode: episode, positionMilliseconds: 0, progress: 0)
  }
}
