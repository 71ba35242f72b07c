// What a node streams again after other nodes were added to its move.

import Base
import Testing

@testable import Ring

@Suite struct GainedRangeTests {
  private let members = HandoverCase(name: "", datacenters: [10], former: .simple(3), placement: .simple(3)).members

  private func map(_ transition: Transition, _ members: some Sequence<Member>) -> ReplicaMap {
    var transition = transition
    transition.step = .filling
    return TokenRing(members: Array(members), transition: transition).replicaMap(.simple(3))
  }

  private func nextReplicas(of token: Token, _ map: ReplicaMap) -> Set<UUID> {
    Set(map.writers(of: token).filter(\.isNext).map { map.members[$0.member].hostID })
  }

  @Test func aRangeIsKeptOnlyIfEarlierWritesStillHaveAQuorum() {
    var counts = (kept: 0, repeated: 0)
    for first in members.dropLast() {
      let move = Transition(joining: [first], since: 1)
      let before = map(move, members.dropLast())
      let after = map(move.adding(Transition.Addition(joining: [members[9]]), since: 2), members)
      let streamed = GainedRange.all(of: first.hostID, keyspace: "k", in: before)
      for gained in GainedRange.all(of: first.hostID, keyspace: "k", in: after) {
        guard streamed.contains(where: { $0.covers(gained) }) else {
          counts.repeated += 1
          continue
        }
        counts.kept += 1
        // The worst write has missed this node.
        let written = nextReplicas(of: gained.range.first, before).subtracting([first.hostID])
        #expect(written.intersection(nextReplicas(of: gained.range.first, after)).count == 2, "no quorum")
      }
    }
    #expect(counts.kept > counts.repeated && counts.repeated > 0)
  }

  @Test func anAnnouncedNodeGetsNoWrites() {
    var move = Transition(joining: [members[0]], since: 1)
    let before = map(move, members.dropLast())
    move.addition = Transition.Addition(joining: [members[9]], leaving: [members[3].hostID], isLost: true)
    let announced = map(move, members)
    #expect(members.flatMap(\.tokens).allSatisfy { before.writers(of: $0) == announced.writers(of: $0) })
  }
}
