import Base
import Data
import Testing

@testable import Storage

@Suite struct ModelTests {
  private func smallDatabase() -> StoreOptions {
    var options = StoreOptions()
    // Small enough that a few thousand entries reach several levels.
    options.database.writeBufferBytes = 64 << 10
    options.foldAtVersions = 4
    return options
  }

  /// Random mutations in random order, random reads between them, reopenings: always what the model says.
  @Test(arguments: [1, 2, 3, 4] as [UInt64])
  func readsAreWhatTheModelSays(seed: UInt64) throws {
    var options = smallDatabase()
    if seed % 2 == 0 { options.readCacheBytes = 0 }
    let machine = try Machine(options)
    var model = Model()
    var workload = RandomWorkload(random: SeededGenerator(seed: seed))
    for step in 0..<600 {
      let partition = workload.partition()
      try machine.store.apply(mutation(partition.key, partition.entries))
      model.apply(partition)
      if workload.random.oneIn(3) { machine.store.endTick() }
      if workload.random.oneIn(150) {
        try machine.store.close()
        try machine.restart()
      }
      if workload.random.oneIn(70) {
        machine.store.endTick()
        machine.store.maintenance.step()
      }
      guard step % 2 == 0 else { continue }
      machine.store.endTick()
      let command = workload.command()
      let answer = try machine.store.read(command)
      let expected = try model.read(command)
      #expect(try machine.store.read(command) == answer, "seed \(seed), step \(step): read twice")
      let isSame = try answer.matches(expected, isReversed: command.isReversed)
      #expect(isSame, "seed \(seed), step \(step): \(command)\n\(difference(answer, expected))")
      // `hasMore` may be true in vain, never false in vain.
      #expect(answer.hasMore || !expected.hasMore, "seed \(seed), step \(step): \(command)")
      if !isSame { return }
    }
    #expect(machine.store.metrics().folds > 0, "seed \(seed): nothing was folded")
    if options.readCacheBytes > 0 { #expect(machine.store.metrics().cachedReads > 0, "seed \(seed)") }
  }

  /// The first partition that is not the same.
  private func difference(_ answer: ReadResponse, _ expected: ReadResponse) -> String {
    for (a, b) in zip(answer.partitions, expected.partitions) where a != b {
      return "got \(a.entries.filter { !b.entries.contains($0) }), not \(b.entries.filter { !a.entries.contains($0) })"
    }
    return "got \(answer.partitions.count) partitions, not \(expected.partitions.count)"
  }

  /// Answers that end by rows or by bytes, one behind the other, are the whole.
  @Test(arguments: [1, 5, .max], [1, 150, 700, 1 << 20])
  func portionsAreTheWhole(rowLimit: Int, bytes: Int) throws {
    var options = StoreOptions()
    options.maxResponseBytes = bytes
    options.maxHiddenBytes = bytes
    let machine = try Machine(options)
    let other = try Machine()
    var workload = RandomWorkload(random: SeededGenerator(seed: 99))
    for _ in 0..<300 {
      let partition = workload.partition()
      for store in [machine.store, other.store] { try store.write(mutation(partition.key, partition.entries)) }
    }
    func rows(_ response: ReadResponse) -> [String] {
      response.partitions.flatMap { part in
        part.entries.filter { $0.kind == .row }.map { "\(part.key) \($0.clustering) \($0.value)" }
      }
    }
    for first in [readRange(rowLimit: rowLimit), readPartition(partitionKey(1), isReversed: true, rowLimit: rowLimit)] {
      var endless = first
      endless.rowLimit = .max
      let whole = rows(try other.store.read(endless))
      #expect(whole.count > 3)
      var found: [String] = []
      var command = first
      var reads = 0
      while reads < 1000 {
        let answer = try machine.store.read(command)
        reads += 1
        found += first.isReversed ? rows(answer).reversed() : rows(answer)
        guard answer.hasMore else { break }
        command = command.rest(behind: try #require(answer.end(isReversed: first.isReversed)))
      }
      #expect(found == (first.isReversed ? whole.reversed() : whole))
      if bytes == 1 { #expect(reads >= whole.count) }
    }
  }

  /// Two replicas that missed different writes and answer alike, for who wants some of the columns, would answer so
  /// together: their rows need not be merged.
  @Test(arguments: [[], [0], [2], [1, 2]] as [[UInt16]])
  func equalAnswersOfSomeColumnsNeedNoMerge(columns: [UInt16]) {
    var workload = RandomWorkload(random: SeededGenerator(seed: 7))
    var equal = 0
    for round in 0..<4_000 {
      let writes = (0..<4).map { _ in workload.row() }
      let a = Row.merged(writes.filter { _ in !workload.random.oneIn(3) })
      let b = Row.merged(writes.filter { _ in !workload.random.oneIn(3) })
      let shown = a.shortened(to: columns, nowInSeconds: 1000)
      #expect(shown.isLive(nowInSeconds: 1000) == a.isLive(nowInSeconds: 1000), "round \(round)")
      guard a != b, b.shortened(to: columns, nowInSeconds: 1000) == shown else { continue }
      equal += 1
      #expect(a.merged(with: b).shortened(to: columns, nowInSeconds: 1000) == shown, "round \(round): \(a), \(b)")
    }
    #expect(equal > 10)
  }

  /// The same calls on two machines leave the same bytes in every file.
  @Test func sameCallsSameBytes() throws {
    func run() throws -> [String: [UInt8]] {
      let machine = try Machine(smallDatabase())
      var workload = RandomWorkload(random: SeededGenerator(seed: 5), partitions: 50, rows: 200)
      for step in 0..<2500 {
        let partition = workload.partition()
        try machine.store.apply(mutation(partition.key, partition.entries))
        if step % 5 == 0 {
          machine.store.endTick()
          _ = try machine.store.read(workload.command())
        }
        if step % 100 == 0 { machine.timers.advance(.milliseconds(50)) }
      }
      try machine.store.close()
      return machine.disk.image
    }
    let first = try run()
    let second = try run()
    #expect(first.keys.contains { $0.hasSuffix(".ldb") }, "too small to reach tables: \(first.keys.sorted())")
    let isSame = first == second
    #expect(isSame)
  }
}
