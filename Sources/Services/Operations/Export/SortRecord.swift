// One entry of a partition, in the order in which an export merges them.

import Base
import Data

struct SortRecord {
  /// The struct, and the headers of its three arrays.
  private static let overheadBytes = 192

  let key: PartitionKey
  let entry: Entry

  var memoryBytes: Int { Self.overheadBytes + key.bytes.count + entry.byteCount }

  /// A partition's deletion comes first, then its static row. Range deletions are sorted among the rows by their
  /// start, so that only those that cover the current row need to be in memory.
  func precedes(_ other: SortRecord) -> Bool {
    if key != other.key { return PartitionKey.precedes(key, other.key) }
    if section != other.section { return section < other.section }
    if entry.clustering == other.entry.clustering { return entry.kind.rawValue < other.entry.kind.rawValue }
    return entry.clustering.lexicographicallyPrecedes(other.entry.clustering)
  }

  private var section: Int {
    switch entry.kind {
    case .partitionDeletion: 0
    case .staticRow: 1
    case .rangeDeletion, .row: 2
    }
  }
}
