// Replaces stored versions by their merge, for reads and for compaction.

import Base
import Data

/// Loop-bound.
final class VersionMerger {
  /// What reads have put into the pending batch, which is no reason to refuse writes.
  private(set) var pendingBytes = 0
  private unowned let store: Store
  private let database: Database
  /// Rows merged since the last commit. Reads still see their versions.
  private var pendingKeys: Set<[UInt8]> = []

  init(_ store: Store) {
    self.store = store
    database = store.database
  }

  func batchEnded() {
    pendingKeys.removeAll(keepingCapacity: true)
    pendingBytes = 0
  }

  /// Puts a read's fold into the pending batch, unless writing is held up. While compaction's changes are pending, the
  /// read has seen rows that those remove, and must not write them again.
  func carryOut(_ fold: Fold) {
    guard store.broken == nil, !store.maintenance.hasPendingChanges,
      database.pendingBytes < store.options.maxPendingBytes,
      database.pressure == .none
    else { return }
    let before = database.pendingBytes
    defer { pendingBytes += database.pendingBytes - before }
    switch fold {
    case .versions(let versions, let merged):
      // The read has not seen an overwrite in the pending batch, which the fold would delete.
      guard !store.overwrites.mayOverwrite(versions.stem, in: store.pendingTicket),
        pendingKeys.insert(versions.stem).inserted
      else { return }
      replace(versions, by: merged)
      store.rewriter.rewriteIfLarge(
        versions.stem, keys: versions.count, bytes: versions.byteCount - (merged?.count ?? 0))
    case .ranges(let prefix, let oldKeys, let merged):
      guard pendingKeys.insert(prefix).inserted else { return }
      replaceRangeDeletions(oldKeys, by: merged, in: prefix)
    }
  }

  /// - Parameter value: nil deletes all versions.
  func replace(_ versions: Versions, by value: [UInt8]?) {
    let kept = value.map { place(of: $0, among: versions) }
    if let kept, let value, value != versions.value(kept) { database.put(versions.key(kept), value) }
    for sequence in versions.invertedSequences where sequence != kept { database.delete(versions.key(sequence)) }
    if versions.count > 1 { noteFold() }
  }

  /// Where the merge of versions goes. A shared key holds nothing but the write that was made to it.
  private func place(of value: [UInt8], among versions: Versions) -> UInt64 {
    let incarnation = StorageKey.incarnation(of: versions.prefix)
    let shared = versions.invertedSequences.filter { store.isShared($0, in: incarnation) }
    if let same = shared.first(where: { versions.value($0) == value }) { return same }
    if let newest = versions.invertedSequences.min(), !shared.contains(newest) { return newest }
    return StorageKey.maxSequence - store.takeSequence()
  }

  /// - Returns: the new ones with their keys.
  @discardableResult
  func replaceRangeDeletions(
    _ oldKeys: [[UInt8]], by merged: [RangeDeletion], in prefix: [UInt8]
  ) -> [StoredRangeDeletion] {
    for key in oldKeys { database.delete(key) }
    let stored = merged.map { range in
      let entry = Entry.rangeDeletion(range)
      var key = prefix
      key.append(entry.kind.rawValue)
      key.append(contentsOf: entry.clustering)
      StorageKey.appendSequence(store.takeSequence(), to: &key)
      database.put(key, entry.value)
      return StoredRangeDeletion(key: key, range: range)
    }
    for each in stored { store.rangeIndexes.willAdd(each, to: prefix) }
    willRemoveRangeDeletions(in: prefix)
    store.rewriter.rewriteIfLarge(prefix + [EntryKind.rangeDeletion.rawValue], keys: oldKeys.count, bytes: 0)
    noteFold()
    return stored
  }

  /// Tells the index and the sweeps that are under way.
  func willRemoveRangeDeletions(in prefix: [UInt8]) {
    store.rangeIndexes.forget(prefix)
    store.compactor.willRemoveRangeDeletions(in: prefix)
  }

  private func noteFold() {
    store.counters.folds += 1
    sometimes("row folded")
  }
}
