// The playback service's failures, few and typed; PlaybackRoutes.swift says what they are to a client.

/// Why there is nothing to play, or a position was not kept.
enum PlaybackFailure: Error, Equatable, Sendable {
  /// The position's playback session is not of the last 30 days, or none at all.
  case oldSession
  /// The position was true more than 30 days ago.
  case oldReport
  /// The position is where the title has ended.
  case beyondEnd(durationMilliseconds: Int64)
  /// Nothing is published under this id.
  case noTitle
  /// The series is there, and has no such episode.
  case noEpisode
  /// The profile's maturity level does not admit the title.
  case notForProfile
  /// The device has none of these, for which the title is encrypted.
  case noCommonDRM([String])
  /// The device has ruled out every rendition.
  case noPlayableVideo
  /// The title is published, and no node that holds it is up.
  case noLiveHolder
}
