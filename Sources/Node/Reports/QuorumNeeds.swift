// The racks without which some range would lack a quorum, overall or in the rack's datacenter.

import Ring

struct QuorumNeeds {
  private var global: Set<RackName> = []
  private var local: Set<RackName> = []

  init(_ map: ReplicaMap, isUp: (Member) -> Bool) {
    let areUp = map.members.map(isUp)
    let racks = map.members.map { RackName(datacenter: $0.datacenter, name: $0.rack) }
    func needed(among replicas: [Int]) -> [RackName] {
      let up = replicas.filter { areUp[$0] }.map { racks[$0] }
      return up.filter { rack in up.count { $0 != rack } < Consistency.majority(of: replicas.count) }
    }
    for (_, replicas) in map.parts(of: .all) {
      global.formUnion(needed(among: replicas))
      for datacenter in map.datacenters.indices where map.datacenters.count > 1 {
        local.formUnion(needed(among: replicas.filter { map.datacenterOf[$0] == datacenter }))
      }
    }
  }

  /// The consistency level that would fail without the rack; nil if there is none.
  func level(lostWith rack: RackName) -> String? {
    if global.contains(rack) { return "QUORUM" }
    return local.contains(rack) ? "LOCAL_QUORUM" : nil
  }
}
