// Checking each request's bytes would cost more than sending them. So a checked chunk is trusted for as long as the
// kernel will send the same bytes: while nobody has written to the file, and it has not left the page cache.

import Base
import World

/// Loop-bound.
final class CheckedChunk {
  private static let maxTrust = Duration.seconds(300)
  /// The kernel does not evict pages that were used a moment ago.
  private static let memoryCheckInterval = Duration.seconds(1)

  let file: any DiskFile
  /// From before the check.
  let changeStamp: Int64?
  let checkedAt: Instant
  /// Whether another loop may have the file open.
  var isLent = false
  private var seenInMemoryAt: Instant

  init(_ file: any DiskFile, changeStamp: Int64?, checkedAt: Instant, inMemoryAt: Instant) {
    self.file = file
    self.changeStamp = changeStamp
    self.checkedAt = checkedAt
    seenInMemoryAt = inMemoryAt
  }

  /// Whether it can be sent without another check.
  func isTrusted(at now: Instant) -> Bool {
    guard now - checkedAt < Self.maxTrust, let changeStamp, file.changeStamp == changeStamp else { return false }
    if now - seenInMemoryAt >= Self.memoryCheckInterval {
      guard file.isInMemory else { return false }
      seenInMemoryAt = now
    }
    return true
  }
}
