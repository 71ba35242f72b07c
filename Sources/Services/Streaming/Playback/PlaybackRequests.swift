// What clients send. Whom it is for, the frame has read and looked up before (`WebRequest.profile`).

import Base
import Media
import Web

/// `POST /api/v1/playback/manifest`.
struct ManifestRequest: Equatable, Sendable {
  struct Device: Equatable, Sendable {
    /// Such as `smart_tv`, `phone`, `web`.
    var type: String
    /// The device's serial number; nothing is granted by it.
    var esn: String?
    /// Such as `widevine_l1`, `clearkey`.
    var drmCapabilities: [String]
    var capabilities = DeviceCapabilities()
  }

  var videoID: String
  /// Nil in a series: where the profile is.
  var episodeID: String?
  var device: Device

  init(videoID: String, device: Device) {
    self.videoID = videoID
    self.device = device
  }

  init(_ json: RequestValue) throws(Problem) {
    videoID = try json["video_id"].identifier()
    episodeID = try json.optional("episode_id")?.identifier()
    let device = try json["device"].object(
      of: ["type", "esn", "drm_capabilities"] + DeviceCapabilities.fields.map(\.name))
    self.device = Device(
      type: try device["type"].text(), esn: try device.optional("esn")?.text(),
      drmCapabilities: try (device.optional("drm_capabilities")?.items() ?? []).map { item throws(Problem) in
        try item.text()
      }, capabilities: try DeviceCapabilities(device))
  }
}

/// `PUT /api/v1/playback/position`.
struct PositionReport: Equatable, Sendable {
  var videoID: String
  var positionMilliseconds: Int64
  /// Which episode, where the title is a series.
  var episodeID: String?
  /// Watched to its end.
  var isCompleted: Bool
  /// The manifest's; reports of one session are one row of the viewing history.
  var sessionID: UUID?
  /// When it was so, by the player's clock, milliseconds since the Unix epoch; nil: now.
  var reportedAtMilliseconds: Int64?
  var isHeartbeat = false

  /// Where the profile goes on with the title.
  var resumeMilliseconds: Int64 { isCompleted ? 0 : positionMilliseconds }

  /// A position may not be later than this: 30 days.
  static let maxPositionMilliseconds: Int64 = 30 * 86_400_000

  /// The year 9999's end.
  private static let maxReportedAtMilliseconds: Int64 = 253_402_300_799_999

  init(
    videoID: String, positionMilliseconds: Int64, episodeID: String? = nil,
    isCompleted: Bool = false, sessionID: UUID? = nil
  ) {
    self.videoID = videoID
    self.positionMilliseconds = positionMilliseconds
    self.episodeID = episodeID
    self.isCompleted = isCompleted
    self.sessionID = sessionID
  }

  init(_ json: RequestValue, isHeartbeat: Bool = false) throws(Problem) {
    self.isHeartbeat = isHeartbeat
    videoID = try json["video_id"].identifier()
    positionMilliseconds = try json["position_ms"].integer(in: 0...Self.maxPositionMilliseconds)
    episodeID = try json.optional("episode_id")?.identifier()
    isCompleted = try json.optional("completed")?.boolean() ?? false
    sessionID = try json.optional("playback_session_id")?.uuid()
    reportedAtMilliseconds = try json.optional("reported_at_ms")?.integer(in: 0...Self.maxReportedAtMilliseconds)
  }
}
