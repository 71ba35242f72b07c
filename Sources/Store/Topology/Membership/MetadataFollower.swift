// Makes newer cluster metadata this node's own, whether it comes from the log or from another node: stores it, then
// publishes it to the node's other parts.

import Base
import Data
import Metadata
import Storage

/// Loop-bound.
final class MetadataFollower {
  private let joiner: Joiner
  private let machine: LogStateMachine
  private let clusterLog: ClusterLog
  private let identity: NodeIdentity
  private let reports: any MemberReports
  private let metadata: Metadata
  private let log: Logger
  /// Whether this process has caught up with the others. A disk that was full may hold older metadata than the previous
  /// process knew.
  private var wasCurrent = false

  init(
    joiner: Joiner, machine: LogStateMachine, clusterLog: ClusterLog, identity: NodeIdentity,
    reports: any MemberReports, metadata: Metadata, log: Logger
  ) {
    self.joiner = joiner
    self.machine = machine
    self.clusterLog = clusterLog
    self.identity = identity
    self.reports = reports
    self.metadata = metadata
    self.log = log
  }

  /// Publishes the metadata even if it cannot be stored, since a node with an old topology would read stale rows. After
  /// a restart a node asks the others first.
  /// - Parameter completion: called once, within the call or later.
  func adopt(_ cluster: ClusterMetadata, completion: @escaping () -> Void = {}) {
    guard cluster.epoch > metadata.snapshot.epoch else { return completion() }
    let hasLeft = cluster.topology.left.contains(metadata.snapshot.localHostID)
    guard hasLeft || cluster.topology.admits(metadata.snapshot.localHostID) else {
      joiner.noteOmitted(from: cluster)
      return completion()
    }
    joiner.noteListed(hasLeft: hasLeft)
    let stored = { [self] (failure: StorageFailure?) in
      if let failure { log.error("a newer schema cannot be stored", ["failure": "\(failure)"]) }
      if !hasLeft {
        follow(cluster)
      } else if failure == nil {
        joiner.noteRemovalStored()
      }
      completion()
    }
    do throws(StorageFailure) { try identity.persist(cluster, synced: stored) } catch { stored(error) }
  }

  private func follow(_ cluster: ClusterMetadata) {
    let snapshot = metadata.snapshot
    // Newer metadata that could not be stored has overtaken this one, which waited for the disk.
    guard cluster.epoch > snapshot.epoch else { return }
    if wasCurrent {
      SchemaPassage(old: snapshot.cluster, new: cluster, hostID: snapshot.localHostID, members: snapshot.members)
        .assertInvariants()
    }
    metadata.adopt(cluster)
    wasCurrent = wasCurrent || reports.isNewest(metadata.snapshot.epoch)
    if clusterLog.leaveLost() { machine.reset() }
  }

  /// Retries after the disk was full.
  func storeIfMissing() {
    guard identity.record.cluster.epoch < metadata.snapshot.epoch else { return }
    try? identity.persist(metadata.snapshot.cluster) { _ in }
  }
}
