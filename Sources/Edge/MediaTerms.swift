// What a loop needs of the nodes' instructions to check media URLs.

import Base
import World

/// The cluster's time at a moment of the monotonic clock.
struct ClusterTime: Sendable {
  let milliseconds: Int64
  let at: Instant

  func milliseconds(at now: Instant) -> Int64 { milliseconds + (now - at).wholeMilliseconds }
}

struct MediaTerms: Sendable {
  /// Nil while the edge is not registered.
  var keys: [[UInt8]]?
  var passSeconds: Int64 = 0
  var time: ClusterTime
}

/// A loop's copy. Loop-bound.
final class CurrentTerms {
  var value: MediaTerms
  private let clock: any Clock

  init(clock: any Clock) {
    self.clock = clock
    value = MediaTerms(time: ClusterTime(milliseconds: clock.wallMilliseconds, at: clock.now))
  }

  var nowSeconds: Int64 { value.time.milliseconds(at: clock.now) / 1000 }
}
