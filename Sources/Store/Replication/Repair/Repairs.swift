// Decides when this node starts a repair: when an operator asks, when it has missed writes, when tombstones wait for
// one, and when a range of which it is the first replica has not been repaired for most of the interval.

import Base
import Data
import Replica
import Ring
import Storage
import World

/// Loop-bound.
public final class Repairs {
  /// A range in which many tombstones are older than the table's grace.
  private struct Wish {
    var item: RepairJob.Item
    var due: Instant
  }

  /// The job of one automatic cause; there is at most one at a time.
  private struct Slot {
    var job: RepairJob?
    var notBefore = Instant(nanoseconds: .min)
    var failedJobs = 0
  }

  private static let maxWishes = 64
  /// A table with more marks is repaired as a whole, which joins them again.
  private static let maxPieces = 512

  private let context: RepairContext
  let replica: RepairReplica
  private let queue: RepairQueue
  public let missedWrites: MissedWrites
  private var wishes: [Wish] = []
  private var deadData = Slot()
  private var catchUp = Slot()
  private var scheduled = Slot()
  /// `MissedWrites.generation` when the job of `catchUp` began.
  private var catchUpGeneration: UInt64 = 0
  /// What its last retry has left. A retry sets no marks that would tell.
  private var catchUpRest: [RepairJob.Item] = []
  /// This node's parts of the ring by keyspace, so that a survey does not walk the whole ring for each table.
  private var ownRing: [String: (map: ReplicaMap, parts: [(range: TokenRange, replicas: [UUID])])] = [:]
  private var nextSurvey = Instant(nanoseconds: .min)
  /// When the least recently repaired of this node's ranges was repaired, or its table first seen; nil without any.
  public private(set) var oldestRepairSeconds: Int64?

  public init(_ context: RepairContext, replica: LocalReplica, serial: SerialReplica, missedWrites: MissedWrites) {
    self.context = context
    self.missedWrites = missedWrites
    self.replica = RepairReplica(context, replica: replica, serial: serial) { missedWrites.oldestAwaitedSeconds }
    queue = RepairQueue(context, replica: self.replica)
    self.replica.onBegun = { [unowned self] target in
      wishes.removeAll { $0.item.table == target.table && target.range.contains($0.item.range) }
    }
    self.replica.onMarked = { [unowned self] in nextSurvey = context.world.clock.now }
    context.store.compactor.onOverdue = { [weak self] in self?.wish(incarnation: $0, $1) }
  }

  public var counters: RepairCounters { queue.counters }

  public func stop() { queue.stop() }

  // MARK: For operators

  /// Repairs all ranges of some tables, whether or not this node is their replica.
  /// - Parameter tables: nil: all.
  public func start(tables: [Table]?, isDryRun: Bool) -> RepairJob {
    let items = (tables ?? context.tables).flatMap { table in
      context.parts(of: table).map { RepairJob.Item(table: table.id, range: $0.range) }
    }
    let job = RepairJob(.operatorRequest(isDryRun: isDryRun), items)
    let delay = isDryRun ? .zero : missedWrites.timeUntilCovering
    if delay > .zero {
      _ = context.world.timers.schedule(after: delay) { [weak queue] in queue?.add(job) }
    } else {
      queue.add(job)
    }
    return job
  }

  /// So far, including the round under way.
  public func totals(of job: RepairJob) -> RepairTotals { queue.totals(of: job) }

  /// As `oldestRepairSeconds`, for one table and as of now.
  public func oldestRepairSeconds(of table: Table) -> Int64? {
    let marks = context.store.marks(of: table.incarnation)
    return ownParts(of: table).flatMap { marks.pieces(within: $0.range) }.map { repairedSeconds($0.mark, marks) }.min()
  }

  /// When a range was repaired, or else when its table was first seen. A time in the future says nothing.
  private func repairedSeconds(_ mark: RepairMark, _ marks: RepairMarks) -> Int64 {
    let now = context.nowSeconds
    let seconds = [mark.repairedSeconds, marks.sinceSeconds].first { $0 > 0 } ?? now
    return context.isInFuture(seconds) ? now - context.configuration.intervalSeconds : seconds
  }

  private func ownParts(of table: Table, _ range: TokenRange = .all) -> [(range: TokenRange, replicas: [UUID])] {
    let find = { [context] in context.parts(of: table, range).filter { $0.replicas.contains(context.localHostID) } }
    guard range == .all, let map = context.metadata.replicaMap(keyspace: table.keyspace) else { return find() }
    if let known = ownRing[table.keyspace], known.map === map { return known.parts }
    ownRing = ownRing.filter { context.metadata.snapshot.schema.keyspace($0.key) != nil }
    let parts = find()
    ownRing[table.keyspace] = (map, parts)
    return parts
  }

  // MARK: Automatic repairs

  /// Once a second.
  public func tick() {
    setPurgeClock()
    missedWrites.tick()
    guard context.isSettled() else { return }
    if context.world.clock.now >= nextSurvey { survey() }
    guard context.configuration.isAutomatic else { return }
    repairMissedWrites()
    guard context.isClockTrusted() else { return }
    if isFree(&deadData) { repairDeadData() }
    if isFree(&scheduled) { repairOnSchedule() }
  }

  private func setPurgeClock() {
    let configuration = context.configuration
    let clock = PurgeClock(
      nowSeconds: context.nowSeconds, minGraceSeconds: configuration.minGraceSeconds,
      skewSeconds: configuration.skewSeconds)
    context.store.purgeClock = context.isSettled() && context.isClockTrusted() ? clock : nil
    guard context.store.purgeClock != nil, (try? context.store.lowerFutureLimits(clock)) == true else { return }
    context.log.warning("the cluster's clock was set back; purge limits that lay in the future were lowered")
  }

  /// Notes new tables, and finds the oldest repair.
  private func survey() {
    nextSurvey = context.world.clock.now + .seconds(5)
    let tables = context.tables
    for table in tables where context.store.marks(of: table.incarnation).sinceSeconds == 0 {
      // If the store takes no writes, the next survey tries again.
      try? context.store.changeMarks(of: table.incarnation) { $0.sinceSeconds = context.nowSeconds }
    }
    oldestRepairSeconds = tables.compactMap(oldestRepairSeconds).min()
    if missedWrites.needsRepair, uncovered().isEmpty { missedWrites.repaired(generation: missedWrites.generation) }
  }

  /// Whether a slot's last job has ended and its pause is over. The pause grows with failures, and with the time that
  /// the job took. A node that is behind does not wait that long for its first retry, which has only the ranges left.
  private func isFree(_ slot: inout Slot) -> Bool {
    let now = context.world.clock.now
    if let job = slot.job {
      guard job.isDone else { return false }
      slot.failedJobs = job.failures.isEmpty ? 0 : min(slot.failedJobs + 1, 3)
      var rest = job.workTime
      if case .missedWrites(isRetry: false) = job.cause, slot.failedJobs > 0 { rest = .zero }
      slot.notBefore = now + max(context.configuration.minPause * (1 << slot.failedJobs), rest)
      slot.job = nil
    }
    return now >= slot.notBefore
  }

  private func start(_ cause: RepairJob.Cause, _ items: [RepairJob.Item]) -> RepairJob {
    let job = RepairJob(cause, items)
    queue.add(job)
    return job
  }

  private func repairMissedWrites() {
    if let job = catchUp.job, case .missedWrites(isRetry: true) = job.cause { catchUpRest = job.uncompared }
    if let job = catchUp.job, job.isDone, job.uncompared.isEmpty {
      context.log.info("repaired the writes that this node had missed", ["rows": "\(job.totals.rowsDiffering)"])
      missedWrites.repaired(generation: catchUpGeneration)
    }
    guard isFree(&catchUp), missedWrites.needsRepair, !context.store.quarantine.gaps.hasRecords else { return }
    if catchUpGeneration != missedWrites.generation { catchUpRest = [] }
    catchUpGeneration = missedWrites.generation
    sometimes("repair after lost hints")
    catchUp.job = start(.missedWrites(isRetry: catchUp.failedJobs > 0), catchUpRest.isEmpty ? uncovered() : catchUpRest)
  }

  /// The ranges that may lack writes. What an earlier attempt or another node has repaired since is left out.
  private func uncovered() -> [RepairJob.Item] {
    ownItems(onlyLed: false) { mark, _ in !missedWrites.isCovered(byRepairAt: mark.repairedSeconds) }
  }

  private func wish(incarnation: UInt32, _ range: TokenRange) {
    guard context.configuration.isAutomatic, wishes.count < Self.maxWishes,
      let table = context.metadata.snapshot.schema.table(incarnation: incarnation),
      !wishes.contains(where: { $0.item.table == table.id && $0.item.range.contains(range) })
    else { return }
    let marks = context.store.marks(of: incarnation)
    // A round that has just begun will let them go.
    let recent = context.writesFrom(table) - context.configuration.requestTimeout.components.seconds - 5
    for part in ownParts(of: table, marks.starts.count > Self.maxPieces ? .all : range) {
      let item = RepairJob.Item(table: table.id, range: part.range)
      let isUnderWay = marks.pieces(within: part.range).allSatisfy { $0.mark.writesFrom >= recent }
      guard !isUnderWay, !wishes.contains(where: { $0.item == item }) else { continue }
      // The other replicas see the same tombstones. The first one starts, and its round ends their wishes.
      let rank = part.replicas.firstIndex(of: context.localHostID) ?? 0
      wishes.append(Wish(item: item, due: context.world.clock.now + .milliseconds(1_500 * rank)))
    }
  }

  private func repairDeadData() {
    let now = context.world.clock.now
    let due = wishes.filter { $0.due <= now }.map(\.item)
    guard !due.isEmpty else { return }
    wishes.removeAll { $0.due <= now }
    sometimes("repair for dead data")
    deadData.job = start(.deadData, due)
  }

  /// The last quarter of the interval is left for the repair itself, and for replicas that are down.
  private func repairOnSchedule() {
    let dueBefore = context.nowSeconds - context.configuration.intervalSeconds * 3 / 4
    guard oldestRepairSeconds ?? .max <= dueBefore else { return }
    scheduled.job = start(.schedule, ownItems(onlyLed: true) { repairedSeconds($0, $1) <= dueBefore })
  }

  /// Each of this node's ranges, or of those it is the first replica of, from its first wanted piece to its last.
  private func ownItems(onlyLed: Bool, where isWanted: (RepairMark, RepairMarks) -> Bool) -> [RepairJob.Item] {
    context.tables.flatMap { table -> [RepairJob.Item] in
      let marks = context.store.marks(of: table.incarnation)
      return ownParts(of: table).filter { !onlyLed || $0.replicas.first == context.localHostID }.compactMap { part in
        let wanted = marks.pieces(within: part.range).filter { isWanted($0.mark, marks) }
        guard let first = wanted.first, let last = wanted.last else { return nil }
        return RepairJob.Item(table: table.id, range: TokenRange(first: first.range.first, last: last.range.last))
      }
    }
  }
}
