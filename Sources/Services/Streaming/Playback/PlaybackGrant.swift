// Who asks to play or download a title, and what is granted.

import Titles
import Viewers
import Web

/// Who asks for a manifest, and how.
struct PlaybackClient {
  var profile: Profile
  /// How the client has come to this node, which is preferred if it holds the title itself.
  var reached: Arrival
  var address: String
  /// For the names of episodes.
  var language: String?
}

extension PlaybackClient {
  init(_ request: WebRequest) throws(Problem) {
    self.init(profile: try request.profile, reached: request.arrival, address: request.host, language: request.language)
  }
}

/// A film, or one episode of a series.
struct Feature: Equatable, Sendable {
  var title: Title
  var episode: Title.Episode?
  /// Nil unless the viewer may play it.
  var next: Title.Episode?
  /// Nil unless the viewer has to wait for it.
  var coming: AnnouncedEpisode?
  /// 0 if the profile never began it, or has watched it to its end.
  var resumeMilliseconds: Int64 = 0

  /// The ID of its encode.
  var playedID: String { episode?.id ?? title.id }
}

/// What may be played or downloaded, once a slot is claimed.
struct PlaybackGrant {
  var feature: Feature
  let permit: WatchPermit
  let viewer: Viewer
  let plan: Entitlement
  /// As `Payer` has it.
  let planEndMilliseconds: Int64
  let encode: PlayableEncode
  /// Nil if they could not be read.
  let preferences: Preferences?
}

extension Title {
  /// The episode that a request names, by its `episode_id` or in place of the series; nil if it names none.
  func episode(named videoID: String, _ episodeID: String?) throws(PlaybackFailure) -> Episode? {
    guard !episodes.isEmpty, let named = episodeID ?? (videoID == id ? nil : videoID) else { return nil }
    guard let episode = episode(named) else { throw .noEpisode }
    return episode
  }
}
