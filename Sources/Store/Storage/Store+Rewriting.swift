// Giving disk space back. Deleting a key only adds a marker: the old value stays in LevelDB's files, and reads step
// over both, until LevelDB happens to merge those files. So after many deletions it is asked to rewrite their span.

import Base

struct Rewrite {
  enum Stage {
    case waiting
    /// An operator's flush, which rewrites no files.
    case waitingToFlush
    /// The memtable is flushed first: a file that holds both a value and its marker may be placed in the last level,
    /// which LevelDB rewrites only when a file above overlaps it.
    case flushing
    /// Two markers at the ends of the span make such a file.
    case rewriting
  }

  var span: KeySpan
  var stage = Stage.waiting
  var job: CompactionJob?
}

extension Store {
  private static let maxRewrites = 64

  func isWorthRewriting(keys: Int, bytes: Int) -> Bool { keys >= 2_000 || bytes >= 256 << 10 }

  func rewriteIfLarge(_ prefix: [UInt8], keys: Int, bytes: Int) {
    // Reads merge busy rows all the time, and LevelDB's own compactions keep up with that.
    if keys >= 2_000 || bytes >= 4 << 20 { rewrite(KeySpan(prefix: prefix)) }
  }

  func rewrite(_ span: KeySpan, for job: CompactionJob? = nil) {
    let isPlanned = maintenance.rewrites.contains { $0.stage == .waiting && $0.span.contains(span) }
    guard job != nil || !isPlanned && maintenance.rewrites.count < Self.maxRewrites else { return }
    job?.openParts += 1
    maintenance.rewrites.append(Rewrite(span: span, job: job))
    wakeMaintenance()
  }

  /// Starts the next stage when LevelDB has finished the last. The pending batch must be empty.
  func rewriteStep() {
    guard let next = maintenance.rewrites.first, !database.isCompacting else { return }
    guard next.stage == .rewriting || !maintenance.isErasureWaiting else { return }
    switch next.stage {
    case .waiting:
      flushMemtable()
      maintenance.rewrites[0].stage = .flushing
    case .waitingToFlush:
      flushMemtable()
      maintenance.rewrites[0].stage = .rewriting
    case .flushing:
      guard rewriteFiles(of: next.span) else { return }
      maintenance.rewrites[0].stage = .rewriting
    case .rewriting:
      noteMemtableSwitch()
      maintenance.rewrites.removeFirst()
      next.job?.openParts -= 1
    }
  }

  /// Runs in the background. It also deletes the obsolete files that no iterator holds.
  func flushMemtable() { database.compact(from: [0xFF], to: [0xFF]) }

  /// Runs in the background. Flush the memtable first.
  /// - Returns: whether it has started.
  func rewriteFiles(of span: KeySpan) -> Bool {
    let end = database.markEnds(of: span)
    guard commit(), broken == nil else { return false }
    database.compact(from: span.start, to: end)
    return true
  }
}

extension Database {
  /// Puts the two markers of a `Rewrite` into the pending batch.
  /// - Returns: the key of the second.
  func markEnds(of span: KeySpan) -> [UInt8] {
    // No entry has these keys: an entry's key ends with a sequence number, which these bytes never are.
    let suffix = [UInt8](repeating: 0, count: StorageKey.sequenceBytes)
    delete(span.start + suffix)
    delete(span.end + suffix)
    return span.end + suffix
  }
}
