// The JSON of `GET /machines`: which machines can be stopped now without costing a range its quorum. The cluster knows
// a machine as a rack.

import Base
import Ring
import Web

public struct MachineReport: APIObject, Sendable {
  public struct Machine: APIObject, Sendable {
    public static let blank = Self()
    public var datacenter = ""
    public var rack = ""
    public var addresses: [String] = []
    public var nodesUp = 0
    public var supportedLevel: Int?
    public var obstacles: [String] = []

    public mutating func list(_ field: inout APIFields) {
      field("datacenter", &datacenter)
      field("rack", &rack)
      field("addresses", &addresses, "Those of its nodes.")
      field("nodes_up", &nodesUp)
      field("supported_level", &supportedLevel, "The lowest feature level known of its nodes.", presence: .nullable)
      field("obstacles", &obstacles, "Why it must not be stopped now; empty if that is safe.")
    }
  }

  public static let blank = Self()
  public var machines: [Machine] = []

  public mutating func list(_ field: inout APIFields) {
    field("machines", &machines, "By datacenter and rack.")
  }
}

extension MachineReport {
  /// - Parameters:
  ///   - keyspaces: those that have tables.
  ///   - starting: the nodes that are up, but not ready for viewers yet.
  ///   - level: the newest feature level that a node is known to support.
  init(
    _ ring: RingReport, keyspaces: [(name: String, map: ReplicaMap)], starting: [RingReport.Line] = [],
    level: (RingReport.Line) -> Int?
  ) {
    self.init()
    let serving = Set(ring.lines.filter { $0.isUp && $0.rows == .whole }.map(\.hostID))
    // Keyspaces with the same replication share a map.
    var seen: Set<ObjectIdentifier> = []
    let needs = keyspaces.filter { seen.insert(ObjectIdentifier($0.map)).inserted }.map { keyspace in
      (name: keyspace.name, racks: QuorumNeeds(keyspace.map) { serving.contains("\($0.hostID)") })
    }
    let unavailable = ring.lines.filter { !serving.contains($0.hostID) }
    let behind = ring.lines.filter { $0.isUp && $0.isBehind }
    machines = ring.machines.map { lines in
      let rack = lines[0].machine
      var machine = Machine(
        datacenter: rack.datacenter, rack: rack.name, addresses: lines.map(\.address),
        nodesUp: lines.count(where: \.isUp), supportedLevel: lines.compactMap(level).min())
      if let need = needs.first(where: { $0.racks.level(lostWith: rack) != nil }),
        let level = need.racks.level(lostWith: rack)
      {
        let cause = unavailable.filter { $0.machine != rack }
        let remedy =
          cause.isEmpty
          ? "it has too few replicas on other machines" : "first bring back \(NodeNames(cause).text)"
        machine.obstacles.append("keyspace \(need.name) would lose \(level): \(remedy)")
      }
      if let movement = ring.movement { machine.obstacles.append("wait for the topology change: \(movement)") }
      let others = behind.filter { $0.machine != rack }
      if !others.isEmpty { machine.obstacles.append("wait until missed writes have reached \(NodeNames(others).text)") }
      let unready = starting.filter { $0.machine != rack }
      if !unready.isEmpty { machine.obstacles.append("wait for the start of \(NodeNames(unready).text)") }
      return machine
    }
  }
}

/// A rack's name is unique only within its datacenter.
public struct RackName: Hashable, Sendable {
  public let datacenter: String
  public let name: String
}

extension RingReport {
  /// The nodes of each rack, by datacenter and rack.
  public var machines: [[Line]] {
    Dictionary(grouping: lines, by: \.machine).values
      .sorted { ($0[0].datacenter, $0[0].rack) < ($1[0].datacenter, $1[0].rack) }
  }
}

extension RingReport.Line {
  public var machine: RackName { RackName(datacenter: datacenter, name: rack) }
}

extension NodeNames {
  public init(_ lines: [RingReport.Line]) { self.init(lines, address: \.address, rack: \.rack) }
}

extension Node {
  var machineReport: MachineReport {
    let keyspaces = metadata.snapshot.schema.keyspaces.values.filter { !$0.tables.isEmpty }.map(\.name).sorted()
    let maps = keyspaces.compactMap { name in metadata.replicaMap(keyspace: name).map { (name: name, map: $0) } }
    let ring = ringReport
    let starting = ring.lines.filter { UUID($0.hostID).flatMap(membership.vitals.vitals(of:))?.isStarting == true }
    return MachineReport(ring, keyspaces: maps, starting: starting) { line in
      guard line.isUp, let hostID = UUID(line.hostID) else { return nil }
      return peers.agreedLevel(with: hostID).map { Int($0.number) }
    }
  }
}
