// Removes what a deletion hides of a partition from this node's files. Other dead data leaves them only when enough of
// a table is dead to make it worth rewriting.
//
// The partition is merged, and the files that hold its keys are rewritten. At the end, so are the files of the local
// records, because a hint may have held a copy. Each erasure's progress is a local record, so it survives a restart.

import Base
import Data
import World

/// Loop-bound.
public final class Eraser {
  static let recordPrefix = Array("erase/".utf8)

  /// How far a partition is.
  private enum Progress: UInt8 {
    case deleted, merged, rewritten
  }

  /// Unlike the `Rewriter`'s, it never waits behind another, and it ends only when the old files are gone.
  private struct Rewrite {
    enum Stage {
      case waiting, flushing, rewriting
      /// LevelDB keeps a replaced file until its next flush if an iterator was open when the rewrite ended.
      case deletingFiles
    }

    let prefix: [UInt8]
    var stage = Stage.waiting
  }

  /// An erasure has something to do, so the `Rewriter` lets it go first.
  private(set) var isWaiting = false
  private unowned let store: Store
  private var mayHaveRecords = false
  private var timer: TimerToken?
  private var rewrite: Rewrite?
  private var database: Database { store.database }

  init(_ store: Store) { self.store = store }

  /// Erases what is deleted of a partition. Its record goes into the pending batch, which has the deletion.
  public func erase(_ partition: PartitionKey, incarnation: UInt32) {
    var key = Self.recordPrefix
    StorageKey.appendPartition(incarnation: incarnation, partition, to: &key)
    store.putGathered(key, [Progress.deleted.rawValue])
    mayHaveRecords = true
    start()
  }

  func load() throws(StorageFailure) {
    mayHaveRecords = try !store.scanLocal(prefix: Self.recordPrefix, limit: 1).isEmpty
  }

  func start() {
    guard mayHaveRecords, timer == nil, !store.isClosed else { return }
    timer = store.timers.schedule(after: store.options.maintenanceInterval) { [weak self] in
      self?.timer = nil
      self?.step()
      self?.start()
    }
  }

  func stop() {
    if let timer = timer.take() { store.timers.cancel(timer) }
  }

  /// - Returns: whether there is nothing to erase now.
  @discardableResult
  func step() -> Bool {
    guard !store.isClosed, store.broken == nil, !store.maintenance.hasPendingChanges else { return false }
    do throws(StorageFailure) { isWaiting = try !advance() } catch {
      store.noteFailure(error)
      isWaiting = false
    }
    return !isWaiting
  }

  /// - Returns: whether there is nothing to do now.
  private func advance() throws(StorageFailure) -> Bool {
    guard mayHaveRecords else { return true }
    if database.isCompacting || database.pressure != .none { return false }
    let records = try store.scanLocal(prefix: Self.recordPrefix, limit: 1000)
    mayHaveRecords = !records.isEmpty
    if let record = records.first(where: { $0.value != [Progress.rewritten.rawValue] }) {
      let partition = Array(record.key.dropFirst(Self.recordPrefix.count))
      if record.value == [Progress.deleted.rawValue] {
        // Merging would make distrusted entries look new, so it waits until they are discarded or trusted again.
        guard try isTrusted(partition) else { return true }
        // The merge deletes the keys that it reads, so none of them may be overwritten in its batch.
        store.commit()
        guard database.pendingOperations == 0 else { return false }
        _ = store.beginSequences(of: StorageKey.incarnation(of: partition))
        try merge(partition)
        try store.putLocal(record.key, [Progress.merged.rawValue])
      } else if isRewritten(partition, isLast: false) {
        try store.putLocal(record.key, [Progress.rewritten.rawValue])
      }
      return false
    }
    guard !records.isEmpty, !store.owner.keepsForOthers() else { return true }
    if isRewritten([StorageKey.localNamespace], isLast: true) {
      for record in records { try store.deleteLocal(record.key) }
      store.counters.erasures += UInt64(records.count)
    }
    return false
  }

  /// Starts the next stage of rewriting the files of the keys that begin with `prefix`.
  /// - Parameter isLast: whether to delete the replaced files afterwards, also those of earlier rewrites.
  /// - Returns: whether all stages are done.
  private func isRewritten(_ prefix: [UInt8], isLast: Bool) -> Bool {
    // The compaction runs on another thread, and would keep what a pending deletion has not removed yet.
    store.commit()
    guard database.pendingOperations == 0, store.broken == nil else { return false }
    if rewrite?.prefix != prefix { rewrite = Rewrite(prefix: prefix) }
    switch rewrite?.stage {
    case .waiting:
      store.rewriter.flushMemtable()
      rewrite?.stage = .flushing
    case .flushing:
      if store.rewriter.rewriteFiles(of: KeySpan(prefix: prefix)) { rewrite?.stage = .rewriting }
    case .rewriting where isLast:
      store.rewriter.flushMemtable()
      rewrite?.stage = .deletingFiles
    case .rewriting, .deletingFiles, nil:
      rewrite = nil
      return true
    }
    return false
  }

  private func isTrusted(_ prefix: [UInt8]) throws(StorageFailure) -> Bool {
    let token = try StorageKey.decodePartition(prefix + [0]).key.token
    return (store.tables[StorageKey.incarnation(of: prefix)]?.firstTrustedSequence(at: token) ?? 0) == 0
  }

  /// Makes all versions of everything in a partition one, without what a deletion hides.
  private func merge(_ prefix: [UInt8]) throws(StorageFailure) {
    let (key, _) = try StorageKey.decodePartition(prefix + [0])
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(prefix)
    var entries: [Entry] = []
    var keys: [[UInt8]] = []
    while iterator.isValid, iterator.keyHasPrefix(prefix) {
      entries.append(try iterator.storedEntry(prefixBytes: prefix.count))
      keys.append(iterator.key)
      try iterator.next()
    }
    try iterator.check()
    guard !entries.isEmpty else { return }
    let merged: Partition
    do throws(DecodeError) { merged = try Partition.merged([Partition(key: key, entries: entries)]) } catch {
      throw .corrupt("a stored value: \(error)")
    }
    try store.apply(merged, incarnation: StorageKey.incarnation(of: prefix))
    for key in keys { database.delete(key) }
  }
}
