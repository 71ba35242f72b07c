// What playback and events give the viewing reports.

import Base
import Viewers

/// Something that a node has learnt about one playback.
public struct PlaybackActivity: Sendable {
  public enum Kind: Sendable {
    /// A manifest was granted to a player that may never report.
    case granted(region: String)
    case started
    /// An event has stated a played time.
    case timed
    case position(milliseconds: Int64, isCompleted: Bool)
  }

  public let kind: Kind
  public let playbackID: UUID
  public let profile: Profile
  /// As `Shelf.creditedID` gives it.
  public let videoID: String
  /// The client's IP address.
  public let address: String
  /// Since 1970.
  public let atMilliseconds: Int64

  public init(
    _ kind: Kind, playbackID: UUID, profile: Profile, videoID: String, address: String, atMilliseconds: Int64
  ) {
    self.kind = kind
    self.playbackID = playbackID
    self.profile = profile
    self.videoID = videoID
    self.address = address
    self.atMilliseconds = atMilliseconds
  }
}

public protocol PlaybackRecorder: AnyObject {
  /// Does no I/O. An activity may be repeated, on any node.
  func note(_ activity: PlaybackActivity)
  /// Stores a playback's start or completion now, instead of within seconds.
  func save(_ playbackID: UUID) async throws
}

/// What the reports need to know of a title after its deletion.
public struct DeletedTitle: Sendable {
  public let title: Title
  public let seriesID: String?

  public init(_ title: Title, seriesID: String?) {
    self.title = title
    self.seriesID = seriesID
  }
}

/// A sum of players' events.
public struct PlayedTime: Sendable {
  public let videoID: String
  public let country: String
  public let starts: Int64
  public let milliseconds: Int64

  public static let maxSpeed: Int64 = 2

  /// The most that can have been played between two times, which may come from different clocks.
  public static func limit(from start: Int64, until now: Int64) -> Int64 {
    maxSpeed * max(0, now - start) + EventBatch.maxAheadMilliseconds
  }

  public init(videoID: String, country: String, starts: Int64, milliseconds: Int64) {
    self.videoID = videoID
    self.country = country
    self.starts = starts
    self.milliseconds = milliseconds
  }
}

public protocol PlayedTimeArchive: AnyObject {
  /// The last 400 days are known. A title and country may come several times.
  /// - Parameter hour: since 1970.
  func playedTimes(inHour hour: Int64, each: (PlayedTime) -> Void) async throws
}
