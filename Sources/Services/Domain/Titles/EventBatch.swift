// A player's events, sent on their own or with a heartbeat. Times are milliseconds since 1970.

import Base
import Web
import World

public struct PlaybackEvent: APIObject {
  public enum Kind: String, CaseIterable, APIValue { case start, heartbeat, rebuffer, `switch`, error, stop }

  fileprivate static let fieldNames = fields.map(\.name)
  public static var blank: Self { Self() }
  public var sequence: Int64 = 0
  public var kind = Kind.error
  public var atMilliseconds: Int64 = 0
  public var durationMilliseconds: Int64 = 0
  public var bitrate: Int64 = 0
  public var error: String?
  fileprivate var now: Int64 = 0

  public mutating func list(_ field: inout APIFields) {
    field("sequence", &sequence, "Sequence number within the playback. An event resent unchanged is counted once.") {
      try $0.integer(in: 0...1_000_000)
    }
    field("kind", &kind)
    field("at_ms", &atMilliseconds, "Event time in Unix milliseconds, within the last day.") { [now] value in
      let time = try value.integer(in: 0 ... .max)
      guard time <= now + EventBatch.maxAheadMilliseconds else {
        throw value.refused("The time is in the future (now: \(now)). Set the clock from a response's Date header.")
      }
      guard time >= now - EventBatch.maxAgeHours * 3_600_000 else {
        throw value.refused("The event is more than a day old and can no longer be counted. Leave it out.")
      }
      return time
    }
    field(
      "duration_ms", &durationMilliseconds,
      "start: time to first frame. rebuffer: stall time. heartbeat, stop: time played since the last heartbeat.",
      presence: .defaulted
    ) { try $0.integer(in: 0...3_600_000) }
    field("bitrate", &bitrate, "The bitrate played or switched to, in kbit/s.", presence: .defaulted) {
      try $0.integer(in: 0...1_000_000)
    }
    field("error", &error, "The player's error code.") { try $0.text(maxBytes: 128) }
  }
}

public struct EventBatch: APIObject {
  public static let maxEvents = 100
  public static let maxAgeHours: Int64 = 24
  /// How far a device's clock may be ahead.
  public static let maxAheadMilliseconds: Int64 = 300_000
  /// Sums are kept for these, and for `other`.
  private static let devices = ["smart_tv", "phone", "tablet", "web", "console", "set_top_box"]

  public static var blank: Self { Self() }
  public var sessionID = UUID.blank
  public var attemptID: UUID?
  public var watchedMilliseconds: Int64?
  public var videoID = ""
  public var episodeID: String?
  public var device = ""
  public var edge: String?
  public var events: [PlaybackEvent] = []
  private var now: Int64 = 0

  /// When the playback began, by a node's clock.
  public var beganMilliseconds: Int64 { TimeUUIDs.milliseconds(of: sessionID) ?? 0 }

  private init() {}

  public static func device(ofType type: String) -> String { devices.contains(type) ? type : "other" }

  /// Checks the times against `now`, and ignores the other fields of a heartbeat.
  public init(_ request: RequestValue, now: Int64) throws(Problem) {
    self.now = now
    try read(request)
  }

  public mutating func list(_ field: inout APIFields) {
    field.profileID()
    field("playback_session_id", &sessionID, "From the manifest response.") { [now] value in
      let id = try value.uuid()
      guard let began = TimeUUIDs.milliseconds(of: id), began <= now + Self.maxAheadMilliseconds else {
        throw value.refused("Expected the playback_session_id of a manifest response.")
      }
      return id
    }
    field("video_id", &videoID) { try $0.identifier(maxBytes: Title.maxIDBytes) }
    field("episode_id", &episodeID, "For a series.") { try $0.identifier() }
    field("device_type", &device, "\(Self.devices.joined(separator: ", ")); any other is counted as other.") {
      Self.device(ofType: try $0.text())
    }
    field("edge", &edge, "The id of the edge cache in use. An unknown one is ignored.")
    field("attempt_id", &attemptID, "From the manifest response. Needed after a retry.")
    field("watched_ms", &watchedMilliseconds, "With a stop or an error: the time played in this whole playback.") {
      try $0.integer(in: 0...Self.maxAgeHours * 3_600_000)
    }
    field("events", &events, "At most \(Self.maxEvents).") { [now] value in
      try value.items(max: Self.maxEvents).map { item in
        var event = PlaybackEvent(now: now)
        try event.read(item.object(of: PlaybackEvent.fieldNames))
        return event
      }
    }
  }
}
