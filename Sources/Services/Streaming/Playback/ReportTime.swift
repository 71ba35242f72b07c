// The timestamp of a position's writes, which decides between two reports.
//
// A player that kept reports while it had no network says when each was true. Any other counts from its arrival, and
// follows the stored one, since another node's clock may be ahead.

struct ReportTime {
  /// An arrival is known only so exactly.
  private static let marginMicroseconds: Int64 = 20_000

  /// Both in microseconds since 1970.
  let timestamp: Int64
  private let now: Int64
  /// Whether the player has stated it.
  let isOwn: Bool

  init(ownMilliseconds: Int64?, now: Int64, waited: Duration) {
    self.now = now
    isOwn = ownMilliseconds != nil
    timestamp = ownMilliseconds.map { $0 * 1000 } ?? (now - Int64(waited / .microseconds(1)))
  }

  /// A report that was stored while this one waited, such as a pause, stays the newer.
  func timestamp(after stored: Int64) -> Int64 {
    let isOvertaken = timestamp + Self.marginMicroseconds < stored && stored < now
    return isOwn || isOvertaken ? timestamp : max(timestamp, stored &+ 1)
  }
}
