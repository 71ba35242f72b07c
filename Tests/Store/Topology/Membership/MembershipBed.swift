// Nodes without clients or rows: identity, gossip and schema over the in-memory wire, each on a simulated disk.

import Base
import Data
import Gossip
import Metadata
import Peers
import Ring
import Storage
import TestWorld
import World

@testable import Membership

final class MemberNode {
  let endpoint: Endpoint
  let disk: SimulatedDisk
  let store: Store
  let identity: NodeIdentity
  let metadata: Metadata
  let peers: Peers
  let membership: Membership
  let reports: AlteredReports
  let service: MetadataService
  let raiser: LevelRaiser
  private var raising: RepeatingTimer?
  private(set) var refusal: SchemaOutcome?
  private(set) var previousOwnerOfAddress: UUID?
  private(set) var hasLeft = false
  /// It knows enough to serve, if it is a member.
  private(set) var isSettled = false
  var host: UUID { identity.record.hostID }
  var members: [UUID] { metadata.snapshot.members.map(\.hostID) }
  var tables: [String] { metadata.snapshot.schema.tables.map(\.name).sorted() }

  /// - Parameter disk: of an earlier life at the same address.
  init(
    _ net: TestNet, _ number: UInt64, seeds: [Endpoint], disk: SimulatedDisk = SimulatedDisk(), cluster: String = "c",
    log: Logger = .silent, replacedNode: String? = nil, supporting: FeatureLevel = .newest
  ) throws {
    endpoint = Endpoint("127.0.0.\(number)", 7000)
    self.disk = disk
    store = Store(home: .simulated(disk, directory: "/db"), options: StoreOptions(), timers: net.timers, wake: {})
    try store.open(for: .nobody)
    // Another life draws other numbers.
    let world = net.world(address: endpoint.host, seed: number + UInt64(net.clock.now.nanoseconds))
    identity = try NodeIdentity(
      store: store, clusterName: cluster, datacenter: "d", rack: "r", tokenCount: 4, world: world)
    let record = identity.record
    let local = Member(
      hostID: record.hostID, address: endpoint.host, datacenter: "d", rack: "r", tokens: record.tokens)
    metadata = Metadata(
      snapshot: ClusterSnapshot(
        clusterName: cluster, localHostID: record.hostID, cluster: record.cluster,
        members: [local] + record.members))
    let hello = Hello(
      clusterName: cluster, hostID: record.hostID, epoch: 0, address: endpoint.host, port: endpoint.port,
      supporting: supporting)
    var laterMembership: Membership?
    let owner = PeersOwner(
      epoch: { laterMembership?.announcedEpoch ?? 0 }, onGreeted: { laterMembership?.greeted(by: $0, epoch: $1) },
      rememberedStamp: { _ in nil }, onRemembered: { _, _ in }, onLost: { laterMembership?.connectionLost(to: $0) })
    peers = Peers(world: world, identity: hello, owner: owner, logger: supporting == .newest ? log : .silent)
    var laterRaiser: LevelRaiser?
    var laterService: MetadataService?
    let vitals = VitalsSource(
      local: {
        var vitals = Vitals()
        if let laterRaiser { vitals.levelWaitSeconds = laterRaiser.ownWaitSeconds }
        return vitals
      }, recovery: { _ in Vitals.Recovery() }, onRecovery: { _, _ in }, onEndpoints: { _, _ in })
    membership = Membership(
      identity: identity, seeds: seeds, metadata: metadata, peers: peers, world: world, log: log, vitals: vitals,
      afterCurrentRequests: { $0() }, onOutdated: { _ in }, onNewerSchema: { laterService?.exchange.pull(from: $0) })
    laterMembership = membership
    reports = AlteredReports(membership)
    service = MetadataService(
      seeds: seeds, replacedNode: replacedNode, identity: identity, reports: reports, store: store, metadata: metadata,
      peers: peers, world: world, log: .silent)
    raiser = LevelRaiser(
      service: service, reports: reports, store: store, metadata: metadata, peers: peers, world: world, log: .silent,
      delay: .seconds(30))
    raising = world.timers.every(.seconds(1)) { [raiser] in raiser.raiseIfDue() }
    laterRaiser = raiser
    laterService = service
    net.hooks.onTickEnd { [weak self] in self?.store.endTick() ?? false }
    try peers.listen(endpoint)
    membership.start { [unowned self] in isSettled = true }
    service.start { [unowned self] event in
      switch event {
      case .refused(let outcome): refusal = outcome
      case .addressTaken(let host): previousOwnerOfAddress = host
      case .removed: hasLeft = true
      }
    }
  }

  /// As SIGKILL would.
  func kill() {
    raising?.stop()
    peers.close()
    store.kill()
  }

  func isAlive(_ other: MemberNode) -> Bool { metadata.isAlive(other.host) }
}

/// Gossip's reports, with what a test changes in them.
final class AlteredReports: MemberReports {
  private let membership: Membership
  /// Seems to know no epoch.
  var deaf: UUID?
  /// Seems to have had this node's address.
  var predecessor: UUID?

  init(_ membership: Membership) { self.membership = membership }

  func isNewest(_ epoch: UInt32) -> Bool { membership.isNewest(epoch) }
  func knownEpoch(of hostID: UUID) -> UInt32 { hostID == deaf ? 0 : membership.knownEpoch(of: hostID) }
  func hadThisAddress(_ hostID: UUID) -> Bool { hostID == predecessor }
  func vitals(of hostID: UUID) -> Vitals? { membership.vitals(of: hostID) }
}

/// Keeps what is logged.
final class Lines: LogSink {
  private(set) var texts: [String] = []

  func write(level: LogLevel, event: String, facts: [(String, String)]) {
    texts.append(([event] + facts.map { "\($0)=\($1)" }).joined(separator: " "))
  }
}

final class MembershipBed {
  static let seeds = [Endpoint("127.0.0.1", 7000), Endpoint("127.0.0.2", 7000)]
  let net = TestNet()
  var nodes: [MemberNode] = []

  /// - Parameter seconds: enough by default for all who should keep the metadata log to do so.
  init(_ count: UInt64, seconds: Int = 8, seeds: [Endpoint]? = nil, supporting: FeatureLevel = .newest) throws {
    let seeds = seeds ?? Array(Self.seeds.prefix(Int(count)))
    for number in 1...count { nodes.append(try MemberNode(net, number, seeds: seeds, supporting: supporting)) }
    if seconds > 0 { net.pass(seconds: seconds) }
  }

  /// Has the schema changed by a node and lets time pass until it is answered.
  func change(_ change: SchemaChange, at node: MemberNode) -> SchemaOutcome? {
    var outcome: SchemaOutcome?
    node.service.requester.change(change) { outcome = $0 }
    for _ in 0..<100 where outcome == nil { net.pass(.milliseconds(100)) }
    return outcome
  }

  /// Lets each node say that it has done its part, as soon as it is asked to.
  func finish(_ nodes: [MemberNode]) {
    for _ in 0..<20 {
      for node in nodes where !node.hasLeft {
        guard let transition = node.metadata.snapshot.topology.transition else { continue }
        let isBusy = transition.step == .reading ? transition.leaving.contains(node.host) : transition.step == .filling
        if isBusy, !transition.ready.contains(node.host) { node.service.topology.isReady(since: transition.since) }
      }
      net.pass(seconds: 1)
    }
  }
}
