// Puts changes of the cluster metadata in order. The leader checks a change and proposes it to the metadata log, and
// every voter applies it. The leader then pushes the result to all live nodes before it answers, so that the client's
// next statement finds the change everywhere.

import Base
import Data
import Metadata
import Ring
import World

/// Loop-bound.
final class ChangeOrderer {
  /// Changes that may wait at the leader.
  private static let maxWaiting = 1024
  /// The log is compacted when it has more entries.
  private static let maxEntries = 256

  private let machine: LogStateMachine
  private let clusterLog: ClusterLog
  private let levels: LevelGate
  private let checks: TopologyChecks
  private let gatherer: MachineGatherer
  private let follower: MetadataFollower
  private let exchange: MetadataExchange
  private let metadata: Metadata
  private let world: World
  private let log: Logger
  /// The log is replayed at each start. Changes up to this epoch are not news.
  private let epochAtStart: UInt32
  /// Changes that are applied but have not reached all live nodes.
  private var undelivered: [UUID] = []
  private var isDelivering = false

  init(
    machine: LogStateMachine, clusterLog: ClusterLog, levels: LevelGate, checks: TopologyChecks,
    follower: MetadataFollower, exchange: MetadataExchange, metadata: Metadata, world: World, log: Logger
  ) {
    self.machine = machine
    self.clusterLog = clusterLog
    self.levels = levels
    self.checks = checks
    gatherer = MachineGatherer(checks: checks, metadata: metadata, world: world)
    self.follower = follower
    self.exchange = exchange
    self.metadata = metadata
    self.world = world
    self.log = log
    epochAtStart = metadata.snapshot.epoch
  }

  /// Takes a change from this node or another. Only the leader proposes it.
  func order(_ command: SchemaCommand, completion: @escaping (SchemaOutcome) -> Void) {
    if machine.isAwaited(command.id) { return machine.wait(for: command.id, completion) }
    if let outcome = machine.state?.outcome(of: command.id) {
      // It was decided, but the requester may not have heard that.
      machine.wait(for: command.id, completion)
      return settled(command.id, outcome)
    }
    guard machine.waitingCount < Self.maxWaiting else { return completion(.overloaded(waiting: machine.waitingCount)) }
    guard clusterLog.isLeader else { return completion(.noLeader(clusterLog.core?.leader)) }
    if let refusal = levels.refusal(of: command.change) { return completion(.failed(refusal)) }
    var command = command
    do throws(SchemaConflict) {
      switch command.change.action {
      case .hosts(.arrive(let arrival)): command.change.action = .hosts(try gatherer.take(arrival))
      case .hosts(let change): command.change.action = .hosts(try checks.checked(change))
      default: break
      }
      if let cluster = machine.state?.cluster { try checks.checkRespread(command.change, cluster) }
    } catch { return completion(.conflict(error)) }
    // An earlier change that is not applied yet may drop the last table.
    if let cluster = machine.state?.cluster, cluster.topology.ids.isEmpty || !clusterLog.isSettled {
      let members = metadata.snapshot.members
      command.members = cluster.schema.hasTables ? members : TokenRing.spread(members)
    }
    machine.wait(for: command.id, completion)
    takeOverIfBehind()
    if !clusterLog.propose(command.encoded) { machine.answer(command.id, .noLeader(nil)) }
  }

  /// If the leader has applied its whole log and still knows of a higher epoch, disks were lost. The log then continues
  /// from the newest metadata that is left; otherwise no node would accept its changes.
  private func takeOverIfBehind() {
    let newest = metadata.snapshot.cluster
    guard clusterLog.isSettled, let epoch = machine.state?.cluster.epoch, newest.epoch > epoch else { return }
    log.error("the metadata log has lost changes", ["epoch": "\(epoch)", "newest": "\(newest.epoch)"])
    let change = SchemaChange(keyspace: "", .takeOver(newest.encoded))
    _ = clusterLog.propose(SchemaCommand(id: world.entropy.uuid(), change).encoded)
  }

  func restore(_ bytes: [UInt8]) {
    if let state = machine.restore(bytes) { follower.adopt(state.cluster) }
  }

  func decided(_ bytes: [UInt8]) {
    guard let (id, outcome) = machine.apply(bytes), let state = machine.state else { return }
    if (clusterLog.core?.log.entries.count ?? 0) > Self.maxEntries { clusterLog.compact(state: state.encoded) }
    if outcome == .changed, state.cluster.epoch > epochAtStart {
      log.info("schema changed", ["epoch": "\(state.cluster.epoch)"])
    }
    settled(id, outcome)
  }

  private func settled(_ id: UUID, _ outcome: SchemaOutcome) {
    // An answer such as "it exists" may rest on a change that the requester does not have yet.
    guard outcome == .changed || isDelivering else { return machine.answer(id, outcome) }
    undelivered.append(id)
    deliver()
  }

  /// Adopts the log's metadata, and answers the requesters once all live nodes have it. Changes that are decided
  /// meanwhile are delivered together.
  private func deliver() {
    guard !isDelivering, let state = machine.state else { return }
    let cluster = state.cluster
    isDelivering = true
    let changes = undelivered.map { (id: $0, outcome: state.outcome(of: $0) ?? .undecided) }
    undelivered = []
    // Listed first, so that a node that leaves with this change is told too.
    let others = metadata.snapshot.members.map(\.hostID).filter(metadata.isAlive)
    follower.adopt(cluster) { [self] in
      let asked = changes.filter { machine.isAwaited($0.id) }
      let done = { [self] in
        for (id, outcome) in asked { machine.answer(id, outcome) }
        isDelivering = false
        if !undelivered.isEmpty { deliver() }
      }
      asked.isEmpty ? done() : exchange.push(cluster, to: others, completion: done)
    }
  }
}
