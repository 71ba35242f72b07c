// An account's downloads over HTTP. What lets a device keep a title, and renews that, is the playback service's: it is
// decided as playing is.

import AccountRecords
import Base
import Web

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
