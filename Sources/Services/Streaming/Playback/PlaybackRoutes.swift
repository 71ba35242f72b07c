// The playback service over HTTP.

import Base
import Media
import Titles
import Web

extension PlaybackFailure: ProblemConvertible {
  var problem: Problem {
    switch self {
    case .oldSession:
      .badRequest("Expected the ID of a playback session from the last 30 days.", pointer: "/playback_session_id")
    case .oldReport: .badRequest("The report is more than 30 days old.", pointer: "/reported_at_ms")
    case .beyondEnd(let duration):
      .badRequest("The title ends at \(duration) ms.", pointer: "/position_ms")
    case .noEpisode:
      Problem(
        404, "no-episode", "No such episode", "episode_id must be an episode of the series.",
        pointer: "/episode_id")
    case .noTitle: Problem(404, "no-title", "No such title", "Nothing is published under this video_id.")
    case .notForProfile:
      Problem(403, "maturity", "Not for this profile", "The profile's maturity level does not allow this title.")
    case .noCommonDRM(let systems):
      Problem(
        403, "drm", "The device has no supported DRM system",
        "The title needs one of: \(systems.joined(separator: ", ")).",
        pointer: "/device/drm_capabilities")
    case .noLiveHolder:
      Problem(
        503, "no-holder", "The title is temporarily unavailable", "All nodes that store its media are down.",
        retryAfterSeconds: 5)
    }
  }
}

extension PlaybackService: Service {
  public var routes: [Route] {
    [
      Route(
        .post, "/api/v1/playback/manifest", access: .profile, whenSignedOut: .signedOut, importance: .playback,
        operation: "playbackManifest",
        summary: "Starts playback. Returns a title's manifest URLs, the resume position and the available tracks.",
        body: .json(ManifestRequest.fields),
        answers: [
          (200, "The title can be played."), (400, "The request is malformed."),
          (403, "Not allowed for this profile, plan, device, country or time, or the device is no longer signed in."),
          (404, "No such title, or the account has no such profile."),
          (409, "All of the plan's streams are in use. The response lists them."),
          (503, "The schema is not loaded, too few nodes are up, or all nodes that store the title are down."),
        ],
        result: .json(Manifest.fields + Feature.fields)
      ) { request in
        let manifest = try await self.manifest(
          ManifestRequest(request.json), request.ids.time, for: request.profile, of: request.account,
          reached: request.arrival, from: request.host)
        return WebResponse(json: manifest.json)
      },
      Route(
        .get, "/api/v1/videos", access: .content, importance: .browsing, operation: "videos",
        summary: "Lists published titles, 100 per page.",
        query: [RouteField("after", .string, isRequired: false, "The last video_id of the previous page.")],
        answers: [(200, "The titles, each with its manifests."), (503, "Too few nodes are up.")],
        result: .json([RouteField("titles", .array(of: .object(Self.titleFields)))])
      ) { request in
        WebResponse(
          json: try await self.titles(
            after: request.query.optional("after")?.text(), reached: request.arrival))
      },
      Route(
        .get, "/api/v1/videos/{video_id}/encoding", access: .content, operation: "encoding",
        summary: "Returns a published title's encoding profile, renditions and tracks.",
        answers: [
          (200, "The encoding metadata."), (404, "No such title."), (503, "All nodes that store the title are down."),
        ],
        result: .json(Self.encodingFields)
      ) { request in
        WebResponse(
          json: try await self.encoding(request.parameters["video_id"] ?? "", reached: request.arrival))
      },
      Route(
        .put, "/api/v1/playback/position", access: .profile, lookup: .remembered, importance: .playback,
        operation: "playbackPosition",
        summary: "Saves a profile's playback position and viewing history. Players should report every 10 seconds.",
        body: .json([
          RouteField("video_id", .string), RouteField("profile_id", .string, format: "uuid"),
          RouteField("position_ms", .integer, format: "int64"),
          RouteField("episode_id", .string, isRequired: false),
          RouteField(
            "completed", .boolean, isRequired: false, "Watched to the end. The next playback starts from the beginning."
          ),
          RouteField("playback_session_id", .string, format: "uuid", isRequired: false, "From the manifest response."),
          RouteField(
            "reported_at_ms", .integer, format: "int64", isRequired: false,
            "Time of the report, in Unix milliseconds. Default: now. A report never overwrites a newer one."
          ),
        ]),
        answers: [
          (200, "The resume position, from this report or a newer one."),
          (400, "The request is malformed, or the position is past the end of the title."),
          (404, "No such title or episode, or the account has no such profile."),
          (503, "The schema is not loaded, or too few nodes are up."),
        ],
        result: .json([
          RouteField("video_id", .string), RouteField("profile_id", .string, format: "uuid"), Manifest.bookmarksField,
        ])
      ) { request in
        let report = try PositionReport(request.json)
        let profile = try request.profile
        let resumeMilliseconds = try await self.store(report, for: profile, from: request.host)
        return WebResponse(
          json: .object([
            "video_id": .string(report.videoID), "profile_id": .string(profile.id.description),
            "bookmarks": .object(["resume_position_ms": .integer(resumeMilliseconds)]),
          ]))
      },
      decisionsRoute, previewRoute,
    ] + downloadRoutes + historyRoutes
  }
}

extension ManifestRequest {
  static let fields = [
    RouteField("video_id", .string), RouteField("profile_id", .string, format: "uuid"),
    RouteField("episode_id", .string, isRequired: false, "For a series. Default: the profile's current episode."),
    RouteField(
      "device",
      .object([
        RouteField("type", .string, "Such as smart_tv, phone or web."),
        RouteField("esn", .string, isRequired: false, "The device's serial number."),
        RouteField("drm_capabilities", .array(of: .string), isRequired: false, "Such as widevine_l1."),
      ])),
  ]
}

extension Manifest {
  static let bookmarksField = RouteField(
    "bookmarks",
    .object([
      RouteField("resume_position_ms", .integer, format: "int64", "0 means from the beginning.")
    ]))
  fileprivate static let manifests = RouteField.Kind.object([
    RouteField("dash", .string, format: "uri"), RouteField("hls", .string, format: "uri"),
  ])
  fileprivate static let drm = RouteField.Kind.object([
    RouteField("type", .oneOf(["clearkey"] + DRMSystem.allCases.map(\.rawValue))),
    RouteField("scheme", .oneOf(["cenc", "cbcs"])),
    RouteField("license_url", .string, format: "uri", "A media URL: update it with each new media_pass."),
    RouteField("certificate_url", .string, format: "uri", isRequired: false, "The FairPlay certificate."),
    RouteField(
      "hls_eme", .string, format: "uri", "HLS playlist for players that use the browser's EME, such as hls.js."),
  ])
  fileprivate static let trackFields = [
    RouteField("language", .string), RouteField("format", .string),
    RouteField(
      "kind", .string, isRequired: false,
      "For subtitles: full, forced or sdh. For audio: main, original, commentary or description."),
    RouteField("label", .string, isRequired: false), RouteField("is_default", .boolean, isRequired: false),
  ]

  /// What `json` has.
  static let fields = [
    RouteField("video_id", .string),
    RouteField("playback_session_id", .string, format: "uuid", "Send it with this playback's position reports."),
    RouteField("manifests", manifests),
    RouteField("other_origins", .array(of: .string), "Other origins at which the same media URLs are valid."),
    RouteField("drm", .nullable(drm), "Null if the title is not encrypted."), bookmarksField,
    RouteField(
      "trick_play", .object([RouteField("webvtt", .string, format: "uri", isRequired: false)]),
      "Thumbnails for seeking: each cue of the index names a part of a sprite sheet (#xywh=)."),
    RouteField(
      "available_tracks",
      .object([
        RouteField(
          "video",
          .array(
            of: .object([
              RouteField("bitrate", .integer, "In kbit/s."), RouteField("resolution", .string),
              RouteField("hdr", .string, isRequired: false),
            ]))), RouteField("audio", .array(of: .object(trackFields))),
        RouteField("subtitles", .array(of: .object(trackFields))),
      ])),
  ]
}

extension PlaybackService {
  private static let titleFields = [
    RouteField("video_id", .string), RouteField("title", .string, "Empty if the title is not in the catalogue."),
    RouteField("duration_ms", .integer, format: "int64"),
    RouteField(
      "manifests", Manifest.manifests, isRequired: false, "Absent while all nodes that store the title are down."),
  ]

  private static let encodingFields = [
    RouteField("video_id", .string), RouteField("encoding_profile", .string),
    RouteField("manifests", Manifest.manifests),
    RouteField(
      "variants",
      .array(
        of: .object([
          RouteField("bitrate", .integer, "In kbit/s."), RouteField("resolution", .string),
          RouteField("codec", .string), RouteField("hdr", .string, isRequired: false),
          RouteField("manifest_url", .string, format: "uri", "The rendition's HLS playlist."),
          RouteField("segment_duration_ms", .integer), RouteField("width", .integer), RouteField("height", .integer),
          RouteField("peak_bitrate", .integer, "In kbit/s."),
          RouteField(
            "in_place_of", .string, isRequired: false,
            "Marks an alternate rendition. It replaces the next variant for viewers whose plan includes it."),
          RouteField("protection", .string, isRequired: false),
          RouteField(
            "vmaf", .object(["mean", "harmonic", "worst_shot"].map { RouteField($0, .number) }), isRequired: false,
            "Absent for the fixed ladder, which is not measured."),
        ]))),
    RouteField("drm", Manifest.drm, isRequired: false),
    RouteField(
      "report",
      .object([
        RouteField("summary", .string), RouteField("page_url", .string, format: "uri", "The report as one HTML file."),
        RouteField("shots_url", .string, format: "uri", "JSON: each shot's bitrate, VMAF, bytes and CPU seconds."),
      ]), isRequired: false),
    RouteField(
      "audio_tracks",
      .array(
        of: .object(
          Manifest.trackFields + [
            RouteField("codec", .string),
            RouteField("bitrate", .integer, "In kbit/s."),
          ]))),
    RouteField("subtitle_tracks", .array(of: .object(Manifest.trackFields))), EncodeFields.chapters,
    EncodeFields.quality,
  ]
}
