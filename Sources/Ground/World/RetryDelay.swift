// How long an HTTP client waits before it tries again: exponential backoff with jitter, and at least Retry-After.

import Base

public struct RetryDelay {
  private let first: Duration
  private let longest: Duration
  private var step: Duration

  /// Both are before jitter, which adds up to half.
  public init(first: Duration = .milliseconds(250), longest: Duration = .seconds(2)) {
    self.first = first
    self.longest = longest
    step = first
  }

  /// Counts a failure, and returns the wait after it.
  public mutating func next(_ entropy: any Entropy, retryAfter: Duration? = nil) -> Duration {
    let least = max(step, retryAfter ?? .zero)
    step = min(step * 2, longest)
    return least + .milliseconds(entropy.below(UInt64(least.wholeMilliseconds / 2 + 1)))
  }

  public mutating func reset() { step = first }
}

extension FetchResponse {
  private static let maxRetryAfterSeconds: UInt64 = 60

  /// At most a minute. Nil unless the header is a number of seconds.
  public var retryAfter: Duration? {
    guard let text = header("Retry-After"), let seconds = UInt64(text) else { return nil }
    return .seconds(min(seconds, Self.maxRetryAfterSeconds))
  }
}
