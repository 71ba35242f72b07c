// A player's reports, one after the other, as the node that takes them remembers them.

import Base
import Sessions
import Titles

struct Sitting {
  struct Key: Hashable {
    var profileID: UUID
    var videoID: String
  }

  /// How far the history may be behind the bookmark: five minutes, and a twentieth of the title.
  private static let maxLagMilliseconds: Int64 = 300_000
  /// A heartbeat's position goes to other datacenters once theirs is this old, which is once between two
  /// updates of the history.
  private static let maxRemoteLagMicroseconds = maxLagMilliseconds * 1000 / 2
  /// After so long without a report, a player's node reads the bookmark again. It allows for clocks that differ.
  static let sharingMicroseconds: Int64 = 30_000_000

  var profileID: UUID
  /// The last one.
  var report: PositionReport
  /// That report's, microseconds since 1970.
  var timestamp: Int64
  var heardAt: Instant
  /// Its history row's key, milliseconds since 1970.
  var watchedAt: Int64
  /// The position that the history has, milliseconds.
  var settledPosition: Int64
  /// The timestamp of the last bookmark that went to all datacenters; nil if that is this one.
  var replicatedAt: Int64?
  /// Until this timestamp, another device may be writing the same bookmark for another episode.
  var sharedUntil = Int64.min
  /// Whether the profile could play the title. If not, only the bookmark is written.
  var isAllowed = false
  /// Whether the charts have been told of it.
  var isCounted = false

  var sharesBookmark: Bool { timestamp < sharedUntil }
  var key: Key { Key(profileID: profileID, videoID: report.videoID) }
  var bookmark: SimpleStatement {
    ViewingTable.setBookmark(position, of: report.videoID, profileID: profileID, atMilliseconds: timestamp / 1000)
  }
  var history: SimpleStatement {
    ViewingTable.setViewing(position, of: report.videoID, profileID: profileID, atMilliseconds: watchedAt)
  }

  /// A player reports each 10 s, or each 20 s with its heartbeat: after so long it has stopped, or tells another node.
  private var maxSilence: Duration { .seconds(report.isHeartbeat ? 25 : 15) }

  func isSilent(at now: Instant) -> Bool { now - heardAt > maxSilence }

  /// Whether it is the same player's next report.
  func isFollowed(by next: PositionReport, at now: Instant) -> Bool {
    !isSilent(at: now) && next.sessionID == report.sessionID && next.episodeID == report.episodeID
      && !report.isCompleted
  }

  /// Whether that says no more than that the title goes on.
  func goesOn(to next: PositionReport, of durationMilliseconds: Int64) -> Bool {
    let lag = next.positionMilliseconds - settledPosition
    return !next.isCompleted && lag >= 0 && lag <= min(Self.maxLagMilliseconds, durationMilliseconds / 20)
  }

  /// - Returns: `replicatedAt` for the next report, which is nil if that has to go to all datacenters.
  func replicatedAt(after next: Sitting) -> Int64? {
    let last = replicatedAt ?? timestamp
    return next.report.isHeartbeat && next.timestamp - last < Self.maxRemoteLagMicroseconds ? last : nil
  }

  /// Whether it has come there by playing, at twice the speed at most.
  func isPlayedOn(to next: PositionReport) -> Bool {
    let step = Duration.milliseconds(next.positionMilliseconds - report.positionMilliseconds)
    return !next.isCompleted && step >= .zero && step <= maxSilence * 2
  }

  var position: Bookmark {
    Bookmark(
      episodeID: report.episodeID, positionMilliseconds: report.positionMilliseconds, isCompleted: report.isCompleted)
  }
}
