// Looks at some of the writes, to find a single row or partition that holds much of a table's dead data.

import Base
import Codec
import Data

/// A value inside the store, so that a write reaches it without reference counting.
struct WriteSampler {
  /// One entry is looked at for so many bytes written.
  private static let intervalBytes = 256 << 10
  private static let maxDeletions = 16

  /// Each write counts it down.
  var bytesUntilSample = intervalBytes
  /// Hashes of the last rows that were looked at.
  private var rows: [UInt64] = []
  /// What some of the latest partition and range deletions cover.
  private var deletions: [KeySpan] = []

  /// Counts the bytes towards the row's table, and compacts a row that takes a quarter of all bytes written.
  /// - Parameter stem: the row's key without a sequence number.
  mutating func sample(_ stem: [UInt8], in store: Store) {
    bytesUntilSample = Self.intervalBytes
    store.tableSampler.noteWritten(Self.intervalBytes, to: store.state(of: StorageKey.incarnation(of: stem)))
    let hash = XXH3.hash(stem)
    rows = rows.suffix(63) + [hash]
    guard rows.count(where: { $0 == hash }) >= 16 else { return }
    rows.removeAll { $0 == hash }
    store.compactor.enqueue(KeySpan(prefix: stem), isUrgent: true)
  }

  mutating func noteDeletion(of span: @autoclosure () -> KeySpan) {
    if deletions.count < Self.maxDeletions { deletions.append(span()) }
  }

  mutating func compactLargeDeletions(in store: Store) {
    for span in deletions where store.database.approximateBytes(from: span.start, to: span.end) >= 1 << 20 {
      store.compactor.enqueue(span, isUrgent: false)
    }
    deletions = []
  }
}
