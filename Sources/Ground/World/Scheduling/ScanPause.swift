// A start or a sign-in makes several round trips in a row, and a scan's step cannot be interrupted. So that not every
// round trip waits for one, queued scans pause briefly when such a request shows up, as in anticipatory disk
// scheduling. A token bucket keeps the pauses to a third of the time.

import Base

struct ScanPause {
  private static let lengthNanoseconds: Int64 = 4_000_000
  private static let maxSavedNanoseconds: Int64 = 100_000_000
  private static let earnedOneIn: Int64 = 3

  private(set) var end = Instant(nanoseconds: 0)
  private var savedNanoseconds = maxSavedNanoseconds
  private var savedAt = Instant(nanoseconds: 0)

  mutating func extend(now: Instant) {
    let earned = (now.nanoseconds - savedAt.nanoseconds) / Self.earnedOneIn
    savedNanoseconds = min(savedNanoseconds + earned, Self.maxSavedNanoseconds)
    savedAt = now
    let start = max(now, end).nanoseconds
    let added = min(now.nanoseconds + Self.lengthNanoseconds - start, savedNanoseconds)
    savedNanoseconds -= added
    end = Instant(nanoseconds: start + added)
  }
}
