// A read: one iterator, which is one snapshot, from its first seek to its last step; nothing is held afterwards.

import Base
import Data

extension Store {
  /// A partition whose read takes more has its files rewritten: a row of it has been overwritten thousands of times.
  private static let maxSkippingWork: Int64 = 20_000

  /// What this node has within the command, as of the last commit: merged, deletions included, entries in canonical
  /// order (ascending also where the command is reversed: then they are the last ones).
  ///
  /// `hasMore` is true when the answer's limit of rows or bytes, or a single partition's own, ended it before its end.
  /// - Throws: `corrupt`, `io`, `tooLarge`, `closed`.
  public func read(_ command: ReadCommand) throws(StorageFailure) -> ReadResponse {
    if isClosed { throw .closed }
    counters.reads += 1
    if case .partition(let key) = command.scope { return try readOne(command, key) }
    var run = ReadRun(command: command, store: self)
    try scan(&run, through: nil)
    noteDeadData(run)
    return finish(&run)
  }

  /// The same for repair, which is no client's read.
  /// - Parameters:
  ///   - command: for all rows of a range of tokens, forwards.
  ///   - last: where the answer ends at the latest; nil: with the range.
  ///   - maxBytes: as `StoreOptions.maxResponseBytes`.
  public func read(
    _ command: ReadCommand, through last: ReadCursor?, maxBytes: Int
  ) throws(StorageFailure) -> ReadResponse {
    if isClosed { throw .closed }
    var run = ReadRun(command: command, store: self)
    run.maxResponseBytes = min(maxBytes, options.maxResponseBytes)
    try scan(&run, through: last)
    run.endBehindFinishedPartition()
    return finish(&run)
  }

  private func scan(_ run: inout ReadRun, through last: ReadCursor?) throws(StorageFailure) {
    do throws(StorageFailure) {
      var iterator = try database.iterator(fillCache: run.command.isShortFirstPage)
      try scan(&run, &iterator, through: last)
      try iterator.check()
    } catch {
      noteFailure(error)
      throw error
    }
  }

  private func readOne(_ command: ReadCommand, _ key: PartitionKey) throws(StorageFailure) -> ReadResponse {
    if let cached = cache.find(key, command) {
      counters.cachedReads += 1
      return cached
    }
    var prefix = keyBuffer
    keyBuffer = []
    prefix.removeAll(keepingCapacity: true)
    StorageKey.appendPartition(incarnation: command.incarnation, key, to: &prefix)
    defer { keyBuffer = prefix }
    var run = ReadRun(command: command, store: self)
    let skipped = database.skippingWork
    do throws(StorageFailure) {
      var iterator = try database.sharedIterator(isForward: !command.isReversed)
      try run.readPartition(&iterator, key, prefix: prefix, ranges: command.ranges, position: .anywhere)
      try iterator.check()
    } catch {
      database.releaseSharedIterator()
      noteFailure(error)
      throw error
    }
    if database.skippingWork - skipped > Self.maxSkippingWork, !compactor.isPaused(command.incarnation) {
      rewriter.rewrite(KeySpan(prefix: prefix))
    }
    noteDeadData(run)
    let response = finish(&run)
    if run.isTimeless, cache.admits(key, answerBytes: run.responseBytes) {
      var answer = CachedAnswer(command, response, bytes: run.responseBytes, isPlain: run.isPlain)
      // Only a read of the store notices that tombstones have become overdue.
      if run.dead.count + run.dead.mortalElements >= options.urgentDeadEntries { answer.period = command.cachePeriod }
      cache.insert(answer, incarnation: command.incarnation, key)
    }
    return response
  }

  private func scan(
    _ run: inout ReadRun, _ iterator: inout DatabaseIterator, through last: ReadCursor?
  ) throws(StorageFailure) {
    let command = run.command
    guard case .range(let range, let cursor) = command.scope else { return }
    var end = KeySpan(incarnation: command.incarnation, range).end
    if let last, range.contains(last.key.token) { end = KeySpan(incarnation: command.incarnation, last.key).end }
    func ranges(of key: PartitionKey) -> [ClusteringRange] {
      guard let last, last.key == key, let clustering = last.clustering else { return command.ranges }
      return ClusteringRange.parts(of: command.ranges, through: clustering, isReversed: false)
    }
    if let cursor, cursor.key.token > range.last { return }
    var start: [UInt8] = []
    if let cursor, range.contains(cursor.key.token) {
      StorageKey.appendPartition(incarnation: command.incarnation, cursor.key, to: &start)
      if let clustering = cursor.clustering {
        let rest = ClusteringRange.rest(of: ranges(of: cursor.key), behind: clustering, isReversed: command.isReversed)
        try run.readPartition(
          &iterator, cursor.key, prefix: start, ranges: rest, position: .anywhere, isContinued: true)
        if run.isFull {
          try run.noteMore(&iterator, behind: start, end: end)
          return
        }
      }
      guard let next = StorageKey.successor(of: start) else { return }
      start = next
    } else {
      StorageKey.appendToken(incarnation: command.incarnation, range.first, to: &start)
    }
    try iterator.seek(start)
    while iterator.isValid, iterator.compareKey(end) < 0 {
      var prefix = iterator.key
      let (key, prefixBytes) = try StorageKey.decodePartition(prefix)
      prefix.removeLast(prefix.count - prefixBytes)
      try run.readPartition(&iterator, key, prefix: prefix, ranges: ranges(of: key), position: .atFirst)
      if run.isFull {
        try run.noteMore(&iterator, behind: prefix, end: end)
        return
      }
      // The partition was read to its end: the iterator stands behind it, unless it went backwards or stopped early.
      if command.isReversed || !iterator.isValid || iterator.keyHasPrefix(prefix) {
        guard let next = StorageKey.successor(of: prefix) else { return }
        try iterator.seek(next)
      }
    }
  }

  func noteFailure(_ failure: StorageFailure) {
    guard case .corrupt = failure else { return }
    counters.corruptions += 1
    onCorruption(failure)
  }

  private func noteDeadData(_ run: borrowing ReadRun) {
    run.table.noteRead(tombstones: run.dead.count)
    guard run.dead.count > 0 || run.dead.removable > 0 || run.dead.overdue > 0 else { return }
    let dead = run.dead
    let incarnation = run.table.incarnation
    run.table.tombstonesRead += UInt64(dead.count)
    if dead.overdue >= options.urgentDeadEntries, let tokens = dead.overdueTokens {
      compactor.onOverdue(incarnation, tokens)
    }
    let isRecurring =
      run.table.reads >= 16
      && min(dead.removable, Int(run.table.latestTombstonesPerRead)) >= options.recurringDeadEntries
    if isRecurring || dead.removable >= options.urgentDeadEntries, let first = dead.first, let last = dead.last {
      let span = KeySpan(incarnation: incarnation, first).joined(KeySpan(incarnation: incarnation, last))
      compactor.enqueue(span, isUrgent: true)
    }
  }

  private func finish(_ run: inout ReadRun) -> ReadResponse {
    counters.versionsMerged += UInt64(run.versionsMerged)
    for fold in run.folds { merger.carryOut(fold) }
    return ReadResponse(
      partitions: run.partitions, hasMore: run.hasMore, statedEnd: run.hasMore ? run.statedEnd : nil)
  }
}

extension ReadCommand {
  /// Whether it is no part of a long scan, whose blocks would push out those of point reads.
  fileprivate var isShortFirstPage: Bool {
    guard case .range(_, after: nil) = scope else { return false }
    return rowLimit <= 200
  }
}
