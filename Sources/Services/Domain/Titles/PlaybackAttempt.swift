// An attempt to play begins with a manifest request. This is what playback tells of it, and learns in return.

import Base
import Web

/// A manifest request, with its answer.
public struct AttemptRequest {
  public let attemptID: UUID
  public let playbackID: UUID
  /// Nil if no erasure could find the request.
  public var userID: UUID?
  /// As requested, so it may be an episode's, or unknown.
  public var videoID = ""
  public var episodeID: String?
  public var deviceType = ""
  public var appVersion: String?
  public var userAgent = ""
  public var country = ""
  /// The first edge cache that the manifest offers.
  public var edge: String?
  /// Whether the app has declared that it sends events.
  public var isReporting = false
  public var origin: PlayOrigin?
  public var problem: Problem?
  /// Before the answer.
  public var hasClientLeft = false

  public init(attemptID: UUID, playbackID: UUID) {
    self.attemptID = attemptID
    self.playbackID = playbackID
  }
}

/// One attempt to play, with its retries.
public struct PlaybackAttempt: APIObject, Equatable, Sendable {
  public enum Outcome: String, CaseIterable, APIValue, Sendable {
    case started, pending, unmeasured, refused
    case failedToStart = "failed_to_start"
    case leftBeforeStart = "left_before_start"
    case failedLater = "failed_later"
  }

  public static var blank: Self { Self() }
  public var outcome = Outcome.pending
  public var videoID = ""
  public var episodeID = ""
  public var device = ""
  public var browser = ""
  public var system = ""
  public var appVersion = ""
  public var country = ""
  public var source = ""
  public var error = ""
  public var origin: PlayOrigin?
  public var retries: Int64 = 0
  public var startupMilliseconds: Int64?
  public var rebuffers: Int64 = 0
  public var rebufferMilliseconds: Int64 = 0
  public var watchedMilliseconds: Int64?

  public mutating func list(_ field: inout APIFields) {
    field("outcome", &outcome)
    field("video_id", &videoID, "Empty if unknown, like the other texts.")
    field("episode_id", &episodeID)
    field("device", &device)
    field("browser", &browser)
    field("system", &system)
    field("app_version", &appVersion)
    field("country", &country)
    field("source", &source, "An edge cache's name, cdn or nodes.")
    field("error", &error, "The player's error code, or the type of the manifest's problem.")
    field("origin", &origin)
    field("retries", &retries)
    field("startup_ms", &startupMilliseconds, "The time to the first frame.")
    field("rebuffers", &rebuffers)
    field("rebuffer_ms", &rebufferMilliseconds)
    field("watched_ms", &watchedMilliseconds, "Absent until the player has reported it.")
  }
}

public protocol AttemptRecorder: AnyObject {
  /// A new playback's ID with the same time, to whose attempt only this account can add.
  func signed(_ id: UUID, for userID: UUID) -> UUID
  /// False for an attempt that is too old, is another account's, or was made up.
  func canAdd(to attemptID: UUID, as userID: UUID) -> Bool
  /// It is stored a moment later.
  func note(_ request: AttemptRequest)
  /// Those of an account's attempts that have not expired.
  func attempts(_ ids: [UUID], of userID: UUID) async throws -> [UUID: PlaybackAttempt]
  func forget(attempts ids: [UUID]) async throws
}
