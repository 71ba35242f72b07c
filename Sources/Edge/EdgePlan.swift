// The files that an edge should hold now. It may have millions, so it is made on a worker thread.

import EdgeAPI
import Media

struct EdgePlan: Sendable {
  struct Item: Sendable {
    let file: PublishedFile
    /// The file's `cacheKey`.
    let key: UInt64
    let sizeBytes: Int64
  }

  /// Empty before the first plan.
  private(set) var version = ""
  /// Each file once, the most valuable first.
  private(set) var items: [Item] = []
  private(set) var keys: Set<UInt64> = []
  private(set) var bytes: Int64 = 0

  init() {}

  /// - Parameter allowed: nil allows all.
  init(_ listed: [PlannedFiles.Item], version: String, allowed: Set<UInt64>?) {
    self.version = version
    items.reserveCapacity(listed.count)
    for item in listed {
      let key = item.file.cacheKey
      guard allowed?.contains(key) ?? true, keys.insert(key).inserted else { continue }
      items.append(Item(file: item.file, key: key, sizeBytes: item.sizeBytes))
      bytes += item.sizeBytes
    }
  }
}
