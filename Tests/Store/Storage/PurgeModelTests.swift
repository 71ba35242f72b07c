// Purge limits rise while writes, reads, short compaction steps and faults interleave. Reads are always the model's.

import Base
import Data
import Testing

@testable import Storage

private final class PurgeRun {
  let machine: Machine
  private var model = Model()
  private var workload: RandomWorkload
  private var marks = RepairMarks()
  private(set) var purged: UInt64 = 0
  private var store: Store { machine.store }

  init(seed: UInt64) throws {
    workload = RandomWorkload(random: SeededGenerator(seed: seed), partitions: 3, rows: 8)
    var options = StoreOptions()
    options.foldAtVersions = 2 + workload.random.below(3)
    options.maintenanceKeys = 1 + workload.random.below(5)
    options.indexAtRangeDeletions = seed % 2 == 0 ? 1 : 64
    options.urgentDeadEntries = 3
    options.reopenInterval = .milliseconds(2)
    if seed % 3 == 0 { options.readCacheBytes = 0 }
    machine = try Machine(options)
  }

  func step() throws {
    switch workload.random.below(40) {
    case 0..<14: try write()
    case 14..<26: store.maintenance.step()
    case 26: try raiseLimits()
    case 27: try failCommit()
    case 28: try crash()
    default: try check(workload.command())
    }
  }

  /// Writes are synced, so that the model knows what survives. Compaction and folds are not.
  private func write() throws {
    var partition = workload.partition()
    if workload.random.oneIn(4) {
      let first = workload.random.below(8)
      partition.entries.append(rangeDeletion(first, first + 1 + workload.random.below(4), workload.deletion()))
    }
    try store.apply(mutation(partition.key, partition.entries))
    try store.persist()
    model.apply(partition)
  }

  /// Later writes have newer timestamps, and deletion times above the limits.
  private func raiseLimits() throws {
    workload.firstTimestamp += 20
    workload.firstSeconds += 12
    let range = workload.random.oneIn(3) ? TokenRange(first: -4, last: .max) : .all
    try store.raisePurgeLimit(to: workload.firstSeconds - Int64(workload.random.below(4)), within: range)
    try store.persist()
    marks = store.marks(of: someIncarnation)
    let clock = PurgeClock(nowSeconds: workload.firstSeconds, minGraceSeconds: 5, skewSeconds: 2)
    store.purgeClock = clock
    model.limits = { [marks] command, key in
      PurgeLimits(
        purgeBefore: marks.mark(at: key.token).purgeBefore,
        expiredBefore: clock.expiredBefore(forReadAt: command.nowInSeconds))
    }
  }

  private func failCommit() throws {
    machine.disk.failAppends(1)
    for _ in 0..<5 where store.broken == nil { store.maintenance.step() }
    machine.disk.failAppends(0)
    try check(readRange())
    machine.timers.advance(.milliseconds(2))
    try #require(store.broken == nil)
  }

  private func crash() throws {
    let clock = store.purgeClock
    for _ in 0..<workload.random.below(12) { store.maintenance.step() }
    purged += store.counters.purgedTombstones
    store.kill()
    if !workload.random.oneIn(3) { machine.disk.losePower(tornTails: workload.random.next() | 1) }
    try machine.restart()
    store.purgeClock = clock
    try #require(store.marks(of: someIncarnation) == marks)
    try check(readRange())
  }

  private func check(_ command: ReadCommand) throws {
    var command = command
    command.nowInSeconds = max(command.nowInSeconds, workload.firstSeconds)
    let answer = try store.read(command)
    let expected = try model.read(command)
    let isSame = try answer.matches(expected, isReversed: command.isReversed)
    let found = answer.partitions.flatMap(\.entries)
    let wanted = expected.partitions.flatMap(\.entries)
    try #require(isSame, "got \(found.filter { !wanted.contains($0) }), not \(wanted.filter { !found.contains($0) })")
    try #require(answer.hasMore || !expected.hasMore)
  }

  /// After a full compaction the limits hide nothing more, and all tombstones at or above them are still there.
  func finish() throws {
    try raiseLimits()
    // A sweep that runs beside the compaction may move range deletions to keys that it has passed.
    for _ in 0..<10_000 where store.compactor.hasUrgentSweeps { store.maintenance.step() }
    try #require(store.compactToEnd().isDone)
    purged += store.counters.purgedTombstones
    try store.forgetPurgeLimits()
    try check(readRange())
  }
}

@Suite struct PurgeModelTests {
  /// In the seeds above 100, range deletions are removed while another sweep is collecting them.
  @Test(arguments: Array(UInt64(1)...10) + [169, 362, 672, 697])
  func compactionChangesNoAnswer(seed: UInt64) throws {
    let run = try PurgeRun(seed: seed)
    for _ in 0..<300 { try run.step() }
    try run.finish()
    #expect(run.purged > 0)
  }
}
