// Runs the tasks that were given to this node. Each round reads its assignments and starts or stops attempts, as
// `WorkerCore` decides. An attempt's heartbeat is its lease: when it stops, the scheduler names another worker.

import Base
import Media
import Sessions
import Titles
import World

/// Loop-bound.
final class TaskWorker {
  private static let beatInterval = Duration.seconds(3)
  /// Between two tries to record an attempt's result.
  private static let settlePause = Duration.seconds(5)
  /// Rounds between two registrations of this node as a worker. All workers share one partition, so a larger cluster
  /// registers less often.
  private static let minRegisterRounds = 8
  private static let registerRoundsPerNode = 2

  private let context: EncodingContext
  private let scheduler: JobScheduler
  private let uploads: UploadSweeper
  let threads: ThreadBudget
  private var core: WorkerCore
  private var attempts: [UUID: Attempt] = [:]
  private var registered: WorkerRecord?
  private var roundsToRegister = 0
  private var hasUnregistered = false
  private var store: JobStore { context.store }
  private var logger: Logger { context.logger }

  init(_ context: EncodingContext, scheduler: JobScheduler, uploads: UploadSweeper, options: EncodingOptions) {
    self.context = context
    self.scheduler = scheduler
    self.uploads = uploads
    threads = ThreadBudget(threads: options.threads)
    core = WorkerCore(slots: options.tools.check.encoderProblem == nil ? options.workers : 0)
  }

  var takesTasks: Bool { core.slots > 0 }
  var runningAttempts: Int { attempts.count }

  func cancelAll() {
    for attempt in attempts.values { attempt.cancel() }
  }

  func round() async throws(QueryFailure) {
    // A node with unfit tools registers without slots, which tells the others why no job would be taken.
    guard core.slots > 0 || context.tools.check.encoderProblem != nil else {
      // An earlier run of this node may have been a worker.
      if !hasUnregistered { hasUnregistered = (try? await store.unregister(worker: context.localHostID)) != nil }
      return
    }
    let notes = try await store.assignments(of: context.localHostID)
    for directive in core.assignments(notes) { try await carryOut(directive) }
    let record = WorkerRecord(id: context.localHostID, slots: core.slots, running: core.given)
    if record != registered || roundsToRegister <= 0 {
      let rounds = max(Self.minRegisterRounds, Self.registerRoundsPerNode * context.directory.members().count)
      try await store.register(record, forSeconds: rounds * 15 / 4)
      registered = record
      roundsToRegister = rounds
    }
    roundsToRegister -= 1
  }

  private func carryOut(_ directive: WorkerDirective) async throws(QueryFailure) {
    switch directive {
    case .start(let assignment):
      // One that cannot be read now is given out again: its slot must not stay taken.
      guard let job = try? await store.job(assignment.task.job), job.wants(assignment), job.plan != .outdated else {
        for directive in core.ended(assignment) { try await carryOut(directive) }
        return
      }
      begin(Attempt(job, assignment, context: context, threads: threads, heartbeat: beat))
    case .cancel(let assignment): attempts[assignment.attemptID]?.cancel()
    case .forget(let assignment):
      // The note may be a newer attempt's already.
      guard try await store.assignments(of: context.localHostID).contains(assignment) else { return }
      try await store.withdraw(assignment.task, worker: context.localHostID)
    }
  }

  private func begin(_ attempt: Attempt) {
    let assignment = attempt.assignment
    attempts[assignment.attemptID] = attempt
    logger.info("encode attempt started", attempt.names)
    let beats = context.world.timers.every(Self.beatInterval) { [weak self] in
      guard let self else { return }
      context.world.spawner.spawn { await self.beat(attempt) }
    }
    context.world.spawner.spawn {
      let result: Result<Outcome?, MediaFailure>
      do throws(MediaFailure) { result = .success(try await attempt.run()) } catch { result = .failure(error) }
      beats.stop()
      self.attempts[assignment.attemptID] = nil
      await self.settle(attempt, result)
      for directive in self.core.ended(assignment) {
        do throws(QueryFailure) { try await self.carryOut(directive) } catch {
          self.logger.debug("could not remove a task assignment; will retry", attempt.names)
        }
      }
    }
  }

  /// Says that an attempt lives and how far it is; finds out whether it is still wanted.
  private func beat(_ attempt: Attempt) async {
    let assignment = attempt.assignment
    guard attempts[assignment.attemptID] != nil else { return }
    await attempt.mindDisk()
    do throws(QueryFailure) {
      // A film's job has a thousand rows.
      var directives: [WorkerDirective] = []
      if try await !store.confirms(assignment) {
        let job = try await store.job(assignment.task.job)
        directives = core.job(job, of: assignment)
      }
      for directive in directives { try await carryOut(directive) }
      guard directives.isEmpty, attempts[assignment.attemptID] != nil else { return }
      try await store.progress(
        assignment.task, state: attempt.state, percent: attempt.percent,
        pace: attempt.frames.map { ($0, attempt.beganAt) })
    } catch {
      // Without a quorum the work goes on: it may be there again before the work is done.
      logger.debug("encode heartbeat failed", ["task": assignment.task.description, "error": error.message])
    }
  }

  /// Writes an attempt's end into the store, trying again for a while: the work is done.
  private func settle(_ attempt: Attempt, _ result: Result<Outcome?, MediaFailure>) async {
    for _ in 0..<12 {
      do throws(QueryFailure) {
        try await settleOnce(attempt, result)
        return
      } catch {
        logger.warning(
          "could not record the result of an encode attempt",
          ["task": attempt.assignment.task.description, "error": error.message])
      }
      do { try await context.world.spawner.sleep(Self.settlePause) } catch { return }
    }
  }

  /// A dub for a held cut would otherwise be published with the old one.
  private func failDubs(waitingFor job: JobRecord, whichHolds held: Publication) async throws(QueryFailure) {
    let published = try await context.session.read(EncodeTable.read(.length, of: job.videoID))?.durationMilliseconds
    guard !job.recipe.isQuick, let published, published != held.durationMilliseconds else { return }
    let failure = MediaFailure(.dub, "the title's new cut is on hold; add the dub again once that is published")
    for dub in try await store.dubs(waitingFor: job) { try await scheduler.fail(dub.lastTask.id, failure) }
  }

  private func settleOnce(
    _ attempt: Attempt, _ result: Result<Outcome?, MediaFailure>
  ) async throws(QueryFailure) {
    let job = attempt.job
    let task = attempt.assignment.task
    if case .success(.some) = result {
      try await store.record(cpuSeconds: attempt.cost.total, beganAt: attempt.beganAt, of: task)
    }
    switch result {
    case .success(nil): break
    case .success(.result(let result)):
      let number = job.tasks[task.number].attempt?.number ?? 0
      try await store.finish(task, attempt: number, with: result, plan: job.plan)
    case .success(.title(let publication)) where publication.isHeld:
      try await failDubs(waitingFor: job, whichHolds: publication)
      try await store.hold(publication, task, plan: job.plan)
      logger.warning("encode held by QC", ["job": job.id.description, "video": job.videoID])
      await uploads.remove(usedBy: job)
    case .success(.title(let publication)):
      // Its last heartbeat may be a while ago. And jobs overtake one another: the later one's title stays.
      if try await store.job(job.id)?.state == .cancelled { return }
      if try await store.isOutdated(job) { return try await scheduler.fail(task, MediaFailure(.outdated)) }
      if try await context.hasReplacedKeys(publication) {
        return try await store.release(task, MediaFailure(.storeFailed, "the title's keys were replaced meanwhile"))
      }
      try await store.publish(publication, task)
      logger.info("title published", ["job": job.id.description, "video": publication.dashPath])
      await uploads.remove(usedBy: job)
    case .success(.dub(let dub)):
      guard let name = job.recipe.dub, try await store.job(job.id)?.state != .cancelled else { return }
      try await context.trackChanges.put(dub, as: name, of: job.videoID, byJob: job.id)
      try await store.complete(task, quality: QualityReport(dub.remarks).json)
      await uploads.remove(usedBy: job)
    case .success(.rewritten(let remarks)):
      try await store.complete(task, quality: QualityReport(remarks).json)
      logger.info(
        job.recipe.isRekey ? "title rekeyed" : "title converted", ["job": job.id.description, "video": job.videoID])
    case .failure(let failure):
      logger.warning("encode attempt failed", ["task": task.description, "reason": "\(failure)"])
      // What became of the task since is not this attempt's to undo.
      guard let job = try await store.job(job.id), job.wants(attempt.assignment) else { return }
      if failure.code.isFinal {
        try await scheduler.fail(task, failure)
      } else {
        try await store.release(task, failure)
      }
    }
  }
}
