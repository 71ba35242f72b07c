// A title's thumbnails without a stream, for a page that shows them under the pointer. The address leads to nothing
// else.

import Base
import Media
import Sessions
import Titles
import Viewers
import Web
import World

private struct TitlePreview: APIObject {
  static var blank: Self { Self() }
  var url = ""

  mutating func list(_ field: inout APIFields) {
    field("webvtt", &url, "Same format as a manifest's trick_play.", format: "uri")
  }
}

extension PlaybackService {
  var previewRoute: Route {
    Route(
      .get, "/api/v1/titles/{video_id}/preview", access: .profile, lookup: .withAccount, importance: .browsing,
      operation: "titlePreview", summary: "Returns the thumbnails of a title, or of the first episode of a series.",
      query: [Profile.field], answers: [(200, "The URL of the thumbnail index.")] + Profile.refusals,
      result: .response(TitlePreview.self)
    ) { WebResponse(TitlePreview(url: try await self.thumbnails($0))) }
  }

  private func thumbnails(_ request: WebRequest) async throws -> String {
    let (viewer, profile) = (try shelf.viewer(of: request), try request.profile)
    guard let number = shelf.number(of: request.parameters["video_id"] ?? ""), shelf.filter(for: viewer)(number),
      let title = shelf.slots[number].card?.title, title.firstEpisode.map({ admits($0, viewer) }) ?? true
    else { throw Shelf.noTitle }
    let encode = try await session.acting(for: .user(profile.userID)).read(
      EncodeTable.read(.thumbnails, of: title.firstEpisode?.id ?? title.id))
    guard let encode, let file = try encode.trickPlayPath else { throw PlaybackFailure.noTitle }
    let playback = request.ids.time
    let origin = try liveOrigin(encode.holders, request.arrival)
    let pass = addresses.pass(for: playback, nowSeconds: world.clock.wallSeconds)
    return origin + addresses.path(MediaAddresses.Grant(file: file, playback: playback), pass: pass).text
  }

  /// An episode of which editors have said anything stricter has none.
  private func admits(_ episode: Title.Episode, _ viewer: Viewer) -> Bool {
    guard let slot = shelf[episode.id] else { return true }
    guard let own = slot.card?.title else { return slot.rights == nil }
    return slot.rights == nil && own.state != .withdrawn && (own.rating == nil || own.suits(viewer))
  }
}
