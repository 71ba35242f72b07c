// Whose write logs a backup needs at present.

import Data
import Ring

extension Metadata {
  public var logQuorums: LogQuorums {
    var keyspaces = snapshot.schema.withoutTraces.keyspaces.values.filter { !$0.tables.isEmpty }
    if let transition = snapshot.topology.transition, !transition.leaving.isEmpty, transition.step == .filling {
      // Writes need a quorum of the next ring too by now, so a leaving node's log may end here.
      let absent = transition.leaving + (transition.addition?.joining.map(\.hostID) ?? [])
      let next = TokenRing(members: snapshot.members.filter { !absent.contains($0.hostID) })
      return LogQuorums(Set(keyspaces.compactMap(\.replication.placement)).map { next.replicaMap($0) })
    }
    var seen: Set<Replication> = []
    let respread = snapshot.topology.transition?.respread?.keyspace
    keyspaces.removeAll { $0.name != respread && !seen.insert($0.replication).inserted }
    return LogQuorums(keyspaces.compactMap { replicaMap(keyspace: $0.name) })
  }
}
