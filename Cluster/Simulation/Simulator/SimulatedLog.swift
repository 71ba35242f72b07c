// What the nodes of a run log, and the faults among it: to follow a seed that failed.

import Base

/// Gives lines on, the virtual time before each.
final class SimulatedLog: LogSink {
  private unowned let simulation: Simulation
  private let print: (String) -> Void

  init(simulation: Simulation, print: @escaping (String) -> Void) {
    self.simulation = simulation
    self.print = print
  }

  func write(level: LogLevel, event: String, facts: [(String, String)]) {
    let milliseconds = "\(simulation.now / 1_000_000 % 1_000 + 1_000)".dropFirst()
    let seconds = "\(simulation.now / 1_000_000_000).\(milliseconds)"
    print("\(seconds) \(level) \(event)\(facts.map { " \($0.0)=\($0.1)" }.joined())")
  }
}
