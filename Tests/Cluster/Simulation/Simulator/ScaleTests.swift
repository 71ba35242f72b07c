// What must not grow with the size of a cluster.

import Base
import Testing

@testable import Simulator

@Suite struct ScaleTests {
  @Test func gossipCostsTheSameAmongFewAndMany() {
    let bytes = [12, 96].map { count in
      let run = GossipRun(members: count, seed: 1)
      run.run(seconds: 2)
      defer { #expect(run.deaths == 0) }
      return run.run(seconds: 5)
    }
    #expect(bytes[1] <= bytes[0] * 3 / 2)
  }

  @Test(arguments: [1, 20])
  func allLearnOfSilentMembersAndOfTheirReturn(count: Int) throws {
    let run = GossipRun(members: 60, seed: UInt64(count))
    run.run(seconds: 2)
    #expect(try #require(run.silence(count)) <= (count == 1 ? 9 : 20))
    #expect(run.deaths == count * (60 - count))
    #expect(try #require(run.heal()) <= 10)
  }

  @Test func aCutBetweenTwoMembersMakesNeitherDownForTheOthers() {
    let run = GossipRun(members: 8, seed: 1)
    for other in 1...6 { run.cut(0, other) }
    run.run(seconds: 40)
    #expect((0..<8).allSatisfy { run.isAlive($0, for: 7) && run.isAlive(7, for: $0) })
    #expect((1...6).allSatisfy { !run.isAlive(0, for: $0) })
    #expect(run.revivals == 0)
    #expect(run.heal() != nil)
  }

  @Test func noPartitionIsReadByEveryIdleNode() throws {
    let (phases, problems) = ScaleRun(nodes: 8, viewersPerNode: 2, seed: 1).run(startSeconds: 1)
    #expect(problems == [])
    let partitions = try #require(phases["idle"]?["busiest_partitions"]?.array)
    let operations = { (table: String) in partitions.first { $0["table"]?.string == table }?["operations"]?.integer }
    // On their own, eight nodes would read two replicas 10, 20 and 50 times each.
    #expect((10...70).contains(try #require(operations("marquee.chart_versions"))))
    #expect((20...140).contains(try #require(operations("marquee_strong.sign_outs"))))
    #expect((20...280).contains(try #require(operations("marquee.title_changes"))))
  }
}
