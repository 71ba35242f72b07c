// The timestamps that a node gives: each greater than the one before, though the clock stands still within a tick and
// may be set back. They go by the other nodes' time where this one's is known to be wrong.

public struct Timestamps {
  /// A clock that is set back by less is waited for, a microsecond at a time, so that writes keep their order. One that
  /// is set back by more is followed at once: who stayed ahead would hide what others write.
  static let maxLeadMicroseconds: Int64 = 10_000_000
  /// A clock that has moved on by no more is not judged again; one that jumps is at once.
  private static let trustedMicroseconds: Int64 = 50_000

  /// How far this node's clock is ahead of the others', in microseconds; nil where it is near enough.
  public typealias Judge = () -> Int64?

  private let judge: Judge
  /// What that said last.
  public private(set) var skewMicroseconds: Int64?
  private var judgedAt: Int64 = 0
  private var last: Int64 = 0

  public init(judge: @escaping Judge) { self.judge = judge }

  /// Microseconds since 1970, as the cluster has them.
  /// - Parameter wall: `Clock.wallMicroseconds`.
  public mutating func agreed(at wall: Int64) -> Int64 {
    if wall < judgedAt || wall - judgedAt > Self.trustedMicroseconds { (skewMicroseconds, judgedAt) = (judge(), wall) }
    return wall - (skewMicroseconds ?? 0)
  }

  /// The same, and greater than the last.
  public mutating func next(at wall: Int64) -> Int64 {
    let now = agreed(at: wall)
    last = last - now > Self.maxLeadMicroseconds ? now : max(now, last + 1)
    return last
  }
}
