import Testing
import World

@testable import Node

@Suite struct SnapshotMarginTests {
  @Test(arguments: [(Int64(200) << 20, Int64(64) << 20), (50 << 30, 5 << 30), (4 << 40, 20 << 30)])
  func snapshotsGiveWayBeforeUploadsAreRefused(totalBytes: Int64, marginBytes: Int64) {
    let disk = DiskSpace(freeBytes: totalBytes / 2, totalBytes: totalBytes)
    #expect(SnapshotMargin(freeBytes: disk.freeBytes, storedBytes: 0, mediaDisk: disk).bytes == marginBytes)
    #expect(DiskSpace(freeBytes: marginBytes, totalBytes: totalBytes).spareBytes > 0)
  }

  @Test func aLargeMediaDiskSaysNothingAboutTheDataDisk() {
    let media = DiskSpace(freeBytes: 3 << 40, totalBytes: 4 << 40)
    #expect(SnapshotMargin(freeBytes: 10 << 30, storedBytes: 10 << 30, mediaDisk: media).bytes == 2 << 30)
  }
}
