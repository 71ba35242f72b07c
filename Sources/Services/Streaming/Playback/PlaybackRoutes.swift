// The playback service over HTTP.

import Base
import Titles
import Viewers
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
    case .noPlayableVideo:
      Problem(
        403, "device", "The device cannot play this title",
        "No rendition fits the codecs, levels and HDR formats that the device has stated.", pointer: "/device")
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
        body: .request(StreamRequest.self),
        answers: [
          (200, "The title can be played."), (400, "The request is malformed."),
          (403, "Not allowed for this profile, plan, device, country or time, or the device is no longer signed in."),
          (404, "No such title, or the account has no such profile."),
          (409, "All of the plan's streams are in use (the response lists them), or an upgrade is unfinished."),
          (503, "The schema is not loaded, too few nodes are up, or all nodes that store the title are down."),
        ],
        result: .response(Manifest.self)
      ) { request in
        let client = PlaybackClient(profile: try request.profile, reached: request.arrival, address: request.host)
        let stream = try StreamRequest(request: request.json)
        let id = self.events.playbackID(from: request.ids.time)
        let manifest = try await self.manifest(
          stream.manifest, id, for: client, of: request.account, keepAlive: stream.keepAlive)
        if stream.keepAlive == .media { self.recordGrant(of: manifest, to: client) }
        return WebResponse(manifest)
      }.grantingTitle(needsQuorum: outageStarts == nil),
      Route(
        .get, "/api/v1/videos", access: .content, importance: .browsing, operation: "videos",
        summary: "Lists published titles, 100 per page.",
        query: [RouteField("after", .string, isRequired: false, "The last video_id of the previous page.")],
        answers: [(200, "The titles, each with its manifests."), (503, "Too few nodes are up.")],
        result: .response(APIList<EncodedTitle>.self)
      ) { request in
        WebResponse(
          try await self.encodedTitles(
            after: request.query.optional("after")?.text(), reached: request.arrival))
      },
      Route(
        .get, "/api/v1/videos/{video_id}/encoding", access: .content, operation: "encoding",
        summary: "Returns a published title's encoding profile, renditions and tracks.",
        answers: [
          (200, "The encoding metadata."), (404, "No such title."), (503, "All nodes that store the title are down."),
        ],
        result: .response(TitleEncoding.self)
      ) { request in
        WebResponse(
          try await self.encoding(request.parameters["video_id"] ?? "", reached: request.arrival))
      },
      heldEncodingRoute,
      Route(
        .put, "/api/v1/playback/position", access: .profile, lookup: .remembered, importance: .playback,
        operation: "playbackPosition",
        summary:
          "Saves a profile's playback position, such as at a pause. Without heartbeats, report every 10 seconds.",
        body: .request(PositionReport.self),
        answers: [
          (200, "The resume position, from this report or a newer one."),
          (400, "The request is malformed, or the position is past the end of the title."),
          (404, "No such title or episode, or the account has no such profile."),
          (503, "The schema is not loaded, or too few nodes are up."),
        ],
        result: .response(SavedPosition.self)
      ) { request in
        let report = try PositionReport(request: request.json)
        let profile = try request.profile
        await self.batcher.follow(profile.id)
        let resumeMilliseconds = try await self.store(report, for: profile, from: request.host)
        if report.isCompleted, let id = report.sessionID { try? await self.recorder?.save(id) }
        let bookmarks = Manifest.Bookmarks(resumeMilliseconds: resumeMilliseconds)
        return WebResponse(SavedPosition(videoID: report.videoID, profileID: profile.id, bookmarks: bookmarks))
      },
      heartbeatRoute, decisionsRoute, previewRoute,
    ] + downloadRoutes + historyRoutes
  }

  /// A player without heartbeats may never be heard from again.
  private func recordGrant(of manifest: Manifest, to client: PlaybackClient) {
    recorder?.note(
      PlaybackActivity(
        .granted, playbackID: manifest.sessionID, profile: client.profile,
        videoID: shelf.series(of: manifest.videoID) ?? manifest.videoID, address: client.address,
        atMilliseconds: world.clock.wallMilliseconds))
  }
}

private struct SavedPosition: APIObject {
  static var blank: Self { Self() }
  var videoID = ""
  var profileID = UUID.blank
  var bookmarks = Manifest.Bookmarks()

  mutating func list(_ field: inout APIFields) {
    field("video_id", &videoID)
    field("profile_id", &profileID)
    field("bookmarks", &bookmarks)
  }
}
