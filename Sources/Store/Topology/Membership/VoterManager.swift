// Keeps the voters of the metadata log in line with the members, one change at a time. `VoterChoice` has the rule.

import Base
import Metadata
import Ring

/// Loop-bound.
final class VoterManager {
  /// A voter that has been down for this long is replaced, if another member can take its place.
  private static let lostAfter = Duration.seconds(300)

  private let clusterLog: ClusterLog
  private let downtimes: Downtimes
  private let metadata: Metadata

  init(clusterLog: ClusterLog, downtimes: Downtimes, metadata: Metadata) {
    self.clusterLog = clusterLog
    self.downtimes = downtimes
    self.metadata = metadata
  }

  var current: Set<UUID> { clusterLog.voters }

  /// Proposes the next change of the voters.
  /// - Returns: whether one was due.
  func adjust() -> Bool {
    guard let next else { return false }
    clusterLog.change(voters: next)
    return true
  }

  /// The voters after the next change; nil if none is due, or if this node does not lead.
  var next: Set<UUID>? {
    guard clusterLog.isLeader, let voters = clusterLog.core?.voters else { return nil }
    let transition = metadata.snapshot.topology.transition
    // From the last step on who joins is there for good, and who leaves is not missed. Until then it stays, dead or
    // not: with too few the next disk to be lost could be the log's only one.
    let isEnding = transition?.step == .reading
    let leaving = isEnding ? transition?.leaving ?? [] : []
    let living = metadata.snapshot.members.filter { metadata.isAlive($0.hostID) }
    let isLost = { [self] (host: UUID) in
      guard let member = metadata.snapshot.member(host) else { return true }
      guard downtimes.isDown(host) else { return false }
      // Another node has its address: its disk is gone.
      return living.contains(where: member.hasAddress) || downtimes.isDown(host, for: Self.lostAfter)
    }
    // Nobody stays a voter who leaves, and nobody is made one who is still joining or does not answer now.
    let staying = metadata.snapshot.members.filter {
      !leaving.contains($0.hostID) && (isEnding || !(transition?.isJoining($0.hostID) ?? false))
    }
    let members = staying.filter { voters.contains($0.hostID) || metadata.isAlive($0.hostID) }
    let mayBeReplaced = staying.contains { !voters.contains($0.hostID) && !downtimes.isLongDown($0.hostID) }
    return VoterChoice.next(
      voters, members: members, count: VoterChoice.count(members: staying.count),
      leaving: mayBeReplaced ? nil : leaving.first(where: voters.contains),
      isAway: { [metadata] in !metadata.isAlive($0) }, isLost: isLost)
  }
}
