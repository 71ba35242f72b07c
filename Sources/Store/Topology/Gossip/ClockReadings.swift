// How far the nodes' wall clocks are apart. Another node's was read between a question and its answer (Cristian, 1989).
// Each is kept as its origin: what it shows when this node's monotonic clock shows nought. So a jump of this node's own
// wall clock is seen at once, without asking anybody.
//
// The majority is right. A node that does not answer any more can still bear this one out, and no longer against it;
// where as many are against it as for it, it is not trusted, since nobody can tell.

import Base

public struct ClockReadings: Sendable {
  private struct Reading {
    /// Microseconds.
    var origin: ClosedRange<Int64>
    var taken: Instant

    var middle: Int64 { origin.lowerBound + (origin.upperBound - origin.lowerBound) / 2 }

    /// At least.
    func distance(to other: Int64) -> Int64 { max(origin.lowerBound - other, other - origin.upperBound, 0) }
  }

  /// An answer that took longer says too little.
  private static let maxRoundTrip = Duration.seconds(1)
  private static let freshFor = Duration.seconds(10)
  /// By then two good clocks may have drifted apart by a third of a second.
  private static let keptFor = Duration.seconds(3_600)
  /// Far beyond any year that a clock shows, and far from where sums overflow.
  private static let possible: ClosedRange<Int64> = -(1 << 60)...1 << 60

  private var readings: [UUID: Reading] = [:]

  public init() {}

  /// What a wall clock shows when the monotonic one shows nought, in microseconds.
  public static func origin(wallMicroseconds: Int64, at now: Instant) -> Int64 {
    min(max(wallMicroseconds, possible.lowerBound), possible.upperBound) - now.nanoseconds / 1_000
  }

  /// A node has told its time.
  public mutating func heard(_ wallMicroseconds: Int64, from host: UUID, asked: Instant, now: Instant) {
    guard now - asked <= Self.maxRoundTrip else { return }
    let least = Self.origin(wallMicroseconds: wallMicroseconds, at: now)
    readings[host] = Reading(origin: least...Self.origin(wallMicroseconds: wallMicroseconds, at: asked), taken: now)
  }

  public var isEmpty: Bool { readings.isEmpty }

  public mutating func forget(_ host: UUID) { readings[host] = nil }

  /// Whether this node's clock is not borne out by most.
  /// - Parameters:
  ///   - own: its `origin`.
  ///   - bound: microseconds by which two clocks may differ and agree.
  public func isWrong(_ own: Int64, by bound: Int64, now: Instant) -> Bool {
    let near = readings.values.count { now - $0.taken <= Self.keptFor && $0.distance(to: own) <= bound }
    return readings.values.count { now - $0.taken <= Self.freshFor && $0.distance(to: own) > bound } > near
  }

  /// Microseconds by which a clock is ahead of the median; nil where it was not read lately.
  /// - Parameter host: nil for this node.
  public func skew(of host: UUID?, own: Int64, now: Instant) -> Int64? {
    let median = Self.median(fresh(now).map(\.middle) + [own])
    guard let host else { return own - median }
    return readings[host].flatMap { now - $0.taken <= Self.freshFor ? $0.middle - median : nil }
  }

  /// The same of this node, and rather more than less: a timestamp that is too late hides other writes.
  public func correction(of own: Int64, now: Instant) -> Int64 {
    own - Self.median(fresh(now).map(\.origin.lowerBound) + [own])
  }

  /// The earlier of two.
  private static func median(_ origins: [Int64]) -> Int64 { origins.sorted()[(origins.count - 1) / 2] }

  /// Whether a node's clock was read lately, and is for sure further from this one's than `bound` microseconds.
  public func differs(_ host: UUID, from own: Int64, by bound: Int64, now: Instant) -> Bool {
    readings[host].map { now - $0.taken <= Self.freshFor && $0.distance(to: own) > bound } ?? false
  }

  private func fresh(_ now: Instant) -> [Reading] { readings.values.filter { now - $0.taken <= Self.freshFor } }
}
