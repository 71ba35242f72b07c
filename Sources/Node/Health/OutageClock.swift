// For how long this node has lacked a quorum. The time that it was stopped or paused counts, because its replica is
// that stale.

import Base
import Storage
import World

/// Loop-bound.
struct OutageClock {
  private static let key = Array("quorum-at".utf8)
  private static let saveInterval = Duration.seconds(60)
  private static let minPause = Duration.seconds(5)
  private static let reconnectTime = Duration.seconds(2)
  private static let detectionTime = Duration.seconds(10)
  /// Far above any grace period.
  private static let maxAgeSeconds: Int64 = 365 * 86_400

  private let store: Store
  private let clock: any Clock
  private var lostAt: Instant?
  private var savedAt: Instant?
  private var notedAt: Instant?
  private var lastPause: ClosedRange<Instant>?

  init(store: Store, clock: any Clock) {
    self.store = store
    self.clock = clock
    let text = String(decoding: (try? store.getLocal(Self.key)) ?? [], as: UTF8.self)
    let numbers = text.split(separator: " ").compactMap { Int64($0) }
    guard let savedSeconds = numbers.first else { return }
    // The age is stored, so that a clock that is set back cannot make the outage younger.
    let age = (numbers.dropFirst().first ?? 0) &+ max(0, clock.wallSeconds &- savedSeconds)
    lostAt = clock.now - .seconds(min(age, Self.maxAgeSeconds))
  }

  /// Nil also just after a pause of the process, when peers may only seem down and old requests wait in its sockets.
  var age: Duration? {
    guard let lostAt, pause(endedWithin: Self.reconnectTime) == nil else { return nil }
    return clock.now - lostAt
  }

  /// At least once a second.
  mutating func note(hasQuorum: Bool) {
    if let notedAt, clock.now - notedAt > Self.minPause { lastPause = notedAt...clock.now }
    notedAt = clock.now
    if hasQuorum, lostAt != nil { savedAt = nil }
    lostAt = hasQuorum ? nil : (lostAt ?? pause(endedWithin: Self.detectionTime)?.lowerBound ?? clock.now)
  }

  private func pause(endedWithin time: Duration) -> ClosedRange<Instant>? {
    lastPause.flatMap { clock.now - $0.upperBound < time ? $0 : nil }
  }

  mutating func saveIfDue() {
    guard savedAt.map({ clock.now - $0 >= Self.saveInterval }) ?? true else { return }
    savedAt = clock.now
    let age = lostAt.map { (clock.now - $0).components.seconds } ?? 0
    _ = try? store.putLocal(Self.key, Array("\(clock.wallSeconds) \(age)".utf8))
  }
}
