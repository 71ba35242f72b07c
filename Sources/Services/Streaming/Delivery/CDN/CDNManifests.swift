// Gives a playback's manifests the CDN's signed URLs.
//
// A signature covers one track, so a manifest that is cut to a plan admits to nothing larger. It lasts for the whole
// title, because a native player never reloads its playlists.

import Base
import Media
import World

/// Loop-bound.
final class CDNManifests {
  private struct Signature: Hashable {
    let file: PublishedFile
    let end: Int64
  }

  /// Expiry times are rounded up to this, so that the viewers of a popular title share the signing work.
  private static let stepSeconds: Int64 = 60
  private static let maxTracksAtOnce = 8

  private let signer: CDNSigner
  private let extraSeconds: Int64
  private let parts: TrackParts
  private let world: World
  /// At most 3 MiB.
  private var queries = BoundedCache<Signature, String>(capacity: 4096)

  init(signer: CDNSigner, extraSeconds: Int, parts: TrackParts, world: World) {
    self.signer = signer
    self.extraSeconds = Int64(extraSeconds)
    self.parts = parts
    self.world = world
  }

  /// Leaves blanks for the pass and the signatures.
  /// - Parameter origin: the nodes' public one.
  /// - Throws: if a track's index cannot be read.
  func rewritten(_ text: String, origin: String, viewer: String?, in draft: ManifestTemplate.Draft) async throws
    -> String
  {
    let pass = draft.placeholder(for: .pass)
    if text.isMultivariantPlaylist {
      return SteeredManifest(cdnBefore: origin, pass: pass, viewer: viewer).applied(to: text)
    }
    let manifest = SegmentedManifest(text)
    let files = manifest.files
    guard !files.isEmpty else { return text }
    let indexes = try await world.spawner.map(files, atOnce: Self.maxTracksAtOnce, parts.index)
    var tracks: [PublishedFile: SegmentedManifest.Track] = [:]
    for (file, index) in zip(files, indexes) {
      tracks[file] = SegmentedManifest.Track(
        folderURL: signer.url(of: .cdn(file.name)), query: draft.placeholder(for: .cdnQuery(file)), index: index)
    }
    return manifest.text(tracks: tracks, nodeBase: origin + MediaPath.published("\(pass)/").text)
  }

  /// The URL of a track's segments, for a playback that starts now.
  func template(for file: PublishedFile) async throws -> String {
    "\(signer.url(of: .cdn(file.name)))\(TrackPart.template)?\(try await query(for: file))"
  }

  /// Admits a playback that starts now to one track.
  func query(for file: PublishedFile) async throws -> String {
    let seconds = try await parts.index(of: file).seconds
    let end = (world.clock.wallSeconds + seconds + extraSeconds) / Self.stepSeconds + 1
    return await query(Signature(file: file, end: end * Self.stepSeconds))
  }

  private func query(_ signature: Signature) async -> String {
    if let known = queries.get(signature) { return known }
    let sign = { @Sendable [signer] in signer.query(for: .cdn(signature.file.name), until: signature.end) }
    // RSA is too slow for the event loop, unless the workers' queue is full.
    var query: String?
    if case .cloudFront = signer.key { query = try? await world.workers.run(sign) }
    let signed = query ?? sign()
    queries.set(signature, signed)
    return signed
  }
}
