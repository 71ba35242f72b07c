// A pool of worker threads for each priority, so that a media read never waits behind password hashes. The kernel
// shares the cores among them and the event loop by their nice values.

import Base
import World

final class PrioritizedThreads: Workers {
  private let pools: [Threads]

  init(loop: Loop, threads: Int) {
    pools = Priority.allCases.map { Threads(loop: loop, threads: threads, niceness: Self.niceness(of: $0)) }
  }

  /// Two password hashes together weigh as much as the event loop. Encoders come after all of these.
  private static func niceness(of priority: Priority) -> Int32 {
    switch priority {
    case .cluster, .streaming: 0
    case .starting: 3
    case .browsing: 4
    case .outside: 6
    case .background: 7
    }
  }

  func at(_ priority: Priority) -> any Workers { pools[Int(priority.rawValue)] }

  func run<Value: Sendable>(
    _ work: @Sendable @escaping () -> Value, completion: @escaping (Value) -> Void
  ) throws(WorkersRefused) {
    try at(.current).run(work, completion: completion)
  }
}
