// Faults aimed at repair and purging, in the runs that purge.

import Base
import Node
import Repair
import Storage
import Workloads

extension Faults {
  /// Copies a node's disk now, and puts the copy back when the fault ends. That happens only if every other node has
  /// seen a later state: nothing is promised of a rollback until the node reaches one that has.
  func rollBack(_ host: SimulatedHost) -> (() -> Void)? {
    guard cluster.swarm.isPurging, !host.hasDiskTrouble, mayDamage, let node = host.node else { return nil }
    let hostID = node.metadata.snapshot.localHostID
    let copy = host.disk.copy()
    // Some seconds later than any stamp in the copy, so that the others have synced one in between.
    let later = (host.process?.world.clock.wallMicroseconds ?? 0) + 5_000_000
    return { [self] in
      let isKnown = cluster.hosts.allSatisfy { other in
        !other.hasDiskTrouble && (other === host || other.node?.rollbacks.stamp(of: hostID) ?? 0 > later)
      }
      guard isKnown, mayDamage, !runner.areRangesMoving(), host.node?.metadata.snapshot.localHostID == hostID,
        let restart = kill(host)
      else { return }
      cluster.log.info("a node is rolled back", ["node": host.address])
      host.restore(copy)
      runner.suffer(.hintsBounded)
      watchDamage(host)
      awaitRollbackNoticed(by: host)
      restart()
    }
  }

  /// It counts as damaged for as long as it may be cut off from all others.
  private func awaitRollbackNoticed(by host: SimulatedHost) {
    cluster.simulation.schedule(after: 1_000_000_000) { [self] in
      let metadata = host.node?.metadata
      if metadata?.snapshot.members.count(where: { metadata?.isAlive($0.hostID) == true }) ?? 0 > 1 {
        return watchDamage(host)
      }
      host.isDamaged = true
      awaitRollbackNoticed(by: host)
    }
  }

  /// A node is down for a while, is repaired by another as soon as it is back, and loses power as it confirms that.
  func dieAfterRepair(_ host: SimulatedHost) -> (() -> Void)? {
    guard cluster.swarm.isPurging, let restart = kill(host) else { return nil }
    let life = host.starts
    cluster.simulation.schedule(after: pause(5_000, 7_000)) { [self] in
      guard !isStopped, host.starts == life else { return }
      restart()
      watchRepair(of: host, life: host.starts, lastPurge: nil, checksLeft: 2_000)
    }
    return restart
  }

  /// - Parameter lastPurge: as the node's marks had it when the repair was asked for; nil before that.
  private func watchRepair(of host: SimulatedHost, life: Int, lastPurge: Int64?, checksLeft: Int) {
    guard !isStopped, checksLeft > 0, host.starts == life, let node = host.node,
      let table = node.metadata.snapshot.schema.table(runner.options.keyspace, WorkloadRunner.purgeWorkload)
    else { return }
    let seconds = node.store.marks(of: table.incarnation).latest(within: .all).lastPurgeSeconds
    var lastPurge = lastPurge
    if let lastPurge, seconds > lastPurge {
      cluster.simulation.schedule(after: pause(2, 12)) { [self] in
        guard !isStopped, host.starts == life, host.isRunning else { return }
        darken(host)
        sometimes("machine died after a repair")
      }
      return
    }
    if lastPurge == nil, node.isServing, let driver = cluster.hosts.first(where: { $0 !== host && $0.isRunning }) {
      driver.process?.perform { _ = driver.node?.repairs.start(tables: [table], isDryRun: false) }
      lastPurge = seconds
    }
    cluster.simulation.schedule(after: 2_000_000) { [self, lastPurge] in
      watchRepair(of: host, life: life, lastPurge: lastPurge, checksLeft: checksLeft - 1)
    }
  }
}
