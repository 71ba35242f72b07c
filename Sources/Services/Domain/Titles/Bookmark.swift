// Where a profile left a title.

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

  public var resumeMilliseconds: Int64 { isCompleted ? 0 : positionMilliseconds }
}

extension Title {
  /// This much counts as all of it, unless a marker says when the credits begin.
  public static let finishedProgress = 0.97

  /// How much of the film or the episode is seen, from 0 to 1. Nil once it is finished.
  public func progress(at bookmark: Bookmark, _ shelf: Shelf) -> Double? {
    guard !bookmark.isCompleted else { return nil }
    let episode = episode(bookmark.episodeID)
    let position = bookmark.positionMilliseconds
    guard let duration = duration(of: episode, shelf) else { return 0 }
    let markers = markers(of: episode?.id).overriding(shelf[episode?.id ?? id]?.markers ?? [])
    guard position < Ending(markers: markers, durationMilliseconds: duration).watchedFromMilliseconds else {
      return nil
    }
    return Double(position) / Double(max(1, duration))
  }

  /// In milliseconds.
  /// - Parameter episode: nil for a film.
  public func duration(of episode: Episode?, _ shelf: Shelf) -> Int64? {
    shelf[episode?.id ?? id]?.durationMilliseconds ?? episode?.durationMilliseconds ?? durationMilliseconds
  }

  public func isInSpecial(_ bookmark: Bookmark) -> Bool { episode(bookmark.episodeID)?.isSpecial == true }

  /// What a bookmark says of its viewer's liking: 1 for what he has finished or stayed with, down to 0.1.
  /// Nil if too little was watched to count as a viewing.
  public func liking(by bookmark: Bookmark, _ shelf: Shelf) -> Float? {
    let episode = episode(bookmark.episodeID)
    guard ViewingRule.isRealPart(bookmark, of: duration(of: episode, shelf)) else { return nil }
    guard let progress = progress(at: bookmark, shelf), episode?.id == firstEpisode?.id else { return 1 }
    return Float(max(0.1, progress))
  }
}
