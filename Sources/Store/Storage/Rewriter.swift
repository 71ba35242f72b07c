// Gives disk space back. Deleting a key only adds a marker: the old value stays in LevelDB's files, and reads step
// over both, until LevelDB happens to merge those files. So after many deletions it is asked to rewrite their span.

import Base

private struct Rewrite {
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

private struct DeferredRewrites {
  let sinceTick: Int
  var spans: [KeySpan] = []
  var removedBytes: UInt64 = 0
}

/// Loop-bound.
public final class Rewriter {
  private static let maxQueued = 64
  /// Deferred rewrites wait until they free one part in so many of the database, or for ten minutes.
  private static let deferredShareDivisor: UInt64 = 16
  private static let maxDeferredTicks = 1_200

  private unowned let store: Store
  private var queue: [Rewrite] = []
  private var deferred: DeferredRewrites?
  private var database: Database { store.database }

  init(_ store: Store) { self.store = store }

  /// Rewrites that are running or queued.
  var count: Int { queue.count }

  static func isWorthwhile(keys: Int, bytes: Int) -> Bool { keys >= 2_000 || bytes >= 256 << 10 }

  /// Writes the memtable, which all tables share, to an SSTable.
  public func flush() -> CompactionJob {
    let job = CompactionJob()
    job.openParts = 1
    queue.append(Rewrite(span: KeySpan(start: [], end: []), stage: .waitingToFlush, job: job))
    store.maintenance.wake()
    return job
  }

  func rewriteIfLarge(_ prefix: [UInt8], keys: Int, bytes: Int) {
    // Reads merge busy rows all the time, and LevelDB's own compactions keep up with that.
    if keys >= 2_000 || bytes >= 4 << 20 { rewrite(KeySpan(prefix: prefix)) }
  }

  func rewrite(_ span: KeySpan, for job: CompactionJob? = nil) {
    let isPlanned = queue.contains { $0.stage == .waiting && $0.span.contains(span) }
    guard job != nil || !isPlanned && queue.count < Self.maxQueued else { return }
    job?.openParts += 1
    queue.append(Rewrite(span: span, job: job))
    store.maintenance.wake()
  }

  /// For a span whose rewrite only frees space. However short it is, its rewrite flushes the memtable and merges that
  /// file with every level below, so these are done together.
  func rewriteEventually(_ span: KeySpan, removedBytes: Int) {
    var waiting = deferred ?? DeferredRewrites(sinceTick: store.maintenance.tick)
    if !waiting.spans.contains(where: { $0.contains(span) }) { waiting.spans.append(span) }
    waiting.removedBytes += UInt64(removedBytes)
    deferred = waiting
    let isEnough = waiting.removedBytes * Self.deferredShareDivisor >= database.approximateBytes(from: [], to: [0xFF])
    if isEnough || waiting.spans.count >= Self.maxQueued / 2 { queueDeferred() }
  }

  private func queueDeferred() {
    for span in deferred.take()?.spans ?? [] { rewrite(span) }
  }

  /// Starts the next stage when LevelDB has finished the last. The pending batch must be empty.
  func step() {
    if let deferred, store.maintenance.tick - deferred.sinceTick >= Self.maxDeferredTicks { queueDeferred() }
    guard let next = queue.first, !database.isCompacting else { return }
    guard next.stage == .rewriting || !store.eraser.isWaiting else { return }
    switch next.stage {
    case .waiting:
      flushMemtable()
      queue[0].stage = .flushing
    case .waitingToFlush:
      flushMemtable()
      queue[0].stage = .rewriting
    case .flushing:
      guard rewriteFiles(of: next.span) else { return }
      queue[0].stage = .rewriting
    case .rewriting:
      store.noteMemtableSwitch()
      queue.removeFirst()
      next.job?.openParts -= 1
    }
  }

  /// The rewrites go on without them.
  func abandonJobs(_ failure: StorageFailure) {
    for index in queue.indices { queue[index].job.take()?.abandonPart(failure) }
  }

  /// Runs in the background. It also deletes the obsolete files that no iterator holds.
  func flushMemtable() { database.compact(from: [0xFF], to: [0xFF]) }

  /// Runs in the background. Flush the memtable first.
  /// - Returns: whether it has started.
  func rewriteFiles(of span: KeySpan) -> Bool {
    let end = database.markEnds(of: span)
    guard store.commit(), store.broken == nil else { return false }
    database.compact(from: span.start, to: end)
    return true
  }
}

extension Database {
  /// Puts the two markers of a rewrite into the pending batch.
  /// - Returns: the key of the second.
  func markEnds(of span: KeySpan) -> [UInt8] {
    // No entry has these keys: an entry's key ends with a sequence number, which these bytes never are.
    let suffix = [UInt8](repeating: 0, count: StorageKey.sequenceBytes)
    delete(span.start + suffix)
    delete(span.end + suffix)
    return span.end + suffix
  }
}
