// Who takes part in a transition of the ring, over all keyspaces.

import Base
import Data
import Ring

public struct TransitionHosts {
  /// They fetch ranges that they did not have.
  public private(set) var gaining: Set<UUID> = []
  /// They must know of each step (`Handover.touched`).
  public private(set) var touched: Set<UUID> = []
  /// From them the rows are fetched.
  public private(set) var sources: Set<UUID> = []
  /// A keyspace with tables that would have fewer copies behind it.
  public private(set) var shortened: String?

  public init(_ transition: Transition, in snapshot: ClusterSnapshot) {
    self.init(transition, members: snapshot.members, schema: snapshot.schema)
  }

  /// - Parameter schema: has the tables, and the replication that there will be.
  public init(_ transition: Transition, members: [Member], schema: Schema) {
    let newcomers = transition.joining.filter { newcomer in !members.contains { $0.hostID == newcomer.hostID } }
    let ring = TokenRing(members: members + newcomers, transition: transition)
    var known: Set<Placement> = []
    let keyspaces = schema.keyspaces.values.sorted { $0.name < $1.name }
    for keyspace in keyspaces + (schema.keyspaces[Schema.traces.name] == nil ? [Schema.traces] : []) {
      let former = transition.former(of: keyspace.name)
      guard let placement = keyspace.replication.placement, !keyspace.tables.isEmpty,
        former != nil || known.insert(placement).inserted,
        let handover = ring.replicaMap(placement, former: former).handover
      else { continue }
      let hosts = { (indices: Set<Int>) in indices.map { ring.members[$0].hostID } }
      gaining.formUnion(hosts(handover.gaining))
      touched.formUnion(hosts(handover.touched))
      sources.formUnion(hosts(handover.sources))
      if handover.losesCopies, keyspace.name != Schema.traces.name { shortened = shortened ?? keyspace.name }
    }
  }
}
