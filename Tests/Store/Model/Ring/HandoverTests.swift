// While ranges pass from some members to others, whoever reads finds what was written, whichever of two neighbouring
// steps either of them knows: every set of replicas that may acknowledge a write is held against every one that may
// answer a read.

import Base
import Testing

@testable import Ring

/// What a change is made of, and what its keyspace asks for before and behind it.
struct HandoverCase: CustomTestStringConvertible, Sendable {
  var name: String
  /// Members of each datacenter.
  var datacenters = [3, 3, 2]
  var former: Placement
  var placement: Placement
  var joining: [Int] = []
  var leaving: [Int] = []
  var isLost = false

  var testDescription: String { name }

  var members: [Member] {
    let places = datacenters.enumerated().flatMap { place, count in Array(repeating: "dc\(place + 1)", count: count) }
    let members = places.enumerated().map { number, datacenter in
      let id = UUID(high: UInt64(number + 1), low: 1)
      return Member(
        hostID: id, address: "n\(number)", datacenter: datacenter, rack: "r\(number % 3)",
        tokens: Member.tokens(for: id, count: 3))
    }
    return members
  }

  func map(_ step: Transition.Step) -> ReplicaMap {
    let members = members
    var transition =
      former == placement
      ? Transition(
        joining: joining.map { members[$0] }, leaving: leaving.map { members[$0].hostID }, isLost: isLost, since: 1)
      : Transition(Transition.Respread(keyspace: "k", before: former), since: 1)
    transition.step = step
    return TokenRing(members: members, transition: transition).replicaMap(placement, former: former)
  }
}

@Suite struct HandoverTests {
  private static let three = Placement.simple(3)
  static let cases = [
    HandoverCase(name: "one joins", datacenters: [4], former: three, placement: three, joining: [3]),
    HandoverCase(name: "two join at once", datacenters: [6], former: three, placement: three, joining: [1, 4]),
    HandoverCase(name: "one joins too few", datacenters: [3], former: three, placement: three, joining: [0]),
    HandoverCase(name: "two leave at once", datacenters: [6], former: three, placement: three, leaving: [0, 3]),
    HandoverCase(
      name: "one takes a place", datacenters: [5], former: three, placement: three, joining: [4], leaving: [1],
      isLost: true),
    HandoverCase(name: "one copy becomes three", datacenters: [4], former: .simple(1), placement: three),
    HandoverCase(name: "three become five", datacenters: [6], former: three, placement: .simple(5)),
    HandoverCase(name: "five become two", datacenters: [6], former: .simple(5), placement: .simple(2)),
    HandoverCase(
      name: "a datacenter comes", former: .networkTopology(["dc1": 3, "dc2": 3]),
      placement: .networkTopology(["dc1": 3, "dc2": 3, "dc3": 2])),
    HandoverCase(
      name: "a datacenter goes", former: .networkTopology(["dc1": 3, "dc2": 3]),
      placement: .networkTopology(["dc1": 3])),
    HandoverCase(
      name: "all moves", former: .networkTopology(["dc1": 3]), placement: .networkTopology(["dc2": 3])),
    HandoverCase(
      name: "weights shift", former: .networkTopology(["dc1": 3, "dc2": 1]),
      placement: .networkTopology(["dc1": 1, "dc2": 3])),
    HandoverCase(name: "datacenters are named", former: three, placement: .networkTopology(["dc1": 2, "dc2": 1])),
  ]
  /// Levels of a write and a read that promise to meet.
  static let levels: [(Consistency, Consistency)] = [
    (.quorum, .quorum), (.one, .all), (.all, .one), (.localQuorum, .localQuorum), (.eachQuorum, .localQuorum),
  ]

  /// A set of members, a bit each.
  private func set(_ members: [Int]) -> Int { members.reduce(0) { $0 | 1 << $1 } }

  /// Whether these members are enough.
  /// - Parameter places: the members of each datacenter.
  private func isEnough(_ members: Int, _ requirement: Requirement, _ places: [Int]) -> Bool {
    let counted = requirement.only.map { members & places[$0] } ?? members
    return counted.nonzeroBitCount >= requirement.total
      && requirement.each.allSatisfy { (members & places[$0.datacenter]).nonzeroBitCount >= $0.required }
  }

  @Test(arguments: cases)
  func readersMeetWriters(of change: HandoverCase) {
    let readers = [change.map(.filling), change.map(.reading)]
    for step in [Transition.Step.writing, .filling, .reading] {
      let map = change.map(step)
      let places = map.datacenters.indices.map { place in
        set(map.members.indices.filter { map.datacenterOf[$0] == place })
      }
      for (written, read) in Self.levels {
        for local in map.datacenters.indices {
          let asked = map.writeRequirements(written, local: local)
          let wanted = readers.map { $0.requirement(read, local: local) }
          for token in change.members.flatMap(\.tokens) {
            let writers = map.writers(of: token).filter { !(map.handover?.lost.contains($0.member) ?? false) }
            let old = set(writers.filter(\.isNow).map(\.member))
            let new = set(writers.filter(\.isNext).map(\.member))
            let there = readers.map { set($0.replicas(of: token)) & ~set(Array(map.handover?.lost ?? [])) }
            for written in 0..<(1 << map.members.count)
            where written & ~(old | new) == 0 && isEnough(written & old, asked.now, places)
              && asked.next.map({ isEnough(written & new, $0, places) }) ?? true
            {
              let isMissed = zip(there, wanted).contains { isEnough($0 & ~written, $1, places) }
              guard isMissed else { continue }
              Issue.record("\(step), \(read.name) in \(map.datacenters[local]), written on \(written)")
              return
            }
          }
        }
      }
    }
  }

  /// Rows that stand on some of the others alone must not be left behind, nor fetched by those that have them.
  @Test(arguments: cases)
  func eachRangeIsFetchedByWhoeverGainsIt(change: HandoverCase) {
    let before = change.map(.filling)
    let after = change.map(.reading)
    for member in change.members.indices {
      let gained = before.fetchedRanges(of: member, isHeld: false)
      for token in Set(change.members.flatMap(\.tokens)) {
        let isNew = after.replicas(of: token).contains(member) && !before.replicas(of: token).contains(member)
        #expect(gained.contains { $0.contains(token) } == isNew)
        guard before.replicas(of: token).count > after.replicas(of: token).count else { continue }
        #expect(
          change.members.indices.contains { other in
            before.fetchedRanges(of: other, isHeld: true).contains { $0.contains(token) }
          })
      }
    }
  }

  /// A read of them would have nobody to ask, and never end.
  @Test func whatStoodOnDeadOnesAloneIsNotFetched() {
    let dead = [0, 1, 2]
    let change = HandoverCase(
      name: "", datacenters: [5], former: .simple(2), placement: .simple(2), leaving: dead, isLost: true)
    let map = change.map(.filling)
    let fetched = change.members.indices.flatMap { member in
      [true, false].flatMap { map.fetchedRanges(of: member, isHeld: $0) }
    }
    #expect(!fetched.isEmpty)
    #expect(fetched.allSatisfy { !Set(map.replicas(of: $0.last)).isSubset(of: dead) })
  }
}
