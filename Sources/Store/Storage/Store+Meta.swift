// Storage's own records: how far sequence numbers are reserved, which incarnations have deletions or static rows, and
// which are being deleted. They go into the same batch, and so the same log, as the entries that need them: whatever
// part of the log survives, an entry never survives without them.

import Base
import Data

/// Sequence numbers, reserved in blocks: the ceiling is written before a number below it is used, so that a restarted
/// node never gives one twice.
struct SequenceBlocks {
  static let blockSize: UInt64 = 1 << 20
  var next: UInt64 = 1
  /// Below it numbers may be used: of the log, and with the pending batch.
  var committedCeiling: UInt64 = 1
  var ceiling: UInt64 = 1

  mutating func committed() { committedCeiling = ceiling }
  /// The pending batch is lost, and with it a ceiling in it.
  mutating func failed() { ceiling = committedCeiling }
}

enum MetaName {
  static let sequence = Array("sequence".utf8)
  static let head = Array("head".utf8)
  static let drop = Array("drop".utf8)

  static func key(_ name: [UInt8], _ incarnation: UInt32? = nil) -> [UInt8] {
    var key = [StorageKey.metaNamespace] + name
    if let incarnation { StorageKey.append(incarnation, to: &key) }
    return key
  }
}

extension Store {
  /// Sets of columns for each table.
  private static let maxSharedSequences = 8

  func loadMeta() throws(StorageFailure) {
    sequences = SequenceBlocks()
    heads = HeadMarks()
    dropped = []
    var iterator = try database.iterator(fillCache: false)
    try iterator.seek([StorageKey.metaNamespace])
    while iterator.isValid, iterator.keyByte(0) == StorageKey.metaNamespace {
      let name = iterator.key(from: 1, to: iterator.keyCount)
      if name == MetaName.sequence {
        sequences.next = try Self.number(iterator.value, bytes: 8)
        guard sequences.next < StorageKey.maxSequence / 2 else { throw .corrupt("a sequence number out of range") }
      } else if name.starts(with: MetaName.head) {
        heads.loaded(UInt32(try Self.number(Array(name.dropFirst(MetaName.head.count)), bytes: 4)))
      } else if name.starts(with: MetaName.drop) {
        dropped.insert(UInt32(try Self.number(Array(name.dropFirst(MetaName.drop.count)), bytes: 4)))
      } else {
        throw .corrupt("unknown storage metadata record")
      }
      try iterator.next()
    }
    try iterator.check()
    sequences.ceiling = sequences.next
    sequences.committedCeiling = sequences.next
  }

  /// Writes them anew, where some may be lost or older ones back.
  func rewriteMeta() throws(StorageFailure) {
    // No log has seen 2^32 numbers given.
    sequences.next = max(sequences.next, database.newestLog << 32)
    sequences.ceiling = sequences.next
    _ = takeSequence()
    for incarnation in dropped.sorted() { database.put(MetaName.key(MetaName.drop, incarnation), []) }
    var marked = heads.known
    var next: UInt32? = 0
    while let from = next, let found = try firstIncarnation(from: from) {
      marked.insert(found)
      next = found == .max ? nil : found + 1
    }
    heads = HeadMarks()
    for incarnation in marked.sorted() { heads.mark(incarnation, in: database) }
  }

  private static func number(_ bytes: [UInt8], bytes count: Int) throws(StorageFailure) -> UInt64 {
    guard bytes.count == count else { throw .corrupt("invalid storage metadata record of \(bytes.count) bytes") }
    return bytes.reduce(0) { $0 << 8 | UInt64($1) }
  }

  // MARK: Sequence numbers

  func takeSequence() -> UInt64 {
    if sequences.next >= sequences.ceiling {
      sequences.ceiling = sequences.next + SequenceBlocks.blockSize
      var value: [UInt8] = []
      StorageKey.append(sequences.ceiling, to: &value)
      database.put(MetaName.key(MetaName.sequence), value)
    }
    sequences.next += 1
    return sequences.next - 1
  }

  /// The sequence number for a row's entry (Overwrites.swift).
  /// - Parameter stem: its key without one.
  func sequence(for row: [UInt8], stem: [UInt8], in table: TableState) -> UInt64 {
    guard let write = EntryCodec.uniformWrite(row) else { return takeSequence() }
    let shared = table.sharedSequences.first { $0.columns == write.columns }?.sequence
    guard shared != nil || table.sharedSequences.count < Self.maxSharedSequences,
      overwrites.advance(stem, to: write.timestampMicroseconds, ticket: pendingTicket)
    else { return takeSequence() }
    if let shared { return shared }
    let sequence = takeSequence()
    table.sharedSequences.append((write.columns, sequence))
    return sequence
  }

  /// Separates a table's entries by age.
  /// - Returns: a sequence number above those of all its entries so far. Every later one has at least this number.
  public func beginSequences(of incarnation: UInt32) -> UInt64 {
    tables[incarnation]?.sharedSequences = []
    return sequences.next
  }

  /// Whether a later write may replace what is stored under this number, without looking at it.
  func isShared(_ invertedSequence: UInt64, in incarnation: UInt32) -> Bool {
    state(of: incarnation).sharedSequences.contains { $0.sequence == StorageKey.maxSequence - invertedSequence }
  }

  // MARK: Dropped tables

  /// Gives up an incarnation (DROP, TRUNCATE): its entries are deleted in the background, also after a restart.
  /// - Throws: `overloaded`, `diskFull`, `closed`.
  public func drop(incarnation: UInt32) throws(StorageFailure) {
    try admit()
    guard dropped.insert(incarnation).inserted else { return }
    hasPending = true
    database.put(MetaName.key(MetaName.drop, incarnation), [])
    database.delete([StorageKey.localNamespace] + Self.marksKey(incarnation))
    forgetState(of: incarnation)
    cache.invalidate(incarnation: incarnation)
    maintenance.wake()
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

  /// The pending batch deletes its last entries.
  func finishDrop(of incarnation: UInt32) {
    database.delete(MetaName.key(MetaName.drop, incarnation))
    database.delete(MetaName.key(MetaName.head, incarnation))
    dropped.remove(incarnation)
    forgetState(of: incarnation)
  }
}

/// Incarnations that have partition deletions, range deletions or static rows. In all others a read need not look in
/// front of the rows, which saves it a seek.
struct HeadMarks {
  /// What reads go by; only grows.
  private(set) var known: Set<UInt32> = []
  /// Whose record is written, or in the pending batch.
  private var recorded: Set<UInt32> = []
  private var pending: Set<UInt32> = []

  func contains(_ incarnation: UInt32) -> Bool { known.contains(incarnation) }

  mutating func loaded(_ incarnation: UInt32) {
    known.insert(incarnation)
    recorded.insert(incarnation)
  }

  mutating func mark(_ incarnation: UInt32, in database: Database) {
    guard recorded.insert(incarnation).inserted else { return }
    known.insert(incarnation)
    pending.insert(incarnation)
    database.put(MetaName.key(MetaName.head, incarnation), [])
  }

  mutating func committed() { pending.removeAll(keepingCapacity: true) }

  mutating func failed() {
    recorded.subtract(pending)
    pending.removeAll(keepingCapacity: true)
  }
}
