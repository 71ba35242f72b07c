// What a node does when the ring changes: it deletes the rows that it has given up, and before it leaves it hands off
// what it owes.

import Base
import Data
import Metadata
import Query
import Replica
import Ring
import Storage

extension Node {
  /// Each with its replicas, and this node's place among their members.
  var replicatedTables: [(table: Table, map: ReplicaMap, local: Int)] {
    let snapshot = metadata.snapshot
    let traces = Schema.traces.tables.values.sorted { $0.name < $1.name }
    return (snapshot.schema.tables + traces).compactMap { table in
      guard let map = metadata.replicaMap(keyspace: table.keyspace),
        let local = map.members.firstIndex(where: { $0.hostID == snapshot.localHostID })
      else { return nil }
      return (table, map, local)
    }
  }

  /// What went to others with its range is deleted: were the range to come back, rows that were deleted meanwhile would
  /// come back with it. Only while nothing moves, since who gains a range may be written to before all else;
  /// and not behind damage, which may have taken this node back to an older ring.
  /// - Returns: whether the deletion may run now.
  @discardableResult
  func tidy() -> Bool {
    let snapshot = metadata.snapshot
    let hosts = snapshot.topology
    let isWhole = hosts.ids.allSatisfy { snapshot.member($0) != nil }
    guard hosts.transition == nil, isWhole, rowsStanding != .rebuilding, hosts.ids.contains(snapshot.localHostID) else {
      store.remover.deleteStrays([])
      return false
    }
    var foreign: [String: [TokenRange]] = [:]
    for table in snapshot.schema.tables where foreign[table.keyspace] == nil {
      guard let map = metadata.replicaMap(keyspace: table.keyspace),
        let local = map.members.firstIndex(where: { $0.hostID == snapshot.localHostID })
      else { continue }
      foreign[table.keyspace] = map.foreignRanges(of: local)
    }
    store.remover.deleteStrays(
      snapshot.schema.tables.flatMap { table in
        foreign[table.keyspace, default: []].map { StrayRange(incarnation: table.incarnation, range: $0) }
      })
    return true
  }

  /// Once a second, where this node leaves: while others fetch its rows, services take away what is here alone. When
  /// all has gone to others that waits here for them, it serves nobody any more, and leaves when that has left nothing
  /// either. What it would do for clients until the last moment, others could miss: who is no member is refused.
  func handOver() {
    let local = metadata.snapshot.localHostID
    guard let services, let transition = metadata.snapshot.topology.transition, !transition.isLost,
      transition.leaving.contains(local), !transition.ready.contains(local)
    else { return }
    // From the next step on nobody else could be removed or replaced before this is over.
    if transition.step == .filling, !services.isOwing { metadataService.topology.isReady(since: transition.since) }
    guard transition.step == .reading else { return }
    bequeathHints(transition)
    let owed = metadata.snapshot.members.reduce(0) { $0 + hints.count(for: $1.hostID) }
    guard owed == 0, batchlog.count == 0 else { return }
    if isRetired { return metadataService.topology.isReady(since: transition.since) }
    guard !isRetiring else { return }
    isRetiring = true
    log.info("leaving the cluster; no longer accepting requests")
    services.retire { [unowned self] in drain { [unowned self] in isRetired = true } }
  }

  /// What waits here for members that are away, one of those who stay keeps from now on; another one each time, since
  /// one may not be able to store it. Over its limits it drops hints as it drops its own.
  private func bequeathHints(_ transition: Transition) {
    let members = metadata.snapshot.members.map(\.hostID)
    let heirs = members.filter { metadata.isAlive($0) && !transition.leaving.contains($0) }.sorted()
    guard !heirs.isEmpty else { return }
    let heir = heirs[Int(world.clock.wallSeconds % Int64(heirs.count))]
    for host in members.sorted() where !metadata.isAlive(host) { hints.handOver(to: host, heir: heir) }
  }

  static let drainedAdvice = "This node is drained or stopping. Restart it first."

  /// Has nodes leave the cluster.
  /// - Parameters:
  ///   - hostIDs: as `TopologyRequests.remove` takes them.
  ///   - completion: nil where that has begun, else why it cannot.
  public func remove(_ hostIDs: [UUID] = [], completion: @escaping (_ refusal: String?) -> Void) {
    if isShuttingDown { return completion(Self.drainedAdvice) }
    metadataService.topology.remove(hostIDs) { completion(Self.refusal($0)) }
  }

  /// Goes on without members that are lost for good (`LogRecovery.abandon`).
  /// - Parameter completion: as `remove` has it.
  public func abandon(_ hostIDs: [UUID], completion: @escaping (_ refusal: String?) -> Void) {
    if isShuttingDown { return completion(Self.drainedAdvice) }
    metadataService.recovery.abandon(hostIDs) { completion(Self.refusal($0)) }
  }

  /// Why `remove` would be refused now, as far as this node knows; nil where it would not.
  func refusal(ofRemoving hostIDs: [UUID]) -> String? {
    Self.refusal(metadataService.topology.outcome(ofRemoving: hostIDs))
  }

  /// An outcome in words; nil where a change was made, or had been.
  static func refusal(_ outcome: SchemaOutcome) -> String? {
    // The words for hosts do not depend on the change.
    outcome.refusal(of: SchemaChange(keyspace: "", .dropKeyspace))
  }
}
