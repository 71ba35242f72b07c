// Gives the tasks of open jobs to workers. One node does it: the first live replica of the first shard of open jobs.
// Each round reads a page of every shard and a page of the workers, and writes what `AssignCore` decides. While those
// workers are all busy, jobs that have nothing running are read only now and then.

import Base
import Media
import Sessions
import World

/// Loop-bound.
final class JobScheduler {
  /// Rounds between two in which all replicas are asked for open jobs.
  private static let exactRounds = 60
  /// Rounds between two in which all jobs of the pages are read.
  private static let fullRounds = 10

  /// How many jobs the last round looked at, by state.
  private(set) var openJobs: [TaskState: Int] = [:]
  private let context: EncodingContext
  private let uploads: UploadSweeper
  /// By shard, the job after which the next round continues; without one it starts with the oldest.
  private var marks: [Int: UUID] = [:]
  /// The jobs of the last round that had no task under way, and their states.
  private var waiting: [UUID: TaskState] = [:]
  private let workers = WorkerPages()
  private var rounds = 0
  private var store: JobStore { context.store }

  init(_ context: EncodingContext, uploads: UploadSweeper) {
    self.context = context
    self.uploads = uploads
  }

  func round() async throws(QueryFailure) {
    // One node for all shards: priorities hold among what one node sees.
    let isMine = context.directory.isFirstLiveReplica(ofPartition: JobStore.partitionKey(ofShard: 0))
    var ids: [UUID] = []
    var next: [Int: UUID] = [:]
    for shard in 0...JobStore.urgentShard where isMine {
      let page = try await openJobs(shard)
      if page.count == JobStore.pageJobs { next[shard] = page.last }
      ids += page.filter { !ids.contains($0) }
    }
    rounds += 1
    var core = AssignCore(
      workers: ids.isEmpty ? [] : try await workers.next(from: store), nodes: context.directory.members(),
      nowMilliseconds: store.nowMilliseconds)
    let jobs = try await read(ids, skippingWaiting: !core.hasRoom && !rounds.isMultiple(of: Self.fullRounds))
    marks = next
    for directive in core.look(at: jobs, draw: { context.world.entropy.uuid() }) { try await carryOut(directive) }
    // The oldest come first again as soon as all workers are busy.
    if !core.hasRoom { marks = [:] }
  }

  private func read(_ ids: [UUID], skippingWaiting: Bool) async throws(QueryFailure) -> [JobRecord] {
    var skipped: [UUID: TaskState] = [:]
    var jobs: [JobRecord] = []
    for id in ids {
      if skippingWaiting, let state = waiting[id] {
        skipped[id] = state
      } else if let job = try await store.job(id) {
        jobs.append(job)
      }
    }
    let open = jobs.filter { !$0.isOver }
    openJobs = Dictionary(grouping: open.map(\.state) + skipped.values) { $0 }.mapValues(\.count)
    waiting = skipped
    for job in open where !job.tasks.contains(where: \.state.isTaken) { waiting[job.id] = job.state }
    return jobs
  }

  /// The next page of a shard. Now and then all replicas are asked, if they are there: what one alone was told becomes
  /// known to the others so.
  private func openJobs(_ shard: Int) async throws(QueryFailure) -> [UUID] {
    let last = marks[shard]
    let isExact = rounds % Self.exactRounds == 0
    if isExact, let page = try? await store.openJobs(shard: shard, after: last, isExact: true) { return page }
    return try await store.openJobs(shard: shard, after: last)
  }

  private func carryOut(_ directive: AssignDirective) async throws(QueryFailure) {
    switch directive {
    case .assign(let task, let attempt):
      context.logger.info(
        "encode task assigned to a worker",
        ["task": task.description, "worker": attempt.worker, "attempt": "\(attempt.number)"])
      try await store.assign(task, attempt)
    case .withdraw(let task, let worker): try await store.withdraw(task, worker: worker)
    case .release(let task, let failure):
      context.logger.info("encode task is waiting", ["task": task.description, "reason": "\(failure)"])
      try await store.release(task, failure)
    case .fail(let task, let failure): try await fail(task, failure)
    case .close(let id):
      try await store.close(id)
      // An editor may have retried it since this round read it.
      if let job = try await store.job(id), !job.isOver { try await store.reopen(job) }
    }
  }

  /// Fails a task, and its job with it. An upload that is not at fault is kept for a day, for another job.
  func fail(_ task: TaskID, _ failure: MediaFailure) async throws(QueryFailure) {
    context.logger.warning("encode task failed", ["task": task.description, "reason": "\(failure)"])
    try await store.fail(task, failure)
    guard failure.code.rulesOutSource else { return }
    if let job = try await store.job(task.job) { await uploads.remove(usedBy: job) }
  }
}
