// An encode job as it stands in the store: a partition of its own, which is the only truth about it. Whoever dies, the
// rows say what is left to do.
//
// A job is a clip and its tasks; a task is what one worker does at a time; an attempt is one worker's try at a
// task. A job begins with one task, which says how many chunks there are, and with that which other tasks.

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

/// What a task is for. Those of one kind are worked on side by side, when all of the kinds before are done.
enum Stage: Hashable, Sendable {
  case analysis
  /// With its chunk's number.
  case probes(Int)
  case plan
  case finals(Int)
  case assembly

  /// About how far a job is when its tasks of this kind begin and end. No two kinds have the same.
  var percents: ClosedRange<Int> {
    switch self {
    case .analysis: 0...6
    case .probes: 6...76
    case .plan: 76...77
    case .finals: 77...95
    case .assembly: 95...100
    }
  }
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
  /// The first task has the title's frames, and when its last attempt began, in milliseconds since the Unix epoch.
  var frames: Int?
  var beganAt: Int64?

  /// `failure` for people.
  var reason: String? {
    guard let failure, state != .done, state != .held else { return nil }
    guard state == .failed, !failure.code.isFinal, let attempt else { return "\(failure)" }
    return "\(attempt.number) attempts failed; last error: \(failure)"
  }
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
  var recipe = Recipe()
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
      tasks: [TaskRecord(id: TaskID(job: quickID, number: 0))], source: source, recipe: recipe.quick,
      priority: Self.priorities.upperBound)
  }

  /// 0: the first task is the only one, or the only one so far.
  var chunks: Int { max(0, tasks.count - 3) / 2 }
  static func tasks(ofChunks chunks: Int) -> Int { chunks == 0 ? 1 : 2 * chunks + 3 }

  func stage(of number: Int) -> Stage {
    if number == 0 { return .analysis }
    if number <= chunks { return .probes(number - 1) }
    if number == chunks + 1 { return .plan }
    return number < tasks.count - 1 ? .finals(number - chunks - 2) : .assembly
  }

  func number(of stage: Stage) -> Int {
    switch stage {
    case .analysis: 0
    case .probes(let chunk): 1 + chunk
    case .plan: chunks + 1
    case .finals(let chunk): chunks + 2 + chunk
    case .assembly: tasks.count - 1
    }
  }

  /// What it is doing while its shots are probed: the fixed ladder's probes are its encodes.
  var probing: TaskState { recipe.profile == .fixed ? .encoding : .searching }

  /// It publishes.
  var lastTask: TaskRecord { tasks[tasks.count - 1] }

  /// Whether nothing is left to do.
  var isOver: Bool { state.isFinal }

  /// Those that are not done, of the first kind that has any.
  var dueTasks: [TaskRecord] {
    let open = tasks.filter { $0.state != .done }
    guard let first = open.first.map({ stage(of: $0.id.number).percents }) else { return [] }
    return Array(open.prefix { stage(of: $0.id.number).percents == first })
  }

  /// The task that says how far the job is.
  private var foremost: TaskRecord {
    if lastTask.state == .done || lastTask.state == .held { return lastTask }
    let failed = tasks.first { $0.state == .failed } ?? tasks.first { givenUp == .failed && $0.failure != nil }
    let due = dueTasks
    return failed ?? due.first(where: \.state.isTaken) ?? due.first ?? lastTask
  }

  /// How far it is. What was published all the same counts more than that somebody has given it up.
  var state: TaskState {
    let task = foremost
    if task.state == .done && task == lastTask || task.state == .held { return task.state }
    if let givenUp { return givenUp }
    if task.state == .failed { return .failed }
    if isPaused { return .paused }
    guard chunks > 0, task.state == .queued || task.state == .assigned else { return task.state }
    // Between two tasks it is not back in the queue.
    let percents = stage(of: task.id.number).percents
    return percents == Stage.assembly.percents
      ? .packaging : percents == Stage.finals(0).percents ? .encoding : probing
  }

  /// 0 to 100.
  var progress: Double {
    guard chunks > 0, lastTask.state != .done else { return Double(lastTask.progressPercent) }
    return tasks.reduce(0) { sum, task in
      let stage = stage(of: task.id.number)
      let alike = [.analysis, .plan, .assembly].contains(stage) ? 1 : chunks
      let done = task.state == .done ? 100 : task.progressPercent
      return sum + Double((stage.percents.count - 1) * done) / Double(100 * alike)
    }
  }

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
    addPace(to: &job)
    return job
  }

  /// As if each frame went through all stages before the next began; by the clocks of those who work on it.
  private func addPace(to job: inout EncodeJob) {
    guard let frames = tasks[0].frames else { return }
    let done = Double(frames) * progress / 100
    let heardAt = tasks.compactMap(\.attempt?.heardAt).max() ?? 0
    let seconds = (Double(heardAt) - Double(tasks[0].beganAt ?? heardAt)) / 1000
    let rate = done >= 1 && seconds >= 1 && !isOver && !isPaused ? done / seconds : nil
    job.frames = frames
    job.framesDone = Int(done)
    job.framesPerSecond = rate.map { ($0 * 10).rounded() / 10 }
    job.secondsLeft = rate.map { Int64(min((Double(frames) - done) / $0, 1e9)) }
  }
}
