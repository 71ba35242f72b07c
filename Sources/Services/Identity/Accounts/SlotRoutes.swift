// An account's streams and downloads over HTTP. The playback service starts both.

import AccountRecords
import Slots
import Web

struct SlotRoutes {
  let streams: Streams
  let downloads: Downloads

  var streamRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/streams", access: .account, operation: "streams",
        summary: "Lists the active streams and their devices.", answers: [(200, "The streams.")],
        result: .response(APIList<PlayingStream>.self)
      ) { request in WebResponse(APIList(try await streams.playing(request.account.userID))) },
      Route(
        .put, "/api/v1/streams/{stream_id:uuid}", access: .user, whenSignedOut: .signedOut, priority: .streaming,
        operation: "renewStream",
        summary:
          "Renews a stream's slot and media URLs, like a heartbeat. stream_id is the manifest's playback_session_id.",
        answers: [(200, "The stream was renewed."), (400, "stream_id is not a UUID.")] + StreamRenewal.refusals,
        result: .response(StreamRenewal.self)
      ) { request in
        WebResponse(try await streams.renew(request.id("stream_id"), of: request.account, lease: nil))
      },
      Route(
        .delete, "/api/v1/streams/{stream_id:uuid}", access: .account, operation: "endStream",
        summary: "Ends a stream on any of the account's devices and frees its slot immediately.",
        answers: [(204, "The stream has ended."), (400, "stream_id is not a UUID.")]
      ) { request in
        try await streams.end(try request.id("stream_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }

  var downloadRoutes: [Route] {
    [
      Route(
        .get, "/api/v1/downloads", access: .account, operation: "downloads",
        summary:
          "Lists the downloads on the account's devices, and ends those that the plan, a rating or a licence no longer"
          + " allows. A device must delete what is not listed, and honour an earlier expires_at_ms.",
        answers: [(200, "The downloads.")], result: .response(APIList<Download>.self)
      ) { request in WebResponse(APIList(try await downloads.kept(request.account.userID))) },
      Route(
        .delete, "/api/v1/downloads/{download_id:uuid}", access: .account, operation: "endDownload",
        summary: "Removes a download from any of the account's devices and frees its slot immediately.",
        answers: [(204, "The download was removed."), (400, "download_id is not a UUID.")]
      ) { request in
        try await downloads.end(try request.id("download_id"), of: request.account.userID)
        return WebResponse(204)
      },
    ]
  }
}
