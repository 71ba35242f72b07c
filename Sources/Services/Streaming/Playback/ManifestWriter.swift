// Turns a grant into the response for a player: the tracks that it can play, and signed URLs.

import Base
import Media
import Titles
import Viewers
import Web

/// Loop-bound.
final class ManifestWriter {
  private let signer: MediaSigner
  private let origins: MediaOrigins
  private let edgeDirectory: (any EdgeDirectory)?
  let startData: (any StartDataSource)?

  init(signer: MediaSigner, origins: MediaOrigins, edges: (any EdgeDirectory)?, startData: (any StartDataSource)?) {
    self.startData = startData
    self.signer = signer
    self.origins = origins
    edgeDirectory = edges
  }

  /// - Throws: where no live node has the files, or the device cannot decrypt or decode them.
  func manifest(
    of grant: PlaybackGrant, _ request: ManifestRequest, _ sessionID: UUID, for client: PlaybackClient,
    lasting lifetime: MediaSigner.Lifetime = .usual
  ) throws -> Manifest {
    let isMetered = lifetime.isMetered
    let encode = grant.encode
    let reached = client.reached
    let edges =
      edgeDirectory?.edges(
        for: client.address, isSecure: reached.isSecure, videoID: grant.feature.playedID, playback: sessionID) ?? []
    let origin = try origins.best(encode.holders, reached)
    let drm = try DRM(encode.variants, of: grant.feature.playedID, for: request.device.drmCapabilities)
    try drm?.requireScheme(among: request.device.encryptionSchemes)
    let device = request.device.capabilities
    let video = Self.videoTracks(encode.variants, grant.plan.limits, device)
    if video.isEmpty, !device.queryItems.isEmpty { throw PlaybackFailure.noPlayableVideo }
    let tracks = Manifest.Tracks(
      video: video, audio: Self.tracks(encode.audioTracks.filter(device.plays(audioTrack:))),
      subtitles: Self.tracks(encode.subtitleTracks))
    var wanted = grant.preferences ?? Preferences()
    if wanted.audioLanguage == nil, wanted.audioKind != "original" { wanted.audioLanguage = client.profile.language }
    let selection = TrackSelection(from: tracks, wanted, device)
    let pass = signer.pass(for: sessionID, grant.permit, lasting: lifetime)
    let cdn = edges.isEmpty && edgeDirectory?.hasLeftCDN(client.address) != true ? pass.cdnQueryItems : []
    var queryItems = device.queryItems + selection.defaults.queryItems + cdn
    if !edges.isEmpty || !cdn.isEmpty {
      let top = video.first?.bitrate ?? 0
      queryItems += Pathway.items(viewer: edgeDirectory?.viewerToken(of: client.profile.userID, topKilobits: top))
    }
    func url(_ file: String) -> String {
      let isManifest = file == encode.dashPath || file == encode.hlsPath
      let query = isManifest ? Pathway.query(naming: edges, and: queryItems) : ""
      // The published manifests name all tracks; delivery cuts them to the plan and the device.
      let path = pass.path(of: file, maxLines: grant.plan.limits.maxLines)
      let isCached = reached.isBalanced && !isMetered && !file.hasSuffix(".\(PublishedFile.keyType)")
      return (isCached ? reached.mediaOrigin : origin) + path + query
    }
    var manifest = Manifest(videoID: request.videoID, sessionID: sessionID)
    manifest.urls = ManifestURLs(dash: url(encode.dashPath), hls: url(encode.hlsPath))
    manifest.tracks = tracks
    manifest.selection = selection
    manifest.preferences = grant.preferences
    manifest.trickPlay.url = encode.trickPlayPath.map(url)
    manifest.describe(grant.feature, chapters: encode.chapters, duration: encode.durationMilliseconds)
    manifest.drm = drm?.access(
      hls: encode.hlsPath, hasAudio: !encode.audioTracks.isEmpty, maxLines: grant.plan.limits.maxLines, url: url)
    manifest.otherOrigins = origins.others(of: encode.holders, reached).filter { $0 != origin }
    if !edges.isEmpty { manifest.edges = edges.map { Manifest.Edge(id: $0.id, origin: $0.origin) } }
    return manifest
  }

  /// The published variants that the plan includes and the device plays, the best first; without those whose twin is
  /// among them.
  static func videoTracks(_ items: [JSON], _ plan: PlanLimits, _ device: DeviceCapabilities) -> [Manifest.VideoTrack] {
    var isReplaced = false
    let tracks = items.compactMap { item -> Manifest.VideoTrack? in
      let isBehindTwin = isReplaced
      isReplaced = false
      guard let bitrate = item["bitrate"]?.integer, let resolution = item["resolution"]?.string,
        let lines = Plan.lines(resolution), lines <= plan.maxLines, !isBehindTwin, device.plays(variant: item)
      else { return nil }
      isReplaced = item["in_place_of"] != nil
      return Manifest.VideoTrack(
        bitrate: Int(bitrate), resolution: resolution, hdr: device.shown(hdr: item["hdr"]?.string))
    }
    return tracks.sorted { $0.bitrate > $1.bitrate }
  }

  static func tracks(_ items: [JSON]) -> [ListedTrack] {
    items.compactMap { item in
      guard item["language"]?.string != nil, item["format"]?.string != nil else { return nil }
      var track = ListedTrack(response: item)
      if track.isDefault == false { track.isDefault = nil }
      return track
    }
  }
}
