// Keeping a title on a device, which is decided as playing is.

import AccountRecords
import Base
import Slots
import Titles
import Viewers
import Web
import World

private struct DownloadRenewal: APIObject {
  static var blank: Self { Self() }
  var drmCapabilities: [String] = []
  var encryptionSchemes: [String]?

  mutating func list(_ field: inout APIFields) {
    field.profileID()
    field("drm_capabilities", &drmCapabilities, "The same as in the original request.", presence: .defaulted)
    field("encryption_schemes", &encryptionSchemes, "The same as in the original request.")
  }
}

private struct DownloadAnswer: APIObject {
  static let schemaName = "DownloadManifest"
  static var blank: Self { Self() }
  var manifest = Manifest()
  var id = UUID.blank
  var expiresMilliseconds: Int64 = 0

  mutating func list(_ field: inout APIFields) {
    manifest.list(&field)
    field("download_id", &id)
    field("expires_at_ms", &expiresMilliseconds, "When the download expires. Renew it before then.")
  }
}

/// Loop-bound.
struct DownloadRoutes {
  let grants: PlaybackGrants
  let writer: ManifestWriter
  let decisions: DecisionLog
  let downloads: any DownloadSlots
  let clock: any Clock

  private func download(_ wish: ManifestRequest, _ request: WebRequest) async throws -> DownloadAnswer {
    let account = try request.account
    let id = request.ids.time
    let client = try PlaybackClient(request)
    return try await decisions.recording(wish.videoID, id, for: client.profile) {
      let grant = try await grants.grant(wish, to: client)
      var download = Download(
        id: id, sessionID: account.sessionID, device: wish.device.esn ?? wish.device.type,
        videoID: grant.feature.playedID, profileID: client.profile.id)
      let limit = min(clock.wallMilliseconds + Download.lifetimeMilliseconds, grant.planEndMilliseconds)
      download.expiresMilliseconds = grant.permit.end(atLatest: limit)
      let manifest = try writer.manifest(of: grant, wish, id, for: client)
      let kept = try await downloads.keep(download, of: account.userID, limit: grant.plan.limits.maxDownloads)
      return (
        DownloadAnswer(manifest: manifest, id: kept.id, expiresMilliseconds: kept.expiresMilliseconds),
        GrantTerms(kind: .download, playedID: grant.feature.playedID, endMilliseconds: kept.expiresMilliseconds)
      )
    }
  }

  /// A refusal need not end the download: the device may be abroad, or another profile may be asking.
  private func renewDownload(_ id: UUID, _ request: WebRequest) async throws -> DownloadAnswer {
    let account = try request.account
    let kept = try await downloads.find(id, of: account.userID, sessionID: account.sessionID)
    let renewal = try DownloadRenewal(request: request.json)
    let device = PlayerDevice(
      type: kept.device, drmCapabilities: renewal.drmCapabilities, encryptionSchemes: renewal.encryptionSchemes)
    do { return try await download(ManifestRequest(videoID: kept.videoID, device: device), request) } catch {
      if (402...404).contains(Problem(error).status) { try await downloads.endIfForbidden(kept, of: account.userID) }
      throw error
    }
  }

  var routes: [Route] {
    let refusals = [
      (403, "Refused for the same reasons as playback."),
      (404, "No such title, or the account has no such download or profile."),
      (409, "The plan's download limit is reached. The response lists the downloads."),
      (503, "Too few nodes are up, or all nodes that store the title are down."),
    ]
    return [
      Route(
        .post, "/api/v1/downloads", access: .profile, lookup: .withLanguage, whenSignedOut: .signedOut,
        operation: "download",
        summary:
          "Licenses a title to a device for offline viewing, for 30 days or until its licence or the plan ends. The"
          + " media URLs are valid for one day, unless the download ends. If the device has the title, it is renewed.",
        body: .request(ManifestRequest.self),
        answers: [(200, "The title can be downloaded.")] + refusals,
        result: .response(DownloadAnswer.self)
      ) { request in
        WebResponse(try await self.download(ManifestRequest(request: request.json), request))
      }.grantingTitle(),
      Route(
        .put, "/api/v1/downloads/{download_id:uuid}", access: .profile, lookup: .withLanguage,
        whenSignedOut: .signedOut,
        operation: "renewDownload",
        summary:
          "Renews a download for up to 30 days. It ends if its profile may no longer play it in the account's country.",
        body: .request(DownloadRenewal.self),
        answers: [(200, "The download was renewed.")] + refusals,
        result: .response(DownloadAnswer.self)
      ) { request in
        guard let id = UUID(request.parameters["download_id"] ?? "") else {
          throw Problem.badRequest("download_id is not a UUID.")
        }
        return WebResponse(try await self.renewDownload(id, request))
      }.grantingTitle(),
    ]
  }
}
