// The jobs that operators have started on this node, by ID. They are kept in memory only.

import Base

/// Loop-bound.
public final class JobList<Job> {
  static var maxRunning: Int { 4 }
  static var maxFinished: Int { 16 }

  /// Such as `repair`.
  private let kind: String
  private let isDone: (Job) -> Bool
  /// The oldest is first.
  private var entries: [(id: UUID, job: Job)] = []

  public init(of kind: String, isDone: @escaping (Job) -> Bool) {
    self.kind = kind
    self.isDone = isDone
  }

  /// - Parameter start: not called if too many jobs are running.
  public func add(_ id: UUID, start: () -> Job) throws(Problem) -> Job {
    let finished = entries.filter { isDone($0.job) }.map(\.id)
    guard entries.count - finished.count < Self.maxRunning else {
      throw Problem(
        429, "too-many-jobs", "Too many \(kind)s",
        "This node is already running \(Self.maxRunning) \(kind)s. Try again when one has finished.",
        retryAfterSeconds: 10)
    }
    let forgotten = finished.dropLast(Self.maxFinished)
    entries.removeAll { forgotten.contains($0.id) }
    let job = start()
    entries.append((id, job))
    return job
  }

  public var all: [Job] { entries.map(\.job) }

  public func job(_ id: UUID?) throws(Problem) -> Job {
    guard let entry = entries.first(where: { $0.id == id }) else {
      throw Problem(
        404, "unknown-job", "Unknown \(kind)",
        "A node keeps its last \(Self.maxFinished) finished \(kind)s, and forgets all when it restarts.")
    }
    return entry.job
  }
}

extension WorkItem.State {
  public init(isDone: Bool, hasFailed: Bool) {
    let end: Self = hasFailed ? .failed : .done
    self = isDone ? end : .running
  }
}
