// Erasing: what a deletion hides of a partition leaves this node's files, too. Elsewhere that happens only when
// enough of a table is dead to make it worth rewriting.
//
// A partition is merged, written anew, and then the range of keys that it lies in. So is, at the end, where the node
// keeps what others have missed: a copy may have waited there. How far it is stands in a record of each, so that the
// next life goes on with it.

import Base
import Data

/// Like a `Rewrite`, but it never waits behind one, and it ends only when the old files are gone.
struct ErasureRewrite {
  enum Stage {
    case waiting, flushing, rewriting
    /// LevelDB keeps a replaced file until its next flush if an iterator was open when the rewrite ended.
    case deletingFiles
  }

  var prefix: [UInt8]
  var stage = Stage.waiting
}

extension Store {
  static let erasurePrefix = Array("erase/".utf8)

  /// How far a partition is.
  private enum Step: UInt8 {
    case deleted, merged, rewritten
  }

  /// Has what is deleted of a partition leave the files; for the pending batch, which has the deletion.
  public func erase(_ partition: PartitionKey, incarnation: UInt32) {
    var key = Self.erasurePrefix
    StorageKey.appendPartition(incarnation: incarnation, partition, to: &key)
    putGathered(key, [Step.deleted.rawValue])
    isErasing = true
    eraseLater()
  }

  /// Whether the life before has left something to do.
  func hasErasures() throws(StorageFailure) -> Bool { try !scanLocal(prefix: Self.erasurePrefix, limit: 1).isEmpty }

  /// One bounded step.
  /// - Returns: whether there is nothing to do now.
  func eraseStep() throws(StorageFailure) -> Bool {
    guard isErasing else { return true }
    if database.isCompacting || database.pressure != .none { return false }
    let records = try scanLocal(prefix: Self.erasurePrefix, limit: 1000)
    isErasing = !records.isEmpty
    if let record = records.first(where: { $0.value != [Step.rewritten.rawValue] }) {
      let partition = Array(record.key.dropFirst(Self.erasurePrefix.count))
      if record.value == [Step.deleted.rawValue] {
        // Merging would make distrusted entries look new, so it waits until they are discarded or trusted again.
        guard try isTrusted(partition) else { return true }
        // The merge deletes the keys that it reads, so none of them may be overwritten in its batch.
        commit()
        guard database.pendingOperations == 0 else { return false }
        _ = beginSequences(of: StorageKey.incarnation(of: partition))
        try merge(partition)
        try putLocal(record.key, [Step.merged.rawValue])
      } else if isRewritten(partition, isLast: false) {
        try putLocal(record.key, [Step.rewritten.rawValue])
      }
      return false
    }
    guard !records.isEmpty, !keepsForOthers() else { return true }
    if isRewritten([StorageKey.localNamespace], isLast: true) {
      for record in records { try deleteLocal(record.key) }
      counters.erasures += UInt64(records.count)
    }
    return false
  }

  /// Starts the next stage of rewriting the files of the keys that begin with `prefix`.
  /// - Parameter isLast: whether to delete the replaced files afterwards, also those of earlier rewrites.
  /// - Returns: whether all stages are done.
  private func isRewritten(_ prefix: [UInt8], isLast: Bool) -> Bool {
    // The compaction runs on another thread, and would keep what a pending deletion has not removed yet.
    commit()
    guard database.pendingOperations == 0, broken == nil else { return false }
    if maintenance.erasure?.prefix != prefix { maintenance.erasure = ErasureRewrite(prefix: prefix) }
    switch maintenance.erasure?.stage {
    case .waiting:
      flushMemtable()
      maintenance.erasure?.stage = .flushing
    case .flushing:
      if rewriteFiles(of: KeySpan(prefix: prefix)) { maintenance.erasure?.stage = .rewriting }
    case .rewriting where isLast:
      flushMemtable()
      maintenance.erasure?.stage = .deletingFiles
    case .rewriting, .deletingFiles, nil:
      maintenance.erasure = nil
      return true
    }
    return false
  }

  private func isTrusted(_ prefix: [UInt8]) throws(StorageFailure) -> Bool {
    let token = try StorageKey.decodePartition(prefix + [0]).key.token
    return (tables[StorageKey.incarnation(of: prefix)]?.firstTrustedSequence(at: token) ?? 0) == 0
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
    try apply(merged, incarnation: StorageKey.incarnation(of: prefix))
    for key in keys { database.delete(key) }
  }
}
