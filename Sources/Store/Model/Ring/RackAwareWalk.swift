// NetworkTopologyStrategy: walk the ring, and use a rack again only once every rack of its datacenter has a replica.
// Drivers compute the same, and stored data depends on it, so the result must never change.

struct RackAwareWalk {
  private struct Datacenter {
    var missingReplicas = 0
    var unusedRacks = 0
    /// Members that were passed over because of their rack.
    var skipped: [Int] = []
  }

  private struct Location {
    let datacenter: Int
    /// Unique over all datacenters.
    let rack: Int
  }

  private let owners: [Int]
  /// By member; nil for one that gets no replica.
  private var locations: [Location?] = []
  private var datacenters: [Datacenter]

  /// - Parameter owners: for each token of the ring, an index into `members`.
  init(members: [Member], owners: [Int], factors: [String: Int], absent: Set<Int>) {
    self.owners = owners
    let wanted = factors.sorted { $0.key < $1.key }
    datacenters = wanted.map { _ in Datacenter() }
    var racks: [[String]: Int] = [:]
    for (index, member) in members.enumerated() {
      guard !absent.contains(index), let place = wanted.firstIndex(where: { $0.key == member.datacenter }) else {
        locations.append(nil)
        continue
      }
      let name = [member.datacenter, member.rack]
      let rack = racks[name] ?? racks.count
      if racks.updateValue(rack, forKey: name) == nil { datacenters[place].unusedRacks += 1 }
      datacenters[place].missingReplicas = min(wanted[place].value, datacenters[place].missingReplicas + 1)
      locations.append(Location(datacenter: place, rack: rack))
    }
  }

  func replicas(from start: Int) -> [Int] {
    var states = datacenters
    let total = states.reduce(0) { $0 + $1.missingReplicas }
    var chosen: [Int] = []
    for step in owners.indices {
      if chosen.count == total { break }
      let owner = owners[(start + step) % owners.count]
      guard let location = locations[owner], states[location.datacenter].missingReplicas > 0, !chosen.contains(owner)
      else { continue }
      let isRackUsed = chosen.contains { locations[$0]?.rack == location.rack }
      chosen += Self.offer(owner, isRackUsed: isRackUsed, to: &states[location.datacenter])
    }
    return chosen
  }

  /// - Returns: the members that become replicas.
  private static func offer(_ owner: Int, isRackUsed: Bool, to state: inout Datacenter) -> [Int] {
    if isRackUsed, state.unusedRacks > 0 {
      if state.skipped.count < state.missingReplicas, !state.skipped.contains(owner) { state.skipped.append(owner) }
      return []
    }
    var taken = [owner]
    if !isRackUsed {
      state.unusedRacks -= 1
      if state.unusedRacks == 0 { taken += state.skipped.prefix(state.missingReplicas - 1) }
    }
    state.missingReplicas -= taken.count
    return taken
  }
}
