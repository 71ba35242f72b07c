// How many more probes may fail before the objective is missed (Beyer et al., Site Reliability Engineering, chapter 3).

import Base

/// Failures within a window that slides by hours.
struct ErrorBudget {
  static let objectivePercent = 99.99
  static let windowDays = 30
  /// At one probe a second.
  static let allowedFailures = Int(Double(windowDays * 86_400) * (100 - objectivePercent) / 100)

  private var failuresByHour: [Int64: Int] = [:]

  private static func hour(of time: Instant) -> Int64 { time.nanoseconds / 3_600_000_000_000 }

  private func window(at now: Instant) -> [Int64: Int] {
    failuresByHour.filter { Self.hour(of: now) - $0.key < Self.windowDays * 24 }
  }

  mutating func spend(at now: Instant) {
    failuresByHour = window(at: now)
    failuresByHour[Self.hour(of: now), default: 0] += 1
  }

  /// Below zero where the objective is missed.
  func left(at now: Instant) -> Int { Self.allowedFailures - window(at: now).values.reduce(0, +) }
}
