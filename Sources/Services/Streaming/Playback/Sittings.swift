// The players that report to this node, in order of how soon each counts as silent.

import Base

struct Sittings {
  private static let capacity = 131_072

  private var reporting = BoundedCache<Sitting.Key, Sitting>(capacity: capacity)
  /// Those whose positions come with heartbeats, which are further apart.
  private var beating = BoundedCache<Sitting.Key, Sitting>(capacity: capacity)

  mutating func get(_ key: Sitting.Key) -> Sitting? { beating.get(key) ?? reporting.get(key) }

  mutating func set(_ sitting: Sitting) {
    if sitting.report.isHeartbeat {
      beating.set(sitting.key, sitting)
      if reporting.count > 0 { reporting.remove(sitting.key) }
    } else {
      reporting.set(sitting.key, sitting)
      if beating.count > 0 { beating.remove(sitting.key) }
    }
  }

  mutating func remove(_ key: Sitting.Key) {
    reporting.remove(key)
    beating.remove(key)
  }

  /// Forgets those whose positions come with heartbeats.
  /// - Returns: the ones that other datacenters are behind on, those that may have fallen silent first.
  mutating func removeUnreplicated() -> [Sitting] {
    var found: [Sitting] = []
    while let (_, sitting) = beating.removeOldest() {
      if sitting.replicatedAt != nil { found.append(sitting) }
    }
    return found
  }

  mutating func removeSilent(at now: Instant) -> Sitting? {
    if reporting.oldestValue?.isSilent(at: now) == true { return reporting.removeOldest()?.1 }
    return beating.oldestValue?.isSilent(at: now) == true ? beating.removeOldest()?.1 : nil
  }
}
