// Whether this node and its peers are well: their clocks, their disks, and whom they reach. Background jobs, the HTTP
// listeners, `status`, `doctor` and the metrics all ask here.

import Base
import Gossip
import Membership
import Metadata
import Storage
import Web
import World

/// Loop-bound.
final class NodeHealth {
  /// In ticks rather than by the clock, so that a pause of the process does not count.
  private static let maxStalledTicks = 10

  private unowned let node: Node
  private var lastSyncedWrite: UInt64 = 0
  private var stalledTicks = 0
  private var quorumLostAt: Instant?
  private var reachesMajority = true
  private var haveMembersChanged = true

  init(_ node: Node) {
    self.node = node
    node.metadata.observe { [weak self] _ in self?.haveMembersChanged = true }
  }

  /// Once a second.
  func tick() {
    followMembers()
    let wasStalled = disk == .stalled
    let synced = node.store.lastSyncedWrite
    stalledTicks = node.store.isSyncPending && synced == lastSyncedWrite ? stalledTicks + 1 : 0
    lastSyncedWrite = synced
    if disk == .stalled, !wasStalled { node.log.error("the disk does not complete a sync") }
    if disk == .working, wasStalled { node.log.info("the disk completes syncs again") }
  }

  var isClockWrong: Bool { node.refusedSkewMicroseconds != nil }

  /// A starting node first compares its clock with a peer's, unless it finds none.
  var mayRunJobs: Bool {
    if node.membership.vitals.hasComparedClocks { return !isClockWrong }
    return node.isSettled && liveCount == 1
  }

  /// Whether a member is up, and runs its share of the background jobs.
  func takesWork(_ hostID: UUID) -> Bool {
    if hostID == node.metadata.snapshot.localHostID { return true }
    return node.metadata.isAlive(hostID) && node.membership.vitals.vitals(of: hostID)?.isClockRefused != true
  }

  var disk: Vitals.Disk {
    if case .failed = node.store.admission { return .rejectsWrites }
    return stalledTicks >= Self.maxStalledTicks ? .stalled : .working
  }

  /// Whether it reaches most members. If not, another node may serve a client better.
  var hasMajority: Bool {
    followMembers()
    return reachesMajority
  }

  /// For how long some of the services' strong data has had too few live replicas; nil while all of it has a quorum.
  var outageAge: Duration? {
    followMembers()
    return quorumLostAt.map { node.world.clock.now - $0 }
  }

  /// As far as this node knows.
  func ailments(of hostID: UUID) -> [Ailment] {
    let isLocal = hostID == node.metadata.snapshot.localHostID
    let vitals = node.membership.vitals.vitals(of: hostID)
    let disk = isLocal ? self.disk : vitals?.disk
    let doubt = node.membership.doubt(about: hostID)
    return Ailment.allCases.filter { ailment in
      switch ailment {
      case .wrongClock: vitals?.isClockRefused == true
      case .diskRejectsWrites: disk == .rejectsWrites
      case .diskStalled: disk == .stalled
      case .oneWay: doubt == .oneWay
      case .flapping: doubt == .flapping
      case .noMajority: isLocal && !hasMajority
      }
    }
  }

  /// For `doctor`.
  var findings: [ServiceFinding] {
    let snapshot = node.metadata.snapshot
    return snapshot.members.flatMap { member in
      let found = ailments(of: member.hostID).map {
        ServiceFinding("nodes", $0.text(about: member.address, seenFrom: snapshot.local.address), remedy: $0.remedy)
      }
      guard found.isEmpty, !node.metadata.isAlive(member.hostID) else { return found }
      let text = "\(snapshot.local.address) hears nothing from \(member.address)"
      return [ServiceFinding("nodes", text, remedy: "start that node, or check its network")]
    }
  }

  private var liveCount: Int { node.metadata.snapshot.members.count { node.metadata.isAlive($0.hostID) } }

  private func followMembers() {
    guard haveMembersChanged else { return }
    haveMembersChanged = false
    let metadata = node.metadata
    let live = liveCount
    reachesMajority = 2 * live > metadata.snapshot.members.count
    guard live < metadata.snapshot.members.count, let map = metadata.replicaMap(keyspace: ServiceTable.strongKeyspace),
      Availability.Keyspace(map, isUp: { metadata.isAlive($0.hostID) }).shareWithoutQuorum > 0
    else {
      quorumLostAt = nil
      return
    }
    quorumLostAt = quorumLostAt ?? node.world.clock.now
  }
}
