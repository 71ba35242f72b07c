// The one way in which a service keeps a copy of rows that other nodes may change.
//
// - A copy's age counts from when its read may have begun, on the monotonic clock.
// - A read that fails leaves the copy as it is, to grow old.
// - A read never replaces the result of one that was begun after it. Where rows have a version, that decides
//   instead, so the copy never goes back even if one replica answers.
//
// What grants access takes `current`, and asks the store when there is none. What is only shown takes `last`.

import Base
import World

/// Loop-bound.
public final class TableFollower<Value> {
  /// However old. Nil before the first read, and after `forget`.
  public private(set) var last: Value?

  private let maxAge: Duration
  private let clock: any Clock
  private let version: ((Value) -> Int64)?
  private var readAt: Instant
  private var nextReadAt: Instant
  private var begunReads = 0
  private var newestRead = 0

  /// - Parameters:
  ///   - maxAge: `current` has every change that was acknowledged longer ago than this.
  ///   - version: only a restore lowers it.
  public init(maxAge: Duration = .zero, clock: any Clock, version: ((Value) -> Int64)? = nil) {
    self.maxAge = maxAge
    self.clock = clock
    self.version = version
    readAt = clock.now
    nextReadAt = clock.now
  }

  public var current: Value? { value(within: maxAge) }

  public func value(within age: Duration) -> Value? { clock.exactNow - readAt < age ? last : nil }

  /// For a copy that requests keep current. It is true for one of them, early enough that the others need not wait.
  public var isDue: Bool { clock.now >= nextReadAt }

  /// - Parameters:
  ///   - sharedAge: is passed to `read`, for `Session.sharing`.
  ///   - followsRestores: for a strong read. It may lower the version, unless another read has overtaken it.
  ///   - read: returns nil if the rows cannot be followed now, which drops the copy.
  /// - Returns: what `read` has.
  @discardableResult
  public func refresh(
    sharedAge: Duration = .zero, followsRestores: Bool = false, _ read: (_ sharedAge: Duration) async throws -> Value?
  ) async rethrows -> Value? {
    let began = clock.now - sharedAge
    nextReadAt = began + maxAge * 0.8
    begunReads += 1
    let number = begunReads
    let before = version(of: last)
    let value = try await read(sharedAge)
    if let known = version(of: last), let found = version(of: value) {
      if found >= known || (followsRestores && known == before) { last = value }
    } else if number > newestRead {
      last = value
    }
    if number > newestRead {
      newestRead = number
      readAt = began
    }
    return value
  }

  private func version(of value: Value?) -> Int64? { value.flatMap { version?($0) } }

  /// Drops the copy, and the results of reads that are under way.
  public func forget() {
    last = nil
    newestRead = begunReads
  }
}
