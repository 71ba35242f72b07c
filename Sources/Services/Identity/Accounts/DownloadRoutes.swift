// An account's downloads over HTTP. What lets a device keep a title, and renews that, is the playback service's: it is
// decided as playing is.

import Base
import Web

extension DownloadRefusal: ProblemConvertible {
  public var problem: Problem {
    switch self {
    case .full(let downloads):
      Problem(
        409, "downloads", "Too many downloads",
        "The plan's limit is reached. Remove one of those listed with DELETE /api/v1/downloads/{download_id}.",
        members: [JSON.Member("downloads", .array(downloads.map(\.json)))])
    case .tooMany(let milliseconds):
      Problem(
        429, "downloads-returned", "Too many downloads were removed recently",
        "Wait until their media URLs expire. See Retry-After.",
        retryAfterSeconds: Int(milliseconds / 1000) + 1)
    case .gone:
      Problem(
        404, "no-download", "This device has no such download",
        "It has expired or was removed. Download the title again.")
    }
  }
}

extension Download {
  var json: JSON {
    var members = [JSON.Member("download_id", .string("\(id)"))]
    if let sessionID { members.append(JSON.Member("session_id", .string("\(sessionID)"))) }
    return .object(
      members + [
        JSON.Member("device", .string(device)), JSON.Member("video_id", .string(videoID)),
        JSON.Member("profile_id", .string("\(profileID)")), JSON.Member("expires_at_ms", .integer(expiresMilliseconds)),
      ])
  }

  static let fields = [
    RouteField("download_id", .string, format: "uuid"),
    RouteField("session_id", .string, format: "uuid", isRequired: false, "The device's session, if it is signed in."),
    RouteField("device", .string, "The device name."), RouteField("video_id", .string),
    RouteField("profile_id", .string, format: "uuid", "The profile that requested the download."),
    RouteField("expires_at_ms", .integer, format: "int64"),
  ]
}

extension AccountService {
  var downloadRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/downloads", access: .account, operation: "downloads",
        summary: "Lists the downloads on the account's devices.",
        answers: [(200, "The downloads."), Self.noQuorum],
        result: .json([RouteField("downloads", .array(of: .object(Download.fields)))])
      ) { request in
        let found = try await self.downloads.kept(request.account.userID)
        return WebResponse(json: .object(["downloads": .array(found.map(\.json))]))
      },
      Route(
        .delete, "/api/v1/downloads/{download_id:uuid}", access: .account, operation: "endDownload",
        summary: "Removes a download from any of the account's devices and frees its slot immediately.",
        answers: [(204, "The download was removed."), (400, "download_id is not a UUID."), Self.noQuorum]
      ) { request in
        try await self.downloads.end(try request.id("download_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }
}
