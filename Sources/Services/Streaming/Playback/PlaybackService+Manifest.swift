// A manifest request: gather the facts concurrently, decide (PlaybackFacts.swift), claim a stream slot, and record the
// outcome. A film takes six store round trips in sequence: the profile, two for the facts, two for the slot, and the
// record. A series takes more, because its episode is known only from the first facts.

import AccountRecords
import Base
import Media
import Sessions
import Slots
import Titles
import Viewers
import Web
import World

/// Who asks for a manifest, and how.
struct PlaybackClient {
  var profile: Profile
  /// How the client has come to this node, which is preferred if it holds the title itself.
  var reached: Arrival
  var address: String
}

extension PlaybackService {
  private static let maxCachedVariantsBytes = 8 << 10

  /// - Parameter sessionID: the playback's, of version 1.
  func manifest(
    _ request: ManifestRequest, _ sessionID: UUID, for client: PlaybackClient, of account: Account,
    keepAlive: KeepAlive = .heartbeat
  ) async throws -> Manifest {
    func stream(of grant: PlaybackGrant, budget: StreamBudget? = nil) -> PlayingStream {
      var stream = PlayingStream(
        id: sessionID, sessionID: account.sessionID, device: request.device.esn ?? request.device.type,
        videoID: grant.feature.playedID)
      stream.plan = grant.plan
      stream.budget = budget
      return stream
    }
    func beginAtQuorum() async throws -> Manifest {
      let grant = try await facts(request, for: client).decide()
      var manifest = try manifest(of: grant, request, sessionID, for: client, isMetered: keepAlive == .media)
      if keepAlive == .media { manifest.budget = try await budget(for: grant, video: manifest.tracks.video) }
      try await streams.begin(
        stream(of: grant, budget: manifest.budget), of: account.userID, limit: grant.plan.limits.maxStreams)
      return manifest
    }
    return try await recording(request.videoID, sessionID, for: client.profile) {
      guard let outageStarts, keepAlive == .heartbeat else { return try await beginAtQuorum() }
      return try await outageStarts.grace.run(beginAtQuorum) {
        let facts = try await outageStarts.grace.readingLastKnown { try await self.facts(request, for: client) }
        let grant = try facts.decide()
        let manifest = try self.manifest(of: grant, request, sessionID, for: client)
        let start = OutageStart(userID: account.userID, stream: stream(of: grant), country: facts.addressCountry)
        return try await outageStarts.streams.begin(start, limit: grant.plan.limits.maxStreams) ? manifest : nil
      }
    }
  }

  private func budget(for grant: PlaybackGrant, video: [Manifest.VideoTrack]) async throws -> StreamBudget {
    guard featureLevel().allows(.streamsWithoutHeartbeats) else {
      let detail = FeatureGate.streamsWithoutHeartbeats.level.refusal(
        of: "A stream without heartbeats", at: featureLevel())
      throw Problem(409, "feature-level", "The cluster's upgrade is not finished", detail, pointer: "/keep_alive")
    }
    let length = try await session.sharing(maxAge: .zero).read(EncodeTable.read(.length, of: grant.feature.playedID))
    let milliseconds = try length?.durationMilliseconds ?? 0
    let videoBitrate = Int64(video.map(\.bitrate).max() ?? 0)
    let audioBitrate = try grant.encode.audioTracks.compactMap { $0["bitrate"]?.integer }.max() ?? 0
    return StreamBudget(
      titleSeconds: milliseconds / 1000, kilobitsPerSecond: videoBitrate + audioBitrate,
      nowSeconds: world.clock.wallSeconds)
  }

  /// Reads ahead what a film needs. Whatever turns out to belong to another ID is read afterwards.
  /// - Throws: where the request names nothing that could be played.
  func facts(_ request: ManifestRequest, for client: PlaybackClient) async throws -> PlaybackFacts {
    let profile = client.profile
    let session = session.acting(for: .user(profile.userID))
    let likelyID = shelf.series(of: request.videoID) ?? request.videoID
    let likelyPlayedID = request.episodeID ?? request.videoID
    let spawner = world.spawner
    // At a premiere, all nodes read the same title's rows.
    let shared = session.sharing(maxAge: .zero)
    let likelyBookmark = spawner.begin {
      try await session.read(ViewingTable.bookmark(of: likelyID, profileID: profile.id))
    }
    let likelyEncode = spawner.begin { try await shared.read(EncodeTable.read(.playback, of: likelyPlayedID)) }
    let payer = spawner.begin { try await Payer(profile.userID, session.strong, seller: self.seller) }
    let likelyRights = beginReadingRights(of: likelyID, shared)

    // An encode of which the catalogue says nothing is a film without a rating.
    let title = try await titles.title(holding: request.videoID) ?? Title(id: request.videoID, title: "")
    guard title.isLive(atMilliseconds: world.clock.wallMilliseconds) else { throw PlaybackFailure.noTitle }
    var bookmark = try await likelyBookmark.result().get()
    var encode = try await likelyEncode.result().get()
    var rights = [likelyRights]
    if title.id != likelyID {
      rights = [beginReadingRights(of: title.id, shared)]
      bookmark = try await self.bookmark(of: title.id, profile)
    }
    let feature = try await feature(of: title, request, bookmark: try bookmark?.bookmark, profile)
    if let episode = feature.episode { rights.append(beginReadingRights(of: episode.id, shared)) }
    if feature.playedID != likelyPlayedID {
      encode = try await shared.read(EncodeTable.read(.playback, of: feature.playedID))
    }
    var results: [Result<TitleRights, any Error>] = []
    for read in rights { results.append(await read.result()) }
    return PlaybackFacts(
      feature: feature, episodeTitle: feature.episode.flatMap { shelf[$0.id]?.card?.title }, encode: encode,
      payer: await payer.result(), rights: results, maturity: Maturity(level: profile.maturityLevel),
      addressCountry: shelf.country(client.address), nowMilliseconds: world.clock.wallMilliseconds)
  }

  private func beginReadingRights(of videoID: String, _ session: AvailableSession) -> Pending<TitleRights> {
    world.spawner.begin { try await session.strong.read(LicenceTable.rights(of: videoID)) }
  }

  /// Most requests are for a few titles, and this is the longest JSON of their rows.
  private func variants(of encode: EncodeRow) throws(QueryFailure) -> [JSON] {
    guard let text = try encode.variantsText, text.utf8.count <= Self.maxCachedVariantsBytes else {
      return try encode.variants
    }
    if let known = parsedVariants.get(text) { return known }
    let variants = try encode.variants
    parsedVariants.set(text, variants)
    return variants
  }

  /// - Parameter seconds: how long its URLs last; nil for as long as usual.
  /// - Throws: where no live node has the files, or the device has no DRM system or no decoder for them.
  func manifest(
    of grant: PlaybackGrant, _ request: ManifestRequest, _ sessionID: UUID, for client: PlaybackClient,
    lasting seconds: Int64? = nil, isMetered: Bool = false
  ) throws -> Manifest {
    let encode = grant.encode
    let reached = client.reached
    var edges =
      edgeDirectory?.edges(
        for: client.address, isSecure: reached.isSecure, videoID: grant.feature.playedID, playback: sessionID) ?? []
    if isMetered { edges.removeAll { edgeDirectory?.checksStreams($0) != true } }
    let holders = try encode.holders
    let origin = try liveOrigin(holders, reached)
    let variants = try variants(of: encode)
    let drm = try DRM(variants, of: grant.feature.playedID, for: request.device.drmCapabilities)
    let device = request.device.capabilities
    let video = Self.videoTracks(variants, grant.plan.limits, device)
    if video.isEmpty, !device.queryItems.isEmpty { throw PlaybackFailure.noPlayableVideo }
    let pass =
      isMetered
      ? addresses.meteredPass(for: sessionID, of: client.profile.userID, entropy: world.entropy)
      : addresses.pass(for: sessionID, nowSeconds: world.clock.wallSeconds, lifetimeSeconds: seconds)
    func url(_ file: String) -> String {
      let isManifest = file == grant.dashPath || file == grant.hlsPath
      let query = isManifest ? Pathway.query(naming: edges, and: device.queryItems) : ""
      // The published manifests name all tracks; delivery cuts them to the plan and the device.
      let grant = MediaAddresses.Grant(file: file, maxLines: grant.plan.limits.maxLines, playback: sessionID)
      let isCached = reached.isBalanced && !isMetered && !file.hasSuffix(".\(PublishedFile.keyType)")
      return (isCached ? reached.mediaOrigin : origin) + addresses.path(grant, pass: pass).text + query
    }
    var manifest = Manifest(videoID: request.videoID, sessionID: sessionID)
    manifest.urls = ManifestURLs(dash: url(grant.dashPath), hls: url(grant.hlsPath))
    manifest.tracks = Manifest.Tracks(
      video: video, audio: Self.tracks(try encode.audioTracks.filter(device.plays(audioTrack:))),
      subtitles: Self.tracks(try encode.subtitleTracks))
    manifest.trickPlay.url = try encode.trickPlayPath.map(url)
    manifest.describe(grant.feature, chapters: try encode.chapters?.array ?? [])
    manifest.drm = drm?.access(hls: grant.hlsPath, url: url)
    manifest.otherOrigins = origins(of: holders, reached).filter { $0 != origin }
    if !edges.isEmpty { manifest.edges = edges.map { Manifest.Edge(id: $0.id, origin: $0.origin) } }
    return manifest
  }
}
