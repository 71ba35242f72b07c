// An encode job as it stands in the store: a partition of its own, which is the only truth about it. Whoever dies, the
// rows say what is left to do.
//
// A job is a clip and its tasks; a task is what one worker does at a time; an attempt is one worker's try at a
// task. `Stage` says which tasks there are.

import Base
import Media
import Web
import World

/// How far a task is. The raw values are kept in rows and shown by the API: they never change.
enum TaskState: String, Hashable, Sendable, CaseIterable {
  /// Nobody works on it.
  case queued
  /// A worker was named and has not begun.
  case assigned
  /// A worker reads the clip.
  case probing
  /// Its shots are found.
  case analysing
  /// Shots are probed, or the plan is made.
  case searching
  /// Shots whose probes will not do are encoded again.
  case encoding
  /// The tracks are cut, indexed, hashed.
  case packaging
  /// The files go to their second node.
  case copying
  /// Nothing is left to do.
  case done
  /// It will not be done; its failure says why.
  case failed
  /// It is encoded, and its verdict keeps it from being published.
  case held
  /// A job's alone: no more tasks are given out, for now or for good.
  case paused, cancelled

  var isFinal: Bool { self == .done || self == .failed || self == .held || self == .cancelled }

  /// To clients.
  var shownName: String { self == .done ? "published" : rawValue }

  /// Whether a worker has it, as far as the row says.
  var isTaken: Bool { self != .queued && !isFinal }
}

/// Names a task.
struct TaskID: Hashable, Sendable, CustomStringConvertible {
  var job: UUID
  /// Among the job's tasks, from 0.
  var number: Int

  var description: String { "\(job)/\(number)" }
}

/// A worker's try at a task.
struct AttemptRecord: Hashable, Sendable {
  /// Its files in work carry it.
  var id: UUID
  /// From 1. One that its worker never began does not count: the next has its number.
  var number: Int
  /// Host id of the node whose it is.
  var worker: String
  /// When it was last heard of: named, alive, or ended. Milliseconds since the Unix epoch.
  var heardAt: Int64
}

struct TaskRecord: Hashable, Sendable {
  var id: TaskID
  var stage = Stage(.analysis)
  var state = TaskState.queued
  /// The last one; nil if no worker was named yet.
  var attempt: AttemptRecord?
  /// 0 to 100.
  var progressPercent = 0
  /// Why it failed or has to wait, or why its last attempt failed.
  var failure: MediaFailure?
  /// `Publication.quality` in text, once it is encoded.
  var quality: String?
  /// The piece that it has made for later tasks.
  var result: PublishedFile?
  /// The title's, in the tasks of the analysis that know them.
  var frames: Int?
  /// Its last attempt's start, in milliseconds since the Unix epoch.
  var beganAt: Int64?
  /// What the tools of its last attempt have used.
  var cpuMilliseconds: Int64?

  /// `failure` for people.
  var reason: String? {
    guard let failure, state != .done, state != .held else { return nil }
    guard state == .failed, !failure.code.isFinal, let attempt else { return "\(failure)" }
    return "\(attempt.number) attempts failed; last error: \(failure)"
  }
}

/// Whether a job's tasks are those that this release would make of its recipe.
public enum JobPlan: Sendable {
  case current
  /// It was created below feature level 5. No task of it runs until the migration has restarted it.
  case outdated
  /// It was outdated, and has begun again.
  case restarted

  /// - Parameter text: the column `recipe`.
  public init(recipe text: String?) {
    let json = text.flatMap { try? JSON(parsing: $0) }
    if json?["single_size"]?.bool != true {
      self = .outdated
    } else {
      self = json?["restarted"]?.bool == true ? .restarted : .current
    }
  }

  /// The ends of tasks are written with small ranks as their timestamps. A restart deletes all ranks up to this one.
  var baseRank: Int64 { self == .restarted ? 100 : 0 }
}

public struct JobRecord: Hashable, Sendable {
  public let id: UUID
  var videoID: String
  /// The title's name for the catalog; nil leaves the catalog alone.
  var title: String?
  var uploadID: UUID
  /// Host id of the node that has the clip.
  var uploadNode: String
  /// Milliseconds since the Unix epoch.
  var createdAt: Int64
  /// In the order of their numbers, at least one.
  var tasks: [TaskRecord]
  /// Nil for an upload. Otherwise no node has the source, and `uploadID` is the job's own ID.
  var source: StoredSource?
  /// Old jobs lack it.
  var sourceBytes: Int64?
  var recipe = Recipe()
  var plan = JobPlan.current
  /// The higher job's tasks are given out first.
  var priority = 0
  var isPaused = false
  /// `failed` or `cancelled`. It stands beside the tasks, so that one which ends well after all does not undo it.
  var givenUp: TaskState?

  public static let priorities = 0...9

  /// The job that publishes a quick encode of the same source first. Its id is derived, so no row has to link the two.
  var quickJob: JobRecord? {
    guard recipe.isQuickFirst else { return nil }
    let quickID = UUID(high: TimeUUIDs.first(atMilliseconds: createdAt - 1).high, low: id.low ^ id.high >> 32)
    return JobRecord(
      id: quickID, videoID: videoID, title: title, uploadID: uploadID, uploadNode: uploadNode, createdAt: createdAt - 1,
      tasks: [TaskRecord(id: TaskID(job: quickID, number: 0))], source: source, sourceBytes: sourceBytes,
      recipe: recipe.quick,
      priority: Self.priorities.upperBound)
  }

  /// 0 until the analysis is done, and if the first task is the only one.
  var chunks: Int { count(of: .firstPass) }

  func count(of kind: Stage.Kind) -> Int { tasks.count { $0.stage.kind == kind } }

  /// Nil where that step has no task of its own.
  func task(for stage: Stage) -> TaskRecord? { tasks.first { $0.stage == stage } }

  /// Whether its audio, renditions and thumbnails are tasks of their own.
  var hasTrackTasks: Bool { count(of: .packaging) > 0 }

  /// It publishes.
  var lastTask: TaskRecord { tasks[tasks.count - 1] }

  /// Whether nothing is left to do.
  var isOver: Bool { state.isFinal }

  /// Whether it has finished tasks, and its failure may be cured: by repairing a node, a setting or a mount.
  var isRetryable: Bool {
    guard tasks.count > 1, state == .failed else { return false }
    return foremost.failure.map { !$0.code.rulesOutSource && $0.code != .sourceChanged } ?? true
  }

  /// Until when its finished tasks' results are kept after a failure, in milliseconds since the Unix epoch.
  var retryDeadline: Int64 { lastHeardAt + 86_400_000 }

  /// In milliseconds since the Unix epoch.
  var lastHeardAt: Int64 { tasks.compactMap(\.attempt?.heardAt).max() ?? createdAt }

  /// One task that shows the same outcome as all of a finished job's.
  var summary: TaskRecord {
    var task = foremost
    if task.state == .done, state != .done { task.state = .queued }
    task.progressPercent = Int(progress)
    task.frames = tasks.last { $0.frames != nil }?.frames
    return task
  }

  /// Those that are not done, and wait for no other.
  var dueTasks: [TaskRecord] {
    let open = tasks.filter { $0.state != .done }
    let openKinds = Set(open.map(\.stage.kind))
    let dueKinds = openKinds.filter { $0.needs.isDisjoint(with: openKinds) }
    return open.filter { dueKinds.contains($0.stage.kind) }
  }

  /// The task that says how far the job is.
  private var foremost: TaskRecord {
    if lastTask.state == .done || lastTask.state == .held { return lastTask }
    let failed = tasks.first { $0.state == .failed } ?? tasks.first { givenUp == .failed && $0.failure != nil }
    let due = dueTasks
    let video = due.filter { !$0.stage.kind.isSideWork }
    let shown = video.isEmpty ? due : video
    return failed ?? shown.first(where: \.state.isTaken) ?? shown.first ?? lastTask
  }

  /// How far it is. What was published all the same counts more than that somebody has given it up.
  var state: TaskState {
    let task = foremost
    if task.state == .done && task == lastTask || task.state == .held { return task.state }
    if let givenUp { return givenUp }
    if task.state == .failed { return .failed }
    if isPaused { return .paused }
    // Between two tasks it is not back in the queue.
    let isBetweenTasks = tasks.count > 1 && (task.state == .queued || task.state == .assigned)
    return isBetweenTasks ? task.stage.kind.state(recipe) : task.state
  }

  /// 0 to 100.
  var progress: Double { JobProgress(self).percent }

  /// As the API shows it.
  var shown: EncodeJob {
    let task = foremost
    let reason = state == .cancelled ? nil : task.reason ?? (state == .failed ? task.failure?.description : nil)
    var job = EncodeJob(
      id: "\(id)", videoID: videoID, title: title, state: state.shownName, progressPercent: Int(progress),
      createdAtMilliseconds: createdAt, attempt: Int(task.attempt?.number ?? 0), uploadID: "\(uploadID)",
      priority: priority,
      recipe: RecipeSettings(response: recipe.json), quickJobID: quickJob?.id.description,
      chunks: chunks > 0 ? chunks : nil, worker: task.attempt?.worker, reason: reason)
    job.sourceKey = source?.key
    job.sourcePath = source?.path
    job.quality = try? task.quality.map { APIVerbatim(try JSON(parsing: $0)) }
    job.isRetryable = isRetryable && plan != .outdated ? true : nil
    if tasks.count > 1, !isOver {
      let alike = tasks.filter { $0.stage.kind == task.stage.kind }
      job.stage = task.stage.kind.rawValue
      job.stageTasks = alike.count
      job.stageTasksDone = alike.count { $0.state == .done }
    }
    JobProgress(self).addPace(to: &job)
    return job
  }
}
