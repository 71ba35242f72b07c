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
}

extension Store {
  /// Compacts tables and rewrites their files, however little is dead.
  /// - Parameter includesRecords: also rewrites the node's own records, such as delivered hints and old Paxos state.
  public func compact(incarnations: [UInt32], includesRecords: Bool) -> CompactionJob {
    let job = CompactionJob()
    for incarnation in incarnations {
      let sweep = Sweep(KeySpan(incarnation: incarnation, .all))
      sweep.job = job
      job.openParts += 1
      maintenance.sweeps.append(sweep)
    }
    if includesRecords { rewrite(KeySpan(prefix: [StorageKey.localNamespace]), for: job) }
    wakeMaintenance()
    return job
  }

  /// Writes the memtable, which all tables share, to an SSTable.
  public func flush() -> CompactionJob {
    let job = CompactionJob()
    job.openParts = 1
    maintenance.rewrites.append(Rewrite(span: KeySpan(start: [], end: []), stage: .waitingToFlush, job: job))
    wakeMaintenance()
    return job
  }

  /// A job that ends when the ranges last given to `deleteStrays` are deleted.
  public func cleanUp() -> CompactionJob {
    let job = CompactionJob()
    guard !maintenance.strays.isEmpty else { return job }
    job.openParts = 1
    maintenance.cleanups.append(job)
    wakeMaintenance()
    return job
  }

  func endCleanups(_ mark: (CompactionJob) -> Void = { _ in }) {
    for job in maintenance.cleanups {
      mark(job)
      job.openParts = 0
    }
    maintenance.cleanups = []
  }
}
