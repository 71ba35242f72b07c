// Deleting whole spans key by key, since LevelDB has no range delete: tables that were dropped or truncated, ranges
// that are other nodes' now, and distrusted entries.

import Base
import Data

/// Rows of which this node has no copy any more.
public struct StrayRange: Equatable, Sendable {
  var incarnation: UInt32
  var range: TokenRange

  public init(incarnation: UInt32, range: TokenRange) {
    self.incarnation = incarnation
    self.range = range
  }
}

struct Removal {
  enum Reason: Equatable {
    case dropped, stray, index
    case distrusted(DistrustedRange)
  }

  let span: KeySpan
  let reason: Reason
  /// The first key that is still to be looked at.
  var position: [UInt8]
  /// Deleted since LevelDB was last asked to rewrite the files, and from where.
  var unrewritten = SweepTally()
  var unrewrittenStart: [UInt8]

  init(_ span: KeySpan, _ reason: Reason) {
    self.span = span
    self.reason = reason
    position = span.start
    unrewrittenStart = span.start
  }
}

extension Store {
  /// Gives up an incarnation (DROP, TRUNCATE): its entries are deleted in the background, also after a restart.
  /// - Throws: `overloaded`, `diskFull`, `closed`.
  public func drop(incarnation: UInt32) throws(StorageFailure) {
    try admit()
    guard dropped.insert(incarnation).inserted else { return }
    hasPending = true
    database.put(MetaName.key(MetaName.drop, incarnation), [])
    database.delete([StorageKey.localNamespace] + Self.marksKey(incarnation))
    tables[incarnation] = nil
    lastState = nil
    cache.removeAll()
    wakeMaintenance()
  }

  /// Gives up every incarnation that no table has: a node that died between writing a schema down and giving up what it
  /// no longer names would keep those rows for ever. One seek for each incarnation that is there.
  /// - Parameters:
  ///   - epoch: of a schema that is on disk; incarnations above it are not its business.
  ///   - current: of all its tables.
  /// - Throws: `corrupt`, `io`, and as `drop`.
  public func dropUnknown(upTo epoch: UInt32, except current: Set<UInt32>) throws(StorageFailure) {
    var next: UInt32 = 0
    while let found = try firstIncarnation(from: next), found <= epoch {
      if !current.contains(found) { try drop(incarnation: found) }
      if found == .max { return }
      next = found + 1
    }
  }

  func firstIncarnation(from incarnation: UInt32) throws(StorageFailure) -> UInt32? {
    var start: [UInt8] = []
    StorageKey.appendIncarnation(incarnation, to: &start)
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek(start)
    try iterator.check()
    guard iterator.isValid, iterator.keyByte(0) == StorageKey.dataNamespace else { return nil }
    guard iterator.keyCount >= start.count else { throw .corrupt("invalid data key of \(iterator.keyCount) bytes") }
    return (1..<start.count).reduce(0) { $0 << 8 | UInt32(iterator.keyByte($1)) }
  }

  /// Deletes these in the background, in place of those that were named before. Nothing is remembered over a restart.
  public func deleteStrays(_ strays: [StrayRange]) {
    if strays.isEmpty { endCleanups { $0.isInterrupted = true } }
    maintenance.strays = strays.map { Removal(KeySpan(incarnation: $0.incarnation, $0.range), .stray) }
  }

  /// One step with the last of `removals`, and with those before it while they turn out to be empty.
  /// - Returns: those that are not finished.
  func step(_ removals: [Removal]) throws(StorageFailure) -> [Removal] {
    guard let next = removals.last, isStepInMemory(from: next.position) else { return removals }
    var left = removals
    var tally = SweepTally()
    var iterator = try database.iterator(fillCache: false)
    while isWithinStep(tally), var removal = left.popLast() {
      let isDone = try advance(&removal, &iterator, &tally)
      if isDone || removal.unrewritten.removedBytes >= options.rewriteBytes {
        if isWorthRewriting(keys: removal.unrewritten.removedKeys, bytes: removal.unrewritten.removedBytes) {
          rewrite(KeySpan(start: removal.unrewrittenStart, end: removal.position))
        }
        removal.unrewritten = SweepTally()
        removal.unrewrittenStart = removal.position
      }
      if !isDone { left.append(removal) }
      // A seek counts as a key.
      tally.scannedKeys += 1
    }
    counters.reclaimedBytes += UInt64(tally.removedBytes)
    return left
  }

  func dropStep(of incarnation: UInt32) throws(StorageFailure) {
    let known = maintenance.dropping.flatMap { $0.span.incarnation == incarnation ? $0 : nil }
    maintenance.dropping = try step([known ?? Removal(KeySpan(incarnation: incarnation, .all), .dropped)]).first
    guard maintenance.dropping == nil else { return }
    database.delete(MetaName.key(MetaName.drop, incarnation))
    database.delete(MetaName.key(MetaName.head, incarnation))
    dropped.remove(incarnation)
    tables[incarnation] = nil
    lastState = nil
    maintenance.finishedDrops.append(incarnation)
  }

  private func isWithinStep(_ tally: SweepTally) -> Bool {
    tally.scannedKeys < options.maintenanceKeys && tally.scannedBytes < options.maintenanceBytes
  }

  /// - Returns: whether it has reached the end of its span.
  private func advance(
    _ removal: inout Removal, _ iterator: inout DatabaseIterator, _ tally: inout SweepTally
  ) throws(StorageFailure) -> Bool {
    var keptFrom = StorageKey.maxSequence
    if case .distrusted(let range) = removal.reason { keptFrom = range.belowSequence }
    let before = tally
    var partition: [UInt8] = []
    try iterator.seek(removal.position)
    while iterator.isValid, iterator.compareKey(removal.span.end) < 0, isWithinStep(tally) {
      let bytes = iterator.keyCount + iterator.valueCount
      tally.scannedKeys += 1
      tally.scannedBytes += bytes
      if removal.reason == .stray, partition.isEmpty || !iterator.keyHasPrefix(partition) {
        partition = iterator.key(from: 0, to: try StorageKey.decodePartition(iterator.key).prefixBytes)
        cache.willChange(prefix: partition)
      }
      if keptFrom == StorageKey.maxSequence || iterator.invertedSequence > StorageKey.maxSequence - keptFrom {
        database.delete(iterator.key)
        tally.removedKeys += 1
        tally.removedBytes += bytes
      }
      try iterator.next()
    }
    try iterator.check()
    let isDone = !iterator.isValid || iterator.compareKey(removal.span.end) >= 0
    removal.position = isDone ? removal.span.end : iterator.key
    removal.unrewritten.removedKeys += tally.removedKeys - before.removedKeys
    removal.unrewritten.removedBytes += tally.removedBytes - before.removedBytes
    if removal.reason == .dropped { counters.droppedKeys += UInt64(tally.removedKeys - before.removedKeys) }
    return isDone
  }
}
