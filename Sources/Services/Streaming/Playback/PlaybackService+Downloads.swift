// Keeping a title on a device. It is decided as playing is, and answered with addresses that last long enough to fetch
// all of it.

import AccountRecords
import Base
import Web

/// Where a device fetches what it keeps.
struct DownloadAnswer {
  var manifest: Manifest
  var kept: Download

  var json: JSON {
    .object(
      (manifest.json.members ?? []) + [
        JSON.Member("download_id", .string("\(kept.id)")),
        JSON.Member("expires_at_ms", .integer(kept.expiresMilliseconds)),
      ])
  }

  static let fields =
    Manifest.fields + Feature.fields + [
      RouteField("download_id", .string, format: "uuid"),
      RouteField("expires_at_ms", .integer, format: "int64", "When the download expires. Renew it before then."),
    ]
}

extension PlaybackService {
  /// So long a device may take to fetch a title, seconds.
  private static let fetchSeconds: Int64 = 86_400
  /// The problems of titles that come back no more.
  private static let endings = ["taken-down", "no-title"]

  private func download(_ wish: ManifestRequest, _ request: WebRequest) async throws -> DownloadAnswer {
    let account = try request.account
    let profile = try request.profile
    let id = request.ids.time
    let client = PlaybackClient(profile: profile, reached: request.arrival, address: request.host)
    return try await recording(wish.videoID, id, for: profile) {
      let grant = try await facts(wish, for: client).decide()
      let manifest = try manifest(of: grant, wish, id, for: client, lasting: Self.fetchSeconds)
      let download = Download(
        id: id, sessionID: account.sessionID, device: wish.device.esn ?? wish.device.type,
        videoID: grant.feature.playedID, profileID: profile.id)
      let kept = try await downloads.keep(download, of: account.userID, limit: grant.plan.maxDownloads)
      return DownloadAnswer(manifest: manifest, kept: kept)
    }
  }

  /// Asks all anew. What is gone for good gives its place back.
  private func renewDownload(_ id: UUID, _ request: WebRequest) async throws -> DownloadAnswer {
    let account = try request.account
    let kept = try await downloads.find(id, of: account.userID, sessionID: account.sessionID)
    let device = ManifestRequest.Device(
      type: kept.device, esn: nil, drmCapabilities: try request.json.optional("drm_capabilities")?.texts() ?? [])
    do { return try await download(ManifestRequest(videoID: kept.videoID, device: device), request) } catch {
      if Self.endings.contains(Problem(error).name) { try await downloads.end(id, of: account.userID) }
      throw error
    }
  }

  var downloadRoutes: [Route] {
    let refusals = [
      (403, "Refused for the same reasons as playback."),
      (404, "No such title, or the account has no such download or profile."),
      (409, "The plan's download limit is reached. The response lists the downloads."),
      (503, "Too few nodes are up, or all nodes that store the title are down."),
    ]
    return [
      Route(
        .post, "/api/v1/downloads", access: .profile, whenSignedOut: .signedOut, operation: "download",
        summary:
          "Licenses a title to a device for 30 days of offline viewing. The media URLs are valid for one day."
          + " If the device already has the title, its download is renewed.",
        body: .json(ManifestRequest.fields),
        answers: [(200, "The title can be downloaded."), (400, "The request is malformed.")] + refusals,
        result: .json(DownloadAnswer.fields)
      ) { request in
        WebResponse(json: try await self.download(ManifestRequest(request.json), request).json)
      },
      Route(
        .put, "/api/v1/downloads/{download_id:uuid}", access: .profile, whenSignedOut: .signedOut,
        operation: "renewDownload",
        summary: "Renews a download for 30 days from now. If the title was taken down, the download ends.",
        body: .json([
          RouteField("profile_id", .string, format: "uuid"),
          RouteField(
            "drm_capabilities", .array(of: .string), isRequired: false, "The same as in the original request."),
        ]),
        answers: [(200, "The download was renewed."), (400, "The request is malformed.")] + refusals,
        result: .json(DownloadAnswer.fields)
      ) { request in
        guard let id = UUID(request.parameters["download_id"] ?? "") else {
          throw Problem.badRequest("download_id is not a UUID.")
        }
        return WebResponse(json: try await self.renewDownload(id, request).json)
      },
    ]
  }
}
