// Raises the cluster's feature level once every member supports the new one and none asks to wait. Each node waits for
// the configured delay after its own start, or for as long as an operator has told it to, and says so in its `Vitals`.
// The wait cannot be kept in the metadata log: the previous release must still be able to read that.
// Below `FeatureLevel.oldest` no node serves, so the level rises without a wait.

import Base
import Data
import Metadata
import Peers
import Storage
import World

/// Loop-bound.
public final class LevelRaiser {
  public static let maxHoldSeconds: Int64 = 366 * 86_400
  private static let holdName = "HOLD"

  /// Whether the services' keyspace lacks tables or columns of this release.
  public var lacksTables: () -> Bool = { false }

  private let service: MetadataService
  private let reports: any MemberReports
  private let metadata: Metadata
  private let peers: Peers
  private let world: World
  private let store: Store
  private let delay: Duration
  private let started: Instant
  /// Until when an operator holds the level, in seconds since 1970.
  private var heldUntil: Int64
  private var isRaising = false

  public init(
    service: MetadataService, reports: any MemberReports, store: Store, metadata: Metadata, peers: Peers, world: World,
    log: Logger, delay: Duration
  ) {
    self.service = service
    self.reports = reports
    self.metadata = metadata
    self.peers = peers
    self.world = world
    self.store = store
    self.delay = delay
    started = world.clock.now
    do throws(StorageFailure) {
      let text = String(decoding: try store.readBeside(Self.holdName) ?? [], as: UTF8.self)
      heldUntil = max(0, Int64(text) ?? 0)
    } catch {
      // Raising the level cannot be undone, so a hold of unknown length goes on.
      heldUntil = world.clock.wallSeconds + Self.maxHoldSeconds
      log.warning(
        "the feature level stays held until marquee upgrade hold or finalize is run", ["why": "\(error)"])
    }
  }

  private var level: FeatureLevel { metadata.snapshot.level }
  private var supported: FeatureLevel { peers.supportedLevel }

  /// For how much longer this node keeps the level from rising. A hold also covers a release that is not installed yet.
  public var ownWaitSeconds: UInt32 {
    guard !metadata.snapshot.cluster.isBelowOldestLevel else { return 0 }
    let clock = world.clock
    let delayed = level < supported ? (delay - (clock.now - started)).components.seconds : 0
    return UInt32(clamping: max(delayed, heldUntil - clock.wallSeconds))
  }

  /// The longest wait of any member that answers. At the newest level it is this node's own, since what the others
  /// last said may be a delay that has just ended.
  public var longestWait: (seconds: UInt32, address: String) {
    let snapshot = metadata.snapshot
    var longest = (seconds: ownWaitSeconds, address: snapshot.local.address)
    for member in snapshot.members where level < supported {
      let seconds = reports.vitals(of: member.hostID)?.levelWaitSeconds ?? 0
      if seconds > longest.seconds { longest = (seconds, member.address) }
    }
    return longest
  }

  /// What keeps the cluster from this node's newest level, each with the remedy.
  public var obstacles: [String] {
    guard level < supported else { return [] }
    let text = "a node is adding the services' new tables: if that lasts, see upgrade_schema in marquee work list"
    let tables = level >= .oldest && lacksTables() ? [text] : []
    return service.levels.obstacles(to: supported) + tables
  }

  /// Keeps the level as it is for so long, also across restarts; replaces an earlier hold of this node.
  /// - Throws: `diskFull`, `io`.
  public func hold(seconds: Int64) throws(StorageFailure) {
    let until = world.clock.wallSeconds + seconds
    try store.keepBeside(Self.holdName, Array("\(until)".utf8))
    heldUntil = until
  }

  /// Raises the level now, whoever asks to wait.
  public func raise(completion: @escaping (SchemaOutcome) -> Void) {
    guard level < supported else { return completion(.unchanged) }
    guard obstacles.isEmpty else { return completion(.failed(obstacles.joined(separator: "; "))) }
    service.requester.change(SchemaChange(keyspace: "", .raiseLevel(supported)), completion: completion)
  }

  /// Once a second.
  public func raiseIfDue() {
    guard level < supported, service.isLeader, !isRaising, obstacles.isEmpty,
      metadata.snapshot.members.allSatisfy({ reports.vitals(of: $0.hostID)?.levelWaitSeconds == 0 })
    else { return }
    isRaising = true
    raise { [weak self] _ in self?.isRaising = false }
  }
}
