// What a client may take of the node before it is ready for requests: it may be anybody, and there may be very many.
// It is ready when its password was found right or, where nobody is asked for one, behind STARTUP.

import Base

struct Stranger {
  struct Limits: Sendable {
    /// A driver makes three: OPTIONS, STARTUP, its password.
    var maxRequests = 16
    /// In a frame's body; received and not understood yet; and in answers that it has not fetched.
    var maxBytes = 64 << 10
    /// To become ready. What a check of its password takes is not its own.
    var time: Duration = .seconds(10)
  }

  /// What stands around a frame's body.
  private static let maxHeadBytes = 64

  let limits: Limits
  private(set) var requestCount = 0
  private var timeLeft: Duration
  /// Nil while its time stands still.
  private var runsSince: Instant?

  init(_ limits: Limits) {
    self.limits = limits
    timeLeft = limits.time
  }

  /// Counts a request.
  /// - Returns: whether it may make it.
  mutating func mayAsk() -> Bool {
    requestCount += 1
    return requestCount <= limits.maxRequests
  }

  func mayHold(_ bytes: Int) -> Bool { bytes <= limits.maxBytes + Self.maxHeadBytes }

  /// Its time runs.
  /// - Returns: what is left of it.
  mutating func startTime(now: Instant) -> Duration {
    runsSince = now
    return timeLeft
  }

  /// It waits for the node, or does not have to hurry any more.
  mutating func stopTime(now: Instant) {
    if let runsSince { timeLeft = max(.zero, timeLeft - (now - runsSince)) }
    runsSince = nil
  }
}
