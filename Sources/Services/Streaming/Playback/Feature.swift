// What is played when a title is asked for: a film, the episode that is named, or the one at which the profile is.

import Base
import Sessions
import Titles
import Viewers
import World

struct Feature: Equatable, Sendable {
  var title: Title
  var episode: Title.Episode?
  /// Where it can be played.
  var next: Title.Episode?
  /// 0 where the profile never began it, or watched it to its end.
  var resumeMilliseconds: Int64 = 0

  /// What it is encoded under.
  var playedID: String { episode?.id ?? title.id }
}

extension PlaybackService {
  func feature(of title: Title, _ request: ManifestRequest, bookmark: Bookmark?, _ profile: Profile) async throws
    -> Feature
  {
    var feature = Feature(title: title, episode: try title.episode(named: request.videoID, request.episodeID))
    var regular = bookmark.flatMap { title.episode($0.episodeID)?.isSpecial == false ? $0 : nil }
    if let bookmark, title.isInSpecial(bookmark) {
      regular = try await session.acting(for: .user(profile.userID))
        .regularViewings(of: [title], profileID: profile.id, spawner: world.spawner)[title.id]
    }
    if feature.episode == nil, title.isSeries {
      let resumption = bookmark.flatMap { title.resumption(after: $0, regular: regular, shelf) }
      feature.episode = resumption?.episode ?? title.firstEpisode
    }
    if let bookmark, feature.episode.map({ $0.id == bookmark.episodeID }) ?? true {
      feature.resumeMilliseconds = bookmark.resumeMilliseconds
    } else if let regular, feature.episode?.id == regular.episodeID {
      feature.resumeMilliseconds = regular.resumeMilliseconds
    }
    let next = feature.episode.flatMap { title.resumption(afterFinishing: $0, regular: regular, shelf)?.episode }
    feature.next = next.flatMap { shelf[$0.id]?.isEncoded == true ? $0 : nil }
    return feature
  }

  func bookmark(of videoID: String, _ profile: Profile) async throws -> ViewingRow? {
    try await session.acting(for: .user(profile.userID)).read(ViewingTable.bookmark(of: videoID, profileID: profile.id))
  }
}

extension Bookmark {
  var resumeMilliseconds: Int64 { isCompleted ? 0 : positionMilliseconds }
}

extension Title {
  /// The episode that a request names, by its `episode_id` or in the place of the series; nil where it names none.
  func episode(named videoID: String, _ episodeID: String?) throws(PlaybackFailure) -> Episode? {
    guard !episodes.isEmpty, let named = episodeID ?? (videoID == id ? nil : videoID) else { return nil }
    guard let episode = episode(named) else { throw .noEpisode }
    return episode
  }
}
