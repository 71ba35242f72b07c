// The event loop's lag: how long its turns take. Nothing else is served during a turn.

import Base

/// Loop-bound.
public final class TurnMeter {
  public enum Measure: Int, CaseIterable, Sendable {
    /// The elapsed time of every turn.
    case wall
    /// The thread's CPU time in long turns. It is never too low, and may include a few milliseconds from before.
    case cpu
  }

  /// The longest turn that ended in one second.
  private struct Peak {
    var second: Int64 = .min
    var nanoseconds: Int64 = 0
  }

  private static let maxWindowSeconds = 60
  /// Reading the thread's CPU time is a system call. It is made after a turn this long, or once shorter turns add up.
  private static let longTurnNanoseconds: Int64 = 2_000_000

  private var series = HistogramSeries(count: Measure.allCases.count)
  /// A ring of seconds for each measure.
  private var peaks = [Peak](repeating: Peak(), count: (maxWindowSeconds + 1) * Measure.allCases.count)
  private var lastCPUNanoseconds: Int64 = 0
  private var nanosecondsSinceCPURead: Int64 = 0

  /// - Parameter cpuNanoseconds: reads the thread's CPU time.
  public func noteTurn(from start: Instant, to end: Instant, cpuNanoseconds: () -> Int64) {
    let elapsed = end.nanoseconds - start.nanoseconds
    record(elapsed, as: .wall, now: end)
    nanosecondsSinceCPURead += elapsed
    guard nanosecondsSinceCPURead >= Self.longTurnNanoseconds else { return }
    let cpu = cpuNanoseconds()
    if elapsed >= Self.longTurnNanoseconds { record(min(elapsed, cpu - lastCPUNanoseconds), as: .cpu, now: end) }
    lastCPUNanoseconds = cpu
    nanosecondsSinceCPURead = 0
  }

  public func distribution(_ measure: Measure) -> Distribution { series[measure.rawValue] }

  /// The longest turn of the current second and of up to 60 seconds before it.
  public func longestTurn(_ measure: Measure, seconds: Int64, now: Instant) -> Duration {
    let current = Self.second(of: now)
    var longest: Int64 = 0
    for second in (current - seconds)...current {
      let peak = peaks[Self.index(of: second, measure)]
      if peak.second == second { longest = max(longest, peak.nanoseconds) }
    }
    return .nanoseconds(longest)
  }

  private func record(_ nanoseconds: Int64, as measure: Measure, now: Instant) {
    series.record(measure.rawValue, microseconds: nanoseconds / 1000)
    let second = Self.second(of: now)
    let index = Self.index(of: second, measure)
    let peak = peaks[index]
    if peak.second != second || peak.nanoseconds < nanoseconds {
      peaks[index] = Peak(second: second, nanoseconds: nanoseconds)
    }
  }

  /// Counted from a window before the clock's start, so that no window reaches below zero.
  private static func second(of instant: Instant) -> Int64 {
    instant.nanoseconds / 1_000_000_000 + Int64(maxWindowSeconds)
  }

  private static func index(of second: Int64, _ measure: Measure) -> Int {
    measure.rawValue * (maxWindowSeconds + 1) + Int(second) % (maxWindowSeconds + 1)
  }
}
