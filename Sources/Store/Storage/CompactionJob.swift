// A compaction, flush or cleanup that an operator has asked for.

/// Loop-bound.
public final class CompactionJob {
  /// Keys and values read, before compression.
  public internal(set) var scannedBytes = 0
  public internal(set) var purgedTombstones = 0
  /// Why it was given up, for one table or for all. What it has done is kept.
  public internal(set) var failure: StorageFailure?
  /// Whether it left out rows that are being rebuilt.
  public internal(set) var hasSkipped = false
  /// Whether a change of the ring ended a cleanup early.
  public internal(set) var isInterrupted = false
  /// Its sweeps and rewrites that are not finished.
  var openParts = 0

  public var isDone: Bool { openParts == 0 }

  func abandonPart(_ failure: StorageFailure) {
    self.failure = failure
    openParts -= 1
  }
}
