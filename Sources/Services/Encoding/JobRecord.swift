// An encode job as it stands in the store: a partition of its own, which is the only truth about it. Whoever dies, the
// rows say what is left to do.
//
// A job is a clip and its tasks; a task is what one worker does at a time; an attempt is one worker's try at a
// task. Now a job has one task, the whole clip.

import Base
import Media

/// How far a task is. The raw values are kept in rows and shown by the API: they never change.
enum TaskState: String, Hashable, Sendable, CaseIterable {
  /// Nobody works on it.
  case queued
  /// A worker was named and has not begun.
  case assigned
  /// A worker reads the clip.
  case probing
  /// ffmpeg runs.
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

  var isFinal: Bool { self == .done || self == .failed || self == .held }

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
  var state = TaskState.queued
  /// The last one; nil if no worker was named yet.
  var attempt: AttemptRecord?
  /// 0 to 100.
  var progressPercent = 0
  /// Why it failed or has to wait, or why its last attempt failed.
  var failure: MediaFailure?
  /// `Publication.quality` in text, once it is encoded.
  var quality: String?

  /// `failure` for people.
  var reason: String? {
    guard let failure, state != .done, state != .held else { return nil }
    guard state == .failed, !failure.code.isFinal, let attempt else { return "\(failure)" }
    return "\(attempt.number) attempts failed; the last: \(failure)"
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
  /// Where the clip stands in the bucket; then no node has it, and `uploadID` is the job's own.
  var sourceKey: String?

  /// Whether nothing is left to do: a task has failed for good, or all are done.
  var isOver: Bool { tasks.contains { $0.state == .failed } || tasks.allSatisfy(\.state.isFinal) }

  /// The task that says how far the job is: the one that failed, else the first that is not done.
  private var foremost: TaskRecord {
    tasks.first { $0.state == .failed } ?? tasks.first { $0.state != .done } ?? tasks[tasks.count - 1]
  }

  /// How far it is.
  var state: TaskState { foremost.state }

  /// As the API shows it.
  public var json: JSON {
    let task = foremost
    let percent = tasks.reduce(0) { $0 + $1.progressPercent } / tasks.count
    var members = [
      JSON.Member("job_id", .string(id.description)), JSON.Member("video_id", .string(videoID)),
      JSON.Member("state", .string(task.state.shownName)),
      JSON.Member("progress_percent", .integer(Int64(percent))),
      JSON.Member("attempt", .integer(Int64(task.attempt?.number ?? 0))),
      JSON.Member("upload_id", .string(uploadID.description)),
    ]
    if let title { members.insert(JSON.Member("title", .string(title)), at: 2) }
    if let attempt = task.attempt { members.append(JSON.Member("worker", .string(attempt.worker))) }
    if let reason = task.reason { members.append(JSON.Member("reason", .string(reason))) }
    if let quality = try? task.quality.map({ try JSON(parsing: $0) }) {
      members.append(JSON.Member("quality", quality))
    }
    return .object(members)
  }
}
