import Testing

@testable import CLI
@testable import LocalSystem
@testable import Measure

@Suite struct SimulatorRunsTests {
  @Test func aRarePathThatNoRunTookIsNamed() {
    let paths = SimulatorRuns.rarePaths(known: ["hint dropped", "hint kept"], taken: ["hint kept": 2])
    #expect(paths.lines == ["2 times: hint kept", "NEVER: hint dropped"])
    #expect(!paths.areAllTaken)
    #expect(SimulatorRuns.rarePaths(known: ["hint kept"], taken: ["hint kept": 2]).areAllTaken)
  }

  @Test func aListOfSeedsHasTheirOptions() throws {
    let given = try Arguments.parse(["--joins", "1"], positions: [], options: SimulatorSeed.options)
    let text = "# comment\r\n\r\n12 lost hints\r\n 951\t--workloads purges --joins 2 # --moves 3\r\n"
    let seeds = try SimulatorSeed.list(text, named: "seeds.txt", common: SimulatorSeed.overrides(given))
    #expect(
      seeds.map(\.command) == [
        "marquee sim --seed 12 --joins 1", "marquee sim --seed 951 --workloads purges --joins 1",
      ])
    #expect(seeds[1].swarm.workloads == ["purges"])
  }

  @Test(arguments: ["7 --workload purges", "7 --workloads purge", "7 --joins", "7 —joins 1", "seven"])
  func aMistakeInAListOfSeedsNamesItsLine(line: String) {
    let failure = #expect(throws: CommandFailure.self) {
      try SimulatorSeed.list("1\n\n\(line)", named: "seeds.txt", common: [])
    }
    #expect(failure?.message.hasPrefix("seeds.txt, line 3: ") == true)
  }

  @Test func aListWithoutSeedsIsRefused() {
    #expect(throws: CommandFailure.self) { try SimulatorSeed.list("# none\n", named: "seeds.txt", common: []) }
  }

  @Test func anOldListProvesNothing() {
    #expect(!SimulatorRuns.rarePaths(known: [], taken: [:]).areAllTaken)
    #expect(!SimulatorRuns.rarePaths(known: ["hint kept"], taken: ["hint kept": 1, "new": 1]).areAllTaken)
  }
}
