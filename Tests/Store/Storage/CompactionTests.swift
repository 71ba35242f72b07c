import Base
import Data
import Testing

@testable import Storage

@Suite struct CompactionTests {
  private let key = partitionKey(1)

  private func row(_ number: Int, at timestamp: Int64 = 1) -> Entry {
    .row(clustering: clustering(number), liveRow("x", at: timestamp))
  }

  @Test(arguments: [99, 100] as [Int64])
  func onlyTombstonesBelowTheLimitArePurged(seconds: Int64) throws {
    let machine = try Machine()
    let store = machine.store
    let cell = Cell(column: 1, timestampMicroseconds: 5, localDeletionSeconds: seconds, value: nil)
    let tombstones: [Entry] = [
      .partitionDeletion(deletion(at: 2, seconds: seconds)), rangeDeletion(1, 2, deletion(at: 4, seconds: seconds)),
      .row(clustering: clustering(2), Row(deletion: deletion(at: 4, seconds: seconds))),
      .row(clustering: clustering(3), Row(cells: [cell])),
    ]
    defer { withExtendedLifetime(machine) {} }
    try store.write(mutation(key, [row(0), row(1, at: 3), row(2, at: 3), row(3), row(4, at: 3)]))
    try store.write(mutation(key, tombstones))
    try store.raisePurgeLimit(to: 100)
    let expected = (seconds < 100 ? [] : tombstones) + [row(4, at: 3)]
    #expect(try store.entries(of: key) == expected)
    store.compactToEnd()
    #expect(store.counters.purgedTombstones == (seconds < 100 ? 4 : 0))
    try store.forgetPurgeLimits()
    #expect(try store.entries(of: key) == expected)
  }

  @Test func expiredValuesGoWithoutALimit() throws {
    let machine = try Machine()
    var cell = Cell(column: 1, timestampMicroseconds: 5, ttlSeconds: 10, localDeletionSeconds: 900, value: [1, 2, 3])
    let expiring = Entry.row(clustering: [], Row(cells: [cell]))
    try machine.store.write(mutation(key, [expiring]))
    cell.value = nil
    cell.ttlSeconds = 0
    // A node whose clock is behind may still read it.
    for (now, expected) in [(906, expiring), (907, .row(clustering: [], Row(cells: [cell])))] as [(Int64, Entry)] {
      machine.store.purgeClock = PurgeClock(nowSeconds: now, minGraceSeconds: 5, skewSeconds: 2)
      machine.store.compactToEnd()
      machine.store.purgeClock = nil
      #expect(try machine.store.entries(of: key) == [expected])
    }
  }

  @Test func versionsAreMergedInBoundedMemory() throws {
    var versions = Versions(prefix: [1], kind: .row, clustering: [])
    let text = String(repeating: "x", count: 10_000)
    var most = 0
    for number in 0..<500 {
      try versions.append(UInt64(number), EntryCodec.encode(liveRow(text, at: Int64(number * 7 % 500))))
      most = max(most, versions.values.reduce(0) { $0 + $1.count })
    }
    #expect(versions.count == 500 && most < 300_000)
    #expect(try versions.mergedRow() == liveRow(text, at: 499))
  }

  /// Its tombstone is in the first part, and values that it shadows are in the others.
  @Test func aRowThatIsMergedInPartsStaysDeleted() throws {
    let machine = try Machine()
    let value = [UInt8](repeating: 7, count: 1 << 20)
    for number in 0..<10 {
      let row = Row(cells: [Cell(column: 1, timestampMicroseconds: Int64(number), value: value)])
      try machine.store.write(mutation(key, [.row(clustering: [], row)]))
    }
    try machine.store.write(mutation(key, [.row(clustering: [], Row(deletion: deletion(at: 50)))]))
    try machine.store.raisePurgeLimit(to: 101)
    machine.store.compactToEnd()
    try machine.store.forgetPurgeLimits()
    let isEmpty = try machine.store.entries(of: key).isEmpty
    #expect(isEmpty)
  }

  @Test func aFullDiskFailsTheJob() throws {
    let machine = try Machine()
    for _ in 0..<2 { try machine.store.write(mutation(key, [row(1)])) }
    machine.disk.setCapacity(bytes: machine.disk.usedBytes + 1_000)
    let job = machine.store.compactToEnd()
    #expect(job.isDone && job.failure == .diskFull("compaction needs 32 MiB of free space"))
    machine.disk.setCapacity(bytes: nil)
    #expect(machine.store.compactToEnd().failure == nil)
    #expect(try machine.store.entries(of: key) == [row(1)])
  }

  @Test func aTableIsDroppedWhereThereIsNoSpaceToCompact() throws {
    let machine = try Machine()
    var stops = 0
    machine.store.maintenance.onStopped = { _ in stops += 1 }
    try machine.store.write(mutation(key, [row(1)]))
    machine.disk.setCapacity(bytes: machine.disk.usedBytes + 16 << 20)
    try machine.store.drop(incarnation: someIncarnation)
    for _ in 0..<10 { machine.store.maintenance.step() }
    #expect(try machine.store.firstIncarnation(from: 0) == nil)
    #expect(stops == 1)
  }

  @Test func anErasureDoesNotWaitForADrop() throws {
    var options = StoreOptions()
    options.maintenanceKeys = 1
    let machine = try Machine(options)
    try machine.store.write(mutation(key, (0..<200).map { row($0) }, incarnation: 2), mutation(key, [row(1)]))
    try machine.store.drop(incarnation: 2)
    try machine.store.apply(mutation(key, [.partitionDeletion(deletion(at: 2))]))
    machine.store.eraser.erase(key, incarnation: someIncarnation)
    machine.store.endTick()
    for _ in 0..<20 { machine.store.maintenance.step() }
    #expect(machine.store.counters.erasures == 1 && machine.store.dropped == [2])
  }

  /// With USING TIMESTAMP, a later deletion can have an earlier timestamp.
  @Test func purgingUncoversNoWeakerRangeDeletion() throws {
    let old = deletion(at: 9, seconds: 50)
    let young = deletion(at: 5)
    for (purged, expected) in [
      (rangeDeletion(0, 4, old), rangeDeletion(4, 6, young)), (.partitionDeletion(old), nil),
    ] as [(Entry, Entry?)] {
      let machine = try Machine()
      let others = [rangeDeletion(10, 11, deletion(at: 10)), rangeDeletion(12, 13, deletion(at: 10))]
      try machine.store.write(mutation(key, [purged, rangeDeletion(2, 6, young)] + others))
      try machine.store.raisePurgeLimit(to: 100)
      machine.store.compactToEnd()
      try machine.store.forgetPurgeLimits()
      #expect(try machine.store.entries(of: key) == [expected].compactMap(\.self) + others)
    }
  }
}
