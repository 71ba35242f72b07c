// The time by which old rows are removed. If it is far from the last time that was trusted, either the cluster was down
// or all clocks have jumped. Nothing is removed then, until the clocks are corrected or have run steadily for days.

import Base
import Sessions
import World

/// Loop-bound.
final class RetentionClock {
  /// A smaller jump goes unnoticed, so rows are kept this much longer than their rule says.
  static let toleranceSeconds: Int64 = 86_400
  static let probationDays: Int64 = 3
  private static let stepSeconds: Int64 = 3_600

  private let session: AvailableSession
  private let clock: any Clock
  /// When this node first saw the time that it doubts.
  private var doubt: (since: Instant, wallSeconds: Int64)?

  init(session: AvailableSession, clock: any Clock) {
    self.session = session
    self.clock = clock
  }

  var isInDoubt: Bool { doubt != nil }

  /// Since 1970. Nil while the time is in doubt.
  func trustedSeconds() async throws -> Int64? {
    var stored = try await RetentionProgress("clock", in: session)
    let now = clock.wallSeconds
    if let last = stored.seconds, abs(now - last) > Self.toleranceSeconds, !hasPassedProbation(at: now) { return nil }
    if abs(now - (stored.seconds ?? 0)) >= Self.stepSeconds {
      stored.seconds = now
      try await stored.save(in: session)
    }
    doubt = nil
    return now
  }

  private func hasPassedProbation(at now: Int64) -> Bool {
    if let doubt {
      let elapsed = (clock.now - doubt.since).wholeMilliseconds / 1000
      if abs(now - doubt.wallSeconds - elapsed) < Self.stepSeconds { return elapsed >= Self.probationDays * 86_400 }
    }
    doubt = (clock.now, now)
    return false
  }
}
