// Which episodes count as new, for badges and for news by email.

import Base

extension Title {
  /// When an editor released it; since 1970. An import dates what it adds at midnight, and that is no release.
  public var editorsReleaseMilliseconds: Int64? {
    liveFromMilliseconds
      ?? publishedAtMilliseconds.flatMap { $0.isMultiple(of: CivilTime.millisecondsPerDay) ? nil : $0 }
  }
}

extension Shelf {
  /// The JSON member of a card that has the badge.
  public static let newEpisodeKey = "has_new_episode"
  public static let newEpisodeNote = "True if an episode came out in the last 14 days, after the series began."
  private static let newMilliseconds = 14 * CivilTime.millisecondsPerDay
  /// The search for a series' latest episode ends after so many that are still to come.
  private static let maxComingEpisodes = 64

  public func isNew(episode id: String) -> Bool {
    release(of: id).map { $0 > steadyMilliseconds - Self.newMilliseconds } ?? false
  }

  /// The ID of a series' last episode that the viewer may play, if that is new and the first episode is older.
  public func newEpisode(of number: Int, for viewer: Viewer) -> String? {
    guard table[number].hasEpisodes, let card = table[number].card,
      let latest = card.title.episodes.suffix(Self.maxComingEpisodes).last(where: {
        decision(on: $0.id, for: viewer).isPlayable
      }), isNew(episode: latest.id), let first = card.title.firstEpisode
    else { return nil }
    return release(of: latest.id) == release(of: first.id) ? nil : latest.id
  }

  private func release(of id: String) -> Int64? {
    numbers[id].flatMap { table[$0].card }?.title.editorsReleaseMilliseconds
  }
}
