// Where a film or an episode counts as watched, and where the next one may begin. Players get it in the manifest.

import Web

public struct Ending: Hashable, Sendable {
  /// Credits that stop this close to the end have no scene after them.
  private static let slackMilliseconds: Int64 = 2000
  private static let countdownMilliseconds: Int64 = 10_000

  var watchedFromMilliseconds: Int64
  var nextFromMilliseconds: Int64

  public init(markers: [Marker], durationMilliseconds duration: Int64) {
    let lastMoments = duration - min(Self.countdownMilliseconds, duration / 50)
    // Opening credits end nothing.
    let closing = markers.filter {
      $0.kind == "credits" && $0.fromMilliseconds > duration / 2 && $0.fromMilliseconds < duration
    }
    guard let credits = closing.max(by: { $0.fromMilliseconds < $1.fromMilliseconds }) else {
      watchedFromMilliseconds = Int64(Double(duration) * Title.finishedProgress)
      nextFromMilliseconds = lastMoments
      return
    }
    let hasSceneAfter = credits.toMilliseconds < duration - Self.slackMilliseconds
    watchedFromMilliseconds = hasSceneAfter ? max(credits.toMilliseconds, lastMoments) : credits.fromMilliseconds
    nextFromMilliseconds = hasSceneAfter ? duration : credits.fromMilliseconds
  }
}

extension Ending: APIObject {
  public static let blank = Ending(markers: [], durationMilliseconds: 0)

  public mutating func list(_ field: inout APIFields) {
    field("watched_from_ms", &watchedFromMilliseconds, "Report positions from here on as completed.")
    field(
      "next_from_ms", &nextFromMilliseconds,
      "Offer the next episode from here on, with a countdown of 10 seconds. Offer to skip markers that begin earlier.")
  }
}
