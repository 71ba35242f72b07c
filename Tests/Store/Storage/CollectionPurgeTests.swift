import Base
import Data
import Testing

@testable import Storage

@Suite struct CollectionPurgeTests {
  private let key = partitionKey(1)
  private let live = Cell(column: 1, path: [0xFF], timestampMicroseconds: 9, value: [1])
  private let machine: Machine

  init() throws {
    machine = try Machine()
    let columns = [
      Column(name: "k", type: .blob, kind: .partitionKey, id: 0),
      Column(name: "m", type: .map(.blob, .blob), kind: .regular, id: 1),
    ]
    var options = TableOptions()
    options.gcGraceSeconds = 0
    machine.tables[someIncarnation] = Table(
      id: someTable, incarnation: someIncarnation, keyspace: "k", name: "t", columns: columns, options: options,
      nextColumnID: 2)
  }

  /// A thousand elements are gone at second 100.
  private func writeHistory(hasExpired: Bool) throws {
    let dead = (0..<1_000).map {
      Cell(
        column: 1, path: Values.int(Int32($0)), timestampMicroseconds: 1, ttlSeconds: hasExpired ? 1 : 0,
        localDeletionSeconds: 100, value: hasExpired ? [1] : nil)
    }
    let row = Row(liveness: Liveness(timestampMicroseconds: 1), cells: dead + [live])
    try machine.store.write(mutation(key, [.row(clustering: [], row)]))
  }

  private func read(at now: Int64) throws -> [Cell] {
    machine.store.purgeClock = PurgeClock(nowSeconds: now, minGraceSeconds: 5, skewSeconds: 2)
    return try machine.store.read(readPartition(key, now: now)).partitions[0].entries[0].row().cells
  }

  @Test(arguments: [(199, 0), (200, 1)]) func aRowWithANullIsATombstoneOnlyOnceItExpires(now: Int, count: Int) throws {
    let null = Cell(column: 1, path: [1], timestampMicroseconds: 1, localDeletionSeconds: 100, value: nil)
    let row = Row(liveness: Liveness(timestampMicroseconds: 1, ttlSeconds: 100, expirySeconds: 200), cells: [null])
    try machine.store.write(mutation(key, [.row(clustering: [], row)]))
    _ = try read(at: Int64(now))
    #expect(machine.store.usage(incarnation: someIncarnation).tombstonesRead == UInt64(count))
  }

  @Test(arguments: [false, true]) func aReadAsksForTheRepairAndThenForThePurge(hasExpired: Bool) throws {
    var asked: [TokenRange] = []
    machine.store.compactor.onOverdue = { asked.append($1) }
    try writeHistory(hasExpired: hasExpired)
    #expect(try read(at: 101).count == 1_001 && asked.isEmpty)
    #expect(try read(at: 120).count == 1_001 && asked == [TokenRange(first: key.token, last: key.token)])
    try machine.store.changeMarks(of: someIncarnation) { $0.update(.all) { $0.purgeBefore = 110 } }
    #expect(try read(at: 130) == [live] && machine.store.compactor.hasUrgentSweeps)
    machine.store.endTick()
    try machine.store.compactor.step(isUrgent: true)
    #expect(machine.store.counters.purgedTombstones == 1_000 && machine.store.rewriter.count == 1)
  }

  @Test func aSampleAsksForTheRepairWithoutARead() throws {
    var isAsked = false
    machine.store.compactor.onOverdue = { _, _ in isAsked = true }
    try writeHistory(hasExpired: false)
    machine.store.purgeClock = PurgeClock(nowSeconds: 120, minGraceSeconds: 5, skewSeconds: 2)
    _ = try machine.store.tableSampler.sampleNext(isPaced: false)
    #expect(isAsked)
  }

  @Test func aReplacedCollectionIsDroppedByTheFirstRead() throws {
    try writeHistory(hasExpired: true)
    let row = Row(collectionDeletions: [CollectionDeletion(column: 1, deletion: deletion(at: 8))], cells: [live])
    try machine.store.write(mutation(key, [.row(clustering: [], row)]))
    #expect(try read(at: 50) == [live] && machine.store.counters.folds == 1)
  }
}
