// Waiting times and refusals, for the metrics.

import Base

/// Loop-bound.
public final class QueueMeter {
  public enum Queue: Int, CaseIterable, Sendable {
    case loop, passwords
  }

  /// The longest waits of one period and of the period before it, in nanoseconds.
  private struct Peak {
    var period: Int64 = 0
    var current: Int64 = 0
    var previous: Int64 = 0

    mutating func advance(to now: Instant) {
      let next = now.nanoseconds / 5_000_000_000
      guard next > period else { return }
      previous = next == period + 1 ? current : 0
      current = 0
      period = next
    }
  }

  private var peaks = Queue.allCases.map { _ in Priority.allCases.map { _ in Peak() } }
  private var shedCounts = Priority.allCases.map { _ in UInt64(0) }

  public func noteWait(in queue: Queue, _ priority: Priority, since start: Instant, now: Instant) {
    var peak = peaks[queue.rawValue][Int(priority.rawValue)]
    peak.advance(to: now)
    peak.current = max(peak.current, now.nanoseconds - start.nanoseconds)
    peaks[queue.rawValue][Int(priority.rawValue)] = peak
  }

  /// It covers the last five to ten seconds.
  public func longestWait(in queue: Queue, _ priority: Priority, now: Instant) -> Duration {
    var peak = peaks[queue.rawValue][Int(priority.rawValue)]
    peak.advance(to: now)
    return .nanoseconds(max(peak.current, peak.previous))
  }

  public func noteShed(_ priority: Priority) { shedCounts[Int(priority.rawValue)] += 1 }

  public func shedCount(_ priority: Priority) -> UInt64 { shedCounts[Int(priority.rawValue)] }
}
