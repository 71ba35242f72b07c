// `marquee sim`: a cluster in this process, one seed a run, faults, and what was promised checked.

import Base
import CLI
import Glibc
import LocalSystem
import Simulator

extension Command {
  public static var simulatorCommands: [Command] {
    [
      Command(
        words: ["sim"], summary: "Simulates a cluster under faults and checks its guarantees.",
        options: [
          OptionRule(name: "--seed", value: "S", help: "The seed of the first run (default: 1)."),
          OptionRule(name: "--runs", value: "N", help: "The number of consecutive seeds to run (default: 1)."),
          OptionRule(name: "--minutes", value: "M", help: "Runs consecutive seeds for this long, instead of --runs."),
          OptionRule(
            name: "--seeds", value: "FILE",
            help: "Runs the seeds in this file instead of --runs. Each line has a seed and its options."),
          OptionRule(name: "--jobs", value: "J", help: "The number of parallel processes (default: 1)."),
        ] + SimulatorSeed.options + [
          OptionRule(name: "--log", help: "Prints the nodes' logs and the faults, in virtual time."),
          OptionRule(name: "--first-failure", help: "Stops after the first seed that fails."),
          OptionRule(name: "--sometimes", help: "Counts the rare code paths, and fails if one was never reached."),
        ],
        notes:
          "A seed always gives the same run, down to the bytes of every file. Each run's line starts with its hash.",
        run: simulate)
    ]
  }

  private static func simulate(_ arguments: Arguments) throws -> Int32 {
    try makeHashingDeterministic()
    let jobs = try arguments.integer("--jobs", in: 1...64, default: 1)
    let runs = try SimulatorRuns(arguments)
    return try jobs == 1 ? runs.run() : SimulatorRuns.side(jobs)
  }

  /// Sets and dictionaries must be walked in the same order in every run: the runtime reads that from the environment
  /// before `main`, so the process starts itself again with it.
  private static func makeHashingDeterministic() throws {
    let name = "SWIFT_DETERMINISTIC_HASHING"
    if unsafe getenv(name) != nil { return }
    unsafe setenv(name, "1", 1)
    var words = unsafe CommandLine.arguments.map { unsafe strdup($0) } + [nil]
    unsafe execv("/proc/self/exe", &words)
    throw CommandFailure("cannot re-execute the binary (errno \(errno))")
  }
}
