// Signs the URLs of trailers, which play without a stream slot.
//
// Only a short, unencrypted draft counts as a trailer, so that a wrong ID cannot give a film away. Each URL is signed
// for one file of that encode.

import Base
import Media
import Sessions
import Titles
import Web
import World

struct Trailer: APIObject {
  static var blank: Self { Self() }
  var manifests = ManifestURLs.blank

  mutating func list(_ field: inout APIFields) { field("manifests", &manifests) }
}

/// Loop-bound.
public struct Trailers {
  static let missing = Problem(
    404, "no-trailer", "The title has no trailer here",
    "A trailer is an unencrypted draft of at most 10 minutes, named by the trailer_id of a title that you may see.")
  private static let maxMilliseconds: Int64 = 600_000
  private static let maxLines = 1080
  /// For pauses and slow networks.
  private static let spareSeconds: Int64 = 300

  private let session: AvailableSession
  private let shelf: Shelf
  private let addresses: MediaAddresses
  private let clock: any Clock

  public init(session: AvailableSession, shelf: Shelf, addresses: MediaAddresses, clock: any Clock) {
    self.session = session
    self.shelf = shelf
    self.addresses = addresses
    self.clock = clock
  }

  /// The trailer's encode, if one of the viewers may play it. The caller has checked that they may see the title.
  func encode(for title: Title, _ viewers: [Viewer]) async throws -> EncodeRow? {
    guard shelf.isWhole, let id = title.trailerID, let slot = shelf[id], slot.card?.title.state == .draft,
      !slot.isEpisode, slot.isOpen(to: viewers, nowMilliseconds: clock.wallMilliseconds),
      let encode = try await session.read(EncodeTable.read(.trailer, of: id)),
      try (encode.durationMilliseconds ?? .max) <= Self.maxMilliseconds,
      try encode.variants.allSatisfy({ $0["protection"] == nil })
    else { return nil }
    return encode
  }

  func grant(_ request: WebRequest, to viewers: [Viewer], admits: (Int) -> Bool) async throws -> Trailer {
    guard let number = shelf.number(of: request.parameters["video_id"] ?? ""), admits(number),
      let title = shelf.slots[number].card?.title, let encode = try await encode(for: title, viewers),
      let dash = try encode.dashPath, let hls = try encode.hlsPath
    else { throw Self.missing }
    // The shelf may not know of a take-down yet.
    for rights in try await session.read([title.id, encode.videoID].map(LicenceTable.rights)) {
      let isLicensed = viewers.contains { rights.refusal(of: $0, nowMilliseconds: clock.wallMilliseconds) == nil }
      guard isLicensed else { throw Self.missing }
    }
    let playback = request.ids.time
    let seconds = try (encode.durationMilliseconds ?? 0) / 1000 + Self.spareSeconds
    let pass = addresses.pass(for: playback, nowSeconds: clock.wallSeconds, lifetimeSeconds: seconds)
    func url(_ file: String) -> String {
      let grant = MediaAddresses.Grant(file: file, maxLines: Self.maxLines, playback: playback)
      return request.arrival.mediaOrigin + addresses.path(grant, pass: pass).text
    }
    return Trailer(manifests: ManifestURLs(dash: url(dash), hls: url(hls)))
  }
}
