// What repair needs to know of the rows that a replica has read.

import Codec
import Coordinator
import Data

extension ReadResponse {
  /// One for each entry, in order; it covers the entry's partition, place and value.
  var entryHashes: [UInt64] {
    partitions.flatMap { partition in
      let key = XXH3.hash(partition.key.bytes)
      return partition.entries.map { entry in
        XXH3.hash(entry.value, seed: XXH3.hash(entry.clustering, seed: key &+ UInt64(entry.kind.rawValue)))
      }
    }
  }

  /// The partitions with the entries whose index passes the test.
  func partitions(keeping isKept: (Int) -> Bool) -> [Partition] {
    var index = 0
    return partitions.compactMap { partition in
      let entries = partition.entries.filter { _ in
        index += 1
        return isKept(index - 1)
      }
      return entries.isEmpty ? nil : Partition(key: partition.key, entries: entries)
    }
  }

  var entryCount: Int { partitions.reduce(0) { $0 + $1.entries.count } }
  var byteCount: Int { partitions.reduce(0) { $0 + $1.byteCount } }

  func hasDeletions(before seconds: Int64) -> Bool {
    partitions.contains { $0.entries.contains { $0.earliestDeletionSeconds < seconds } }
  }
}
