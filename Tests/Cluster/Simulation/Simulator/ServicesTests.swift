import TestWorld
import Testing
import World

@testable import Simulator

/// Services on simulated nodes, and the seams that only they use.
@Suite struct ServicesTests {
  @Test func servicesKeepTheirPromisesUnderFaultsAndOneSeedIsOneRun() {
    var swarm = Swarm()
    swarm.workloads = ["positions", "encodes"]
    swarm.faults = [.kill, .isolate, .pause]
    swarm.operations = 150
    let report = SimulationRun(seed: 1, swarm: swarm).run()
    #expect(report.problems.isEmpty)
    #expect(report.counters.acknowledgedWrites > 30, "\(report.text)")
    #expect(SimulationRun(seed: 1, swarm: swarm).run().hash == report.hash)
  }

  @Test func aMachineWithoutPowerKeepsWhatWasSynced() throws {
    let loop = TestLoop()
    let disk = loop.disk
    try loop.run {
      for name in ["whole", "torn"] {
        let file = try await disk.open("\(name).part", .create)
        try await file.append([1, 2])
        try await file.sync()
        if name == "torn" { try await file.append([3]) }
        try await disk.rename("\(name).part", to: name)
      }
      _ = try await disk.open("unnamed", .create)
    }
    disk.losePower()
    #expect(disk.files.mapValues(\.bytes) == ["whole": [1, 2], "torn": [1, 2]])
  }
}
