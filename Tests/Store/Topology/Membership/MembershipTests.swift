// Who is a member, who answers, and what a node remembers of it.

import Base
import Data
import Gossip
import Metadata
import Peers
import Ring
import Storage
import TestWorld
import Testing
import World

@testable import Membership

@Suite struct MembershipTests {
  @Test func nodesFindOneAnotherAndSeeWhoDies() throws {
    let bed = try MembershipBed(3)
    for node in bed.nodes {
      #expect(Set(node.members) == Set(bed.nodes.map(\.host)))
      #expect(!bed.nodes.contains { !node.isAlive($0) })
    }
    let gone = bed.nodes[2]
    gone.kill()
    bed.net.pass(seconds: 2)
    #expect(bed.nodes.prefix(2).map { $0.isAlive(gone) } == [false, false])
    #expect(bed.nodes[0].members.count == 3)
  }

  /// It is a neighbour of few, and knows no level before it has joined.
  @Test func aNodeThatComesLateAndThenDiesIsNoticedByAll() throws {
    let bed = try MembershipBed(9)
    let late = try MemberNode(bed.net, 10, seeds: MembershipBed.seeds)
    bed.net.pass(seconds: 2)
    #expect(bed.nodes.allSatisfy { $0.isAlive(late) && late.isAlive($0) })
    late.kill()
    bed.net.pass(seconds: 2)
    #expect(!bed.nodes.contains { $0.isAlive(late) })
  }

  @Test func aChangeIsAnsweredWhenRelaysHaveBroughtItToAll() throws {
    let bed = try MembershipBed(12)
    let leader = try #require(bed.nodes.first { $0.service.isLeader })
    #expect(bed.change(SchemaOrderTests.keyspace, at: leader) == .changed)
    var tables: [[String]] = []
    leader.service.requester.change(SchemaOrderTests.table("t")) { _ in tables = bed.nodes.map(\.tables) }
    bed.net.pass(seconds: 1)
    #expect(tables == bed.nodes.map { _ in ["t"] })
  }

  @Test func aNodeThatStopsSaysSo() throws {
    let bed = try MembershipBed(3)
    bed.nodes[2].membership.stop()
    bed.net.pump()
    #expect(bed.nodes.prefix(2).map { $0.isAlive(bed.nodes[2]) } == [false, false])
  }

  @Test func aRestartedNodeIsTheSameAndKnowsTheOthersAtOnce() throws {
    let bed = try MembershipBed(3)
    let before = bed.nodes[2]
    before.kill()
    bed.net.pump()
    let after = try MemberNode(bed.net, 3, seeds: MembershipBed.seeds, disk: before.disk)
    #expect(after.host == before.host)
    #expect(after.identity.record.tokens == before.identity.record.tokens)
    #expect(after.identity.record.generation > before.identity.record.generation)
    #expect(Set(after.members) == Set(bed.nodes.map(\.host)))
    #expect(!after.isAlive(bed.nodes[0]), "not heard of yet")
    bed.net.pass(seconds: 3)
    #expect(after.isAlive(bed.nodes[0]))
    #expect(bed.nodes[0].isAlive(after))
  }

  /// One node invents others, which would own most of the ring.
  @Test func whoIsOnlySpokenOfIsNoMember() throws {
    let bed = try MembershipBed(1)
    let node = bed.nodes[0]
    let teller = Peers(
      world: bed.net.world(address: "127.0.0.9"),
      identity: Hello(clusterName: "c", hostID: UUID(random: 99, 99), epoch: 0, address: "127.0.0.9", port: 7000),
      owner: .nobody)
    let news = Notice<NodeStates>(.gossip, teller)
    for version in 1...3 as ClosedRange<Int64> {
      let strangers = (1...29 as ClosedRange<UInt64>).map { number in
        let id = UUID(random: 500 + number, number)
        let member = Member(
          hostID: id, address: "10.0.0.\(number)", datacenter: "d", rack: "r", tokens: Member.tokens(for: id, count: 16)
        )
        return NodeState(member: member, generation: 1, version: version)
      }
      news.send(NodeStates(strangers), to: node.endpoint)
      bed.net.pass(seconds: 1)
    }
    #expect(node.members == [node.host])
    #expect(bed.change(SchemaOrderTests.keyspace, at: node) == .changed)
    #expect(bed.change(SchemaOrderTests.table("t"), at: node) == .changed)
    #expect(node.metadata.snapshot.topology.ids == [node.host])
  }

  /// Else whoever may speak for itself could have its writes, or have it dead until all nodes were started again.
  @Test func noMemberMovesOrDiesByWhatOthersSay() throws {
    let bed = try MembershipBed(3)
    let node = bed.nodes[0]
    let teller = Peers(
      world: bed.net.world(address: "127.0.0.9"),
      identity: Hello(clusterName: "c", hostID: UUID(random: 99, 99), epoch: 0, address: "127.0.0.9", port: 7000),
      owner: .nobody)
    let news = Notice<NodeStates>(.gossip, teller)
    let members = node.metadata.snapshot.members
    for version in Int64.max - 20...Int64.max {
      let lies = members.flatMap { member in
        var elsewhere = member
        elsewhere.address = "127.0.0.9"
        return [elsewhere, member].map { NodeState(member: $0, generation: .max, version: version) }
      }
      news.send(NodeStates(lies), to: node.endpoint)
      bed.net.pass(seconds: 1)
      #expect(node.metadata.snapshot.members == members)
      #expect(members.allSatisfy { node.metadata.isAlive($0.hostID) })
    }
  }
}

/// Who comes later than the first table must not be read before it has its share: readers would miss what it has not.
@Suite struct GrowingTests {
  private static let drop = SchemaChange(keyspace: "k", table: "t", .dropTable)

  private func cluster(_ count: UInt64 = 3) throws -> MembershipBed {
    let bed = try MembershipBed(count)
    #expect(bed.change(SchemaOrderTests.keyspace, at: bed.nodes[0]) == .changed)
    return bed
  }

  private func makeTable(_ bed: MembershipBed) {
    #expect(bed.change(SchemaOrderTests.table("t"), at: bed.nodes[0]) == .changed)
  }

  private func join(_ bed: MembershipBed, _ number: UInt64, disk: SimulatedDisk = SimulatedDisk()) throws -> MemberNode
  {
    let node = try MemberNode(bed.net, number, seeds: MembershipBed.seeds, disk: disk)
    bed.net.pass(seconds: 5)
    return node
  }

  @Test func aNewNodeIsTakenInAsLongAsThereIsNoTable() throws {
    let bed = try cluster()
    let late = try join(bed, 4)
    #expect((bed.nodes + [late]).map(\.members.count) == [4, 4, 4, 4])
    makeTable(bed)
    bed.net.pass(seconds: 2)
    #expect(late.tables == ["t"])
  }

  @Test func aNewNodeJoinsStepByStepWhereThereAreTables() throws {
    let bed = try cluster()
    makeTable(bed)
    let late = try join(bed, 4)
    bed.net.pass(seconds: 3)
    let all = bed.nodes + [late]
    func steps() -> [Transition.Step?] { all.map { $0.metadata.snapshot.topology.transition?.step } }
    #expect(steps() == [.filling, .filling, .filling, .filling] && late.tables == ["t"])
    // It goes on when the node says that it has its share, and not before.
    bed.net.pass(seconds: 10)
    #expect(steps() == [.filling, .filling, .filling, .filling])
    late.service.topology.isReady(since: try #require(late.metadata.snapshot.topology.transition).since)
    bed.net.pass(seconds: 3)
    #expect(steps() == [nil, nil, nil, nil])
    #expect(all.map { Set($0.metadata.snapshot.topology.ids) } == all.map { _ in Set(all.map(\.host)) })
    // All know the same places on the ring, which nobody has drawn for itself.
    #expect(Set(all.map(\.metadata.snapshot.members)).count == 1)
    #expect(all.allSatisfy { $0.metadata.snapshot.local.tokens != $0.identity.record.tokens })
  }

  @Test func nobodyPassesOverAStep() throws {
    let bed = try cluster()
    makeTable(bed)
    let node = bed.nodes[0]
    var schemas: [ClusterMetadata] = []
    node.metadata.observe { [unowned metadata = node.metadata] change in
      if case .schema = change { schemas.append(metadata.snapshot.cluster) }
    }
    _ = try join(bed, 4)
    bed.net.pass(seconds: 3)
    func pass(_ old: ClusterMetadata, _ new: ClusterMetadata) throws(BrokenInvariant) {
      try SchemaPassage(old: old, new: new, hostID: node.host, members: node.metadata.snapshot.members)
        .checkInvariants()
    }
    for (old, new) in zip(schemas, schemas.dropFirst()) { try pass(old, new) }
    let filling = try #require(schemas.last)
    #expect(filling.topology.transition?.step == .filling)
    for old in schemas where old.topology.transition?.settled == nil && old.topology.transition?.step != .filling {
      #expect(throws: BrokenInvariant.self) { try pass(old, filling) }
    }
  }

  /// Each would fetch from the one before what the next then takes from it.
  @Test func nodesThatComeTogetherJoinTogether() throws {
    let bed = try cluster()
    makeTable(bed)
    let late = try (4...5).map { try MemberNode(bed.net, $0, seeds: MembershipBed.seeds) }
    bed.net.pass(seconds: 8)
    let transition = try #require(bed.nodes[0].metadata.snapshot.topology.transition)
    #expect(transition.step == .filling && Set(transition.joining.map(\.hostID)) == Set(late.map(\.host)))
    #expect(Set(transition.joining.flatMap(\.tokens)).count == 8)
    bed.finish(bed.nodes + late)
    #expect((bed.nodes + late).map(\.members.count) == [5, 5, 5, 5, 5])
    #expect((bed.nodes + late).allSatisfy { $0.metadata.snapshot.topology.ids.count == 5 })
  }

  @Test func aSecondNodeStreamsBesideTheFirst() throws {
    let bed = try cluster()
    makeTable(bed)
    var transition: Transition? { bed.nodes[0].metadata.snapshot.topology.transition }
    let first = try join(bed, 4)
    bed.net.pass(seconds: 3)
    let since = try #require(transition).since
    let second = try join(bed, 5)
    bed.net.pass(seconds: 4)
    #expect(transition?.step == .filling && transition?.resumes == since)
    #expect(transition?.joining.map(\.hostID) == [first.host, second.host])
    let all = bed.nodes + [first, second]
    #expect(all.allSatisfy { $0.metadata.snapshot.topology.transition == transition })
    bed.finish(all)
    #expect(all.allSatisfy { $0.metadata.snapshot.topology.ids.count == 5 })
  }

  @Test func aNodeThatDiesWhileItIsAnnouncedLeavesTheMoveAsItWas() throws {
    let bed = try cluster()
    makeTable(bed)
    var transition: Transition? { bed.nodes[0].metadata.snapshot.topology.transition }
    let first = try join(bed, 4)
    bed.net.pass(seconds: 3)
    let streaming = transition
    let second = try MemberNode(bed.net, 5, seeds: MembershipBed.seeds)
    for node in bed.nodes { node.reports.deaf = second.host }
    bed.net.pass(seconds: 5)
    #expect(transition?.addition?.joining.map(\.hostID) == [second.host])
    second.kill()
    bed.net.pass(seconds: 15)
    #expect(transition == streaming && first.members.count == 4)
  }

  @Test func nodesLeaveTogetherWhileEnoughRemain() throws {
    let bed = try cluster(5)
    makeTable(bed)
    for leaver in bed.nodes[3...] {
      #expect(remove(leaver, at: leaver, bed) == .changed)
      bed.net.pass(seconds: 3)
    }
    #expect(remove(bed.nodes[2], at: bed.nodes[2], bed) == .conflict(SchemaConflict(.tooFewHosts, other: "k")))
    bed.finish(bed.nodes)
    #expect(bed.nodes.map(\.hasLeft) == [false, false, false, true, true])
  }

  /// A second change of copies waits for the first, and both for who is away.
  @Test func copiesOfAKeyspaceMoveOneChangeAfterTheOther() throws {
    let bed = try cluster(4)
    makeTable(bed)
    func copies(_ factor: Int) -> SchemaChange {
      SchemaChange(keyspace: "k", .alterKeyspace(.simple(factor: factor), durableWrites: nil))
    }
    #expect(bed.change(copies(4), at: bed.nodes[1]) == .changed)
    var second: SchemaOutcome?
    bed.nodes[2].service.requester.change(copies(2)) { second = $0 }
    bed.net.pass(seconds: 2)
    #expect(second == nil)
    bed.finish(bed.nodes)
    #expect(second == .changed)
    #expect(bed.nodes.map { $0.metadata.snapshot.topology.transition } == [nil, nil, nil, nil])
    #expect(bed.nodes.map { $0.metadata.replicaMap(keyspace: "k")?.replicas(of: 7).count } == [2, 2, 2, 2])
    bed.nodes[3].kill()
    bed.net.pass(seconds: 2)
    #expect(
      bed.change(copies(3), at: bed.nodes[0])
        == .conflict(SchemaConflict(.memberAway, other: "\(bed.nodes[3].host)")))
  }

  /// Writes would need its word.
  @Test func newCopiesWaitForWhoIsAway() throws {
    let bed = try cluster(4)
    makeTable(bed)
    let more = SchemaChange(keyspace: "k", .alterKeyspace(.simple(factor: 4), durableWrites: nil))
    #expect(bed.change(more, at: bed.nodes[0]) == .changed)
    bed.net.pass(seconds: 2)
    func step() -> Transition.Step? { bed.nodes[0].metadata.snapshot.topology.transition?.step }
    #expect(step() == .filling)
    bed.nodes[3].kill()
    bed.net.pass(seconds: 70)
    #expect(step() == .learning)
    #expect(bed.nodes[0].metadata.replicaMap(keyspace: "k")?.writers(of: 7).count == 3)
    let back = try join(bed, 4, disk: bed.nodes[3].disk)
    bed.finish(Array(bed.nodes[..<3]) + [back])
    #expect(step() == nil)
    #expect(back.metadata.replicaMap(keyspace: "k")?.replicas(of: 7).count == 4)
  }

  @Test(arguments: [true, false]) func aJoinWaitsForASourceUntilItIsBackOrReplaced(comesBack: Bool) throws {
    let bed = try cluster()
    makeTable(bed)
    let late = try join(bed, 4)
    bed.net.pass(seconds: 3)
    var transition: Transition? { bed.nodes[0].metadata.snapshot.topology.transition }
    let streaming = try #require(transition)
    #expect(streaming.step == .filling)
    let source = bed.nodes[2]
    source.kill()
    bed.net.pass(seconds: 90)
    #expect(transition == streaming)
    let third =
      try comesBack
      ? MemberNode(bed.net, 3, seeds: MembershipBed.seeds, disk: source.disk)
      : MemberNode(bed.net, 3, seeds: MembershipBed.seeds, replacedNode: "127.0.0.3")
    bed.net.pass(seconds: 5)
    #expect(transition?.joining.map(\.hostID) == (comesBack ? [late.host] : [late.host, third.host]))
    let all = Array(bed.nodes[..<2]) + [third, late]
    bed.finish(all)
    #expect(Set(bed.nodes[0].metadata.snapshot.topology.ids) == Set(all.map(\.host)))
  }

  @Test func aNodeThatDoesNotComeBackHoldsUpNoOther() throws {
    let bed = try cluster()
    makeTable(bed)
    let gone = try join(bed, 4)
    bed.net.pass(seconds: 3)
    gone.kill()
    // Nor the writes, which need its word: it is given up soon.
    bed.net.pass(seconds: 3)
    #expect(bed.nodes[0].metadata.snapshot.topology.transition?.joining.first?.hostID == gone.host)
    bed.net.pass(seconds: 5)
    #expect(bed.nodes[0].metadata.snapshot.topology.transition == nil)
    let next = try join(bed, 5)
    bed.net.pass(seconds: 3)
    #expect(bed.nodes[0].metadata.snapshot.topology.transition?.joining.first?.hostID == next.host)
  }

  /// How long it was away before is no reason to give it up again.
  @Test func whoComesBackAfterItWasGivenUpJoinsAtOnce() throws {
    let bed = try cluster()
    makeTable(bed)
    let gone = try join(bed, 4)
    bed.net.pass(seconds: 3)
    gone.kill()
    bed.net.pass(seconds: 10)
    func isJoining() -> Bool {
      bed.nodes[0].metadata.snapshot.topology.transition?.isJoining(gone.host) ?? false
    }
    #expect(!isJoining())
    let back = try MemberNode(bed.net, 4, seeds: MembershipBed.seeds, disk: gone.disk)
    for _ in 0..<500 where !isJoining() { bed.net.pass(.milliseconds(10)) }
    // As long as it takes until all have looked who is away.
    var wasGivenUp = false
    for _ in 0..<200 {
      bed.net.pass(.milliseconds(10))
      if !isJoining() { wasGivenUp = true }
    }
    #expect(!wasGivenUp)
    // Found dead just now, it has its moment.
    back.kill()
    bed.net.pass(seconds: 3)
    #expect(isJoining())
  }

  @Test func oneThatCannotStoreItsShareGivesUpItself() throws {
    let bed = try cluster()
    makeTable(bed)
    let late = try join(bed, 4)
    bed.net.pass(seconds: 3)
    late.service.joiner.giveUpJoining()
    bed.net.pass(seconds: 10)
    #expect(bed.nodes.map { $0.metadata.snapshot.topology.transition } == [nil, nil, nil])
    late.service.joiner.storesAgain()
    bed.net.pass(seconds: 3)
    #expect(bed.nodes[0].metadata.snapshot.topology.transition?.joining.first?.hostID == late.host)
  }

  /// A dead one that was to come can be taken back at once, though another is away.
  @Test func aNewcomerIsRemovedWhateverElseIsAway() throws {
    let bed = try cluster()
    makeTable(bed)
    let late = try join(bed, 4)
    bed.net.pass(seconds: 3)
    late.kill()
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    #expect(remove(late, at: bed.nodes[0], bed) == .changed)
    #expect(bed.nodes[0].metadata.snapshot.topology.transition == nil)
  }

  /// It would read and write alone what it no longer has, and might have rows that no other replica has.
  @Test func aJoinWaitsForWhoDoesNotKnowOfIt() throws {
    let bed = try cluster()
    makeTable(bed)
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    let late = try join(bed, 4)
    bed.net.pass(seconds: 10)
    #expect(late.refusal == .conflict(SchemaConflict(.memberAway, other: "\(bed.nodes[2].host)")))
    let back = try join(bed, 3, disk: bed.nodes[2].disk)
    bed.net.pass(seconds: 5)
    #expect(back.metadata.snapshot.topology.transition?.step == .filling)
    #expect(late.metadata.snapshot.topology.transition?.step == .filling)
  }

  /// By the same rule: the leader goes on as soon as nobody stands there any more.
  @Test func everyNodeNamesWhoIsWaitedFor() throws {
    let bed = try cluster()
    makeTable(bed)
    let late = try MemberNode(bed.net, 4, seeds: MembershipBed.seeds)
    let all = bed.nodes + [late]
    let deaf = bed.nodes[1]
    for node in all { node.reports.deaf = deaf.host }
    bed.net.pass(seconds: 15)
    func step() -> Transition.Step? { bed.nodes[0].metadata.snapshot.topology.transition?.step }
    func expect(_ awaited: [AwaitedMember]) {
      let sorted = awaited.sorted { $0.hostID < $1.hostID }
      #expect(all.filter { $0 !== bed.nodes[2] }.map(\.service.transitions.awaited) == [sorted, sorted, sorted])
    }
    #expect(step() == .writing)
    expect([AwaitedMember(hostID: deaf.host, reason: .unaware)])
    for node in all { node.reports.deaf = nil }
    bed.net.pass(seconds: 5)
    #expect(step() == .filling)
    expect([AwaitedMember(hostID: late.host, reason: .fetching)])
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    expect([
      AwaitedMember(hostID: late.host, reason: .fetching), AwaitedMember(hostID: bed.nodes[2].host, reason: .away),
    ])
  }

  // MARK: Leaving

  private func remove(_ node: MemberNode, at other: MemberNode, _ bed: MembershipBed) -> SchemaOutcome? {
    var outcome: SchemaOutcome?
    other.service.topology.remove(node === other ? [] : [node.host]) { outcome = $0 }
    bed.net.pass(seconds: 2)
    return outcome
  }

  @Test func aNodeLeavesAndIsToldSo() throws {
    let bed = try cluster(4)
    makeTable(bed)
    let leaver = bed.nodes[3]
    #expect(remove(leaver, at: leaver, bed) == .changed)
    bed.net.pass(seconds: 10)
    #expect(leaver.members.count == 4, "nobody has said that it has the rows")
    #expect(leaver.service.transitions.awaited.contains(AwaitedMember(hostID: leaver.host, reason: .handingOver)))
    bed.finish(bed.nodes)
    #expect(leaver.hasLeft)
    #expect(bed.nodes[..<3].map(\.members.count) == [3, 3, 3])
    #expect(bed.nodes[..<3].allSatisfy { !$0.service.voters.contains(leaver.host) })
    leaver.kill()
    #expect(throws: IdentityFailure.self) {
      try MemberNode(bed.net, 4, seeds: MembershipBed.seeds, disk: leaver.disk)
    }
    // Where there would be fewer nodes than copies, nobody leaves.
    #expect(remove(bed.nodes[2], at: bed.nodes[2], bed) == .conflict(SchemaConflict(.tooFewHosts, other: "k")))
  }

  /// Any node answers for itself, in the leader's words, and nothing is changed.
  @Test func whoAsksWhetherItCouldLeaveStays() throws {
    let bed = try cluster(4)
    makeTable(bed)
    let schema = bed.nodes[0].metadata.snapshot.cluster
    #expect(bed.nodes.map { $0.service.topology.outcome(ofRemoving: []) } == bed.nodes.map { _ in .changed })
    let two = bed.nodes[2...].map(\.host)
    #expect(
      bed.nodes[2].service.topology.outcome(ofRemoving: two) == .conflict(SchemaConflict(.tooFewHosts, other: "k")))
    #expect(
      bed.nodes[1].service.topology.outcome(ofRemoving: [bed.nodes[3].host]) == .conflict(SchemaConflict(.memberLives)))
    bed.net.pass(seconds: 5)
    #expect(bed.nodes.allSatisfy { $0.metadata.snapshot.cluster.encoded == schema.encoded })
    #expect(remove(bed.nodes[3], at: bed.nodes[3], bed) == .changed)
    #expect(bed.nodes[3].service.topology.outcome(ofRemoving: []) == .unchanged)
    bed.net.pass(seconds: 5)
    #expect(
      bed.nodes[2].service.topology.outcome(ofRemoving: []) == .conflict(SchemaConflict(.tooFewHosts, other: "k")))
  }

  /// The one that leads the metadata log, too.
  @Test func whoLeadsLeavesAsWell() throws {
    let bed = try cluster(5)
    makeTable(bed)
    let leaver = try #require(bed.nodes.first { $0.service.isLeader })
    #expect(remove(leaver, at: leaver, bed) == .changed)
    bed.finish(bed.nodes)
    #expect(leaver.hasLeft)
    let others = bed.nodes.filter { $0 !== leaver }
    #expect(bed.change(SchemaOrderTests.table("u"), at: others[0]) == .changed)
    #expect(others.map(\.tables) == others.map { _ in ["t", "u"] })
  }

  @Test func aDeadNodeIsRemovedAndStaysOut() throws {
    let bed = try cluster(4)
    makeTable(bed)
    let dead = bed.nodes[3]
    #expect(remove(dead, at: bed.nodes[0], bed) == .conflict(SchemaConflict(.memberLives)))
    dead.kill()
    bed.net.pass(seconds: 2)
    #expect(remove(dead, at: bed.nodes[0], bed) == .changed)
    bed.finish(Array(bed.nodes[..<3]))
    #expect(bed.nodes[..<3].map(\.members.count) == [3, 3, 3])
    let back = try join(bed, 4, disk: dead.disk)
    #expect(back.hasLeft)
    #expect(bed.nodes[0].members.count == 3)
  }

  /// A node that was down during a decommission still has a schema in which the old host owns data.
  @Test(arguments: [false, true])
  func onlyTheNewestSchemaSaysWhetherAnAddressIsTaken(hasLeft: Bool) throws {
    let bed = try cluster(4)
    makeTable(bed)
    let old = bed.nodes[3]
    let stale = EncodedClusterMetadata(old.metadata.snapshot.cluster)
    if hasLeft {
      #expect(remove(old, at: old, bed) == .changed)
      bed.finish(bed.nodes)
    }
    old.kill()
    bed.net.pass(seconds: 2)
    let new = try MemberNode(bed.net, 4, seeds: MembershipBed.seeds)
    new.reports.predecessor = old.host
    let teller = Peers(
      world: bed.net.world(address: "127.0.0.9"),
      identity: Hello(clusterName: "c", hostID: UUID(random: 99, 99), epoch: 0, address: "127.0.0.9", port: 7000),
      owner: .nobody)
    teller.setEndpoint(new.endpoint, of: new.host)
    let push = Call<EncodedClusterMetadata, UInt32>(.pushSchema, teller)
    var isPushed = false
    push.ask(stale, of: new.host) { isPushed = (try? $0.get()) != nil }
    bed.net.pass(seconds: 5)
    #expect(isPushed)
    #expect(new.previousOwnerOfAddress == (hasLeft ? nil : old.host))
    #expect(new.tables == (hasLeft ? ["t"] : []))
  }

  /// A new disk at a dead member's address: no ghost stays beside it.
  @Test func aNewNodeTakesADeadOnesPlaceOnlyWhereItIsTold() throws {
    let bed = try cluster()
    makeTable(bed)
    let dead = bed.nodes[2]
    dead.kill()
    bed.net.pass(seconds: 2)
    let stranger = try join(bed, 3)
    #expect(stranger.refusal == .conflict(SchemaConflict(.addressTaken, other: "\(dead.host)")))
    #expect(stranger.service.joiner.isLeftOut)
    stranger.kill()
    bed.net.pass(seconds: 2)
    let new = try MemberNode(bed.net, 3, seeds: MembershipBed.seeds, replacedNode: "127.0.0.3")
    bed.net.pass(seconds: 5)
    #expect(new.tables == ["t"])
    let all = Array(bed.nodes[..<2]) + [new]
    bed.finish(all)
    #expect(all.map { Set($0.members) } == all.map { _ in Set(all.map(\.host)) })
  }

  /// A new machine has another address.
  @Test func aNewNodeTakesADeadOnesPlaceFromAnotherAddress() throws {
    let bed = try cluster()
    makeTable(bed)
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    let new = try MemberNode(bed.net, 4, seeds: MembershipBed.seeds, replacedNode: "127.0.0.3")
    bed.net.pass(seconds: 5)
    let all = Array(bed.nodes[..<2]) + [new]
    bed.finish(all)
    #expect(all.map { Set($0.members) } == all.map { _ in Set(all.map(\.host)) })
    let place = bed.nodes[2].metadata.snapshot.local.tokens
    #expect(all.map { $0.metadata.snapshot.member(new.host)?.tokens } == all.map { _ in place })
  }

  /// It was away when the first table was made, and believes whoever comes.
  @Test func aMemberThatWasAwayLearnsWhoJoins() throws {
    let bed = try cluster()
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    makeTable(bed)
    for node in bed.nodes[...1] { node.kill() }
    let back = try MemberNode(bed.net, 3, seeds: [Endpoint("127.0.0.4", 7000)], disk: bed.nodes[2].disk)
    let stranger = try join(bed, 4)
    #expect(back.isAlive(stranger))
    for number in 0..<2 { _ = try join(bed, UInt64(number + 1), disk: bed.nodes[number].disk) }
    #expect(back.tables == ["t"] && stranger.tables == ["t"])
    #expect(back.metadata.snapshot.topology.transition?.joining.first?.hostID == stranger.host)
  }

  @Test func twoClustersThatHoldTablesStayApart() throws {
    let bed = try cluster(1)
    makeTable(bed)
    let other = try MemberNode(bed.net, 2, seeds: [Endpoint("127.0.0.2", 7000)])
    for change in [SchemaOrderTests.keyspace, SchemaOrderTests.table("a"), SchemaOrderTests.table("b")] {
      #expect(bed.change(change, at: other) == .changed)
    }
    other.kill()
    let met = try join(bed, 2, disk: other.disk)
    #expect(met.tables == ["a", "b"] && bed.nodes[0].tables == ["t"])
    #expect(met.members.count == 1 && bed.nodes[0].members.count == 1)
  }
}

@Suite struct SeedTests {
  @Test func seedsThatRefuseOrAreNotThereAreNamedAgainAndAgain() throws {
    let bed = try MembershipBed(1, seeds: MembershipBed.seeds)
    let lines = Lines()
    let node = try MemberNode(
      bed.net, 9, seeds: MembershipBed.seeds, cluster: "film", log: Logger(sink: lines, minimum: .warning))
    bed.net.pass(seconds: 120)
    let refusal = "the peer refused this node: cluster_name mismatch: expected \"c\", got \"film\""
    #expect(node.membership.seedTroubles.map(\.seed) == MembershipBed.seeds)
    #expect(node.membership.seedTroubles.first?.why == refusal)
    let said = lines.texts.filter { $0 == "cannot connect to a seed seed=127.0.0.1:7000 why=\(refusal)" }
    #expect((4...12).contains(said.count))
    #expect(lines.texts.count == 2 * said.count)
    #expect(bed.nodes[0].membership.seedTroubles.map(\.seed) == [MembershipBed.seeds[1]])
    let second = try MemberNode(bed.net, 2, seeds: MembershipBed.seeds)
    bed.net.pass(seconds: 5)
    #expect(bed.nodes[0].membership.seedTroubles.isEmpty && second.membership.seedTroubles.isEmpty)
  }
}

@Suite struct NodeIdentityTests {
  private func open(
    _ disk: SimulatedDisk, cluster: String = "c", datacenter: String = "d", rack: String = "r", tokens: Int = 4
  ) throws -> NodeIdentity {
    let net = TestNet()
    let store = Store(
      home: .simulated(disk, directory: "/db"), options: StoreOptions(), timers: net.timers, wake: {})
    try store.open(for: .nobody)
    defer { store.kill() }
    return try NodeIdentity(
      store: store, clusterName: cluster, datacenter: datacenter, rack: rack, tokenCount: tokens, world: net.world())
  }

  @Test func whatSaysWhichRowsANodeHoldsCannotChange() throws {
    let disk = SimulatedDisk()
    _ = try open(disk)
    for (key, wanted, kept, body) in [
      ("num_tokens", "8", "4", { try open(disk, tokens: 8) }),
      ("datacenter", "e", "d", { try open(disk, datacenter: "e") }), ("rack", "s", "r", { try open(disk, rack: "s") }),
    ] {
      do {
        _ = try body()
        Issue.record("opened with another \(key)")
      } catch let failure as IdentityFailure {
        let text = "\(key) is \(wanted), but this node was first started with \(kept): change it back"
        #expect(failure.description == text)
      }
    }
    _ = try open(disk)
  }

  @Test func everyLifeHasALaterGeneration() throws {
    let disk = SimulatedDisk()
    let lives = try (0..<3).map { _ in try open(disk).record }
    #expect(Set(lives.map(\.hostID)).count == 1)
    #expect(lives[0].generation < lives[1].generation)
    #expect(lives[1].generation < lives[2].generation)
    #expect(lives[0].tokens.count == 4)
  }

  /// What comes in the same tick may fill the batch; the record was changed before.
  @Test func aChangeIsWrittenWithABatchThatIsFull() throws {
    let (disk, net) = (SimulatedDisk(), TestNet())
    func open() throws -> (Store, NodeIdentity) {
      let store = Store(
        home: .simulated(disk, directory: "/db"), options: StoreOptions(), timers: net.timers, wake: {})
      try store.open(for: .nobody)
      let identity = try NodeIdentity(
        store: store, clusterName: "c", datacenter: "d", rack: "r", tokenCount: 4, world: net.world())
      return (store, identity)
    }
    let (store, identity) = try open()
    let member = Member(
      hostID: UUID(high: 7, low: 7), address: "127.0.0.7", datacenter: "d", rack: "r", tokens: [7])
    try identity.persist([member])
    try store.putLocal([1], [UInt8](repeating: 0, count: StoreOptions().maxPendingBytes))
    store.endTick()
    try store.close()
    #expect(try open().1.record.members.map(\.hostID) == [member.hostID])
  }

  @Test func aDirectoryOfAnotherClusterIsRefused() throws {
    let disk = SimulatedDisk()
    _ = try open(disk)
    do {
      _ = try open(disk, cluster: "d")
      Issue.record("opened")
    } catch let failure as IdentityFailure {
      #expect(failure.description == "the data directory belongs to cluster \"c\", not \"d\"")
    }
  }

  private static let member = Member(
    hostID: UUID(high: 0, low: 2), address: "127.0.0.2", datacenter: "dc1", rack: "r1", tokens: [3])

  @Test func theRecordSurvivesAndTruncationsThrow() throws {
    let schema = Schema(keyspaces: ["a": Keyspace(name: "a", replication: .simple(3))])
    let record = NodeRecord(
      clusterName: "c", hostID: UUID(high: 1, low: 2), tokens: [-1, 5], datacenter: "d", rack: "r",
      generation: 7, cluster: ClusterMetadata(epoch: 1, schema: schema), members: [Self.member])
    let again = try NodeRecord(decoding: record.encoded)
    #expect(again.encoded == record.encoded)
    #expect(again.members == [Self.member])
    for length in 0..<record.encoded.count {
      #expect(throws: DecodeError.self) { try NodeRecord(decoding: Array(record.encoded[..<length])) }
    }
  }
}
