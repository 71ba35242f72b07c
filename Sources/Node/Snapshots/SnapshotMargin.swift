// The free space on the data disk below which automatic snapshots give way: a tenth of the disk, within bounds. That is
// twice the reserve at which uploads and encodes are refused (`DiskSpace.spareBytes`).

import World

struct SnapshotMargin {
  /// Twice what compaction needs.
  private static let minBytes: Int64 = 64 << 20
  private static let maxBytes: Int64 = 20 << 30

  let bytes: Int64

  init() { bytes = Self.minBytes }

  /// The store does not know its disk's size. The media's disk is the same one if it has about as much free space.
  init(freeBytes: Int64, storedBytes: Int64, mediaDisk: DiskSpace) {
    let isShared = abs(mediaDisk.freeBytes - freeBytes) <= Self.minBytes
    let tenth = isShared ? mediaDisk.totalBytes / 10 : freeBytes / 10 + storedBytes / 10
    bytes = min(max(tenth, Self.minBytes), Self.maxBytes)
  }
}
