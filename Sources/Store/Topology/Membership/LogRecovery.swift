// Members that are lost for good, more of them than copies allow. The others go on with what they have; and where most
// of who kept the metadata log are among the lost, with a new one, which everybody who hears of it prefers. So they
// do, unasked, where damage has taken the log from most of who kept it.

import Base
import Data
import Gossip
import Metadata
import Storage

extension SchemaOrderer {
  /// Has the others go on without members that do not come back. What only they had is lost.
  /// - Parameter completion: whether they have begun to.
  public func abandon(_ hostIDs: [UUID], completion: @escaping (SchemaOutcome) -> Void) {
    change(.abandon(hostIDs)) { [self] outcome in
      switch outcome {
      case .noLeader, .undecided:
        beginAnew(without: Set(hostIDs), until: world.clock.now + Self.answerTimeout, completion)
      default: completion(outcome)
      }
    }
  }

  /// Where nobody orders changes any more. All others must be there and know the same: else some of them might be going
  /// on with the old log out of sight.
  private func beginAnew(
    without lost: Set<UUID>, until deadline: Instant, _ completion: @escaping (SchemaOutcome) -> Void
  ) {
    let schema = metadata.snapshot.schema
    let others = metadata.snapshot.members.map(\.hostID).filter { !lost.contains($0) }
    if let away = others.first(where: { !metadata.isAlive($0) }) {
      return completion(.conflict(SchemaConflict(.memberAway, other: "\(away)")))
    }
    guard others.allSatisfy({ $0 == metadata.snapshot.localHostID || knownEpoch($0) == schema.epoch }) else {
      guard world.clock.now < deadline else { return completion(.noLeader(nil)) }
      _ = world.timers.schedule(after: Self.retryPause) { [self] in
        beginAnew(without: lost, until: deadline, completion)
      }
      return
    }
    do throws(SchemaConflict) { try foundNext(lost: lost.count) } catch { return completion(.conflict(error)) }
    change(.abandon(lost.sorted()), completion: completion)
  }

  private func foundNext(lost: Int) throws(SchemaConflict) {
    let (id, schema) = (world.entropy.uuid(), metadata.snapshot.schema)
    let state = SchemaState(try schema.goingOn(inLog: id))
    log.warning("starting a new metadata log", ["lost": "\(lost)", "epoch": "\(schema.epoch)"])
    clusterLog.found(id, voters: [metadata.snapshot.localHostID], state: state.encoded)
  }

  // MARK: Damage

  /// Long enough for an election, and for a leader to teach this node.
  private static let watchTime = Duration.seconds(8)

  /// For `Vitals`.
  public var logStanding: Vitals.Log { clusterLog.isLost ? .lost : clusterLog.core?.leader == nil ? .unled : .led }

  /// - Throws: why the store takes no writes.
  public func forgetLogIfDamaged() throws(StorageFailure) {
    guard try clusterLog.forgetIfDamaged() else { return }
    (state, watched) = (nil, nil)
    forgetWaiting()
  }

  /// Once a second, while this node has no vote. Where all members are there and none has a leader, one of those that
  /// have lost the log begins the next; where there is a leader who does not teach this node, it was no voter.
  func recoverLog() {
    let snapshot = metadata.snapshot
    let standings = snapshot.members.compactMap { member in vitals(member.hostID).map { (member.hostID, $0.log) } }
    let isLed = standings.contains { $0.1 == .led }
    guard standings.count == snapshot.members.count, isCurrent() else {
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
