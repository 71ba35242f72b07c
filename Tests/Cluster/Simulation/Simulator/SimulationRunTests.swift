import Checkers
import Testing

@testable import Simulator

/// Whole nodes under faults. More seeds, and longer ones, are run by `marquee sim`.
@Suite struct SimulationRunTests {
  static func swarm(_ seed: UInt64) -> Swarm {
    var swarm = Swarm(seed: seed)
    swarm.operations = 200
    return swarm
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func nothingAcknowledgedIsLost(seed: UInt64) {
    let report = SimulationRun(seed: seed, swarm: Self.swarm(seed)).run()
    #expect(report.problems.isEmpty, "seed \(seed); repeat: marquee sim --seed \(seed)")
    #expect(report.counters.acknowledgedWrites > 30, "\(report.text)")
  }

  @Test func oneSeedIsOneRunWhoeverListens() {
    let swarm = Self.swarm(5)
    var lines: [String] = []
    let heard = SimulationRun(seed: 5, swarm: swarm) { lines.append($0) }.run()
    #expect(SimulationRun(seed: 5, swarm: swarm).run().hash == heard.hash)
    #expect(lines.contains { $0.contains("a fault begins fault=") && $0.contains(" node=127.0.0.") })
  }

  @Test func seedsDrawDifferentFaults() {
    let drawn = (0..<200).map { Swarm(seed: $0) }
    var streaming = drawn[0]
    streaming.use(workloads: ["streams"])
    for kind in FaultKind.allCases {
      let runs = FaultKind.ofStreams.contains(kind) ? [streaming] : drawn
      #expect(runs.contains { $0.faults.contains(kind) }, "\(kind)")
    }
    #expect(drawn.contains { $0.isGroupDurable } && drawn.contains { !$0.isGroupDurable })
    #expect(drawn.allSatisfy { !$0.faults.isEmpty })
  }
}
