import Base
import Testing

@testable import Ring

@Suite struct TokenChoiceTests {
  private func member(_ number: UInt64, rack: String = "r1", datacenter: String = "dc1") -> Member {
    let id = UUID(high: number, low: number)
    return Member(
      hostID: id, address: "127.0.0.\(number)", datacenter: datacenter, rack: rack,
      tokens: Member.tokens(for: id, count: 16))
  }

  /// The largest deviation from the mean among what the members of one datacenter hold, in parts of the mean.
  private func unevenness(_ members: [Member], _ placement: Placement, datacenter: String = "dc1") -> Double {
    let map = TokenRing(members: members).replicaMap(placement)
    var held = [Double](repeating: 0, count: map.members.count)
    for part in map.parts(of: .all) {
      for replica in part.replicas { held[replica] += Double(part.range.last) - Double(part.range.first) }
    }
    let here = map.members.indices.filter { map.members[$0].datacenter == datacenter }.map { held[$0] }
    let mean = here.reduce(0, +) / Double(here.count)
    return here.map { abs($0 / mean - 1) }.max() ?? 0
  }

  private func grown(_ members: [Member], by newcomers: [Member], check: ([Member]) -> Void) {
    var members = members
    for var newcomer in newcomers {
      newcomer.tokens = TokenRing(members: members).tokens(for: newcomer)
      members.append(newcomer)
      check(members)
    }
    #expect(Set(members.flatMap(\.tokens)).count == members.count * 16)
  }

  @Test func drawnTokensAreUneven() {
    #expect(unevenness((1...6).map { member($0) }, .simple(3)) > 0.1)
  }

  @Test(arguments: [3, 5, 12]) func foundersHoldTheSame(count: UInt64) {
    let members = TokenRing.spread((1...count).map { member($0, rack: "r\($0 % 3)") })
    for factor in [1, 2, 3] { #expect(unevenness(members, .simple(factor)) < 0.001) }
  }

  @Test func aGrowingClusterStaysEven() {
    grown(TokenRing.spread((1...3).map { member($0) }), by: (4...12).map { member($0) }) { members in
      #expect(unevenness(members, .networkTopology(["dc1": 3])) < 0.1, "\(members.count) nodes")
    }
  }

  @Test func oneNodeGrowsEvenly() {
    grown([], by: (1...6).map { member($0) }) { members in
      #expect(unevenness(members, .simple(3)) < 0.1, "\(members.count) nodes")
    }
  }

  @Test func racksAndDatacentersAreEvenByThemselves() {
    let all = (1...12).map { member($0, rack: "r\($0 % 3)", datacenter: $0 <= 6 ? "dc1" : "dc2") }
    let members = TokenRing.spread(all)
    #expect(Set(members.flatMap(\.tokens)).count == 12 * 16)
    let placement = Placement.networkTopology(["dc1": 3, "dc2": 3])
    for datacenter in ["dc1", "dc2"] { #expect(unevenness(members, placement, datacenter: datacenter) < 0.001) }
    // A machine of three nodes more: each in a rack of its own.
    grown(members, by: (13...15).map { member($0, rack: "r\($0 % 3)", datacenter: "dc2") }) { members in
      guard members.count == 15 else { return }
      #expect(unevenness(members, placement, datacenter: "dc2") < 0.15)
    }
  }

  @Test func whoTakesAPlaceMovesNothingBetweenOthers() throws {
    let members = TokenRing.spread((1...5).map { member($0) })
    var newcomer = member(9)
    newcomer.tokens = members[2].tokens
    for low in [true, false] {
      // Which of the two has the lower host id must not matter.
      newcomer.hostID = UUID(high: low ? 0 : 9, low: 9)
      var transition = Transition(joining: [newcomer], leaving: [members[2].hostID], isLost: true, since: 1)
      transition.step = .filling
      let map = TokenRing(members: members + [newcomer], transition: transition).replicaMap(.simple(3))
      let handover = try #require(map.handover)
      #expect(handover.gaining.map { map.members[$0].hostID } == [newcomer.hostID])
      #expect(!handover.losesCopies)
    }
  }
}
