// Reads that never make the loop wait for the disk. A read that needs a block outside the page cache is given up.
// Other threads load the block, and the read starts again.

import Base
import World

/// How often a read has been given up.
public struct ReadAttempt: Sendable {
  /// The last attempt waits for the disk, so that a read ends even if its blocks are evicted as fast as they come.
  private static let maxMisses = 10
  private static let maxExtraBytes = 1 << 20

  private var misses: Int

  public static let first = ReadAttempt(misses: 0)
  /// For a read that is known to be long.
  static let firstOfScan = ReadAttempt(misses: 4)

  var next: ReadAttempt { ReadAttempt(misses: misses + 1) }
  var mayWait: Bool { misses >= Self.maxMisses }
  /// What is loaded around each missed block. It grows, so that a long read needs few attempts.
  var extraBytes: Int { misses == 0 ? 0 : min(1024 << (2 * misses), Self.maxExtraBytes) }
}

extension Store {
  /// Runs `body`, which may only read, unless that needs the disk.
  /// - Returns: nil if it does. Call `retry` then.
  @inlinable
  public func inMemory<Value, Failure>(
    _ attempt: ReadAttempt, _ body: () throws(Failure) -> Value
  ) throws(Failure) -> Value? {
    guard begin(attempt) else { return try body() }
    do throws(Failure) {
      let value = try body()
      return endAttemptMissed() ? nil : value
    } catch {
      if endAttemptMissed() { return nil }
      throw error
    }
  }

  /// Calls `read` later, when what the last attempt has missed is loaded.
  public func retry(after attempt: ReadAttempt, _ read: @escaping (ReadAttempt) -> Void) {
    counters.postponedReads += 1
    sometimes("read waited for a block")
    postponed[counters.postponedReads] = { read(attempt.next) }
    database.loadMissed(ticket: counters.postponedReads, extraBytes: attempt.extraBytes)
    if database.disk != nil { timers.schedule(after: options.simulatedLoadDelay) { [weak self] in self?.endTick() } }
  }

  /// Whether so many reads wait for the disk that a new one should be refused instead.
  public var isDiskBehind: Bool { postponed.count >= options.maxPostponedReads }

  @usableFromInline
  func begin(_ attempt: ReadAttempt) -> Bool {
    guard !attempt.mayWait, !isClosed else { return false }
    database.beginAttempt()
    return true
  }

  @usableFromInline
  func endAttemptMissed() -> Bool { database.endAttempt() }

  /// - Returns: whether there were any.
  func resumeLoadedReads() -> Bool {
    guard !postponed.isEmpty else { return false }
    let tickets = database.takeLoaded()
    for ticket in tickets { postponed.removeValue(forKey: ticket)?() }
    return !tickets.isEmpty
  }

  /// After closing, each of them fails.
  func resumeAllReads() {
    for ticket in postponed.keys.sorted() { postponed.removeValue(forKey: ticket)?() }
  }
}
