// The store's background work, one bounded step at a time, in this order:
//
//   1. compacting where reads or writes have met much dead data (`Sweep`),
//   2. deleting distrusted entries, dropped tables and other nodes' ranges (`Removal`),
//   3. the other compactions: after a repair, for an operator, and of a table whose samples show much dead data,
//   4. sampling the tables (`Sampling`).
//
// While indexes have work, it gets every second step (`Store+IndexMaintenance.swift`).
//
// LevelDB rewrites files beside these (`Rewrite`). Erasures have their own timer, and their rewrites go first.

import Base
import Data
import World

struct MaintenanceState {
  var timer: TimerToken?
  var erasureTimer: TimerToken?
  /// Whether the timer is the short one between two steps of some work.
  var isBusy = false
  /// Counts the maintenance intervals; one table is sampled in each.
  var tick = 0
  var sampledTick = 0
  var sinceTick = Duration.zero
  /// Urgent sweeps get every second step at most, so that busy readers cannot stop all other work.
  var wasUrgent = false
  /// Clients' reads and writes until the last step.
  var requests: UInt64 = 0
  /// The pending batch holds a step's changes.
  var hasPendingChanges = false
  /// There was work and too little free space, when that was last looked at.
  var lacksSpace = false
  /// The next step's blocks are being loaded from the disk.
  var isLoading = false
  var attempt = ReadAttempt.firstOfScan

  var urgentSweeps: [Sweep] = []
  var sweeps: [Sweep] = []
  /// The table that was sampled last.
  var sampled: UInt32?
  /// The table whose sampling sweep goes at full speed, and where that began.
  var compacting: (incarnation: UInt32, start: [UInt8], hasWrapped: Bool)?
  /// IDs of the tables whose automatic compaction an operator has disabled.
  var pausedTables: Set<UUID> = []

  var discards: [Removal] = []
  var strays: [Removal] = []
  /// Operators' jobs that end when `strays` is empty.
  var cleanups: [CompactionJob] = []
  var dropping: Removal?
  /// Incarnations whose last entries are deleted by the pending batch.
  var finishedDrops: [UInt32] = []

  var rewrites: [Rewrite] = []
  /// An erasure has something to do.
  var isErasureWaiting = false
  var erasure: ErasureRewrite?
}

extension Store {
  private static let maxSweeps = 256
  /// A step takes a millisecond or two. These are the pauses after one, when no client asks and when some do.
  private static let idlePause = Duration.milliseconds(1)
  private static let busyPause = Duration.milliseconds(4)
  /// While LevelDB is behind or rewrites files.
  private static let waitingPause = Duration.milliseconds(20)

  func startMaintenance() {
    maintainAfter(options.maintenanceInterval, isBusy: false)
    eraseLater()
  }

  func stopMaintenance() {
    for timer in [maintenance.timer, maintenance.erasureTimer] {
      if let timer { timers.cancel(timer) }
    }
    maintenance.timer = nil
    maintenance.erasureTimer = nil
  }

  /// There is new work.
  func wakeMaintenance() { if !maintenance.isBusy, !isClosed { maintainAfter(Self.idlePause, isBusy: true) } }

  private func maintainAfter(_ delay: Duration, isBusy: Bool) {
    if let timer = maintenance.timer { timers.cancel(timer) }
    maintenance.isBusy = isBusy
    maintenance.timer = timers.schedule(after: delay) { [weak self] in
      guard let self, !isClosed else { return }
      maintenance.timer = nil
      maintenance.sinceTick += delay
      if maintenance.sinceTick >= options.maintenanceInterval {
        maintenance.sinceTick = .zero
        maintenance.tick += 1
      }
      maintainAndGoOn()
    }
  }

  private func maintainAndGoOn() {
    let isQuiet = maintenance.requests == counters.reads + counters.mutations
    maintenance.requests = counters.reads + counters.mutations
    let outcome = maintenanceStep(isPaced: true)
    guard !isClosed else { return }
    guard hasMaintenanceWork, outcome != .failed else {
      return maintainAfter(options.maintenanceInterval, isBusy: false)
    }
    let pause = isQuiet ? Self.idlePause : Self.busyPause
    maintainAfter(outcome == .waiting ? Self.waitingPause : pause, isBusy: true)
  }

  /// One step of erasing and one of the other work, as the timers would take them.
  /// - Returns: whether a table's sampling sweep has ended and nothing else is left to do.
  @discardableResult
  public func maintain() -> Bool {
    let isErased = erase()
    return maintenanceStep(isPaced: false) == .sampledToEnd && isErased
  }

  private var hasMaintenanceWork: Bool {
    !maintenance.urgentSweeps.isEmpty || !maintenance.sweeps.isEmpty || maintenance.compacting != nil
      || !maintenance.discards.isEmpty || !dropped.isEmpty || !maintenance.strays.isEmpty
      || !maintenance.rewrites.isEmpty || knowsIndexes && indexes.hasWork
  }

  private enum StepOutcome { case done, sampledToEnd, waiting, failed }

  private func maintenanceStep(isPaced: Bool) -> StepOutcome {
    if let obstacle = isClosed ? .closed : broken {
      abandonJobs(obstacle)
      return .failed
    }
    guard hasSpace() || mayDropWithLittleSpace else { return .failed }
    // A step judges by what it reads, so nothing may be on its way.
    commit()
    guard broken == nil, database.pendingOperations == 0, database.pressure == .none else { return .waiting }
    rewriteStep()
    // Reads step over the markers of deleted keys, so deleting does not run far ahead of rewriting.
    guard maintenance.rewrites.count <= 2, database.pendingOperations == 0 else { return .waiting }
    var outcome = StepOutcome.done
    do throws(StorageFailure) { outcome = try work(isPaced: isPaced) } catch {
      // A read of the same place tells its caller. What the step has put into the batch is right in itself.
      noteFailure(error)
      outcome = .failed
    }
    maintenance.hasPendingChanges = database.pendingOperations > 0
    if maintenance.hasPendingChanges { commit() }
    return outcome
  }

  private func hasSpace() -> Bool {
    guard hasMaintenanceWork else { return true }
    let lackedSpace = maintenance.lacksSpace
    maintenance.lacksSpace = database.freeBytes < options.reopenFreeBytes
    guard maintenance.lacksSpace else { return true }
    let failure = StorageFailure.diskFull("compaction needs \(options.reopenFreeBytes >> 20) MiB of free space")
    abandonJobs(failure)
    if !lackedSpace { onCompactionStopped(failure) }
    return false
  }

  /// Deleting a table writes only keys, and is how an operator frees a disk that the store has filled.
  private var mayDropWithLittleSpace: Bool {
    (!dropped.isEmpty || !maintenance.rewrites.isEmpty) && database.freeBytes >= options.reopenFreeBytes / 4
  }

  private func work(isPaced: Bool) throws(StorageFailure) -> StepOutcome {
    if maintenance.lacksSpace, hasMaintenanceWork {
      guard let incarnation = dropped.min() else { return .waiting }
      try dropStep(of: incarnation)
      return .done
    }
    if try indexStep(isPaced: isPaced) { return .done }
    let isUrgent = !maintenance.urgentSweeps.isEmpty && !maintenance.wasUrgent
    maintenance.wasUrgent = isUrgent
    // Looking for the next table could step over the markers that a removal has left.
    let maySample = maintenance.compacting == nil && dropped.isEmpty && maintenance.rewrites.isEmpty
    if isUrgent {
      try stepFirst(of: \.urgentSweeps)
    } else if isPaced, maySample, maintenance.sampledTick != maintenance.tick {
      maintenance.sampledTick = maintenance.tick
      _ = try sampleStep(isPaced: true)
    } else if !maintenance.discards.isEmpty {
      let left = try step(maintenance.discards)
      // They count as finished only once their last deletions are written.
      if database.pendingOperations == 0 || commit() && broken == nil { maintenance.discards = left }
    } else if let incarnation = dropped.min() {
      try dropStep(of: incarnation)
    } else if !maintenance.strays.isEmpty {
      maintenance.strays = try step(maintenance.strays)
      if maintenance.strays.isEmpty { endCleanups() }
    } else if !maintenance.sweeps.isEmpty {
      try stepFirst(of: \.sweeps)
    } else if maintenance.compacting != nil {
      try compactionStep()
    } else if !maintenance.rewrites.isEmpty, maintenance.urgentSweeps.isEmpty {
      return .waiting
    } else if !isPaced, !hasMaintenanceWork, try sampleStep(isPaced: false) {
      return .sampledToEnd
    }
    return .done
  }

  // MARK: Sweeps

  /// Nothing is lost if the queue is full: sampling comes by later.
  func enqueue(_ sweep: Sweep, isUrgent: Bool) {
    guard !isPaused(sweep.span.incarnation) else { return }
    let queue = isUrgent ? \MaintenanceState.urgentSweeps : \MaintenanceState.sweeps
    let waiting = maintenance[keyPath: queue]
    // The first may be under way, and past the rows in question.
    guard waiting.count < Self.maxSweeps, !waiting.dropFirst().contains(where: { $0.span.contains(sweep.span) }) else {
      return
    }
    maintenance[keyPath: queue].append(sweep)
    wakeMaintenance()
  }

  private func stepFirst(of queue: WritableKeyPath<MaintenanceState, [Sweep]>) throws(StorageFailure) {
    guard let sweep = maintenance[keyPath: queue].first else { return }
    var isOver = true
    defer {
      if isOver {
        maintenance[keyPath: queue].removeAll { $0 === sweep }
        sweep.job?.openParts -= 1
      }
    }
    guard !dropped.contains(sweep.span.incarnation) else { return }
    do throws(StorageFailure) { _ = try step(sweep) } catch {
      sweep.job?.failure = error
      throw error
    }
    isOver = sweep.isDone
    if isOver { counters.compactions += 1 }
  }

  func step(_ sweep: Sweep) throws(StorageFailure) -> SweepTally {
    guard isStepInMemory(from: sweep.position) else { return SweepTally() }
    let tally = try sweep.step(in: self)
    counters.sweptBytes += UInt64(tally.scannedBytes)
    counters.reclaimedBytes += UInt64(tally.removedBytes)
    counters.purgedTombstones += UInt64(tally.purgedTombstones)
    sweep.job?.scannedBytes += tally.scannedBytes
    sweep.job?.purgedTombstones += tally.purgedTombstones
    sweep.unrewritten += tally
    if sweep.isDone || sweep.unrewritten.scannedBytes >= options.rewriteBytes { rewritePassed(of: sweep) }
    return tally
  }

  /// Has LevelDB rewrite what a sweep has passed, if enough of it was removed.
  func rewritePassed(of sweep: Sweep) {
    let tally = sweep.unrewritten
    let span = KeySpan(start: sweep.unrewrittenStart, end: sweep.position)
    sweep.unrewritten = SweepTally()
    sweep.unrewrittenStart = sweep.position
    let state = state(of: sweep.span.incarnation)
    if let job = sweep.job {
      let isEmpty = tally.scannedKeys == 0 && database.approximateBytes(from: span.start, to: span.end) == 0
      if !isEmpty { rewrite(span, for: job) }
      state.sampling.deadShare = Double(tally.tombstoneBytes) / Double(max(1, tally.scannedBytes))
      return
    }
    guard tally.removedBytes * 8 >= tally.scannedBytes else { return }
    state.unrewrittenKeys += tally.removedKeys
    guard isWorthRewriting(keys: state.unrewrittenKeys, bytes: tally.removedBytes) else { return }
    state.unrewrittenKeys = 0
    rewrite(span)
  }

  /// What sweeps and removals know of the keys that they have passed may be wrong: a batch or a block was lost.
  func restartSweeps() {
    for sweep in maintenance.urgentSweeps + maintenance.sweeps { sweep.restart() }
    for state in tables.values { state.sampling.sweep.restart() }
    maintenance.discards = maintenance.discards.map { Removal($0.span, $0.reason) }
    maintenance.strays = maintenance.strays.map { Removal($0.span, $0.reason) }
    maintenance.dropping = nil
    if hasIndexes || !indexes.orphans.isEmpty { indexes.isLoaded = false }
    rangeIndexes.removeAll()
  }

  private func abandonJobs(_ failure: StorageFailure) {
    for job in maintenance.sweeps.compactMap(\.job) + maintenance.rewrites.compactMap(\.job) {
      job.failure = failure
      job.openParts -= 1
    }
    endCleanups { $0.failure = failure }
    maintenance.sweeps.removeAll { $0.job != nil }
    for index in maintenance.rewrites.indices { maintenance.rewrites[index].job = nil }
  }

  // MARK: Erasures

  func eraseLater() {
    guard isErasing, maintenance.erasureTimer == nil, !isClosed else { return }
    maintenance.erasureTimer = timers.schedule(after: options.maintenanceInterval) { [weak self] in
      self?.maintenance.erasureTimer = nil
      self?.erase()
      self?.eraseLater()
    }
  }

  /// - Returns: whether there is nothing to erase now.
  @discardableResult
  private func erase() -> Bool {
    guard !isClosed, broken == nil, !maintenance.hasPendingChanges else { return false }
    do throws(StorageFailure) { maintenance.isErasureWaiting = try !eraseStep() } catch {
      noteFailure(error)
      maintenance.isErasureWaiting = false
    }
    return !maintenance.isErasureWaiting
  }
}
