import Base
import Ring
import Testing

@testable import Node

@Suite struct MachineReportTests {
  /// Two nodes on each machine.
  private func members(machines: Int, datacenters: [String] = ["a"]) -> [Member] {
    datacenters.enumerated().flatMap { place, datacenter in
      (0..<2 * machines).map { node in
        let id = UUID(high: UInt64(100 * place + node + 1), low: 0)
        return Member(
          hostID: id, address: "\(datacenter)\(node)", datacenter: datacenter, rack: "m\(node / 2)",
          tokens: Member.tokens(for: id, count: 16))
      }
    }
  }

  private func obstacles(
    _ members: [Member], _ placement: Placement, starting: [Int] = [], change: (inout RingReport) -> Void = { _ in }
  ) -> [[String]] {
    let lines = members.map {
      RingReport.Line(
        address: $0.address, hostID: "\($0.hostID)", datacenter: $0.datacenter, rack: $0.rack, isUp: true,
        loadBytes: 0, tokens: $0.tokens)
    }
    var ring = RingReport(clusterName: "c", schemaEpoch: 1, lines: lines)
    change(&ring)
    let map = TokenRing(members: members).replicaMap(placement)
    return MachineReport(ring, keyspaces: [("k", map)], starting: starting.map { lines[$0] }) { _ in 4 }
      .machines.map(\.obstacles)
  }

  @Test func aMachineCanStopIfReplicasFollowRacks() {
    #expect(obstacles(members(machines: 3), .networkTopology(["a": 3])) == [[], [], []])
    let shared = ["keyspace k would lose QUORUM: it has too few replicas on other machines"]
    #expect(obstacles(members(machines: 3), .simple(3)) == [shared, shared, shared])
    #expect(obstacles(members(machines: 2), .networkTopology(["a": 3])) == [shared, shared])
  }

  @Test func whileANodeIsDownOrRebuildingOnlyItsOwnMachineCanStop() {
    let wait = ["keyspace k would lose QUORUM: first bring back a0"]
    let three = members(machines: 3)
    #expect(obstacles(three, .networkTopology(["a": 3])) { $0.lines[0].isUp = false } == [[], wait, wait])
    #expect(obstacles(three, .networkTopology(["a": 3])) { $0.lines[0].rows = .rebuilding } == [[], wait, wait])
  }

  @Test func eachDatacenterKeepsItsLocalQuorum() {
    let both = members(machines: 3, datacenters: ["a", "b"])
    let wait = ["keyspace k would lose LOCAL_QUORUM: first bring back a0"]
    let found = obstacles(both, .networkTopology(["a": 3, "b": 3])) { $0.lines[0].isUp = false }
    #expect(found == [[], wait, wait, [], [], []])
  }

  @Test func whileANodeStartsOnlyItsOwnMachineCanStop() {
    let wait = ["wait for the start of a2"]
    #expect(obstacles(members(machines: 3), .networkTopology(["a": 3]), starting: [2]) == [wait, [], wait])
  }

  @Test func movesAndMissedWritesAreWaitedFor() {
    let three = members(machines: 3)
    #expect(obstacles(three, .networkTopology(["a": 3])) { $0.movement = "x" }.map(\.count) == [1, 1, 1])
    #expect(obstacles(three, .networkTopology(["a": 3])) { $0.lines[2].isBehind = true }.map(\.count) == [1, 0, 1])
  }
}
