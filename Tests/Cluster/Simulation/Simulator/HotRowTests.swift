import Base
import Testing
import Workloads

@testable import Simulator

/// 1,000 serial readers of one row beside writers, in three datacenters that are 70 ms apart.
@Suite struct HotRowTests {
  private static func swarm(writers: Int, faults: [FaultKind] = []) -> Swarm {
    var swarm = Swarm()
    swarm.datacenters = [3, 3, 3]
    swarm.workloads = [WorkloadRunner.hotRowWorkload]
    swarm.clients = writers
    swarm.faults = faults
    swarm.calmMilliseconds = 200
    swarm.operations = 60
    return swarm
  }

  @Test func readersShareRoundsAndNothingFails() {
    let run = SimulationRun(seed: 1, swarm: Self.swarm(writers: 2))
    let report = run.run()
    #expect(report.problems == [] && report.counters.failed == 0, "\(report.text)")
    #expect(report.counters.reads >= 2_000 && report.counters.acknowledgedWrites >= 10, "\(report.text)")
    #expect((1...report.counters.reads / 8).contains(report.serialReadRounds))
  }

  @Test func readersAreLinearizableUnderFaults() {
    let swarm = Self.swarm(writers: 4, faults: [.kill, .pause, .isolate, .slowLink, .breakConnections])
    let report = SimulationRun(seed: 2, swarm: swarm).run()
    #expect(report.problems == [] && report.faults > 0 && report.counters.reads >= 1_000, "\(report.text)")
  }
}
