// Builds the parts that change and distribute the cluster metadata, and schedules their periodic work.
//
// A change goes from `ChangeRequester` on any node to `ChangeOrderer` on the leader, through `ClusterLog` into each
// voter's `LogStateMachine`, and by `MetadataExchange` to the `MetadataFollower` of every node.

import Base
import Metadata
import Peers
import Storage
import World

/// Loop-bound.
public final class MetadataService {
  /// Between an event and the check of the voters and of the transition that it calls for.
  private static let checkDelay = Duration.milliseconds(100)

  public let requester: ChangeRequester
  public let exchange: MetadataExchange
  public let joiner: Joiner
  public let topology: TopologyRequests
  public let transitions: TransitionDriver
  public let recovery: LogRecovery
  let levels: LevelGate
  let clusterLog: ClusterLog
  private let machine: LogStateMachine
  private let orderer: ChangeOrderer
  private let follower: MetadataFollower
  private let voterManager: VoterManager
  private let founder: LogFounder
  private let downtimes: Downtimes
  private let identity: NodeIdentity
  private let metadata: Metadata
  private let world: World
  private var upkeep: RepeatingTimer?
  private var isCheckScheduled = false

  /// - Parameters:
  ///   - replacedNode: host id or address of the dead member whose place this node is to take. For a machine, a list
  ///     of those or of racks, separated by commas.
  ///   - machineAddresses: those of all nodes of this machine, if they are to join together.
  public init(
    seeds: [Endpoint], replacedNode: String?, machineAddresses: [String] = [], identity: NodeIdentity,
    reports: any MemberReports, store: Store, metadata: Metadata, peers: Peers, world: World, log: Logger
  ) {
    self.identity = identity
    self.metadata = metadata
    self.world = world
    let checks = TopologyChecks(metadata: metadata)
    let orderSchema = Call<SchemaCommand, SchemaOutcome>(.orderSchema, peers)
    clusterLog = ClusterLog(store: store, metadata: metadata, peers: peers, world: world, log: log)
    machine = LogStateMachine(log: log)
    downtimes = Downtimes(metadata: metadata, world: world)
    levels = LevelGate(metadata: metadata, peers: peers)
    requester = ChangeRequester(
      levels: levels, clusterLog: clusterLog, metadata: metadata, orderSchema: orderSchema, world: world)
    joiner = Joiner(
      replacedNode: replacedNode, machine: machineAddresses, requester: requester, reports: reports, metadata: metadata,
      log: log)
    follower = MetadataFollower(
      joiner: joiner, machine: machine, clusterLog: clusterLog, identity: identity, reports: reports,
      metadata: metadata, log: log)
    exchange = MetadataExchange(
      follower: follower, requester: requester, metadata: metadata, peers: peers, world: world, log: log)
    orderer = ChangeOrderer(
      machine: machine, clusterLog: clusterLog, levels: levels, checks: checks, follower: follower, exchange: exchange,
      metadata: metadata, world: world, log: log)
    topology = TopologyRequests(
      requester: requester, checks: checks, identity: identity, metadata: metadata, world: world)
    voterManager = VoterManager(clusterLog: clusterLog, downtimes: downtimes, metadata: metadata)
    transitions = TransitionDriver(
      requester: requester, voters: voterManager, downtimes: downtimes, reports: reports, metadata: metadata,
      world: world, log: log)
    founder = LogFounder(
      seeds: seeds, clusterLog: clusterLog, exchange: exchange, reports: reports, metadata: metadata, peers: peers,
      world: world, log: log)
    recovery = LogRecovery(
      requester: requester, machine: machine, clusterLog: clusterLog, reports: reports, metadata: metadata,
      world: world, log: log)
    // A requester that is still retrying can outlive this service.
    orderSchema.serve { [weak self] command, from, answer in
      self?.received(command, from: from) { answer(.success($0)) }
    }
    metadata.observe { [weak self] in self?.changed($0) }
  }

  /// The voters of the metadata log; empty until this node has the log.
  public var voters: Set<UUID> { clusterLog.voters }

  /// Whether this node orders changes.
  public var isLeader: Bool { clusterLog.isLeader }

  /// Continues with the log that this node had.
  /// - Parameter report: told when this node is refused or removed.
  public func start(reporting report: @escaping (Joiner.Event) -> Void) {
    joiner.start(reporting: report)
    clusterLog.start(applyingTo: orderer)
    downtimes.update()
    upkeep = world.timers.every(.seconds(1)) { [unowned self] in keepUp() }
    keepUp()
  }

  /// Hands the lead to another voter, if this node has it.
  public func stop() {
    upkeep?.stop()
    upkeep = nil
    clusterLog.stop()
  }

  private func received(_ command: SchemaCommand, from host: UUID, completion: @escaping (SchemaOutcome) -> Void) {
    // A node that is not a member may have no way to find the leader.
    if !isLeader, metadata.snapshot.member(host) == nil { return requester.forward(command, completion: completion) }
    orderer.order(command, completion: completion)
  }

  private func changed(_ change: Metadata.Change) {
    downtimes.update()
    switch change {
    case .alive: checkSoon()
    case .schema where metadata.snapshot.topology.transition != nil: checkSoon()
    default: break
    }
  }

  private func keepUp() {
    follower.storeIfMissing()
    identity.copy()
    if clusterLog.isLost { return recovery.recover() }
    if !clusterLog.isHere { return founder.foundIfFirst() }
    guard isLeader else { return machine.releaseWaiting() }
    if voterManager.adjust() { checkSoon() }
    transitions.advance()
  }

  private func checkSoon() {
    guard !isCheckScheduled else { return }
    isCheckScheduled = true
    _ = world.timers.schedule(after: Self.checkDelay) { [weak self] in
      guard let self else { return }
      isCheckScheduled = false
      if voterManager.adjust() { checkSoon() }
      if isLeader { transitions.advance() }
    }
  }
}
