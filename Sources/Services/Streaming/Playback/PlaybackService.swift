// Starting to play (PlaybackService+Manifest.swift), and remembering where one stopped
// (PlaybackService+Positions.swift).
//
// All but the plan, the licence and the count of streams is available data (Cluster/docs/design.md, "Strong and
// available data"): it answers as long as one replica does (see `AvailableSession`). It writes bookmarks,
// viewing_history and playback_decisions and no other table.

import Base
import Media
import Sessions
import Slots
import Titles
import Viewers
import Web
import World

/// The playback service. Loop-bound.
public final class PlaybackService {
  let session: AvailableSession
  let world: World
  private let directory: any MediaDirectory
  private let localHostID: String
  let addresses: MediaAddresses
  let streams: any StreamSlots
  let downloads: any DownloadSlots
  let shelf: Shelf
  let titles: any TitleSource
  let plays: any PlayCounter
  let events: any PlayerEventSink
  let recorder: (any PlaybackRecorder)?
  let seller: (any PlanSeller)?
  let edgeDirectory: (any EdgeDirectory)?
  /// Nil unless streams may begin without a quorum.
  let outageStarts: OutageStartService?
  let epochs: ProfileEpochs
  private let hasBucket: Bool
  /// The titles that positions were reported in lately, by what the reports call them.
  var lengths = BoundedCache<PlayedTitle, TitleLength>(capacity: 65_536)
  /// By their text.
  var parsedVariants = BoundedCache<String, [JSON]>(capacity: 256)
  var sittings = Sittings()
  /// By job ID, an encode that QC has held.
  let heldEncode: (UUID) async throws -> (any PublishedEncode)?
  let featureLevel: () -> FeatureLevel
  let batcher: HeartbeatBatcher

  /// - Parameters:
  ///   - localHostID: this node's host id in text.
  ///   - hasBucket: whether a bucket has all files, so that this node can fetch what no living holder has.
  ///   - plays: is told when a profile's reports begin.
  public init(
    session: AvailableSession, world: World, directory: any MediaDirectory, localHostID: String,
    addresses: MediaAddresses, hasBucket: Bool, shelf: Shelf, titles: any TitleSource, streams: any StreamSlots,
    downloads: any DownloadSlots, plays: any PlayCounter, events: any PlayerEventSink, seller: (any PlanSeller)?,
    edges: (any EdgeDirectory)?, heldEncode: @escaping (UUID) async throws -> (any PublishedEncode)?,
    featureLevel: @escaping () -> FeatureLevel, recorder: (any PlaybackRecorder)? = nil,
    outageStarts: OutageStartService? = nil
  ) {
    self.outageStarts = outageStarts?.isEnabled == true ? outageStarts : nil
    self.recorder = recorder
    edgeDirectory = edges
    self.session = session
    self.world = world
    self.directory = directory
    self.localHostID = localHostID
    self.addresses = addresses
    self.hasBucket = hasBucket
    self.shelf = shelf
    self.titles = titles
    self.streams = streams
    self.downloads = downloads
    self.plays = plays
    self.events = events
    self.seller = seller
    self.heldEncode = heldEncode
    self.featureLevel = featureLevel
    epochs = ProfileEpochs(session: session, entropy: world.entropy)
    batcher = HeartbeatBatcher(clock: world.clock, timers: world.timers)
  }

  public static var settings: [any SettingsGroup.Type] { [PlaybackSettings.self] }
  public static var tables: [ServiceTable] { ViewingTable.tables + [decisionsTable] }

  public var jobs: [BackgroundJob] {
    [BackgroundJob("close_sittings", every: .seconds(1)) { _ in try await self.endSilentSittings() }]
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
  func origins(of holders: [String], _ reached: Arrival) -> [String] {
    holders.sorted().filter { $0 != localHostID }.compactMap(directory.liveAddress).map(reached.origin)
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
