// What playback tells the services that count.

import Base
import Viewers
import Web

/// A viewing that `ViewingRule` counts for the charts.
public struct Play: Equatable, Sendable {
  public var profile: Profile
  /// A film's or a series'.
  public var videoID: String
  public var viewer: Viewer
  /// Since 1970.
  public var atMilliseconds: Int64

  public init(_ profile: Profile, videoID: String, viewer: Viewer, atMilliseconds: Int64) {
    (self.profile, self.videoID, self.viewer, self.atMilliseconds) = (profile, videoID, viewer, atMilliseconds)
  }
}

public protocol PlayCounter: AnyObject {
  /// It may be told of a play again.
  func count(_ play: Play) async throws
  /// The profile removes a film or a series from its history.
  func forget(_ videoID: String, of profile: Profile) async throws
}

extension PlayCounter {
  public func forget(_ videoID: String, of profile: Profile) async throws {}
}

/// Tells several counters in turn.
public final class PlayCounters: PlayCounter {
  private let counters: [any PlayCounter]

  public init(_ counters: [any PlayCounter]) { self.counters = counters }

  public func count(_ play: Play) async throws { for counter in counters { try await counter.count(play) } }

  public func forget(_ videoID: String, of profile: Profile) async throws {
    for counter in counters { try await counter.forget(videoID, of: profile) }
  }
}

/// Takes the events that come with a player's heartbeat.
public protocol PlayerEventSink: AnyObject {
  /// The ID for a new playback, which says where its events are stored (`PlaybackShard`).
  /// - Parameter id: a new version 1 UUID.
  func playbackID(from id: UUID) -> UUID
  /// - Parameter isHeartbeat: whether they may share a batch of heartbeats.
  /// - Throws: 400 if they are malformed.
  func saveEvents(of request: WebRequest, isHeartbeat: Bool) async throws
}

public protocol PlayArchive: AnyObject {
  /// Estimated plays by country, then by the ID of a film or a series. Those of the last three days are known.
  /// - Parameter hours: since 1970.
  func plays(inHours hours: Range<Int64>) async throws -> [String: [String: Double]]
}
