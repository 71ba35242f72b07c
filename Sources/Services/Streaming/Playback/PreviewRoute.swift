// A title's thumbnails without a stream, for a page that shows them under the pointer. The address leads to nothing
// else.

import Base
import Sessions
import Titles
import Viewers
import Web

private struct TitlePreview: APIObject {
  static var blank: Self { Self() }
  var url = ""

  mutating func list(_ field: inout APIFields) {
    field("webvtt", &url, "Same format as a manifest's trick_play.", format: "uri")
  }
}

/// Loop-bound.
struct PreviewRoute {
  let session: AvailableSession
  let shelf: Shelf
  let signer: MediaSigner
  let origins: MediaOrigins

  var route: Route {
    Route(
      .get, "/api/v1/titles/{video_id}/preview", access: .profile, lookup: .withAccount, priority: .browsing,
      operation: "titlePreview",
      summary: "Returns the thumbnails of a title, or of the first episode that the profile may play.",
      query: [Profile.field], answers: [(200, "The URL of the thumbnail index.")] + Profile.refusals,
      result: .response(TitlePreview.self)
    ) { WebResponse(TitlePreview(url: try await self.thumbnails($0))) }
  }

  private func thumbnails(_ request: WebRequest) async throws -> String {
    let viewer = try shelf.viewer(of: request)
    guard let slot = shelf[request.parameters["video_id"] ?? ""], slot.isListed, let title = slot.card?.title,
      shelf.isWhole || !title.isSeries
    else { throw Shelf.noTitle }
    let id = ViewingOrder(of: title, shelf, for: viewer).first?.id ?? title.id
    guard let permit = try? shelf.decision(on: id, for: viewer).permit() else { throw Shelf.noTitle }
    let encode = try await session.acting(for: .user(request.profile.userID)).read(
      EncodeTable.read(.thumbnails, of: id))
    guard let encode, let file = try encode.trickPlayPath else { throw WatchRefusal.noVideo }
    return try origins.best(encode.holders, request.arrival) + signer.pass(for: request.ids.time, permit).path(of: file)
  }
}
