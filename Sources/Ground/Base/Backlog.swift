// Admission by measured waiting time. The rate at which a queue drains says how long a new item would wait. As in
// CoDel, a queue that was empty a moment ago holds a burst, and one that never empties is overload.

/// The length and the drain rate of one queue.
public struct Backlog: Sendable {
  public struct Limits: Sendable {
    /// How long a queue counts as a burst, and how long an item may wait in one.
    public let burst: Duration
    /// How long an item may wait after that.
    public let standing: Duration

    public init(burst: Duration, standing: Duration) {
      self.burst = burst
      self.standing = standing
    }
  }

  /// With this many items served, the measurement is halved, so that it follows changes.
  private static let maxSamples: Int64 = 256

  public private(set) var count = 0
  private var lastEmpty = Instant(nanoseconds: 0)
  private var measuredSince = Instant(nanoseconds: 0)
  private var served: Int64 = 0

  public init() {}

  public mutating func added(now: Instant) {
    if count == 0 {
      lastEmpty = now
      measuredSince = now
      served = 0
    }
    count += 1
  }

  public mutating func started(now: Instant) {
    count -= 1
    served += 1
    guard served == Self.maxSamples else { return }
    served /= 2
    measuredSince.nanoseconds += (now.nanoseconds - measuredSince.nanoseconds) / 2
  }

  /// Items that leave unserved say nothing about the rate.
  public mutating func dropped(_ items: Int) { count -= items }

  /// How long the queue has not been empty.
  public func age(now: Instant) -> Duration { count == 0 ? .zero : now - lastEmpty }

  /// - Parameter ahead: how many items would be served before the new one, if not all.
  public func admits(behind ahead: Int = .max, within limits: Limits, now: Instant) -> Bool {
    // A brief stall of the process says nothing about the rate.
    guard age(now: now) >= limits.standing || served >= 8 else { return true }
    let wait = (now.nanoseconds - measuredSince.nanoseconds) / (served + 1) * Int64(min(ahead, count))
    return .nanoseconds(wait) <= (age(now: now) < limits.burst ? limits.burst : limits.standing)
  }
}
