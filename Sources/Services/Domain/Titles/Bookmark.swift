// Where a profile left a title, and where it goes on from there: the same for a player and for the home page.

public struct Bookmark: Hashable, Sendable {
  public var episodeID: String?
  public var positionMilliseconds: Int64
  /// As the player said.
  public var isCompleted: Bool

  public init(episodeID: String?, positionMilliseconds: Int64, isCompleted: Bool) {
    self.episodeID = episodeID
    self.positionMilliseconds = positionMilliseconds
    self.isCompleted = isCompleted
  }
}

/// Where a title goes on.
public struct Resumption: Equatable, Sendable {
  /// A series' alone.
  public var episode: Title.Episode?
  public var positionMilliseconds: Int64
  /// How much of the film or the episode is seen: 0 to 1, and 0 where its length is not known.
  public var progress: Double
}

extension Shelf.Slot {
  /// Withdrawn or taken down.
  public var isRemoved: Bool { card?.title.state == .withdrawn || rights?.takeDown != nil }
}

extension Title {
  /// Who has seen so much has seen it all, where no marker says when the credits begin.
  public static let finishedProgress = 0.97

  /// - Parameter regular: the latest viewing of a regular episode, if the bookmark is in a special.
  /// - Returns: nil where it is watched to its end, a series to the end of its last published episode.
  public func resumption(after bookmark: Bookmark, regular: Bookmark?, _ shelf: Shelf) -> Resumption? {
    if bookmark.isCompleted, episodes.isEmpty { return nil }
    let episode = episode(bookmark.episodeID)
    let position = bookmark.positionMilliseconds
    let duration =
      shelf[episode?.id ?? id]?.durationMilliseconds ?? episode?.durationMilliseconds ?? durationMilliseconds
    let progress = duration.map { min(1, Double(position) / Double(max(1, $0))) } ?? 0
    // Opening credits end nothing.
    let credits = markers(of: episode?.id).filter { $0.kind == "credits" && $0.fromMilliseconds > (duration ?? 0) / 2 }
    let isAtEnd = credits.map(\.fromMilliseconds).max().map { position >= $0 } ?? (progress >= Self.finishedProgress)
    guard bookmark.isCompleted || isAtEnd else {
      return Resumption(episode: episode, positionMilliseconds: position, progress: progress)
    }
    return episode.flatMap { resumption(afterFinishing: $0, regular: regular, shelf) }
  }

  /// A special leads back to where the profile left the seasons. If that is nowhere, it leads to the next special, and
  /// the last one leads to the first episode of a profile that has not begun the seasons.
  /// - Parameter regular: the profile's latest viewing of a regular episode.
  public func resumption(afterFinishing episode: Episode, regular: Bookmark?, _ shelf: Shelf) -> Resumption? {
    var next = self.episode(after: episode)
    if episode.isSpecial {
      if let regular, let resumed = resumption(after: regular, regular: nil, shelf) { return resumed }
      if next == nil, regular == nil, firstEpisode?.isSpecial == false { next = firstEpisode }
    }
    // A removed episode is passed over. One that has no video yet is waited for, so that nobody misses it.
    if let removed = next, shelf[removed.id]?.isRemoved == true {
      next = episodes.drop { $0.id != removed.id }.first {
        $0.isSpecial == removed.isSpecial && shelf[$0.id]?.isRemoved != true
      }
    }
    guard let next, shelf[next.id]?.isEncoded == true || !shelf.isWhole else { return nil }
    return Resumption(episode: next, positionMilliseconds: 0, progress: 0)
  }

  public func isInSpecial(_ bookmark: Bookmark) -> Bool { episode(bookmark.episodeID)?.isSpecial == true }

  /// What a bookmark says of its viewer's liking: 1 for what he has finished or stayed with, down to 0.1.
  public func liking(by bookmark: Bookmark, _ shelf: Shelf) -> Float {
    guard let resumption = resumption(after: bookmark, regular: nil, shelf), resumption.episode?.id == firstEpisode?.id,
      episode(bookmark.episodeID)?.id == firstEpisode?.id
    else { return 1 }
    return Float(max(0.1, resumption.progress))
  }
}
