// Disks are lost of nodes that keep the metadata log: one after the other, or most of them at once.

import Data
import Metadata
import Ring
import TestWorld
import Testing
import World

@testable import Membership

@Suite struct LostVotersTests {
  private func cluster(_ count: UInt64) throws -> MembershipBed {
    let bed = try MembershipBed(count)
    #expect(bed.change(SchemaOrderTests.keyspace, at: bed.nodes[0]) == .changed)
    #expect(bed.change(SchemaOrderTests.table("t"), at: bed.nodes[0]) == .changed)
    return bed
  }

  /// Kills a node and starts one with an empty disk in its place.
  private func replace(_ index: Int, _ bed: MembershipBed) throws {
    bed.nodes[index].kill()
    bed.net.pass(seconds: 2)
    let address = bed.nodes[index].endpoint.host
    bed.nodes[index] = try MemberNode(
      bed.net, UInt64(index + 1), seeds: MembershipBed.seeds, replacedNode: address)
    bed.net.pass(seconds: 3)
  }

  private func transition(_ bed: MembershipBed) -> Transition? {
    bed.nodes[0].metadata.snapshot.topology.transition
  }

  /// When a lost disk is replaced, the next one may be lost.
  @Test func oneDiskAfterTheOtherIsReplaced() throws {
    let bed = try cluster(3)
    for index in [2, 1, 2] {
      try replace(index, bed)
      let old = Set(bed.nodes.map(\.host))
      for _ in 0..<400 where transition(bed) != nil {
        for node in bed.nodes {
          guard let transition = transition(bed), transition.step == .filling, !transition.ready.contains(node.host)
          else { continue }
          node.service.topology.isReady(since: transition.since)
        }
        bed.net.pass(.milliseconds(50))
      }
      #expect(transition(bed) == nil && Set(bed.nodes[0].members) == old)
    }
  }

  /// It remembers the others, and has never had their schema: alone it would serve an empty one.
  @Test func whoWasRefusedServesNobodyWhenItIsStartedFirst() throws {
    let bed = try cluster(3)
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    bed.nodes[2] = try MemberNode(bed.net, 3, seeds: MembershipBed.seeds)
    bed.net.pass(seconds: 3)
    #expect(bed.nodes[2].refusal != nil && bed.nodes[2].members.count > 1)
    for node in bed.nodes { node.kill() }
    bed.net.pass(seconds: 2)
    let again = try MemberNode(bed.net, 3, seeds: MembershipBed.seeds, disk: bed.nodes[2].disk)
    bed.net.pass(seconds: 20)
    #expect(!again.isSettled)
    let others = try (1...2).map {
      try MemberNode(bed.net, $0, seeds: MembershipBed.seeds, disk: bed.nodes[Int($0) - 1].disk)
    }
    bed.net.pass(seconds: 10)
    #expect(others.map(\.isSettled) == [true, true])
    #expect(!again.isSettled || again.service.joiner.isLeftOut)
  }

  /// Two will be left, of which one keeps the log; but not before the third has handed over its rows.
  @Test func whoLeavesKeepsTheLogUntilItsRowsAreElsewhere() throws {
    let bed = try MembershipBed(3)
    let keyspace = SchemaChange(keyspace: "k", .createKeyspace(.simple(2), durableWrites: true))
    #expect(bed.change(keyspace, at: bed.nodes[0]) == .changed)
    #expect(bed.change(SchemaOrderTests.table("t"), at: bed.nodes[0]) == .changed)
    bed.nodes[2].service.topology.remove { #expect($0 == .changed) }
    bed.net.pass(seconds: 10)
    #expect(transition(bed)?.step == .filling)
    #expect(bed.nodes.map(\.service.voters) == bed.nodes.map { _ in Set(bed.nodes.map(\.host)) })
    bed.finish(bed.nodes)
    #expect(bed.nodes[2].hasLeft)
    #expect(bed.nodes[..<2].contains { $0.service.voters.count == 1 })
  }

  /// It keeps no log then, and most of the others do not either.
  @Test func aFirstSeedWithANewDiskBeginsNoSecondLogAmongMany() throws {
    let bed = try cluster(9)
    for _ in 0..<3 {
      try replace(0, bed)
      bed.finish(bed.nodes)
      #expect(Set(bed.nodes.map(\.service.voters).filter { !$0.isEmpty }).count == 1)
    }
  }

  private func abandon(_ lost: [MemberNode], at node: MemberNode, _ bed: MembershipBed) -> SchemaOutcome? {
    var outcome: SchemaOutcome?
    node.service.recovery.abandon(lost.map(\.host)) { outcome = $0 }
    for _ in 0..<200 where outcome == nil { bed.net.pass(.milliseconds(100)) }
    return outcome
  }

  /// Three of five voters, and a keyspace with three copies.
  @Test func whoIsLeftGoesOnWithoutMostOfTheOthers() throws {
    let bed = try cluster(5)
    let lost = bed.nodes[1..<4]
    let left = [bed.nodes[0], bed.nodes[4]]
    for node in lost { node.kill() }
    bed.net.pass(seconds: 2)
    #expect(bed.change(SchemaOrderTests.table("u"), at: left[0]) == .noLeader(nil))
    // All who are gone must be named.
    #expect(
      abandon(Array(lost.dropLast()), at: left[1], bed)
        == .conflict(SchemaConflict(.memberAway, other: "\(bed.nodes[3].host)")))
    #expect(abandon(Array(lost), at: left[1], bed) == .changed)
    bed.finish(left)
    #expect(left.map { Set($0.members) } == left.map { _ in Set(left.map(\.host)) })
    #expect(bed.change(SchemaOrderTests.table("u"), at: left[0]) == .changed)
    #expect(left.map(\.tables) == [["t", "u"], ["t", "u"]])
    // Most of those who kept the old log are back with their disks: they have left, whatever they have.
    let back = try (1..<4).map {
      try MemberNode(bed.net, UInt64($0 + 1), seeds: MembershipBed.seeds, disk: bed.nodes[$0].disk)
    }
    bed.net.pass(seconds: 10)
    #expect(back.allSatisfy { $0.hasLeft })
    #expect(bed.change(SchemaOrderTests.table("v"), at: left[1]) == .changed)
    #expect(left.map(\.tables) == [["t", "u", "v"], ["t", "u", "v"]])
  }

  /// One of who is left was a voter of the old log, and is started again before it hears of the new one.
  @Test func nobodyGoesBackToTheOldLog() throws {
    let bed = try cluster(5)
    for node in bed.nodes[2...] { node.kill() }
    bed.net.pass(seconds: 2)
    #expect(abandon(Array(bed.nodes[2...]), at: bed.nodes[0], bed) == .changed)
    bed.finish(Array(bed.nodes[..<2]))
    for _ in 0..<2 {
      for index in 0..<2 {
        bed.nodes[index].kill()
        bed.nodes[index] = try MemberNode(
          bed.net, UInt64(index + 1), seeds: MembershipBed.seeds, disk: bed.nodes[index].disk)
        bed.net.pass(seconds: 5)
      }
      #expect(bed.nodes[..<2].count { $0.service.isLeader } == 1)
    }
    #expect(bed.change(SchemaOrderTests.table("u"), at: bed.nodes[1]) == .changed)
    #expect(bed.nodes[..<2].map(\.tables) == [["t", "u"], ["t", "u"]])
  }
}
