// For how long this node has lacked a quorum. It survives a restart, because that makes the replica no less stale.

import Base
import Storage
import World

/// Loop-bound.
struct OutageClock {
  private static let key = Array("quorum-at".utf8)
  private static let saveInterval = Duration.seconds(60)
  /// Far above any grace period.
  private static let maxAgeSeconds: Int64 = 365 * 86_400

  private let store: Store
  private let clock: any Clock
  private var lostAt: Instant?
  private var savedAt: Instant?

  init(store: Store, clock: any Clock) {
    self.store = store
    self.clock = clock
    guard let bytes = try? store.getLocal(Self.key), let seconds = Int64(String(decoding: bytes, as: UTF8.self)) else {
      return
    }
    lostAt = clock.now - .seconds(min(max(0, clock.wallSeconds &- seconds), Self.maxAgeSeconds))
  }

  var age: Duration? { lostAt.map { clock.now - $0 } }

  mutating func note(hasQuorum: Bool) { lostAt = hasQuorum ? nil : (lostAt ?? clock.now) }

  mutating func saveIfDue() {
    guard lostAt == nil, savedAt.map({ clock.now - $0 >= Self.saveInterval }) ?? true else { return }
    savedAt = clock.now
    _ = try? store.putLocal(Self.key, Array("\(clock.wallSeconds)".utf8))
  }
}
