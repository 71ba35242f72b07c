// Paces the store's background work. It takes one bounded step at a time, in this order:
//
//   1. compacting where reads or writes have met much dead data (`Compactor`),
//   2. deleting distrusted entries, dropped tables and other nodes' ranges (`Remover`),
//   3. the other compactions: after a repair, for an operator, and of a table whose samples show much dead data,
//   4. sampling the tables (`TableSampler`).
//
// While indexes have work, it gets every second step (`LocalIndexes`). LevelDB rewrites files beside these steps
// (`Rewriter`). The `Eraser` has its own timer.

import Base
import World

/// Loop-bound.
public final class Maintenance {
  /// A step takes a millisecond or two. These are the pauses after one, when no client asks and when some do.
  private static let idlePause = Duration.milliseconds(1)
  private static let busyPause = Duration.milliseconds(4)
  /// While LevelDB is behind or rewrites files.
  private static let waitingPause = Duration.milliseconds(20)

  private enum Outcome { case done, sampledToEnd, waiting, failed }

  /// The disk has become too full for compaction, which resumes by itself when there is space.
  public var onStopped: (StorageFailure) -> Void = { _ in }
  /// Counts the maintenance intervals; one table is sampled in each.
  private(set) var tick = 0
  /// The pending batch holds a step's changes.
  private(set) var hasPendingChanges = false
  /// The next step's blocks are being loaded from the disk.
  private(set) var isLoading = false

  private unowned let store: Store
  private var timer: TimerToken?
  /// Whether the timer is the short one between two steps of some work.
  private var isBusy = false
  private var sampledTick = 0
  private var sinceTick = Duration.zero
  /// Urgent sweeps get every second step at most, so that busy readers cannot stop all other work.
  private var wasUrgent = false
  /// Clients' reads and writes until the last step.
  private var requests: UInt64 = 0
  /// There was work and too little free space at the last check.
  private var lacksSpace = false
  private var attempt = ReadAttempt.firstOfScan
  private var database: Database { store.database }
  private var options: StoreOptions { store.options }

  init(_ store: Store) { self.store = store }

  /// The work besides compactions that is running or queued: rewrites of files, and deletions of tables and ranges.
  public var pendingRewritesAndDeletions: Int {
    store.rewriter.count + store.dropped.count + (store.remover.hasStrays ? 1 : 0)
  }

  // MARK: Pacing

  func start() { schedule(after: options.maintenanceInterval, isBusy: false) }

  func stop() {
    if let timer = timer.take() { store.timers.cancel(timer) }
  }

  /// There is new work.
  func wake() { if !isBusy, !store.isClosed { schedule(after: Self.idlePause, isBusy: true) } }

  private func schedule(after delay: Duration, isBusy: Bool) {
    stop()
    self.isBusy = isBusy
    // A weak reference to this object would slow down its reference counting, which every commit pays for.
    timer = store.timers.schedule(after: delay) { [weak store] in
      if let store, !store.isClosed { store.maintenance.resume(after: delay) }
    }
  }

  private func resume(after delay: Duration) {
    timer = nil
    sinceTick += delay
    if sinceTick >= options.maintenanceInterval {
      sinceTick = .zero
      tick += 1
    }
    stepAndSchedule()
  }

  private func stepAndSchedule() {
    let isQuiet = requests == store.counters.reads + store.counters.mutations
    requests = store.counters.reads + store.counters.mutations
    let outcome = step(isPaced: true)
    guard !store.isClosed else { return }
    guard hasWork, outcome != .failed else { return schedule(after: options.maintenanceInterval, isBusy: false) }
    let pause = isQuiet ? Self.idlePause : Self.busyPause
    schedule(after: outcome == .waiting ? Self.waitingPause : pause, isBusy: true)
  }

  // MARK: Steps

  /// One step of erasing and one of the other work, as the timers would take them.
  /// - Returns: whether a table's sampling sweep has ended and nothing else is left to do.
  @discardableResult
  public func step() -> Bool {
    let isErased = store.eraser.step()
    return step(isPaced: false) == .sampledToEnd && isErased
  }

  private var hasWork: Bool {
    store.compactor.hasWork || store.remover.hasWork || store.rewriter.count > 0 || store.indexes.hasWork
  }

  private func step(isPaced: Bool) -> Outcome {
    if let obstacle = store.isClosed ? .closed : store.broken {
      abandonJobs(obstacle)
      return .failed
    }
    guard hasSpace() || mayDropWithLittleSpace else { return .failed }
    // A step judges by what it reads, so the pending batch must be empty.
    store.commit()
    guard store.broken == nil, database.pendingOperations == 0, database.pressure == .none else { return .waiting }
    store.rewriter.step()
    // Reads step over the markers of deleted keys, so deleting does not run far ahead of rewriting.
    guard store.rewriter.count <= 2, database.pendingOperations == 0 else { return .waiting }
    var outcome = Outcome.done
    do throws(StorageFailure) { outcome = try work(isPaced: isPaced) } catch {
      // A read of the same place tells its caller. What the step has put into the batch is right in itself.
      store.noteFailure(error)
      outcome = .failed
    }
    hasPendingChanges = database.pendingOperations > 0
    if hasPendingChanges { store.commit() }
    return outcome
  }

  private func hasSpace() -> Bool {
    guard hasWork else { return true }
    let lackedSpace = lacksSpace
    lacksSpace = database.freeBytes < options.reopenFreeBytes
    guard lacksSpace else { return true }
    let failure = StorageFailure.diskFull("compaction needs \(options.reopenFreeBytes >> 20) MiB of free space")
    abandonJobs(failure)
    if !lackedSpace { onStopped(failure) }
    return false
  }

  /// Deleting a table writes only keys, and is how an operator frees a disk that the store has filled.
  private var mayDropWithLittleSpace: Bool {
    (!store.dropped.isEmpty || store.rewriter.count > 0) && database.freeBytes >= options.reopenFreeBytes / 4
  }

  private func work(isPaced: Bool) throws(StorageFailure) -> Outcome {
    if lacksSpace, hasWork { return try store.remover.dropStep() ? .done : .waiting }
    if try store.indexes.step(isPaced: isPaced) { return .done }
    let compactor = store.compactor
    let sampler = store.tableSampler
    let isRewriting = store.rewriter.count > 0
    let isUrgent = compactor.hasUrgentSweeps && !wasUrgent
    wasUrgent = isUrgent
    // Looking for the next table could step over the markers that a removal has left.
    let maySample = sampler.compactedTable == nil && store.dropped.isEmpty && !isRewriting
    if isUrgent {
      try compactor.step(isUrgent: true)
    } else if isPaced, maySample, sampledTick != tick {
      sampledTick = tick
      _ = try sampler.sampleNext(isPaced: true)
    } else if store.remover.hasWork {
      try store.remover.step()
    } else if compactor.hasOtherSweeps {
      try compactor.step(isUrgent: false)
    } else if sampler.compactedTable != nil {
      try sampler.compactionStep()
    } else if isRewriting, !compactor.hasUrgentSweeps {
      return .waiting
    } else if !isPaced, !hasWork, try sampler.sampleNext(isPaced: false) {
      return .sampledToEnd
    }
    return .done
  }

  /// Whether a step that starts at `key` would find its blocks in memory. If not, they are loaded for a later step.
  func isInMemory(from key: [UInt8]) -> Bool {
    guard !isLoading else { return false }
    let touched: Void? = store.inMemory(attempt) {
      database.touch(from: key, keys: options.maintenanceKeys, bytes: options.maintenanceBytes)
    }
    guard touched == nil else {
      attempt = .firstOfScan
      return true
    }
    isLoading = true
    store.retry(after: attempt) { [unowned self] next in
      attempt = next
      isLoading = false
    }
    return false
  }

  // MARK: Failures

  /// The pending batch was written or has failed.
  func batchEnded() { hasPendingChanges = false }

  /// What the background work knows of the keys that it has passed may be wrong: a batch or a block was lost.
  func restart() {
    store.compactor.restart()
    store.remover.restart()
    store.indexes.restart()
    store.rangeIndexes.removeAll()
  }

  private func abandonJobs(_ failure: StorageFailure) {
    store.compactor.abandonJobs(failure)
    store.rewriter.abandonJobs(failure)
    store.remover.endCleanups { $0.failure = failure }
  }
}
