// Replaces a metadata log that has lost its majority with a new one, which every node that hears of it prefers. This
// happens when an operator abandons nodes that are lost for good, and unasked when most voters' copies are damaged.

import Base
import Data
import Gossip
import Metadata
import Storage
import World

/// Loop-bound.
public final class LogRecovery {
  /// Long enough for an election, and for a leader to send this node the log.
  private static let watchTime = Duration.seconds(8)

  private let requester: ChangeRequester
  private let machine: LogStateMachine
  private let clusterLog: ClusterLog
  private let reports: any MemberReports
  private let metadata: Metadata
  private let world: World
  private let log: Logger
  /// Since when all members have reported, and whether the log had a leader all that time or never.
  private var watched: (since: Instant, isLed: Bool)?

  init(
    requester: ChangeRequester, machine: LogStateMachine, clusterLog: ClusterLog, reports: any MemberReports,
    metadata: Metadata, world: World, log: Logger
  ) {
    self.requester = requester
    self.machine = machine
    self.clusterLog = clusterLog
    self.reports = reports
    self.metadata = metadata
    self.world = world
    self.log = log
  }

  /// Has the others go on without members that do not come back. What only they had is lost.
  /// - Parameter completion: whether they have begun to.
  public func abandon(_ hostIDs: [UUID], completion: @escaping (SchemaOutcome) -> Void) {
    requester.change(.abandon(hostIDs)) { [self] outcome in
      switch outcome {
      case .noLeader, .undecided:
        beginAnew(without: Set(hostIDs), until: world.clock.now + ChangeRequester.answerTimeout, completion)
      default: completion(outcome)
      }
    }
  }

  /// Where nobody orders changes any more. All others must be there and know the same: else some of them might be going
  /// on with the old log out of sight.
  private func beginAnew(
    without lost: Set<UUID>, until deadline: Instant, _ completion: @escaping (SchemaOutcome) -> Void
  ) {
    let epoch = metadata.snapshot.epoch
    let others = metadata.snapshot.members.map(\.hostID).filter { !lost.contains($0) }
    if let away = others.first(where: { !metadata.isAlive($0) }) {
      return completion(.conflict(SchemaConflict(.memberAway, other: "\(away)")))
    }
    guard others.allSatisfy({ $0 == metadata.snapshot.localHostID || reports.knownEpoch(of: $0) == epoch }) else {
      guard world.clock.now < deadline else { return completion(.noLeader(nil)) }
      _ = world.timers.schedule(after: ChangeRequester.retryPause) { [self] in
        beginAnew(without: lost, until: deadline, completion)
      }
      return
    }
    do throws(SchemaConflict) { try foundNext(lost: lost.count) } catch { return completion(.conflict(error)) }
    requester.change(.abandon(lost.sorted()), completion: completion)
  }

  private func foundNext(lost: Int) throws(SchemaConflict) {
    let id = world.entropy.uuid()
    let cluster = metadata.snapshot.cluster
    let state = SchemaState(try cluster.goingOn(inLog: id))
    log.warning("starting a new metadata log", ["lost": "\(lost)", "epoch": "\(cluster.epoch)"])
    clusterLog.found(id, voters: [metadata.snapshot.localHostID], state: state.encoded)
  }

  // MARK: Damage

  /// For `Vitals`.
  public var standing: Vitals.Log {
    if clusterLog.isLost { return .lost }
    return clusterLog.core?.leader == nil ? .unled : .led
  }

  /// - Throws: why the store takes no writes.
  public func forgetLogIfDamaged() throws(StorageFailure) {
    guard try clusterLog.forgetIfDamaged() else { return }
    watched = nil
    machine.reset()
  }

  /// Once a second, while this node has no vote. Where all members are there and none has a leader, one of those that
  /// have lost the log begins the next; where there is a leader who does not teach this node, it was no voter.
  func recover() {
    let snapshot = metadata.snapshot
    let standings = snapshot.members.compactMap { member in
      reports.vitals(of: member.hostID).map { (member.hostID, $0.log) }
    }
    let isLed = standings.contains { $0.1 == .led }
    guard standings.count == snapshot.members.count, reports.isNewest(snapshot.epoch) else {
      watched = nil
      return
    }
    if watched?.isLed != isLed { watched = (world.clock.now, isLed) }
    guard let watched, standings.count == 1 || world.clock.now >= watched.since + Self.watchTime else { return }
    if isLed { return clusterLog.isHere ? () : clusterLog.regain() }
    let lost = standings.filter { $0.1 == .lost }.map(\.0)
    guard lost.min() == snapshot.localHostID else { return }
    try? foundNext(lost: lost.count)
  }
}
