// Gathers a playback's `StartData` from the MPD and the tracks' indexes. A manifest waits only briefly for it. Reading
// goes on after that, so that the title's next viewer finds it cached.

import Base
import HTTP
import Media
import Web
import World

/// Loop-bound.
final class StartDataReader: StartDataSource {
  /// Less than the two round trips that it saves a distant viewer.
  static let maxWait = Duration.milliseconds(100)
  /// Where each track must first come from a bucket, only those that the player asks for are worth fetching.
  private static let maxReadTime = Duration.seconds(2)
  /// A hung disk must not gather a task for every start.
  private static let maxReads = 1024
  private static let maxTracksAtOnce = 8
  private static let maxListBytes: Int64 = 4 << 20
  private static let listedTrackBytes = 192

  private struct TooSlow: Error {}

  /// Returns nil unless a CDN works now.
  var cdnManifests: () -> CDNManifests? = { nil }
  private let source: any MediaSource
  private let manifests: ManifestServer
  private let parts: TrackParts
  private let addresses: MediaAddresses
  private let world: World
  private var trackLists = S3FIFO<PublishedFile, [MPDTrack]>()
  private var reads = 0

  init(source: any MediaSource, manifests: ManifestServer, parts: TrackParts, addresses: MediaAddresses, world: World) {
    self.source = source
    self.manifests = manifests
    self.parts = parts
    self.addresses = addresses
    self.world = world
  }

  func startData(of mpdURL: String, at point: StartPoint, admitsToTracks: Bool) async -> StartData? {
    guard reads < Self.maxReads else { return nil }
    reads += 1
    return await suspend { (resume: @escaping (StartData?) -> Void) in
      var waiter: ((StartData?) -> Void)? = resume
      let timer = world.timers.schedule(after: Self.maxWait) { waiter.take()?(nil) }
      world.spawner.spawn {
        let data = try? await self.read(mpdURL, at: point, admitsToTracks: admitsToTracks)
        self.reads -= 1
        self.world.timers.cancel(timer)
        waiter.take()?(data)
      }
    }
  }

  private func read(_ mpdURL: String, at point: StartPoint, admitsToTracks: Bool) async throws -> StartData {
    let deadline = world.clock.now + Self.maxReadTime
    let path = mpdURL.split(separator: "/", maxSplits: 2).last ?? ""
    guard let head = RequestHead(.get, "/\(path)", fields: [], bodyBytes: 0) else { throw Problem.notFound() }
    let grant = try addresses.verified(head.target.segments.dropFirst().joined(separator: "/")).grant
    guard let file = PublishedFile(name: grant.file) else { throw Problem.notFound() }
    let mpd = try await manifests.mpd(file, grant, head, hasPermits: admitsToTracks)
    let offered = try await tracks(in: file).filter { mpd.files.contains($0.file) }
    let likely = point.likelyTracks(among: offered)
    let cdn = admitsToTracks && head.target.parameter(Pathway.cdnID) != nil ? cdnManifests() : nil
    // A track without its CDN URL would be streamed from the nodes.
    let listed = cdn == nil ? likely : offered
    let tracks = try await world.spawner.map(listed, atOnce: Self.maxTracksAtOnce) { track in
      guard self.world.clock.now < deadline else { throw TooSlow() }
      let index = try await self.parts.index(of: track.file)
      return StartData.Track(
        file: track.file, cdnTemplate: try await cdn?.template(for: track.file),
        excerpt: likely.contains(track) ? index.excerpt(fromMilliseconds: point.positionMilliseconds) : nil)
    }
    return StartData(mpd: mpd.text, tracks: tracks)
  }

  private func tracks(in mpd: PublishedFile) async throws -> [MPDTrack] {
    if let known = trackLists.get(mpd) { return known }
    let tracks = MPDTrack.all(in: try await source.text(mpd))
    trackLists.set(mpd, tracks, bytes: Int64((1 + tracks.count) * Self.listedTrackBytes))
    trackLists.evict(downTo: Self.maxListBytes)
    return tracks
  }
}
