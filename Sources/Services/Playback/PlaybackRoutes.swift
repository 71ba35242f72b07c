// The playback service over HTTP.

import Base
import Media
import Titles
import Web

extension PlaybackFailure: ProblemConvertible {
  var problem: Problem {
    switch self {
    case .oldSession:
      .badRequest("This is not a playback session of the last 30 days.", pointer: "/playback_session_id")
    case .oldReport: .badRequest("This is more than 30 days ago.", pointer: "/reported_at_ms")
    case .beyondEnd(let duration):
      .badRequest("The title ends at \(duration) ms.", pointer: "/position_ms")
    case .noEpisode:
      Problem(
        404, "no-episode", "No such episode", "episode_id has to be one of the series' episodes.",
        pointer: "/episode_id")
    case .noTitle: Problem(404, "no-title", "No such title", "Nothing is published under this video_id.")
    case .notForProfile:
      Problem(403, "maturity", "Not for this profile", "The profile's maturity level does not admit the title.")
    case .noCommonDRM(let systems):
      Problem(
        403, "drm", "This device gets no licence", "The title needs one of: \(systems.joined(separator: ", ")).",
        pointer: "/device/drm_capabilities")
    case .noLiveHolder:
      Problem(503, "no-holder", "The title is out of reach", "No node that holds it is up.", retryAfterSeconds: 5)
    }
  }
}

extension PlaybackService: Service {
  public var routes: [Route] {
    [
      Route(
        .post, "/api/v1/playback/manifest", access: .profile, whenSignedOut: .signedOut, importance: .playback,
        operation: "playbackManifest",
        summary: "Where a title's manifests are, where the profile left off, and which tracks there are.",
        body: .json(ManifestRequest.fields),
        answers: [
          (200, "The title can be played."), (400, "The request is malformed."),
          (403, "Not for this profile, plan, device, country or time; or the device is not signed in any more."),
          (404, "No such title, or no such profile of this account."),
          (409, "As many devices play as the plan has streams; they are listed."),
          (503, "The schema is not loaded, too few nodes are up, or none that holds the title."),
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
        summary: "Published titles, a page of 100.",
        query: [RouteField("after", .string, isRequired: false, "A page's last video_id: asks for the next.")],
        answers: [(200, "The titles, each with its manifests."), (503, "Too few nodes are up.")],
        result: .json([RouteField("titles", .array(of: .object(Self.titleFields)))])
      ) { request in
        WebResponse(
          json: try await self.titles(
            after: request.query.optional("after")?.text(), reached: request.arrival))
      },
      Route(
        .get, "/api/v1/videos/{video_id}/encoding", access: .content, operation: "encoding",
        summary: "How a published title is encoded: its profile, variants and tracks.",
        answers: [(200, "The encoding metadata."), (404, "No such title."), (503, "No holder of the title is up.")],
        result: .json(Self.encodingFields)
      ) { request in
        WebResponse(
          json: try await self.encoding(request.parameters["video_id"] ?? "", reached: request.arrival))
      },
      Route(
        .put, "/api/v1/playback/position", access: .profile, lookup: .remembered, importance: .playback,
        operation: "playbackPosition",
        summary: "Keeps where a profile is in a title, and its viewing history. Players report each 10 s.",
        body: .json([
          RouteField("video_id", .string), RouteField("profile_id", .string, format: "uuid"),
          RouteField("position_ms", .integer, format: "int64"),
          RouteField("episode_id", .string, isRequired: false),
          RouteField("completed", .boolean, isRequired: false, "Watched to its end: it starts anew next time."),
          RouteField("playback_session_id", .string, format: "uuid", isRequired: false, "The manifest's."),
          RouteField(
            "reported_at_ms", .integer, format: "int64", isRequired: false,
            "When it was so, since the Unix epoch; left out: now. A report never undoes a newer one."
          ),
        ]),
        answers: [
          (200, "Kept, or a newer report is: where the profile will go on."),
          (400, "The request is malformed, or the position beyond the title's end."),
          (404, "No such title or episode, or no such profile of this account."),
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
    RouteField("episode_id", .string, isRequired: false, "Left out in a series: the one at which the profile is."),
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
      RouteField("resume_position_ms", .integer, format: "int64", "0: from the beginning.")
    ]))
  fileprivate static let manifests = RouteField.Kind.object([
    RouteField("dash", .string, format: "uri"), RouteField("hls", .string, format: "uri"),
  ])
  fileprivate static let drm = RouteField.Kind.object([
    RouteField("type", .oneOf(["clearkey"] + DRMSystem.allCases.map(\.rawValue))),
    RouteField("scheme", .oneOf(["cenc", "cbcs"])),
    RouteField("license_url", .string, format: "uri", "An address of media: it takes each new media_pass."),
    RouteField("certificate_url", .string, format: "uri", isRequired: false, "FairPlay's."),
    RouteField("hls_eme", .string, format: "uri", "For players that leave keys to the browser, as hls.js does."),
  ])
  fileprivate static let trackFields = [
    RouteField("language", .string), RouteField("format", .string),
    RouteField(
      "kind", .string, isRequired: false,
      "Of subtitles: full, forced or sdh. Of sound: main, original, commentary or description."),
    RouteField("label", .string, isRequired: false), RouteField("is_default", .boolean, isRequired: false),
  ]

  /// What `json` has.
  static let fields = [
    RouteField("video_id", .string),
    RouteField("playback_session_id", .string, format: "uuid", "For the position reports of this playback."),
    RouteField("manifests", manifests),
    RouteField("other_origins", .array(of: .string), "Each address of media is good at these, too."),
    RouteField("drm", .nullable(drm), "Null where the title is clear."), bookmarksField,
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
              RouteField("bitrate", .integer, "Kilobits a second."), RouteField("resolution", .string),
              RouteField("hdr", .string, isRequired: false),
            ]))), RouteField("audio", .array(of: .object(trackFields))),
        RouteField("subtitles", .array(of: .object(trackFields))),
      ])),
  ]
}

extension PlaybackService {
  private static let titleFields = [
    RouteField("video_id", .string), RouteField("title", .string, "Empty where the catalog has none."),
    RouteField("duration_ms", .integer, format: "int64"),
    RouteField("manifests", Manifest.manifests, isRequired: false, "Missing while no node that holds the title is up."),
  ]

  private static let encodingFields = [
    RouteField("video_id", .string), RouteField("encoding_profile", .string),
    RouteField("manifests", Manifest.manifests),
    RouteField(
      "variants",
      .array(
        of: .object([
          RouteField("bitrate", .integer, "Kilobits a second."), RouteField("resolution", .string),
          RouteField("codec", .string), RouteField("hdr", .string, isRequired: false),
          RouteField("manifest_url", .string, format: "uri", "Its HLS playlist."),
          RouteField("segment_duration_ms", .integer), RouteField("width", .integer), RouteField("height", .integer),
          RouteField("peak_bitrate", .integer, "Kilobits a second."),
          RouteField(
            "in_place_of", .string, isRequired: false, "Who may watch this is not given that, the next variant."),
          RouteField("protection", .string, isRequired: false),
          RouteField(
            "vmaf", .object(["mean", "harmonic", "worst_shot"].map { RouteField($0, .number) }), isRequired: false,
            "The fixed ladder is not measured."),
        ]))),
    RouteField("drm", Manifest.drm, isRequired: false),
    RouteField(
      "report",
      .object([
        RouteField("summary", .string), RouteField("page_url", .string, format: "uri", "One HTML file."),
        RouteField("shots_url", .string, format: "uri", "JSON: each shot's bitrate, VMAF, bytes and CPU seconds."),
      ]), isRequired: false),
    RouteField(
      "audio_tracks",
      .array(
        of: .object(
          Manifest.trackFields + [
            RouteField("codec", .string),
            RouteField("bitrate", .integer, "Kilobits a second."),
          ]))),
    RouteField("subtitle_tracks", .array(of: .object(Manifest.trackFields))), EncodeFields.chapters,
    EncodeFields.quality,
  ]
}
