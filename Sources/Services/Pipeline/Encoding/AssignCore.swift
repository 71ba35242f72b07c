// Who works on what: the decisions of the node that looks after the open jobs, for one round, from
// what was read for it alone. Whatever it decides is written to the store and read again next round, so two
// nodes that both think they look after them do no harm: an attempt too many, whose files have the same
// names.

import Base
import Media

/// A node that encodes, as it describes itself in the store.
struct WorkerRecord: Hashable, Sendable {
  /// Host id.
  var id: String
  /// Tasks it works on at a time.
  var slots: Int
  /// Tasks it has been given and not ended.
  var running: Int
}

/// What to do about an open job.
enum AssignDirective: Hashable, Sendable {
  /// This is the task's next attempt.
  case assign(TaskID, AttemptRecord)
  /// Take the worker's note of an attempt that is over, so that its slot is free.
  case withdraw(TaskID, worker: String)
  /// Nobody can work on it now: say why.
  case release(TaskID, MediaFailure)
  /// Give it up, and the job with it.
  case fail(TaskID, MediaFailure)
  /// Nothing is left to do: take the job off the list of open jobs.
  case close(job: UUID)
}

struct AssignCore: Core {
  /// Attempts that may fail or die before their task has failed.
  static let maxAttempts = 4
  /// Milliseconds within which a worker begins what it was given.
  static let maxStartMilliseconds: Int64 = 5000
  /// Milliseconds of silence after which an attempt counts as dead.
  static let maxSilenceMilliseconds: Int64 = 20_000
  /// Milliseconds that a task rests after a failed attempt, times the attempts so far.
  static let restMilliseconds: Int64 = 5000
  /// Copying less takes no longer than waiting for a busy worker.
  static let largeSourceBytes: Int64 = 64 << 20

  private var workers: [WorkerRecord]
  private let live: Set<String>
  private let members: Set<String>
  private let nowMilliseconds: Int64

  /// - Parameters:
  ///   - workers: those that are registered.
  ///   - nodes: all members.
  ///   - nowMilliseconds: since the Unix epoch.
  init(workers: [WorkerRecord], nodes: [MediaNode], nowMilliseconds: Int64) {
    let able = Set(nodes.filter { $0.isLive && !$0.isLeaving }.map(\.hostID))
    self.workers = workers.filter { able.contains($0.id) }
    live = Set(nodes.filter(\.isLive).map(\.hostID))
    members = Set(nodes.map(\.hostID))
    self.nowMilliseconds = nowMilliseconds
  }

  /// Whether a worker could take more.
  var hasRoom: Bool { workers.contains { $0.running < $0.slots } }

  /// Decides on open jobs, by priority and then the oldest first.
  /// - Parameter draw: draws attempt ids.
  mutating func look(at jobs: [JobRecord], draw: () -> UUID) -> [AssignDirective] {
    count(jobs)
    var directives: [AssignDirective] = []
    let running = Set(jobs.filter { !$0.isOver && !$0.isPaused }.map(\.id))
    let rekeyed = Set(jobs.filter(\.recipe.isRekey).map(\.videoID))
    for job in jobs.sorted(by: { ($1.priority, $0.createdAt, $0.id) < ($0.priority, $1.createdAt, $1.id) }) {
      if job.isOver {
        directives.append(.close(job: job.id))
        continue
      }
      if job.plan == .outdated { continue }
      // The quick encode gets the CPU first, and the two do not publish at the same moment.
      if let quick = job.quickJob, running.contains(quick.id) { continue }
      if job.recipe.dub != nil, jobs.contains(where: { Self.isAwaited($0, byDub: job) }) { continue }
      if rekeyed.contains(job.videoID), jobs.contains(where: { Self.excludes($0, later: job) }) { continue }
      for task in job.dueTasks where !job.isPaused && isFree(task) { directives += next(task, of: job, draw) }
    }
    assertInvariants()
    return directives
  }

  /// A dub is for the newest encode of its title, and replaces an earlier dub of its name.
  private static func isAwaited(_ other: JobRecord, byDub job: JobRecord) -> Bool {
    other.videoID == job.videoID && other.createdAt < job.createdAt && !other.isOver && !other.recipe.isConversion
      && [nil, job.recipe.dub].contains(other.recipe.dub)
  }

  /// A title's keys are replaced between its other jobs, whose tracks would have the old ones.
  private static func excludes(_ other: JobRecord, later job: JobRecord) -> Bool {
    other.videoID == job.videoID && other.createdAt < job.createdAt && !other.isOver && !other.isPaused
      && (other.recipe.isRekey || job.recipe.isRekey)
  }

  /// What a worker was given since it last said how much it has is seen in the tasks.
  private mutating func count(_ jobs: [JobRecord]) {
    var held: [String: Int] = [:]
    for task in jobs.lazy.filter({ !$0.isOver }).flatMap(\.tasks) where task.state.isTaken && !isFree(task) {
      if let attempt = task.attempt { held[attempt.worker, default: 0] += 1 }
    }
    for index in workers.indices {
      let worker = workers[index]
      workers[index].running = min(worker.slots, max(worker.running, held[worker.id] ?? 0))
    }
  }

  /// Whether a worker may be named: the last one never began or is silent, or it failed and the task has rested.
  private func isFree(_ task: TaskRecord) -> Bool {
    guard let attempt = task.attempt else { return !task.state.isFinal }
    let silence = nowMilliseconds - attempt.heardAt
    switch task.state {
    case .queued:
      let isHopeless = attempt.number >= Self.maxAttempts && task.failure?.code != .pieceAway
      return isHopeless || silence >= Self.restMilliseconds * Int64(attempt.number)
    case .assigned: return silence >= Self.maxStartMilliseconds
    case .probing, .analysing, .searching, .encoding, .packaging, .copying:
      return silence >= Self.maxSilenceMilliseconds
    case .done, .failed, .held, .paused, .cancelled: return false
    }
  }

  private mutating func next(_ task: TaskRecord, of job: JobRecord, _ draw: () -> UUID) -> [AssignDirective] {
    // Its node was lost and removed.
    guard job.source != nil || members.contains(job.uploadNode) else {
      return [.fail(task.id, MediaFailure(.clipGone))]
    }
    // No attempt is wasted on a clip that nobody can fetch.
    guard job.source != nil || live.contains(job.uploadNode) else {
      let isKnown = task.state == .queued && task.failure?.code == .clipAway
      return isKnown ? [] : [.release(task.id, MediaFailure(.clipAway))]
    }
    let last = task.attempt
    // Nor on a piece whose nodes are down, as long as any is.
    let isWaiting = task.state == .queued && task.failure?.code == .pieceAway && live != members
    let number = (last?.number ?? 0) + (task.state == .assigned || isWaiting ? 0 : 1)
    if let last, number > Self.maxAttempts {
      let failure = task.state == .queued ? task.failure : nil
      return [.withdraw(task.id, worker: last.worker), .fail(task.id, failure ?? MediaFailure(.workerDied))]
    }
    guard let index = choose(for: task, of: job) else { return [] }
    workers[index].running += 1
    let worker = workers[index].id
    let attempt = AttemptRecord(id: draw(), number: number, worker: worker, heardAt: nowMilliseconds)
    // A worker has one note a task: naming the same one again replaces it.
    guard let last, last.worker != worker else { return [.assign(task.id, attempt)] }
    return [.withdraw(task.id, worker: last.worker), .assign(task.id, attempt)]
  }

  /// The worker with a free slot and the fewest running; among equals not the one that had the task last, and the one
  /// that has the clip.
  private func choose(for task: TaskRecord, of job: JobRecord) -> Int? {
    func rank(_ worker: WorkerRecord) -> (Int, Int, Int, String) {
      (worker.running, worker.id == task.attempt?.worker ? 1 : 0, worker.id == job.uploadNode ? 0 : 1, worker.id)
    }
    let able = workers.indices.filter { workers[$0].slots > 0 }
    let home = Self.home(of: task, in: job)
    // A worker that fails at once is always free, and would use up the task's attempts while the others are busy.
    let unfit = task.failure?.code.mayBeTheNodes == true ? task.attempt?.worker : nil
    let preferred = able.filter { home == nil ? workers[$0].id != unfit : workers[$0].id == home }
    return (preferred.isEmpty ? able : preferred).filter { workers[$0].running < workers[$0].slots }
      .min { rank(workers[$0]) < rank(workers[$1]) }
  }

  /// The worker that a task's first attempt waits for, because any other would have to copy a large source whole.
  private static func home(of task: TaskRecord, in job: JobRecord) -> String? {
    guard job.source?.path == nil, (job.sourceBytes ?? 0) >= largeSourceBytes, task.attempt == nil else { return nil }
    if task.id.number == 0 { return job.source == nil ? job.uploadNode : nil }
    return task.stage.kind.readsWholeSource ? job.tasks[0].attempt?.worker : nil
  }

  func checkInvariants() throws(BrokenInvariant) {
    for worker in workers { try mustHold(worker.running <= worker.slots, "more tasks than slots: \(worker)") }
  }
}

extension MediaFailure.Code {
  /// Whether a disk, a mount or a tool of the worker's own may be the cause.
  var mayBeTheNodes: Bool { [.diskFailed, .fetchFailed, .toolMissing, .encoderFailed].contains(self) }
}
