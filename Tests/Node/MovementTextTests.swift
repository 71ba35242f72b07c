// What moves, in an operator's words.

import Base
import Data
import Metadata
import Ring
import Testing

@testable import Membership
@testable import Node

@Suite struct MovementTextTests {
  private static func member(_ number: UInt64) -> Member {
    Member(
      hostID: UUID(high: 0, low: number), address: "127.0.0.\(number)", datacenter: "d", rack: "r",
      tokens: [Int64(number)])
  }

  private static func text(_ transition: Transition) -> MovementText {
    MovementText(
      transition,
      in: ClusterSnapshot(
        clusterName: "c", localHostID: member(1).hostID,
        cluster: ClusterMetadata(epoch: 1, schema: Schema(keyspaces: [:])),
        members: (1...3).map(member)))
  }

  private static func ids(_ numbers: UInt64...) -> [UUID] { numbers.map { member($0).hostID } }

  @Test(arguments: [
    (Transition(joining: [member(4)], since: 1), "127.0.0.4 is joining; waiting"),
    (Transition(joining: [member(4), member(5)], since: 1), "127.0.0.4, 127.0.0.5 are joining; waiting"),
    (Transition(leaving: ids(3), since: 1), "127.0.0.3 is leaving; waiting"),
    (Transition(leaving: ids(1, 3), since: 1), "127.0.0.1, 127.0.0.3 are leaving; waiting"),
    (Transition(leaving: ids(3), isLost: true, since: 1), "127.0.0.3 is being removed; waiting"),
    (
      Transition(joining: [member(4)], leaving: ids(3), isLost: true, since: 1),
      "127.0.0.4 is replacing 127.0.0.3; waiting"
    ),
    (
      Transition(Transition.Respread(keyspace: "k", before: .simple(1)), since: 1),
      "replicas of keyspace k are moving; waiting"
    ),
  ]) func aSentenceSaysWhoWaitsForWhom(transition: Transition, beginning: String) {
    let away = AwaitedMember(hostID: Self.member(2).hostID, reason: .away)
    #expect(Self.text(transition).waiting(for: away) == "\(beginning) for 127.0.0.2, which is not responding")
  }

  @Test func whoWaitsForNobodyElseIsNamedOnce() {
    let text = Self.text(Transition(joining: [Self.member(4)], since: 1))
    let own = AwaitedMember(hostID: Self.member(4).hostID, reason: .fetching)
    #expect(text.waiting(for: own) == "127.0.0.4 is joining; it is still streaming data")
  }

  @Test func aMachinesNodesAreNamedTogether() {
    let newcomers = (4...9).map(Self.member)
    let fetching = newcomers.map { AwaitedMember(hostID: $0.hostID, reason: .fetching) }
    let away = AwaitedMember(hostID: Self.member(2).hostID, reason: .away)
    #expect(
      Self.text(Transition(joining: newcomers, since: 1)).waits(for: fetching.dropLast() + [away]) == [
        "6 nodes of r are joining; waiting for 127.0.0.2, which is not responding",
        "6 nodes of r are joining; waiting for 5 nodes of r, which are still streaming data",
      ])
  }

  @Test func theStepIsNamed() throws {
    let learning = Transition(joining: [Self.member(4)], since: 1)
    #expect(Self.text(learning).step == "127.0.0.4 is joining; step 1 of 4: announcing the change")
    let filling = try #require(learning.next(since: 2)?.next(since: 3))
    #expect(Self.text(filling).step == "127.0.0.4 is joining; step 3 of 4: streaming data")
  }
}
