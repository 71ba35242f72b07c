// The players that report to this node, in order of how soon each counts as silent.

import Base

struct Sittings {
  private static let capacity = 131_072

  private var reporting = BoundedCache<Sitting.Key, Sitting>(capacity: capacity)
  /// Those whose positions come with heartbeats, which are further apart.
  private var beating = BoundedCache<Sitting.Key, Sitting>(capacity: capacity)

  mutating func get(_ key: Sitting.Key) -> Sitting? { beating.get(key) ?? reporting.get(key) }

  /// One that was overtaken while it was being written is dropped.
  mutating func set(_ sitting: Sitting) {
    if let known = get(sitting.key), known.timestamp > sitting.timestamp { return }
    if sitting.report.isHeartbeat {
      beating.set(sitting.key, sitting)
      if reporting.count > 0 { reporting.remove(sitting.key) }
    } else {
      reporting.set(sitting.key, sitting)
      if beating.count > 0 { beating.remove(sitting.key) }
    }
  }

  /// A heartbeat that overtakes this report must name the journal again.
  mutating func forgetNamedPeriod(before later: Sitting) {
    guard var known = get(later.key), known.timestamp <= later.timestamp else { return }
    known.namedPeriod = nil
    set(known)
  }

  mutating func remove(_ key: Sitting.Key) {
    reporting.remove(key)
    beating.remove(key)?.receipt?.release()
  }

  /// Forgets those whose positions come with heartbeats.
  mutating func removeBeating() -> [Sitting] {
    var found: [Sitting] = []
    while let (_, sitting) = beating.removeOldest() { found.append(sitting) }
    return found
  }

  mutating func removeSilent(at now: Instant) -> [Sitting] {
    var found: [Sitting] = []
    while reporting.oldestValue?.isSilent(at: now) == true, let (_, sitting) = reporting.removeOldest() {
      found.append(sitting)
    }
    while beating.oldestValue?.isSilent(at: now) == true, let (_, sitting) = beating.removeOldest() {
      found.append(sitting)
    }
    return found
  }
}
