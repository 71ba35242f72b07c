import Base
import Frames
import Ring
import Testing
import World

@testable import Node
@testable import Simulator

/// Counter updates and lightweight transactions run on the partition's first replica, whose view of the cluster may
/// differ from the coordinator's.
@Suite struct ForwardingTests {
  static let statements = [
    "UPDATE k.counts SET total = total + 1 WHERE id = ID", "UPDATE k.names SET v = 1 WHERE id = ID IF v = null",
  ]
  let bench = ClusterTests.Bench(seed: 3)

  init() {
    #expect(bench.settle())
    for text in [
      ClusterTests.makeKeyspace, "CREATE TABLE k.counts (id int PRIMARY KEY, total counter)",
      "CREATE TABLE k.names (id int PRIMARY KEY, v int)",
    ] { _ = bench.ask(text, host: 0) }
  }

  @Test(arguments: statements) func aWriteToAFrozenReplicaEndsWithinTwoTimeouts(_ statement: String) throws {
    try #require(bench.cluster.hosts[2].process).pause()
    let began = bench.process.world.clock.now
    let answers = bench.ask((0..<12).map { (statement.replacing("ID", with: "\($0)"), 0) })
    #expect(bench.process.world.clock.now - began < .seconds(5))
    #expect(answers.allSatisfy { $0 != nil })
    #expect(answers.contains { if case .error? = $0 { true } else { false } }, "some were forwarded to the frozen node")
  }

  @Test(arguments: statements) func aWriteSucceedsWhenOnlyItsCoordinatorSeesEnoughReplicas(_ statement: String) throws {
    let nodes = try bench.cluster.hosts.map { try #require($0.node) }

    for id in 0..<12 {
      #expect(bench.settle())
      for (observer, other) in [(1, 2), (2, 1)] {
        nodes[observer].membership.connectionLost(to: nodes[other].metadata.snapshot.localHostID)
      }
      switch bench.ask(statement.replacing("ID", with: "\(id)"), host: 0, level: .all) {
      case .void?, .rows?: break
      case let answer: Issue.record("partition \(id): \(String(describing: answer))")
      }
    }
  }
}
