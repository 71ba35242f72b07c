import Base
import Testing

@testable import Ring

@Suite struct RackAwareWalkTests {
  @Test func replicasAreThoseOfTheReleasedPlacement() {
    var random = SeededGenerator(seed: 1)
    for _ in 0..<300 {
      let racks = 1 + random.below(5)
      let members = (0...random.below(14)).map { index in
        Member(
          hostID: UUID(high: 0, low: UInt64(index)), address: "", datacenter: "d\(random.below(3))",
          rack: "r\(random.below(racks))", tokens: [])
      }
      let owners = (0..<24).map { _ in random.below(members.count) }
      let factors = ["d0": random.below(6), "d1": random.below(4), "none": 2]
      let absent = Set((0..<random.below(3)).map { _ in random.below(members.count) })
      let walk = RackAwareWalk(members: members, owners: owners, factors: factors, absent: absent)
      #expect(
        owners.indices.map(walk.replicas) == owners.indices.map { released($0, members, owners, factors, absent) })
    }
  }

  /// The walk by which data of formats 2 and 3 was placed.
  private func released(
    _ start: Int, _ members: [Member], _ owners: [Int], _ factors: [String: Int], _ absent: Set<Int>
  ) -> [Int] {
    var chosen: [Int] = []
    var racks: [String: Set<String>] = [:]
    var skipped: [String: [Int]] = [:]
    var counts: [String: Int] = [:]
    let present = members.indices.filter { !absent.contains($0) }.map { members[$0] }
    let racksIn = Dictionary(grouping: present, by: \.datacenter).mapValues { Set($0.map(\.rack)).count }
    for step in owners.indices {
      let owner = owners[(start + step) % owners.count]
      let member = members[owner]
      let datacenter = member.datacenter
      guard counts[datacenter, default: 0] < factors[datacenter] ?? 0, !chosen.contains(owner), !absent.contains(owner)
      else { continue }
      if racks[datacenter, default: []].contains(member.rack),
        racks[datacenter, default: []].count < racksIn[datacenter] ?? 0
      {
        if !skipped[datacenter, default: []].contains(owner) { skipped[datacenter, default: []].append(owner) }
        continue
      }
      racks[datacenter, default: []].insert(member.rack)
      chosen.append(owner)
      counts[datacenter, default: 0] += 1
      guard racks[datacenter, default: []].count == racksIn[datacenter] ?? 0 else { continue }
      for owner in skipped.removeValue(forKey: datacenter) ?? []
      where counts[datacenter, default: 0] < factors[datacenter] ?? 0 {
        chosen.append(owner)
        counts[datacenter, default: 0] += 1
      }
    }
    return chosen
  }
}
