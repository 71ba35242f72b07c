// What a player tells of a playback, some events at a time.

import Base
import Titles
import Web
import World

struct PlaybackEvent {
  enum Kind: String, CaseIterable { case start, heartbeat, rebuffer, `switch`, error, stop }

  var sequence: Int64
  var kind: Kind
  /// Since 1970.
  var atMilliseconds: Int64
  var durationMilliseconds: Int64
  /// Kilobits a second.
  var bitrate: Int64
  var error: String?

  fileprivate static let fields = [
    RouteField("sequence", .integer, "Sequence number within the playback. An event resent unchanged is counted once."),
    RouteField("kind", .oneOf(Kind.allCases.map(\.rawValue))),
    RouteField("at_ms", .integer, format: "int64", "Event time in Unix milliseconds, within the last day."),
    RouteField(
      "duration_ms", .integer, isRequired: false,
      "start: time to first frame. rebuffer: stall time. heartbeat, stop: time played since the last heartbeat."),
    RouteField("bitrate", .integer, isRequired: false, "The bitrate played or switched to, in kbit/s."),
    RouteField("error", .string, isRequired: false, "The player's error code."),
  ]

  fileprivate init(_ json: RequestValue, now: Int64) throws(Problem) {
    let json = try json.object(of: Self.fields.map(\.name))
    sequence = try json["sequence"].integer(in: 0...1_000_000)
    kind = Kind(rawValue: try json["kind"].oneOf(Kind.allCases.map(\.rawValue))) ?? .error
    atMilliseconds = try json["at_ms"].integer(in: 0 ... .max)
    guard atMilliseconds <= now + EventBatch.maxAheadMilliseconds else {
      throw json["at_ms"].refused(
        "The time is in the future (now: \(now)). Set the clock from a response's Date header.")
    }
    guard atMilliseconds >= now - Hour.maxLate * Hour.milliseconds else {
      throw json["at_ms"].refused("The event is more than a day old and can no longer be counted. Leave it out.")
    }
    durationMilliseconds = try json.optional("duration_ms")?.integer(in: 0...Hour.milliseconds) ?? 0
    bitrate = try json.optional("bitrate")?.integer(in: 0...1_000_000) ?? 0
    error = try json.optional("error")?.text(maxBytes: 128)
  }
}

struct EventBatch {
  static let maxEvents = 100
  /// A device's clock may be so far ahead.
  fileprivate static let maxAheadMilliseconds: Int64 = 300_000
  /// Sums are kept for these, and for `other`.
  private static let devices = ["smart_tv", "phone", "tablet", "web", "console", "set_top_box"]

  var sessionID: UUID
  /// When the session began, by a node's clock; since 1970.
  var beganMilliseconds: Int64
  var videoID: String
  var device: String
  var edge: String?
  var events: [PlaybackEvent]

  static let fields = [
    Profile.field, RouteField("playback_session_id", .string, format: "uuid", "From the manifest response."),
    RouteField("video_id", .string),
    RouteField("device_type", .string, "\(devices.joined(separator: ", ")); any other is counted as other."),
    RouteField("edge", .string, isRequired: false, "The id of the edge cache in use. An unknown one is ignored."),
    RouteField("events", .array(of: .object(PlaybackEvent.fields)), "At most \(maxEvents)."),
  ]

  /// - Parameter now: milliseconds since 1970.
  init(_ json: RequestValue, now: Int64) throws(Problem) {
    sessionID = try json["playback_session_id"].uuid()
    guard let began = TimeUUIDs.milliseconds(of: sessionID), began <= now + Self.maxAheadMilliseconds else {
      throw json["playback_session_id"].refused("Expected the playback_session_id of a manifest response.")
    }
    beganMilliseconds = began
    videoID = try json["video_id"].identifier(maxBytes: Title.maxIDBytes)
    device = try json["device_type"].text()
    if !Self.devices.contains(device) { device = "other" }
    edge = try json.optional("edge")?.text()
    events = try json["events"].items(max: Self.maxEvents).map { item throws(Problem) in
      try PlaybackEvent(item, now: now)
    }
  }
}
