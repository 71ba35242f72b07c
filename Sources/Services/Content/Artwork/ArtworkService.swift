// A title's pictures: what an editor has uploaded, else a frame of the film, else (for a poster) one that is drawn.

import Base
import Media
import Sessions
import Titles
import Web
import World

enum ArtworkFailure: ProblemConvertible {
  case noTitle, noKind, noArtwork, notAnImage, damaged, tooLarge

  var problem: Problem {
    switch self {
    case .noTitle: Problem(404, "no-title", "No such title", "Add it to the catalogue first. A draft is enough.")
    case .noKind: Problem(404, "artwork-kind", "No such kind of artwork", "The kinds are \(ArtworkKind.names).")
    case .noArtwork:
      Problem(
        404, "no-artwork", "The title has no such artwork", "Request the poster instead: every live title has one.")
    case .notAnImage: Problem(415, "not-an-image", "This is not an image", "Send a JPEG, PNG or WebP file as the body.")
    case .damaged: Problem(422, "image-damaged", "The image cannot be read", "Export it again as a still image.")
    case .tooLarge:
      Problem(
        422, "image-too-large", "The image is too large",
        "Scale it down to at most \(StillImage.maxPixels / 1_000_000) megapixels.")
    }
  }
}

extension ArtworkKind {
  static var names: String { allCases.map(\.rawValue).joined(separator: ", ") }
}

/// Loop-bound.
public final class ArtworkService {
  /// A title's poster as an SVG answer. It throws for a title that is not live, and so says whose pictures are shown.
  public typealias DrawnPoster = (_ videoID: String) async throws -> WebResponse

  let store: ArtworkStore
  let journal: EditJournal<ArtworkEdit>
  let shelf: Shelf
  let converter: Converter
  let drawnPoster: DrawnPoster

  public init(
    session: AvailableSession, shelf: Shelf, converter: Converter, world: World,
    drawnPoster: @escaping DrawnPoster
  ) {
    store = ArtworkStore(session: session)
    journal = EditJournal(
      "artwork", session: session, world: world, apply: ArtworkStore(session: session.atQuorum).apply)
    self.shelf = shelf
    self.converter = converter
    self.drawnPoster = drawnPoster
  }

  public static var tables: [ServiceTable] { ArtworkStore.tables }

  public var jobs: [BackgroundJob] { [journal.job(named: "finish_artwork_edits")] }

  /// Makes the pictures that are shown while editors have uploaded none.
  /// - Parameter still: a frame of the film, as JPEG.
  /// - Throws: where ffmpeg, the disk or the store fails; it may be tried again.
  public func take(still: [UInt8], of videoID: String) async throws {
    let store = ArtworkStore(session: store.session.acceptingOneReplica)
    for kind in [ArtworkKind.poster, .backdrop, .thumbnail] {
      try await store.put(resized(still, kind, from: .frame), kind, of: videoID, from: .frame)
    }
  }

  public func removeImages(of videoID: String) async throws { try await store.removeAll(of: videoID) }

  /// Whether any of these has a backdrop; nil if the store does not say so in time.
  public func hasBackdrop(among videoIDs: [String]) async -> Bool? { await store.has(.backdrop, among: videoIDs) }
  /// The same for a poster that is not generated.
  public func hasPoster(among videoIDs: [String]) async -> Bool? { await store.has(.poster, among: videoIDs) }

  func resized(_ image: [UInt8], _ kind: ArtworkKind, from origin: ArtworkOrigin) async throws -> [[UInt8]] {
    guard let conversion = Resizing.conversion(of: image, to: kind, from: origin) else {
      throw ArtworkFailure.notAnImage
    }
    do {
      return try await converter.convert(image, conversion)
    } catch let failure as ConversionFailure {
      throw failure == .tooLarge ? ArtworkFailure.tooLarge : ArtworkFailure.damaged
    }
  }
}
