// Removes what a deletion hides of a partition from this node's files. Other dead data leaves them only when enough of
// a table is dead to make it worth rewriting.
//
// The partition is merged, and the files that hold its keys or its Paxos state are rewritten. At the end, so are the
// files of hints, batches and the backup's log, which may have held a copy. Other partitions' Paxos state is left
// alone, because it grows with the node. Each erasure's progress is a local record, so it survives a restart.

import Base
import Data
import World

/// Loop-bound.
public final class Eraser {
  static let recordPrefix = Array("erase/".utf8)

  /// The keys of Paxos state continue with the incarnation and the token. Every other local record that can hold a
  /// row's values must sort before them.
  public static let paxosStatePrefix = Array("paxos/state/".utf8)
  private static let copies = KeySpan(
    start: [StorageKey.localNamespace], end: [StorageKey.localNamespace] + paxosStatePrefix)
  private static let pageRecords = 1000

  /// How far a partition is.
  private enum Progress: UInt8 {
    case deleted, merged, rewritten, paxosStateRewritten
  }

  /// Erasures that share the last rewrite.
  private struct Group {
    var keys: [[UInt8]]
    /// Whether the node still has any of the writes that it kept for others when the group was formed.
    let isHeldUp: () -> Bool
  }

  /// Unlike the `Rewriter`'s, it never waits behind another, and it ends only when the old files are gone.
  private struct Rewrite {
    enum Stage {
      case waiting, flushing, rewriting
      /// LevelDB keeps a replaced file until its next flush if an iterator was open when the rewrite ended.
      case deletingFiles
    }

    let span: KeySpan
    var stage = Stage.waiting
  }

  /// An erasure has something to do, so the `Rewriter` lets it go first.
  private(set) var isWaiting = false
  private unowned let store: Store
  private var mayHaveRecords = false
  private var mayHaveUnfinished = false
  private var group: Group?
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
    mayHaveUnfinished = true
    group?.keys.removeAll { $0 == key }
    start()
  }

  func load() throws(StorageFailure) {
    mayHaveRecords = try !store.scanLocal(prefix: Self.recordPrefix, limit: 1).isEmpty
    mayHaveUnfinished = mayHaveRecords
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
    // Scans do not see the pending batch. And a merge deletes the keys that it reads, so its batch must overwrite none.
    store.commit()
    guard database.pendingOperations == 0 else { return false }
    if let record = try firstUnfinished() { return try advance(record.key, from: record.value) }
    if group == nil {
      let keys = try store.scanLocal(prefix: Self.recordPrefix, limit: Self.pageRecords).map(\.key)
      mayHaveRecords = !keys.isEmpty
      if mayHaveRecords { group = Group(keys: keys, isHeldUp: store.owner.watchKeptWrites()) }
    }
    guard let group, !group.isHeldUp() else { return true }
    if isRewritten(Self.copies, isLast: true) {
      for key in group.keys { try store.deleteLocal(key) }
      store.counters.erasures += UInt64(group.keys.count)
      self.group = nil
    }
    return false
  }

  /// The first erasure that has more to do than the last rewrite.
  private func firstUnfinished() throws(StorageFailure) -> (key: [UInt8], value: [UInt8])? {
    var last: [UInt8]?
    while mayHaveUnfinished {
      let page = try store.scanLocal(prefix: Self.recordPrefix, after: last, limit: Self.pageRecords)
      if let record = page.first(where: { $0.value != [Progress.paxosStateRewritten.rawValue] }) { return record }
      last = page.last?.key
      mayHaveUnfinished = last != nil
    }
    return nil
  }

  /// - Returns: whether there is nothing to do now.
  private func advance(_ key: [UInt8], from progress: [UInt8]) throws(StorageFailure) -> Bool {
    let partition = Array(key.dropFirst(Self.recordPrefix.count))
    switch progress.first.flatMap(Progress.init) {
    case .deleted:
      // Merging would make distrusted entries look new, so it waits until they are discarded or trusted again.
      guard try isTrusted(partition) else { return true }
      _ = store.beginSequences(of: StorageKey.incarnation(of: partition))
      try merge(partition)
      try store.putLocal(key, [Progress.merged.rawValue])
    case .rewritten:
      guard isRewritten(try Self.paxosState(of: partition), isLast: false) else { break }
      try store.putLocal(key, [Progress.paxosStateRewritten.rawValue])
    default:
      guard isRewritten(KeySpan(prefix: partition), isLast: false) else { break }
      try store.putLocal(key, [Progress.rewritten.rawValue])
    }
    return false
  }

  private static func paxosState(of partition: [UInt8]) throws(StorageFailure) -> KeySpan {
    var prefix = [StorageKey.localNamespace] + paxosStatePrefix
    StorageKey.append(StorageKey.incarnation(of: partition), to: &prefix)
    StorageKey.append(UInt64(bitPattern: try StorageKey.decodePartition(partition + [0]).key.token), to: &prefix)
    return KeySpan(prefix: prefix)
  }

  /// Starts the next stage of rewriting the files of a span.
  /// - Parameter isLast: whether to delete the replaced files afterwards, also those of earlier rewrites.
  /// - Returns: whether all stages are done.
  private func isRewritten(_ span: KeySpan, isLast: Bool) -> Bool {
    // The compaction runs on another thread, and would keep what a pending deletion has not removed yet.
    guard database.pendingOperations == 0, store.broken == nil else { return false }
    if rewrite?.span != span { rewrite = Rewrite(span: span) }
    switch rewrite?.stage {
    case .waiting:
      store.rewriter.flushMemtable()
      rewrite?.stage = .flushing
    case .flushing:
      if store.rewriter.rewriteFiles(of: span) { rewrite?.stage = .rewriting }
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
