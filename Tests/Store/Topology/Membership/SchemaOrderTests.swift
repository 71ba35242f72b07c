// Schema changes from any node, in one order, stored before they are told.

import Base
import Data
import Metadata
import Ring
import Storage
import TestWorld
import Testing
import World

@testable import Membership

@Suite struct SchemaOrderTests {
  static let keyspace = SchemaChange(keyspace: "k", .createKeyspace(.simple(3), durableWrites: true))

  static func table(_ name: String) -> SchemaChange {
    let columns = [Column(name: "a", type: .int, kind: .partitionKey, id: 0)]
    let number = UInt64(name.utf8.reduce(0) { $0 * 31 + Int($1) })
    return SchemaChange(
      keyspace: "k", table: name, .createTable(id: UUID(random: 5, number), columns: columns, options: .init()))
  }

  @Test func aChangeFromAnyNodeIsEverywhereWhenItIsAnswered() throws {
    let bed = try MembershipBed(3)
    #expect(bed.change(Self.keyspace, at: bed.nodes[2]) == .changed)
    for (number, node) in bed.nodes.enumerated() {
      #expect(bed.change(Self.table("t\(number)"), at: node) == .changed)
      #expect(bed.nodes.map(\.tables) == bed.nodes.map { _ in (0...number).map { "t\($0)" } })
    }
    #expect(Set(bed.nodes.map { $0.metadata.snapshot.cluster.encoded }).count == 1)
  }

  @Test func whyNotIsToldWhereverItWasAsked() throws {
    let bed = try MembershipBed(3)
    _ = bed.change(Self.keyspace, at: bed.nodes[0])
    for node in bed.nodes {
      #expect(bed.change(Self.keyspace, at: node) == .conflict(SchemaConflict(.keyspaceExists)))
      var again = Self.keyspace
      again.isConditional = true
      #expect(bed.change(again, at: node) == .unchanged)
    }
  }

  @Test func changesAtOnceAllTakeEffect() throws {
    let bed = try MembershipBed(3)
    _ = bed.change(Self.keyspace, at: bed.nodes[0])
    var answered = 0
    for number in 0..<9 {
      bed.nodes[number % 3].service.requester.change(Self.table("t\(number)")) { _ in answered += 1 }
    }
    for _ in 0..<1000 where answered < 9 { bed.net.pass(.milliseconds(10)) }
    #expect(answered == 9)
    #expect(bed.nodes.map(\.tables) == bed.nodes.map { _ in (0..<9).map { "t\($0)" } })
  }

  @Test func whoWasAwayPullsWhatItMissed() throws {
    let bed = try MembershipBed(3)
    let away = bed.nodes[2]
    away.kill()
    bed.net.pass(seconds: 2)
    _ = bed.change(Self.keyspace, at: bed.nodes[1])
    _ = bed.change(Self.table("t"), at: bed.nodes[1])
    let back = try MemberNode(bed.net, 3, seeds: MembershipBed.seeds, disk: away.disk)
    #expect(back.tables.isEmpty)
    bed.net.pass(seconds: 3)
    #expect(back.tables == ["t"])
  }

  @Test func withoutMostOfThoseWhoKeepTheLogNothingIsChanged() throws {
    let bed = try MembershipBed(5)
    for node in bed.nodes[2...] { node.kill() }
    bed.net.pass(seconds: 2)
    for node in bed.nodes[..<2] { #expect(bed.change(Self.keyspace, at: node) == .noLeader(nil)) }
    bed.nodes[4] = try MemberNode(bed.net, 5, seeds: MembershipBed.seeds, disk: bed.nodes[4].disk)
    bed.net.pass(seconds: 5)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .changed)
  }

  /// The leader takes a change in before it finds that it is alone. A client told that nothing happens would be
  /// surprised later.
  @Test func whatMayBeMadeYetIsNotCalledRefused() throws {
    let bed = try MembershipBed(3)
    for node in bed.nodes[1...] { node.kill() }
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .undecided)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .noLeader(nil), "by now it knows")
    for index in 1...2 {
      bed.nodes[index] = try MemberNode(
        bed.net, UInt64(index + 1), seeds: MembershipBed.seeds, disk: bed.nodes[index].disk)
    }
    bed.net.pass(seconds: 5)
    #expect(Set(bed.nodes.map { $0.metadata.snapshot.epoch }).count == 1, "made by all or by none")
  }

  /// Many are decided at once, and the log is cut short in the middle of them.
  @Test func noChangeIsLostWhereTheLogIsCutShort() throws {
    let bed = try MembershipBed(3)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .changed)
    var outcomes: [SchemaOutcome] = []
    for number in 0..<600 {
      bed.nodes[number % 3].service.requester.change(Self.table("t\(number)")) { outcomes.append($0) }
    }
    for _ in 0..<80 where outcomes.count < 600 { bed.net.pass(.milliseconds(100)) }
    #expect(outcomes.count { $0 == .changed } == 600)
    for node in bed.nodes { node.kill() }
    for index in bed.nodes.indices {
      bed.nodes[index] = try MemberNode(
        bed.net, UInt64(index + 1), seeds: MembershipBed.seeds, disk: bed.nodes[index].disk)
    }
    bed.net.pass(seconds: 5)
    #expect(bed.change(Self.table("last"), at: bed.nodes[1]) == .changed)
    #expect(bed.nodes.map(\.tables.count) == [601, 601, 601])
    #expect(Set(bed.nodes.map { $0.metadata.snapshot.cluster.encoded }).count == 1)
  }

  /// It would begin a second cluster, whose changes are lost when the others come.
  @Test func aFirstSeedThatIsAloneWithANewDiskChangesNothing() throws {
    let bed = try MembershipBed(3)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .changed)
    for node in bed.nodes { node.kill() }
    bed.nodes[0] = try MemberNode(bed.net, 1, seeds: MembershipBed.seeds)
    bed.net.pass(seconds: 5)
    #expect(bed.change(Self.table("t"), at: bed.nodes[0]) == .noLeader(nil))
  }

  /// Two disks of three: what the third knows is not forgotten, and new changes stand on it.
  @Test func aLogThatHasLostChangesGoesOnFromTheNewestSchema() throws {
    let bed = try MembershipBed(3)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .changed)
    func start(_ indices: Range<Int>) throws {
      for index in indices {
        bed.nodes[index] = try MemberNode(
          bed.net, UInt64(index + 1), seeds: MembershipBed.seeds, disk: bed.nodes[index].disk)
      }
      bed.net.pass(seconds: 5)
    }
    // Whole directories are put back, which no node can tell by its files.
    let backups = bed.nodes[..<2].map(\.disk.image)
    #expect(bed.change(Self.table("t"), at: bed.nodes[0]) == .changed)
    for node in bed.nodes { node.kill() }
    for (node, backup) in zip(bed.nodes, backups) {
      for (path, bytes) in backup { #expect(node.disk.replace(path, with: bytes)) }
    }
    try start(0..<2)
    #expect(bed.nodes[0].tables.isEmpty)
    try start(2..<3)
    #expect(bed.change(Self.table("u"), at: bed.nodes[0]) == .changed)
    #expect(bed.nodes.map(\.tables) == [["t", "u"], ["t", "u"], ["t", "u"]])
  }

  /// What it was given of the log never came to its disk.
  @Test func aVoterWhoseDiskFailsAtFirstHasTheLogLater() throws {
    let bed = try MembershipBed(3, seconds: 0)
    bed.net.pass(.milliseconds(900))
    bed.nodes[2].disk.failAppends(3)
    bed.net.pass(seconds: 5)
    bed.nodes[2].disk.failAppends(0)
    bed.net.pass(seconds: 10)
    #expect(bed.nodes.map(\.service.voters.count) == [3, 3, 3])
  }

  @Test func seedsAreNotNeededOnceThereIsALog() throws {
    let bed = try MembershipBed(5)
    for node in bed.nodes[..<2] { node.kill() }
    #expect(bed.change(Self.keyspace, at: bed.nodes[2]) == .changed)
    #expect(bed.change(Self.table("t"), at: bed.nodes[4]) == .changed)
    #expect(bed.nodes[2...].allSatisfy { $0.tables == ["t"] })
  }

  @Test func nobodyWaitsForTheSchemaOfWhoIsAway() throws {
    let bed = try MembershipBed(3)
    bed.nodes[2].kill()
    bed.net.pass(seconds: 2)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .changed)
    let epoch = bed.nodes[0].metadata.snapshot.epoch
    #expect(bed.nodes.map { bed.nodes[0].membership.schemaEpoch(of: $0.host) } == [epoch, epoch, nil])
  }

  @Test func theFirstLeaderMayBeLostAtOnce() throws {
    let bed = try MembershipBed(3, seconds: 0)
    #expect(bed.change(Self.keyspace, at: bed.nodes[0]) == .changed)
    bed.nodes[0].kill()
    #expect(bed.change(Self.table("t"), at: bed.nodes[2]) == .changed)
  }

  @Test func aFirstSeedWithANewDiskBeginsNoSecondLog() throws {
    let bed = try MembershipBed(3)
    #expect(bed.change(Self.keyspace, at: bed.nodes[1]) == .changed)
    bed.nodes[0].kill()
    bed.nodes[0] = try MemberNode(bed.net, 1, seeds: MembershipBed.seeds)
    bed.net.pass(seconds: 5)
    #expect(bed.nodes.map { $0.service.clusterLog.core?.isLeader ?? false }.count { $0 } == 1)
    for number in 0..<3 { #expect(bed.change(Self.table("t\(number)"), at: bed.nodes[number]) == .changed) }
    #expect(bed.nodes.map(\.tables) == bed.nodes.map { _ in ["t0", "t1", "t2"] })
    #expect(Set(bed.nodes.map { $0.metadata.snapshot.cluster.encoded }).count == 1)
  }

  /// It was so before the log: the first seed came back while the second one ordered changes, and took its place with
  /// an older schema.
  @Test func aSeedThatComesBackLosesNoChange() throws {
    let bed = try MembershipBed(3)
    #expect(bed.change(Self.keyspace, at: bed.nodes[1]) == .changed)
    for round in 0..<5 {
      bed.nodes[0].kill()
      #expect(bed.change(Self.table("a\(round)"), at: bed.nodes[1]) == .changed)
      bed.nodes[0] = try MemberNode(bed.net, 1, seeds: MembershipBed.seeds, disk: bed.nodes[0].disk)
      #expect(bed.change(Self.table("b\(round)"), at: bed.nodes[round % 3]) == .changed)
    }
    bed.net.pass(seconds: 5)
    let tables = (0..<5).map { "a\($0)" } + (0..<5).map { "b\($0)" }
    #expect(bed.nodes.map(\.tables) == bed.nodes.map { _ in tables })
  }

  /// Who asked finds the next leader, and the change is made once.
  @Test func aLeaderThatIsLostHalfwayLosesAndDoublesNothing() throws {
    let bed = try MembershipBed(5)
    #expect(bed.change(Self.keyspace, at: bed.nodes[1]) == .changed)
    for delay in stride(from: 0, to: 40, by: 4) {
      var outcomes: [SchemaOutcome] = []
      let names = (1..<5).map { "t\(delay)n\($0)" }
      for number in 1..<5 {
        bed.nodes[number].service.requester.change(Self.table(names[number - 1])) { outcomes.append($0) }
      }
      bed.net.pass(.milliseconds(Int64(delay)))
      // The first one leads whenever it can.
      bed.nodes[0].kill()
      for _ in 0..<120 where outcomes.count < 4 { bed.net.pass(.milliseconds(100)) }
      #expect(outcomes == [.changed, .changed, .changed, .changed], "after \(delay) ms")
      #expect(Set(names).isSubset(of: bed.nodes[1].tables))
      bed.nodes[0] = try MemberNode(bed.net, 1, seeds: MembershipBed.seeds, disk: bed.nodes[0].disk)
      bed.net.pass(seconds: 4)
    }
    #expect(Set(bed.nodes.map { $0.metadata.snapshot.cluster.encoded }).count == 1)
  }

  /// Else it would look for rows where they are no more. It stores the schema as soon as there is room.
  @Test func aSchemaThatCannotBeStoredIsUsedAllTheSame() throws {
    let bed = try MembershipBed(3)
    let full = bed.nodes[0]
    full.disk.setCapacity(bytes: full.disk.usedBytes)
    #expect(bed.change(Self.keyspace, at: bed.nodes[1]) == .changed)
    #expect(bed.nodes.map { $0.metadata.snapshot.epoch } == [2, 2, 2])
    full.disk.setCapacity(bytes: 1 << 30)
    bed.net.pass(seconds: 3)
    full.kill()
    bed.nodes[0] = try MemberNode(bed.net, 1, seeds: MembershipBed.seeds, disk: full.disk)
    #expect(bed.nodes[0].metadata.snapshot.epoch == 2)
  }
}

@Suite struct VoterChoiceTests {
  private func member(_ number: UInt64, _ datacenter: String, _ rack: String) -> Member {
    Member(
      hostID: UUID(high: 0, low: number), address: "127.0.0.\(number)", datacenter: datacenter, rack: rack, tokens: [])
  }

  /// Takes steps until there is nothing to do.
  private func settled(_ voters: Set<UUID>, _ members: [Member], lost: Set<UUID> = []) -> Set<UUID> {
    var voters = voters
    for _ in 0..<20 {
      guard
        let next = VoterChoice.next(
          voters, members: members, count: VoterChoice.count(members: members.count), isLost: lost.contains)
      else { return voters }
      #expect(next.symmetricDifference(voters).count == 1)
      voters = next
    }
    Issue.record("it does not come to an end: \(voters)")
    return voters
  }

  @Test func votersAreFewAndFarApart() {
    let members = (1...9).map { member($0, "d\($0 % 3)", "r\($0 % 2)") }
    let one: Set = [members[0].hostID]
    #expect(settled(one, Array(members[..<2])) == one)
    #expect(settled(one, Array(members[..<4])).count == 3)
    for member in members { #expect(VoterChoice.first(founder: member.hostID, members).contains(member.hostID)) }
    let five = settled(one, members)
    #expect(five.count == 5)
    for datacenter in ["d0", "d1", "d2"] {
      let there = members.filter { $0.datacenter == datacenter && five.contains($0.hostID) }
      #expect((1...2).contains(there.count))
      #expect(Set(there.map(\.rack)).count == there.count)
    }
  }

  @Test func whoIsLostIsReplacedWhereSomebodyIsLeft() {
    let members = (1...4).map { member($0, "d", "r") }
    let three = Set(members[..<3].map(\.hostID))
    let lost: Set = [members[1].hostID]
    #expect(settled(three, members, lost: lost) == Set([0, 2, 3].map { members[$0].hostID }))
    #expect(settled(three, Array(members[..<3]), lost: lost) == three)
  }

  @Test(arguments: [3, 5]) func theLogOutlivesAReplacementThatDiesAtAnyStep(count: Int) {
    let members = (1...UInt64(count + 1)).map { member($0, "d", "r") }
    let lost = Set(members[..<(count / 2)].map(\.hostID))
    let replacement = members[count].hostID
    var voters = Set(members[..<count].map(\.hostID))
    while let next = VoterChoice.next(
      voters, members: members, count: count, isAway: lost.contains, isLost: lost.contains)
    {
      voters = next
      #expect(voters.subtracting(lost).subtracting([replacement]).count > voters.count / 2, "\(voters)")
    }
    #expect(voters.count == count)
    #expect(voters.contains(replacement))
  }
}
