import Base
import Data
import Testing

@testable import Storage

@Suite struct PartitionFilterTests {
  private let partitions = 300

  /// Neighbouring tokens, so that a skipped file's placeholder lies right before a real partition.
  private func key(_ number: Int) -> PartitionKey { PartitionKey(token: Token(number - 20), bytes: [1]) }

  private func row(_ number: Int) -> Entry {
    .row(clustering: clustering(number), liveRow(String(repeating: "x", count: 300), at: 1))
  }

  /// A partition has a row in one of three files, and every tenth has one in each.
  private func files(of number: Int) -> [Int] { number % 10 == 0 ? [0, 1, 2] : [number % 3] }

  private func machine(filterBytes: Int) throws -> Machine {
    var options = StoreOptions()
    options.readCacheBytes = 0
    options.database.blockCacheBytes = 0
    options.database.filterBytes = filterBytes
    let machine = try Machine(options)
    for file in 0..<3 {
      for number in 0..<partitions where files(of: number).contains(file) {
        try machine.store.apply(mutation(key(number), [row(file)]))
      }
      try machine.store.close()
      try machine.restart()
    }
    return machine
  }

  @discardableResult
  private func blocksToReadAll(_ machine: Machine, isReversed: Bool = false) throws -> UInt64 {
    let before = machine.store.database.counters.table_reads
    for number in (0..<partitions).map({ $0 * 131 % partitions }) {
      let found = try machine.store.read(readPartition(key(number), isReversed: isReversed))
      #expect(found.partitions.flatMap(\.entries) == files(of: number).map(row))
    }
    return machine.store.database.counters.table_reads - before
  }

  @Test func readsSkipTheFilesThatLackTheirPartition() throws {
    let filtered = try machine(filterBytes: 1 << 20)
    #expect(try blocksToReadAll(filtered) * 10 < blocksToReadAll(machine(filterBytes: 0)) * 6)
    let counters = filtered.store.metrics()
    #expect(counters.filtersBuilt > 0 && counters.filterSkips > counters.filtersBuilt && counters.unfilteredMisses > 0)
    try blocksToReadAll(filtered, isReversed: true)
    #expect(try filtered.store.read(readRange()).partitions.count == partitions)
  }

  @Test func filtersKeepToTheirBudget() throws {
    let machine = try machine(filterBytes: 200)
    try blocksToReadAll(machine)
    #expect((1...200).contains(machine.store.database.counters.filter_bytes))
  }

  /// A filter of the readable blocks would make the rows of the damaged one look absent.
  @Test func aDamagedFileGetsNoFilter() throws {
    let machine = try machine(filterBytes: 1 << 20)
    let file = try #require(machine.newestFile(".ldb"))
    #expect(machine.disk.flip(file, offset: 10, mask: 1))
    for number in 100..<partitions { _ = try machine.store.entries(of: key(number)) }
    #expect(throws: StorageFailure.self) { try machine.store.entries(of: key(2)) }
  }
}
