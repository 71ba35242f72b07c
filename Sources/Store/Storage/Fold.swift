// Folding: several versions of one row become their merge, in one batch. The merge takes the newest version's key,
// unless that is shared (Overwrites.swift); what a deletion hides is gone with it, and the deletion stays: only
// `Sweep` purges.

import Base
import Data

/// All versions of one row (or static row, or partition deletion), in any order. They are merged as they come, so the
/// memory needed depends on the row's size and not on its history.
struct Versions {
  private static let minMergedBytes = 256 << 10

  let prefix: [UInt8]
  let kind: EntryKind
  let clustering: [UInt8]
  private(set) var invertedSequences: [UInt64] = []
  /// The first may be the merge of many.
  private(set) var values: [[UInt8]] = []
  /// The size of all versions, as they are stored.
  private(set) var byteCount = 0
  /// When `byteCount` reaches it, the values are merged into one.
  private var nextMergeBytes = minMergedBytes

  init(prefix: [UInt8], kind: EntryKind, clustering: [UInt8]) {
    self.prefix = prefix
    self.kind = kind
    self.clustering = clustering
  }

  var count: Int { invertedSequences.count }

  mutating func append(_ invertedSequence: UInt64, _ value: [UInt8]) throws(StorageFailure) {
    invertedSequences.append(invertedSequence)
    values.append(value)
    byteCount += value.count
    guard byteCount >= nextMergeBytes, values.count > 1 else { return }
    values = [try decoded { () throws(DecodeError) in try merged() }]
    nextMergeBytes = byteCount + max(Self.minMergedBytes, values[0].count)
  }

  func key(_ invertedSequence: UInt64) -> [UInt8] {
    var key = stem
    StorageKey.append(invertedSequence, to: &key)
    return key
  }

  /// The key without its sequence.
  var stem: [UInt8] {
    var key = prefix
    key.append(kind.rawValue)
    key.append(contentsOf: clustering)
    return key
  }

  /// The value of the version that was written last, if it replaces all others and so is their merge.
  var survivor: [UInt8]? {
    guard values.count == count, count > 1 else { return nil }
    let newest = invertedSequences[0] < invertedSequences[count - 1] ? 0 : count - 1
    let isAlone = values.indices.allSatisfy { $0 == newest || EntryCodec.supersedes(values[newest], values[$0]) }
    return isAlone ? values[newest] : nil
  }

  /// Nil once it has been merged with others.
  func value(_ invertedSequence: UInt64) -> [UInt8]? {
    values.count == count ? invertedSequences.firstIndex(of: invertedSequence).map { values[$0] } : nil
  }

  func mergedRow() throws(DecodeError) -> Row {
    var rows: [Row] = []
    for value in values { rows.append(try EntryCodec.decodeRow(value)) }
    return Row.merged(rows)
  }

  func mergedDeletion() throws(DecodeError) -> Deletion {
    var deletion = try Entry(kind: kind, clustering: [], value: values[0]).deletion()
    for value in values.dropFirst() {
      deletion = deletion.merged(with: try Entry(kind: kind, clustering: [], value: value).deletion())
    }
    return deletion
  }

  func merged() throws(DecodeError) -> [UInt8] {
    kind == .partitionDeletion
      ? Entry.partitionDeletion(try mergedDeletion()).value : EntryCodec.encode(try mergedRow())
  }
}

/// Reports a stored value that cannot be decoded as damage.
func decoded<Value>(_ body: () throws(DecodeError) -> Value) throws(StorageFailure) -> Value {
  do { return try body() } catch { throw .corrupt("a stored value: \(error)") }
}

/// A replacement that a read or compaction found worth making.
enum Fold {
  /// Nil: a deletion shadows all of them.
  case versions(Versions, merged: [UInt8]?)
  /// Range deletions of one partition, by the disjoint ranges that mean the same.
  case ranges(prefix: [UInt8], oldKeys: [[UInt8]], merged: [RangeDeletion])
}
