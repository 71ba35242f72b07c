import Base
import Data
import Ring
import TestWorld
import Testing

@testable import Membership

@Suite struct MachineMoveTests {
  /// Machines m1 to m3, with the addresses 10.0.M.0 to 10.0.M.2.
  private let members = TokenRing.spread((1...3).flatMap { Self.machine($0, nodes: 3) })

  private static func machine(_ number: Int, nodes: Int, life: UInt64 = 0) -> [Member] {
    (0..<nodes).map { node in
      let id = UUID(high: life, low: UInt64(100 * number + node))
      return Member(
        hostID: id, address: "10.0.\(number).\(node)", datacenter: "d", rack: "m\(number)",
        tokens: Member.tokens(for: id, count: 4))
    }
  }

  private var third: [Member] { members.filter { $0.rack == "m3" }.sorted { $0.address < $1.address } }

  /// - Parameter asking: how many of the machine's nodes have asked.
  private func move(_ machine: [Member], asking: Int = .max, replacing names: [String], isThirdUp: Bool = false)
    throws(SchemaConflict) -> MachineMove
  {
    let arrivals = machine.prefix(asking).map { Arrival($0, machine: machine.map(\.address), replaced: names) }
    return try MachineMove(arrivals, members: members) { isThirdUp || !third.map(\.hostID).contains($0) }
  }

  @Test(arguments: [3, 4]) func aReplacementTakesTheDeadMachinesTokens(number: Int) throws {
    for names in [["m3"], third.map(\.address), third.map { "\($0.hostID)" }] {
      let move = try move(Self.machine(number, nodes: 3, life: 1), replacing: names)
      #expect(move.placed.map(\.tokens) == third.map(\.tokens))
      #expect(move.replaced == third.map(\.hostID) && move.unplaced.isEmpty)
    }
  }

  @Test func theReplacementMayBeSmallerOrLarger() throws {
    let smaller = try move(Self.machine(4, nodes: 2), replacing: ["m3"])
    #expect(smaller.placed.count == 2 && smaller.replaced == third.map(\.hostID))
    let larger = try move(Self.machine(4, nodes: 5), replacing: ["m3"]).placing(among: members)
    #expect(larger.unplaced.isEmpty && larger.replaced == third.map(\.hostID))
    let ring = members.filter { $0.rack != "m3" } + larger.placed
    #expect(Set(ring.flatMap(\.tokens)).count == 11 * 4)
  }

  /// It may still have its data, and be slow to start.
  @Test func aSilentMemberOfTheSameMachineIsNotRemoved() throws {
    let move = try move(Self.machine(3, nodes: 3, life: 1), asking: 1, replacing: ["m3"])
    #expect(move.replaced == [third[0].hostID])
  }

  @Test func onlyDeadNodesThatWereNamedAreReplaced() {
    let elsewhere = Self.machine(4, nodes: 3)
    let sameAddresses = Self.machine(3, nodes: 3, life: 1)
    #expect(throws: SchemaConflict(.memberLives)) { try move(elsewhere, replacing: ["m3"], isThirdUp: true) }
    #expect(throws: SchemaConflict(.memberMissing)) { try move(elsewhere, replacing: ["m33"]) }
    #expect(throws: SchemaConflict(.membersMove)) { try move(sameAddresses, replacing: ["m3"], isThirdUp: true) }
    #expect(throws: SchemaConflict(.addressTaken, other: "\(third[1].hostID)")) {
      try move(sameAddresses, replacing: [third[0].address])
    }
  }

  @Test func theChangesSurviveEncoding() throws {
    let arrival = Arrival(third[0], machine: third.map(\.address), replaced: ["m2"])
    for change in [HostsChange.arrive(arrival), .admit(third, replacing: [members[0].hostID])] {
      let command = SchemaCommand(id: UUID(high: 1, low: 1), SchemaChange(keyspace: "", .hosts(change)))
      #expect(codingProblem(of: command, rounds: 200) == nil)
    }
  }
}
