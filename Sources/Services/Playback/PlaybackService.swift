// Starting to play, and remembering where one stopped. A manifest request asks what title an id belongs to, then reads
// its bookmark and its encode; the frame has read the profile before. Positions: PlaybackService+Positions.swift.
//
// All but the plan, the licence and the count of streams is available data (Cluster/docs/design.md, "Strong and
// available data"): it answers as long as one replica does (see `AvailableSession`). It writes bookmarks,
// viewing_history and playback_decisions and no other table.

import Base
import Media
import Query
import Titles
import Web
import World

/// Asks whether a device may play now. Who keeps count of the streams is no matter of this service: `Node` knows.
public struct StreamQuestion: Equatable, Sendable {
  /// The playback session's.
  public var id: UUID
  public var account: Account
  /// A device plays one thing at a time.
  public var device: String
  public var videoID: String
  /// It says how many may play at once.
  public var plan: Plan
}

/// Asks whether a title may be begun where its viewer is. Who keeps its rights, `Node` knows, too.
public struct LicenceQuestion: Equatable, Sendable {
  public var videoID: String
  public var plan: Plan
  /// The account's.
  public var country: String?
  /// Whence the viewer asks.
  public var address: String
}

/// The playback service. Loop-bound.
public final class PlaybackService {
  /// Throws where the title may not be begun.
  public typealias CheckLicence = (LicenceQuestion) async throws -> Void
  /// Throws where the device may not play.
  public typealias BeginStream = (StreamQuestion) async throws -> Void

  let session: AvailableSession
  let world: World
  private let directory: any MediaDirectory
  private let localHostID: String
  let addresses: MediaAddresses
  private let checkLicence: CheckLicence
  private let beginStream: BeginStream
  let downloads: any DownloadKeeper
  let shelf: Shelf
  let findTitle: FindTitle
  let epochs: ProfileEpochs
  /// Is told when a profile's reports begin.
  public var countPlay: (Play) async throws -> Void = { _ in }
  /// The titles that positions were reported in lately, by what the reports call them.
  var lengths = BoundedCache<PlayedTitle, TitleLength>(capacity: 65_536)
  /// Who reports here, the most silent last.
  var sittings = BoundedCache<Sitting.Key, Sitting>(capacity: 131_072)
  var backgroundJob: BackgroundJob?
  /// Whether a bucket has all files, so that this node can fetch what no living holder has.
  public var hasBucket = false
  /// Whether an account that has no plan plays nothing.
  public var arePlansSold = false

  /// - Parameter localHostID: this node's host id in text.
  public init(
    session: AvailableSession, world: World, directory: any MediaDirectory, localHostID: String,
    addresses: MediaAddresses, checkLicence: @escaping CheckLicence, beginStream: @escaping BeginStream,
    downloads: any DownloadKeeper, shelf: Shelf, findTitle: @escaping FindTitle
  ) {
    self.shelf = shelf
    self.findTitle = findTitle
    epochs = ProfileEpochs(session: session, entropy: world.entropy)
    self.addresses = addresses
    self.checkLicence = checkLicence
    self.beginStream = beginStream
    self.downloads = downloads
    self.session = session
    self.world = world
    self.directory = directory
    self.localHostID = localHostID
  }

  // MARK: manifests

  /// What this device needs to play the title.
  /// - Parameters:
  ///   - sessionID: the playback's, of version 1.
  ///   - reached: how the client has come to this node, which is preferred if it holds the title itself.
  ///   - address: the client's.
  func manifest(
    _ request: ManifestRequest, _ sessionID: UUID, for profile: Profile, of account: Account, reached: Arrival,
    from address: String
  ) async throws -> Manifest {
    try await decide(request, sessionID, for: profile, reached: reached, from: address) { plan, playedID in
      try await self.beginStream(
        StreamQuestion(
          id: sessionID, account: account, device: request.device.esn ?? request.device.type, videoID: playedID,
          plan: plan))
    }.0
  }

  /// Whether a title may be had, to be played or kept. What is decided is noted.
  /// - Parameters:
  ///   - seconds: how long its addresses last; nil: as long as usual.
  ///   - takePlace: asks for the last thing, a place among those that the plan has.
  func decide<Place>(
    _ request: ManifestRequest, _ sessionID: UUID, for profile: Profile, reached: Arrival, from address: String,
    lasting seconds: Int64? = nil, takePlace: (Plan, _ playedID: String) async throws -> Place
  ) async throws -> (Manifest, Place) {
    do {
      let answer = try await admit(
        request, sessionID, for: profile, reached: reached, from: address, lasting: seconds, takePlace)
      await note(request.videoID, sessionID, for: profile)
      return answer
    } catch {
      await note(request.videoID, sessionID, for: profile, refusal: Problem(error))
      throw error
    }
  }

  private func admit<Place>(
    _ request: ManifestRequest, _ sessionID: UUID, for profile: Profile, reached: Arrival,
    from clientAddress: String, lasting seconds: Int64?, _ takePlace: (Plan, _ playedID: String) async throws -> Place
  ) async throws -> (Manifest, Place) {
    let feature = try await feature(request, for: profile)
    let encodes = try await session.acting(for: .user(profile.userID)).execute(
      "SELECT dash_path, hls_path, variants, audio_tracks, subtitle_tracks, trick_play_path, chapters, holders"
        + " FROM marquee.encodes WHERE video_id = ?", [.text(feature.playedID)])
    guard let encode = encodes.first, let dash: String = try encode.optional("dash_path"),
      let hls: String = try encode.optional("hls_path")
    else { throw PlaybackFailure.noTitle }
    let payer = try await Payer(profile.userID, session.strong, isSold: arePlansSold)
    let (plan, country) = (payer.plan, payer.country)
    let viewer = shelf.viewer(profile, plan: plan, country: country, address: clientAddress)
    guard feature.title.suits(viewer) else { throw PlaybackFailure.notForProfile }
    // What editors have said of an episode by itself can only be stricter.
    if let own = feature.episode.flatMap({ shelf[$0.id]?.card?.title }) {
      if own.state == .withdrawn { throw PlaybackFailure.noTitle }
      if own.rating != nil, !own.suits(viewer) { throw PlaybackFailure.notForProfile }
    }
    for id in [feature.title.id, feature.episode?.id].compactMap(\.self) {
      try await checkLicence(LicenceQuestion(videoID: id, plan: plan, country: country, address: clientAddress))
    }
    let origin = try liveOrigin(try encode.required("holders"), reached)
    let variants = try Self.json("variants", of: encode)?.array ?? []
    let drm = try DRM(variants, of: feature.playedID, for: request.device.drmCapabilities)
    let place = try await takePlace(plan, feature.playedID)
    let pass = addresses.pass(for: sessionID, nowSeconds: world.clock.wallSeconds, lifetimeSeconds: seconds)
    func url(_ file: String) -> String {
      // The published manifests name all pictures: they are cut to the plan.
      let grant = MediaAddresses.Grant(file: file, maxLines: plan.maxLines, playback: sessionID)
      return origin + addresses.path(grant, pass: pass).text
    }
    let manifest = Manifest(
      videoID: request.videoID, sessionID: sessionID, dashURL: url(dash), hlsURL: url(hls),
      feature: feature, video: Self.videoTracks(variants, plan),
      audio: Self.tracks(try encode.optional("audio_tracks")),
      subtitles: Self.tracks(try encode.optional("subtitle_tracks")),
      trickPlayURL: try encode.optional("trick_play_path").map(url),
      chapters: try Self.json("chapters", of: encode)?.array ?? [],
      drm: drm?.json(hls: hls, url: url),
      otherOrigins: try origins(of: encode.required("holders"), reached).filter { $0 != origin })
    return (manifest, place)
  }

  /// This node where it holds the title, else another live holder: drawn by lot, so that none gets all.
  func liveOrigin(_ holders: [String], _ reached: Arrival) throws(PlaybackFailure) -> String {
    if holders.contains(localHostID) { return reached.origin }
    let live = origins(of: holders, reached)
    if live.isEmpty, hasBucket { return reached.origin }
    guard !live.isEmpty else { throw .noLiveHolder }
    return live[Int(world.entropy.below(UInt64(live.count)))]
  }

  /// Those of other nodes that are up.
  private func origins(of holders: [String], _ reached: Arrival) -> [String] {
    holders.sorted().filter { $0 != localHostID }.compactMap(directory.liveAddress).map(reached.origin)
  }

  /// The published variants that the plan includes, the best first; without those whose twin it includes.
  static func videoTracks(_ items: [JSON], _ plan: Plan) -> [Manifest.VideoTrack] {
    var isReplaced = false
    let tracks = items.compactMap { item -> Manifest.VideoTrack? in
      let isBehindTwin = isReplaced
      isReplaced = false
      guard let bitrate = item["bitrate"]?.integer, let resolution = item["resolution"]?.string,
        let lines = Plan.lines(resolution), lines <= plan.maxLines, !isBehindTwin
      else { return nil }
      isReplaced = item["in_place_of"] != nil
      return Manifest.VideoTrack(bitrate: bitrate, resolution: resolution, hdr: item["hdr"]?.string)
    }
    return tracks.sorted { $0.bitrate > $1.bitrate }
  }

  static func tracks(_ text: String?) -> [Manifest.AudioTrack] {
    guard let text, let items = (try? JSON(parsing: text))?.array else { return [] }
    return items.compactMap { item in
      guard let language = item["language"]?.string, let format = item["format"]?.string else { return nil }
      return Manifest.AudioTrack(
        language: language, format: format, kind: item["kind"]?.string,
        label: item["label"]?.string, isDefault: item["is_default"] == true)
    }
  }

  // MARK: what is published

  /// Published titles a page.
  private static let pageTitles = 100

  /// A page of the published titles, in no order that means anything: `video_id`, `title`, `duration_ms`, `manifests`.
  /// - Parameter last: video id of the page's last title before; nil for the first.
  func titles(after last: String?, reached: Arrival) async throws -> JSON {
    let rows = try await session.execute(
      "SELECT video_id, dash_path, hls_path, duration_ms, holders FROM marquee.encodes"
        + (last == nil ? "" : " WHERE token(video_id) > token(?)") + " LIMIT \(Self.pageTitles)",
      last.map { [.text($0)] } ?? [])
    guard !rows.isEmpty else { return .object(["titles": .array([])]) }
    let ids = try rows.map { row throws(QueryFailure) -> String in try row.required("video_id") }
    let names = try await session.execute(
      ids.map { SimpleStatement("SELECT title FROM marquee.videos WHERE video_id = ?", [.text($0)]) })
    var titles: [JSON] = []
    let preview = Preview(addresses, world)
    for (row, name) in zip(rows, names) {
      let origin = try? liveOrigin(try row.required("holders"), reached)
      var title = [
        JSON.Member("video_id", .string(try row.required("video_id"))),
        JSON.Member("title", .string(try name.first?.optional("title") ?? "")),
        JSON.Member("duration_ms", .integer(try row.optional("duration_ms") ?? 0)),
      ]
      if let origin { title.append(JSON.Member("manifests", try preview.manifests(of: row, at: origin))) }
      titles.append(.object(title))
    }
    return .object(["titles": .array(titles)])
  }

  /// How a title is encoded, as the API shows it: `video_id`, `encoding_profile`, `variants`, `audio_tracks`,
  /// `subtitle_tracks`; `manifests` and the variants' manifest URLs on a live holder.
  func encoding(_ videoID: String, reached: Arrival) async throws -> JSON {
    let rows = try await session.execute(
      "SELECT encoding_profile, dash_path, hls_path, variants, audio_tracks, subtitle_tracks, chapters, quality,"
        + " report, holders FROM marquee.encodes WHERE video_id = ?", [.text(videoID)])
    guard let encode = rows.first else { throw PlaybackFailure.noTitle }
    let origin = try liveOrigin(try encode.required("holders"), reached)
    func list(_ column: String) throws(QueryFailure) -> [JSON] { try Self.json(column, of: encode)?.array ?? [] }
    let preview = Preview(addresses, world)
    return .present([
      "video_id": .string(videoID), "encoding_profile": .string(try encode.optional("encoding_profile") ?? ""),
      "manifests": try preview.manifests(of: encode, at: origin),
      "variants": .array(try list("variants").map { preview.addressed($0, at: origin) }),
      "audio_tracks": .array(try list("audio_tracks")), "subtitle_tracks": .array(try list("subtitle_tracks")),
      "chapters": try Self.json("chapters", of: encode), "quality": try Self.json("quality", of: encode),
      "drm": try DRM(list("variants"), of: videoID, for: [])?.json(hls: encode.required("hls_path")) {
        preview.address($0, at: origin)
      }, "report": preview.report(try Self.json("report", of: encode), at: origin),
    ])
  }

  private static func json(_ column: String, of encode: ResultRow) throws(QueryFailure) -> JSON? {
    let text: String? = try encode.optional(column)
    return text.flatMap { try? JSON(parsing: $0) }
  }
}

/// Addresses for who makes titles, and looks at them without a stream.
private struct Preview {
  private static let lifetimeSeconds: Int64 = 12 * 3600

  private let addresses: MediaAddresses
  private let playback: UUID
  private let pass: String

  init(_ addresses: MediaAddresses, _ world: World) {
    self.addresses = addresses
    playback = world.timeUUIDs.next()
    pass = addresses.pass(
      for: playback, nowSeconds: world.clock.wallSeconds, lifetimeSeconds: Self.lifetimeSeconds)
  }

  func address(_ file: String, at origin: String) -> String {
    origin + addresses.path(MediaAddresses.Grant(file: file, playback: playback), pass: pass).text
  }

  private func url(_ file: String, at origin: String) -> JSON { .string(address(file, at: origin)) }

  /// Nil for a title of an older release.
  func report(_ stored: JSON?, at origin: String) -> JSON? {
    guard let page = stored?["page"]?.string, let shots = stored?["shots"]?.string else { return nil }
    return .present([
      "summary": stored?["summary"], "page_url": url(page, at: origin), "shots_url": url(shots, at: origin),
    ])
  }

  func manifests(of encode: ResultRow, at origin: String) throws(QueryFailure) -> JSON {
    .object([
      "dash": url(try encode.required("dash_path"), at: origin),
      "hls": url(try encode.required("hls_path"), at: origin),
    ])
  }

  /// A variant with its manifest's path made a URL.
  func addressed(_ variant: JSON, at origin: String) -> JSON {
    guard case .object(var members) = variant else { return variant }
    let beginning = MediaPath.published("").text
    for (index, member) in members.enumerated() where member.key == "manifest_url" {
      guard let path = member.value.string, path.hasPrefix(beginning) else { continue }
      members[index].value = url(String(path.dropFirst(beginning.count)), at: origin)
    }
    return .object(members)
  }
}
