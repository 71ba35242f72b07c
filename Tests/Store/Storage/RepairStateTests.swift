// What the store keeps for repair: marks, distrusted entries and the quarantine after a rollback.

import Base
import Data
import TestWorld
import Testing

@testable import Storage

@Suite struct RepairMarksTests {
  @Test func eachTokenHasTheMarkThatItWasGiven() {
    var random = SeededGenerator(seed: 2)
    let tokens: [Token] = [.min, .min + 1, -1, 0, 1, 2, .max - 1, .max]
    var marks = RepairMarks()
    var expected = tokens.map { _ in Int64(0) }
    for _ in 0..<200 {
      let ends = [random.below(tokens.count), random.below(tokens.count)].sorted()
      let range = TokenRange(first: tokens[ends[0]], last: tokens[ends[1]])
      let seconds = Int64(random.below(3))
      marks.update(range) { $0.purgeBefore = seconds }
      for index in ends[0]...ends[1] { expected[index] = seconds }
      #expect(tokens.map { marks.mark(at: $0).purgeBefore } == expected)
      #expect(marks.pieces(within: range).map(\.range) == [range])
      #expect(marks.latest(within: .all).purgeBefore >= expected.max() ?? 0)
    }
    #expect(codingProblem(of: marks, rounds: 300) == nil)
    marks.update(.all) { $0.purgeBefore = 9 }
    #expect(marks.starts == [.min])
  }

  private func setLimits(_ store: Store, _ seconds: Int64, within range: TokenRange = .all) throws {
    try store.changeMarks(of: someIncarnation) { marks in
      marks.update(range) { mark in
        mark.repairedSeconds = seconds
        mark.writesFrom = seconds
        mark.copiesFrom = seconds
        mark.purgeBefore = seconds - 2
      }
    }
  }

  @Test(arguments: [false, true]) func theySurviveARestart(afterFailedBatch: Bool) throws {
    let machine = try Machine()
    try setLimits(machine.store, 100, within: TokenRange(first: 0, last: 9))
    let marks = machine.store.marks(of: someIncarnation)
    if afterFailedBatch {
      machine.disk.failAppends(1)
      machine.store.endTick()
      #expect(machine.store.counters.failedCommits == 1)
      machine.timers.advance(.seconds(1))
      try machine.store.putLocal([1], [1])
    }
    machine.store.endTick()
    machine.store.kill()
    try machine.restart()
    #expect(machine.store.marks(of: someIncarnation) == marks)
    let refused = [-1, 0, 9, 10].map { machine.store.refuses(WriteDate(seconds: 99), incarnation: someIncarnation, $0) }
    #expect(refused == [false, true, true, false])
  }

  @Test func limitsInTheFutureAreLowered() throws {
    let machine = try Machine()
    let clock = PurgeClock(nowSeconds: 100, minGraceSeconds: 5, skewSeconds: 2)
    let tombstone = Entry.partitionDeletion(deletion(at: 1))
    try machine.store.write(mutation(partitionKey(1), [tombstone]))
    try setLimits(machine.store, 102)
    #expect(try !machine.store.lowerFutureLimits(clock))
    try setLimits(machine.store, 5_000)
    #expect(try machine.store.entries(of: partitionKey(1)).isEmpty)
    #expect(try machine.store.lowerFutureLimits(clock))
    #expect(try !machine.store.lowerFutureLimits(clock))
    let mark = machine.store.marks(of: someIncarnation).mark(at: 0)
    #expect([mark.writesFrom, mark.copiesFrom, mark.purgeBefore] == [95, 95, 93])
    #expect(try machine.store.entries(of: partitionKey(1)) == [tombstone])
  }

  /// Otherwise no repair is due, and missed writes count as repaired, until the clock has caught up.
  @Test func aRepairInTheFutureIsMovedBack() throws {
    let machine = try Machine()
    try setLimits(machine.store, 5_000)
    #expect(try machine.store.lowerFutureLimits(PurgeClock(nowSeconds: 100, minGraceSeconds: 5, skewSeconds: 2)))
    #expect(machine.store.marks(of: someIncarnation).mark(at: 0).repairedSeconds == 95)
  }
}

@Suite struct DistrustTests {
  private let key = partitionKey(1)

  private func row(_ number: Int, at timestamp: Int64, column: UInt16 = 1) -> Entry {
    .row(clustering: clustering(number), liveRow("x", at: timestamp, column: column))
  }

  private func allSoFar(_ store: Store) -> [DistrustedRange] {
    let range = TokenRange(first: key.token, last: key.token)
    return [
      DistrustedRange(
        incarnation: someIncarnation, range: range, belowSequence: store.beginSequences(of: someIncarnation))
    ]
  }

  @Test(arguments: [false, true]) func entriesAreHiddenAndThenComeBackOrGo(isDiscarded: Bool) throws {
    var options = StoreOptions()
    options.foldAtVersions = 2
    options.maintenanceKeys = 2
    options.indexAtRangeDeletions = 1
    let machine = try Machine(options)
    let old = [
      .partitionDeletion(deletion(at: 1)), rangeDeletion(3, 4, deletion(at: 9)), .staticRow(liveRow("s", at: 5)),
      row(1, at: 5), row(2, at: 5),
    ]
    try machine.store.write(mutation(key, old), mutation(partitionKey(2), old))
    #expect(try machine.store.entries(of: key) == old)
    let distrusted = allSoFar(machine.store)
    machine.store.distrust(distrusted)
    #expect(try machine.store.entries(of: key).isEmpty)
    let new = [row(2, at: 4, column: 2), row(3, at: 4)]
    try machine.store.write(mutation(key, new), mutation(key, new))
    for isReversed in [true, false] {
      #expect(try machine.store.read(readPartition(key, isReversed: isReversed)).partitions.map(\.entries) == [new])
      #expect(machine.store.compactToEnd().hasSkipped)
    }
    if isDiscarded { machine.store.remover.discard(distrusted) }
    for _ in 0..<100 where machine.store.remover.isDiscarding { machine.store.maintenance.step() }
    machine.store.stopDistrusting(distrusted)
    let all = try Partition.merged([Partition(key: key, entries: old + new)]).entries
    #expect(try machine.store.entries(of: key) == (isDiscarded ? new : all))
    #expect(try machine.store.entries(of: partitionKey(2)) == old)
  }

  /// A merge takes the newest version's sequence number. The cell would outlive its deletion there.
  @Test func aReadDoesNotMergeAShadowedCellIntoANewerVersion() throws {
    var options = StoreOptions()
    options.foldAtVersions = 2
    let machine = try Machine(options)
    try machine.store.write(mutation(key, [.partitionDeletion(deletion(at: 2)), row(1, at: 1), row(2, at: 1)]))
    let distrusted = allSoFar(machine.store)
    try machine.store.write(mutation(key, [row(1, at: 3, column: 2), row(2, at: 1, column: 2)]))
    _ = try machine.store.entries(of: key)
    machine.store.endTick()
    #expect(machine.store.counters.folds == 2)
    machine.store.distrust(distrusted)
    #expect(try machine.store.entries(of: key) == [row(1, at: 3, column: 2)])
  }

  @Test func anErasureDoesNotRenewDistrustedEntries() throws {
    let machine = try Machine()
    try machine.store.write(mutation(key, [row(1, at: 5)]))
    let distrusted = allSoFar(machine.store)
    machine.store.distrust(distrusted)
    let tombstone = Entry.partitionDeletion(deletion(at: 2))
    try machine.store.apply(mutation(key, [tombstone]))
    machine.store.eraser.erase(key, incarnation: someIncarnation)
    machine.store.endTick()
    for _ in 0..<20 { machine.store.maintenance.step() }
    #expect(try machine.store.entries(of: key) == [tombstone])
    machine.store.stopDistrusting(distrusted)
    for _ in 0..<20 { machine.store.maintenance.step() }
    #expect(machine.store.counters.erasures == 1)
  }

  @Test func quarantiningAllSurvivesAPowerLossAndStopsCompaction() throws {
    let machine = try Machine()
    try machine.store.write(mutation(key, [.partitionDeletion(deletion(at: 2)), row(1, at: 1)]))
    try machine.store.raisePurgeLimit(to: 200)
    try machine.store.persist()
    try machine.store.quarantine.coverEverything()
    #expect(machine.store.quarantine.lacks(readPartition(key)) && machine.store.counters.quarantines == 1)
    machine.store.kill()
    machine.disk.losePower()
    try machine.restart()
    #expect(machine.store.quarantine.gaps.hasAllRows && machine.store.areMarksDamaged)
    #expect(machine.store.compactToEnd().hasSkipped && machine.store.counters.reclaimedBytes == 0)
  }
}
