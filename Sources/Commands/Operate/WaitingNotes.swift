// Who waits at a terminal for a node to join or leave is told what that waits for, as soon as it takes long.

import Base
import CLI
import Node
import World

public struct WaitingNotes {
  /// What is over sooner is not worth a line.
  private static let patience = Duration.seconds(10)

  /// What is waited for now, and since when.
  private var begun: [String: Instant] = [:]
  private var told: Set<String> = []

  public init() {}

  /// - Returns: what is to be said now; each line once.
  public mutating func lines(of report: RingReport, now: Instant) -> [String] {
    let before = begun
    begun = [:]
    for wait in report.waits { begun[wait] = before[wait] ?? now }
    return report.waits.filter { now >= (begun[$0] ?? now) + Self.patience && told.insert($0).inserted }
  }

  public mutating func tell(_ report: RingReport, _ world: World) {
    for line in lines(of: report, now: world.clock.now) { Console.out(line + "\n") }
  }
}
