// Creates the first metadata log of a cluster.

import Base
import Data
import Metadata
import Peers
import Ring
import World

struct LogFounder {
  private let seedList: SeedList
  private let clusterLog: ClusterLog
  private let exchange: MetadataExchange
  private let reports: any MemberReports
  private let metadata: Metadata
  private let peers: Peers
  private let world: World
  private let log: Logger

  init(
    seeds: [Endpoint], clusterLog: ClusterLog, exchange: MetadataExchange, reports: any MemberReports,
    metadata: Metadata, peers: Peers, world: World, log: Logger
  ) {
    seedList = SeedList(configured: seeds, metadata: metadata, wire: world.wire)
    self.clusterLog = clusterLog
    self.exchange = exchange
    self.reports = reports
    self.metadata = metadata
    self.peers = peers
    self.world = world
    self.log = log
  }

  /// The first seed creates the log if no node has one. Most members and most seeds must be up, and none may have a
  /// higher epoch; otherwise a seed that has lost its disk would start a second cluster while the others are down.
  func foundIfFirst() {
    let snapshot = metadata.snapshot
    let seeds = seedList.all
    let isFirst = seeds.first.map { $0 == Endpoint(snapshot.local.address, snapshot.local.internodePort) } ?? true
    guard isFirst, !snapshot.topology.haveLog, !exchange.isPulling, reports.isNewest(snapshot.epoch) else { return }
    let alive = snapshot.members.filter { metadata.isAlive($0.hostID) }
    let seedsThere = alive.count { seeds.contains(Endpoint($0.address, $0.internodePort)) }
    guard alive.count >= Consistency.majority(of: snapshot.members.count),
      seedsThere >= Consistency.majority(of: seeds.count)
    else { return }
    log.info("creating the metadata log", ["epoch": "\(snapshot.epoch)"])
    // A cluster without a log is new or of format 1: there is no release to go back to.
    let level = alive.map { peers.agreedLevel(with: $0.hostID) ?? .oldest }.min() ?? .oldest
    let state = SchemaState(snapshot.cluster.founded(secret: world.entropy.bytes(32), level: level))
    clusterLog.found(
      world.entropy.uuid(), voters: VoterChoice.first(founder: snapshot.localHostID, alive), state: state.encoded)
  }
}
