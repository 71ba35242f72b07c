// Overwriting in place. A write normally gets a new sequence number, and compaction has to find the version that it has
// replaced. But if it surely replaces an earlier write whole, it may take that one's key, and LevelDB drops the old
// value by itself.
//
// So a table's writes that set the same columns share one sequence number. No read is needed to know that a write is
// the newer one: rows are hashed into buckets, and each bucket knows the greatest timestamp that was written this way.
// Any other write gets a number of its own. Numbers are shared only within one run of the process.

import Base
import Codec
import Data

struct OverwriteBuckets {
  private struct Bucket {
    var timestampMicroseconds = Int64.min
    /// Names the batch that has its last write.
    var ticket: UInt64 = 0
  }

  private let count: Int
  private var buckets: [Bucket] = []

  init(count: Int) { self.count = count }

  private func index(_ stem: [UInt8]) -> Int { Int(XXH3.hash(stem) % UInt64(count)) }

  /// - Returns: whether the timestamp is greater than all earlier ones of this row.
  mutating func advance(_ stem: [UInt8], to timestampMicroseconds: Int64, ticket: UInt64) -> Bool {
    if buckets.isEmpty { buckets = [Bucket](repeating: Bucket(), count: count) }
    let index = index(stem)
    guard timestampMicroseconds > buckets[index].timestampMicroseconds else { return false }
    buckets[index] = Bucket(timestampMicroseconds: timestampMicroseconds, ticket: ticket)
    return true
  }

  /// Whether a batch may overwrite this row.
  func mayOverwrite(_ stem: [UInt8], in ticket: UInt64) -> Bool {
    !buckets.isEmpty && buckets[index(stem)].ticket == ticket
  }
}
