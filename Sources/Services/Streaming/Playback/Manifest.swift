// What a device is given to play a title: where its manifests are, where it left off, which tracks it may expect.

import Base
import Media

/// The answer to a manifest request.
struct Manifest: Equatable, Sendable {
  struct VideoTrack: Equatable, Sendable {
    /// Kilobits a second.
    var bitrate: Int64
    /// `4k`, `1080p`, `720p`, ...
    var resolution: String
    var hdr: String?
  }

  struct AudioTrack: Equatable, Sendable {
    var language: String
    var format: String
    /// Subtitles are `full`, `forced` or `sdh`; sound is `main`, `original`, `commentary` or `description`.
    var kind: String?
    var label: String?
    var isDefault = false
  }

  var videoID: String
  var sessionID: UUID
  /// The bases of the published files on a live holder.
  var dashURL: String
  var hlsURL: String
  var feature: Feature
  var video: [VideoTrack]
  var audio: [AudioTrack]
  var subtitles: [AudioTrack]
  /// The WebVTT index of its thumbnails, where it has any.
  var trickPlayURL: String?
  var chapters: [JSON] = []
  /// A clear title has no licence to fetch.
  var drm: JSON?
  /// The other nodes that are up and hold its files.
  var otherOrigins: [String] = []
  /// The best first.
  var edges: [Pathway] = []

  var json: JSON {
    JSON.object([
      "video_id": .string(videoID), "playback_session_id": .string(sessionID.description),
      "manifests": .object(["dash": .string(dashURL), "hls": .string(hlsURL)]),
      "other_origins": .array(otherOrigins.map(JSON.string)), "drm": drm ?? .null,
      "bookmarks": .object(["resume_position_ms": .integer(feature.resumeMilliseconds)]),
      "trick_play": .object(trickPlayURL.map { [JSON.Member("webvtt", .string($0))] } ?? []),
      "available_tracks": .object([
        "video": .array(video.map(Self.json)), "audio": .array(audio.map(Self.json)),
        "subtitles": .array(subtitles.map(Self.json)),
      ]),
    ]).adding(feature.members(chapters: chapters) + edgeMembers)
  }

  private var edgeMembers: [JSON.Member] {
    let listed = edges.map { JSON.object(["id": .string($0.id), "origin": .string($0.origin)]) }
    return edges.isEmpty ? [] : [JSON.Member("edges", .array(listed))]
  }

  private static func json(_ track: VideoTrack) -> JSON {
    var members = [
      JSON.Member("bitrate", .integer(track.bitrate)), JSON.Member("resolution", .string(track.resolution)),
    ]
    if let hdr = track.hdr { members.append(JSON.Member("hdr", .string(hdr))) }
    return .object(members)
  }

  private static func json(_ track: AudioTrack) -> JSON {
    .present([
      "language": .string(track.language), "format": .string(track.format), "kind": track.kind.map(JSON.string),
      "label": track.label.map(JSON.string), "is_default": track.isDefault ? true : nil,
    ])
  }
}
