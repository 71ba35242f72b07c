// Lets a device that plays an episode get ready for another: it gets the first seconds, and the way to a licence.
// Nothing is written, and no slot is taken.
//
// So it must not add up to a viewing. Its URLs each admit to one segment, and only to those at the very beginning:
// a viewer can move the resume position anywhere without a slot.

import Base
import Media
import Slots
import Titles
import Web

private struct PreparationRequest: APIObject {
  static var blank: Self { Self() }
  var manifest = ManifestRequest()
  var videoCodecs: [String] = []

  mutating func list(_ field: inout APIFields) {
    manifest.list(&field)
    field.videoCodecs(&videoCodecs)
  }
}

private struct PreparedEpisode: APIObject {
  static var blank: Self { Self() }
  var start: ManifestStart?
  var selection = TrackSelection()
  var drm: Licence?

  mutating func list(_ field: inout APIFields) {
    field(
      "start", &start,
      "Its MPD's URLs are not valid. Absent if the episode resumes after its beginning, or if it takes too long.")
    field("selected_tracks", &selection)
    field("drm", &drm, "Absent without start, or if the episode is not encrypted.")
  }

  /// Unlike a manifest's, it names no playlist.
  struct Licence: APIObject {
    static var blank: Self { Self() }
    var type = ""
    var scheme = ""
    var url = ""

    mutating func list(_ field: inout APIFields) {
      field("type", &type, "As in a manifest.")
      field("scheme", &scheme)
      field("license_url", &url, format: "uri")
    }
  }
}

/// Loop-bound.
struct PreparationRoute {
  /// Enough to play until the manifest and the next segment have come.
  private static let openingSeconds: Int64 = 4

  let grants: PlaybackGrants
  let writer: ManifestWriter
  let signer: MediaSigner
  let streams: any StreamSlots

  var route: Route {
    Route(
      .post, "/api/v1/playback/preparation", access: .profile, lookup: .withLanguage, whenSignedOut: .signedOut,
      priority: .browsing,
      operation: "prepareEpisode",
      summary: "Returns the first seconds of an episode to a device that plays another. It starts and records nothing.",
      body: .request(PreparationRequest.self),
      answers: [
        (200, "The episode could be played now."), (403, "Refused for the same reasons as playback."),
        (404, "No such episode, or the account has no such profile."),
        (409, "This device is not playing an episode of the series."),
        (503, "Too few nodes are up, or all nodes that store the episode are down."),
      ],
      result: .response(PreparedEpisode.self)
    ) { WebResponse(try await self.prepare($0)) }.grantingTitle()
  }

  private func prepare(_ request: WebRequest) async throws -> PreparedEpisode {
    let wish = try PreparationRequest(request: request.json)
    let client = try PlaybackClient(request)
    let grant = try await grants.grant(wish.manifest, to: client)
    try await requireStream(in: grant.feature.title, of: request.account)
    // No stream has this ID, so nothing renews its pass.
    let id = request.ids.time
    let manifest = try writer.manifest(of: grant, wish.manifest, id, for: client)
    var prepared = PreparedEpisode(selection: manifest.selection)
    let point = StartRequest(positionMilliseconds: 0, videoCodecs: wish.videoCodecs).point(in: manifest)
    guard grant.feature.resumeMilliseconds == 0,
      let data = await writer.startData?.startData(of: manifest.urls.dash, at: point, admitsToTracks: false)
    else { return prepared }
    var start = ManifestStart(data)
    let pass = signer.pass(for: id, grant.permit)
    for (position, track) in data.tracks.enumerated() {
      let parts = track.excerpt?.parts(inFirstSeconds: Self.openingSeconds) ?? []
      start.tracks[position].index?.urls = parts.map {
        client.reached.origin + pass.path(of: "\(track.file.name)/\($0.name)")
      }
    }
    prepared.start = start
    prepared.drm = manifest.drm.map { PreparedEpisode.Licence(type: $0.type, scheme: $0.scheme, url: $0.licenseURL) }
    return prepared
  }

  private func requireStream(in series: Title, of account: Account) async throws {
    let own = try await streams.playing(account.userID).filter { $0.sessionID == account.sessionID }
    guard own.contains(where: { series.episode($0.videoID) != nil }) else {
      throw Problem(409, "stream-ended", "This device is not playing the series", "Request a manifest.")
    }
  }
}
