// What players send. The dispatcher has already looked up the profile (`WebRequest.profile`).

import Base
import Media
import Titles
import Web

struct PlayerDevice: APIObject, Equatable, Sendable {
  static var blank: Self { Self() }
  var type = ""
  var esn: String?
  var appVersion: String?
  var drmCapabilities: [String] = []
  var encryptionSchemes: [String]?
  var capabilities = DeviceCapabilities()

  mutating func list(_ field: inout APIFields) {
    field("type", &type, "Such as smart_tv, phone or web.")
    field("esn", &esn, "The device's serial number.")
    field("app_version", &appVersion, "Up to 32 bytes, for the quality reports.") { try $0.text(maxBytes: 32) }
    field("drm_capabilities", &drmCapabilities, "Such as widevine_l1.", presence: .defaulted)
    field("encryption_schemes", &encryptionSchemes, "From cenc and cbcs; others are ignored. Default: both.")
    capabilities.list(&field)
  }
}

struct ManifestRequest: APIObject, Equatable, Sendable {
  static var blank: Self { Self() }
  var videoID = ""
  var episodeID: String?
  var device = PlayerDevice()

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID) { try $0.identifier() }
    field.profileID()
    field("episode_id", &episodeID, "For a series. Default: the profile's current episode.") { try $0.identifier() }
    field("device", &device)
  }
}

/// What renews a stream.
enum KeepAlive: String, CaseIterable, APIValue, Sendable {
  case heartbeat, media
}

/// A manifest request for a stream rather than a download.
struct StreamRequest: APIObject {
  static var blank: Self { Self() }
  var manifest = ManifestRequest()
  var keepAlive = KeepAlive.heartbeat
  var isReporting = false
  var attemptID: UUID?
  var unansweredMilliseconds: Int64?
  var start: StartRequest?
  var origin: PlayOrigin?

  mutating func list(_ field: inout APIFields) {
    manifest.list(&field)
    field(
      "keep_alive", &keepAlive, "Default: heartbeat. With media, media requests renew the stream within stream_limits.",
      presence: .defaulted)
    field(
      "reports_events", &isReporting, "Two minutes without a start, error or stop then count as a failed start.",
      presence: .defaulted)
    field("attempt_id", &attemptID, "For a retry: that of the last manifest response or problem.")
    field(
      "unanswered_ms", &unansweredMilliseconds, "For a retry without an attempt_id: the time since the first request."
    ) { try $0.integer(in: 0...86_400_000) }
    field("start", &start, "Asks for the response's start, which saves a DASH player two round trips.")
    field("origin", &origin, "Where the viewer chose the title. Leave it out for the next episode.")
  }
}

struct PositionReport: APIObject, Equatable, Sendable {
  private static let maxPositionMilliseconds: Int64 = 30 * 86_400_000
  /// The end of the year 9999.
  private static let maxReportedAtMilliseconds: Int64 = 253_402_300_799_999

  static var blank: Self { Self() }
  var videoID = ""
  var positionMilliseconds: Int64 = 0
  var episodeID: String?
  var isCompleted = false
  /// The reports of one session are one row of the viewing history.
  var sessionID: UUID?
  var reportedAtMilliseconds: Int64?
  var isHeartbeat = false

  var resumeMilliseconds: Int64 { isCompleted ? 0 : positionMilliseconds }

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID) { try $0.identifier() }
    field.profileID()
    field("position_ms", &positionMilliseconds) { try $0.integer(in: 0...Self.maxPositionMilliseconds) }
    field("episode_id", &episodeID) { try $0.identifier() }
    field(
      "completed", &isCompleted, "Watched to the end. The next playback starts from the beginning.",
      presence: .defaulted)
    field("playback_session_id", &sessionID, "From the manifest response.")
    field(
      "reported_at_ms", &reportedAtMilliseconds,
      "Time of the report, in Unix milliseconds. Default: now. A report never overwrites a newer one."
    ) { try $0.integer(in: 0...Self.maxReportedAtMilliseconds) }
  }
}
