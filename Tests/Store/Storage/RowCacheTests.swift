import Base
import Data
import Testing

@testable import Storage

@Suite struct RowCacheTests {
  private func entry(_ random: inout SeededGenerator, step: Int) -> Entry {
    let timestamp = Int64(step - (random.oneIn(4) ? random.below(50) : 0))
    let columns: [UInt16] = [[1], [2], [1, 2], [1, 2]][random.below(4)]
    let cells = columns.map {
      Cell(column: $0, timestampMicroseconds: timestamp, value: random.bytes(random.oneIn(40) ? 200 : 3))
    }
    var row = Row(liveness: random.oneIn(5) ? nil : Liveness(timestampMicroseconds: timestamp), cells: cells)
    switch random.below(300) {
    case 0: return .partitionDeletion(deletion(at: timestamp))
    case 1: return rangeDeletion(2, 5, deletion(at: timestamp))
    case 2: return .staticRow(Row(cells: cells))
    case 3: row = Row(deletion: deletion(at: timestamp))
    case 4: row.cells[0].value = nil
    default: break
    }
    return .row(clustering: clustering(random.below(9)), row)
  }

  private func commands(_ key: PartitionKey, _ random: inout SeededGenerator) -> [ReadCommand] {
    (0..<3).map { _ in
      let ranges: [[ClusteringRange]] = [
        [.all], [.all], [ClusteringRange(row: clustering(3))], [ClusteringRange(start: clustering(2), end: [])],
        [ClusteringRange(row: clustering(1)), ClusteringRange(row: clustering(4))],
      ]
      var command = readPartition(
        key, ranges: ranges[random.below(ranges.count)], isReversed: random.oneIn(2),
        rowLimit: [1, 3, .max][random.below(3)], perPartition: random.oneIn(4) ? 2 : .max)
      if random.oneIn(3) { command.columns = [1] }
      return command
    }
  }

  @Test(arguments: [1, 2, 3] as [UInt64])
  func updatedAnswersEqualThoseOfAStoreWithoutACache(seed: UInt64) throws {
    var options = StoreOptions()
    options.minShortenedBytes = 150
    options.maxResponseBytes = seed == 3 ? 1_200 : ReadResponse.portionBytes
    let cached = try Machine(options)
    options.readCacheBytes = 0
    let plain = try Machine(options)
    var random = SeededGenerator(seed: seed)
    for partition in 0..<60 {
      let key = partitionKey(partition)
      let commands = commands(key, &random)
      for step in 100..<130 {
        let change = mutation(key, (0...random.below(2)).map { _ in entry(&random, step: step) })
        for machine in [cached, plain] {
          try machine.store.apply(change)
          if step == 115, partition % 5 == 0 { try machine.store.raisePurgeLimit(to: 101 + Int64(partition)) }
          machine.store.endTick()
        }
        for command in commands {
          let answers = try [cached, plain].map { try $0.store.read(command) }
          try #require(answers[0] == answers[1])
        }
      }
    }
    // Every read follows a write to its partition.
    let counters = cached.store.metrics()
    #expect(counters.cachedReads * 3 > counters.reads)
  }

  @Test(arguments: [false, true])
  func aDropOrAPurgeInvalidatesOnlyItsOwnTable(isDrop: Bool) throws {
    let machine = try Machine()
    let store = machine.store
    let key = partitionKey(1)
    func invalidate(_ incarnation: UInt32) throws {
      if isDrop { return try store.drop(incarnation: incarnation) }
      store.compactor.purge(incarnation: incarnation, .all)
    }
    func isCached() throws -> Bool {
      let before = store.metrics().cachedReads
      _ = try store.entries(of: key)
      return store.metrics().cachedReads > before
    }
    try store.write(mutation(key, [.row(clustering: [], liveRow("a", at: 1))]))
    #expect(try !isCached() && isCached())
    try invalidate(someIncarnation + 1)
    #expect(try isCached())
    try invalidate(someIncarnation)
    try invalidate(someIncarnation + 2)
    #expect(try !isCached() && isCached())
  }

  @Test func theCacheRemembersALimitedNumberOfInvalidatedTables() throws {
    let machine = try Machine()
    let store = machine.store
    try store.write(mutation(partitionKey(1), [.row(clustering: [], liveRow("a", at: 1))]))
    _ = try store.entries(of: partitionKey(1))
    for offset in 0...UInt32(5000) { store.compactor.purge(incarnation: someIncarnation + offset, .all) }
    #expect(store.cache.partitionCount == 0 && store.cache.bytes == 0)
  }

  @Test func aWriteThatFailsIsNotInTheCache() throws {
    let machine = try Machine()
    let key = partitionKey(1)
    try machine.store.write(mutation(key, [.row(clustering: [], liveRow("old", at: 1))]))
    let before = try machine.store.entries(of: key)
    machine.disk.failAppends(1)
    try machine.store.write(mutation(key, [.row(clustering: [], liveRow("new", at: 2))]))
    #expect(try machine.store.entries(of: key) == before)
  }

  @Test func aFullCacheTakesOnlyWhatIsReadTwice() throws {
    var options = StoreOptions()
    options.readCacheBytes = 64 << 10
    let machine = try Machine(options)
    func isCached(_ number: Int) throws -> Bool {
      let before = machine.store.metrics().cachedReads
      let token = Token(number + 1) << 32 | Token(number)
      _ = try machine.store.entries(of: PartitionKey(token: token, bytes: Array("\(number)".utf8)))
      return machine.store.metrics().cachedReads > before
    }
    for number in 0..<2_000 { #expect(try !isCached(number)) }
    #expect(try (0..<100).allSatisfy(isCached))
    #expect(try [5_000, 5_000, 5_000].map(isCached) == [false, false, true])
  }

  @Test func versionsOfACachedRowAreStillMerged() throws {
    let machine = try Machine()
    let key = partitionKey(1)
    for step in 0...CachedAnswer.maxUpdates + 1 {
      try machine.store.write(mutation(key, [.row(clustering: [], liveRow("\(step)", at: Int64(1_000 - step)))]))
      _ = try machine.store.entries(of: key)
    }
    #expect(machine.store.metrics().folds == 1)
  }
}
