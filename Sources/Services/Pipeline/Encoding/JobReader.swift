// Reads a job's partition. A film has a thousand tasks, and every node reads its job every few seconds. So the rows
// come in pages, and the finished tasks at the front are read only once a minute.

import Base
import Sessions
import World

/// Loop-bound.
final class JobReader {
  typealias Execute = (SimpleStatement) async throws(QueryFailure) -> Rows

  static let pageRows = 100
  private static let maxRememberedJobs = 64
  private static let maxAge = Duration.seconds(60)

  /// A job's tasks as they were read last.
  private struct Remembered {
    let tasks: [TaskRecord]
    /// This task and all before it are done.
    let lastFinished: Int
    let readWholeAt: Instant
  }

  private let clock: any Clock
  private var remembered: [UUID: Remembered] = [:]

  init(clock: any Clock) { self.clock = clock }

  /// Nil if there is no such job, or only a part of it has reached the replicas that answered.
  /// - Parameter firstPage: the result of `JobStore.page(of:)`, if the caller has it.
  func job(_ id: UUID, firstPage: Rows? = nil, execute: Execute) async throws(QueryFailure) -> JobRecord? {
    remembered = remembered.filter { clock.now - $0.value.readWholeAt < Self.maxAge }
    if let known = remembered[id] {
      let front = known.tasks.map { $0.id.number < known.lastFinished ? $0 : TaskRecord(id: $0.id, stage: $0.stage) }
      let rows = try await execute(JobStore.page(of: id, from: known.lastFinished))
      // Its last finished task is not done on a replica that lags, or after a restore.
      if let job = try await complete(try? JobRecord(id, rows, after: front), rows, execute),
        job.tasks[known.lastFinished].state == .done
      {
        remember(job, readWholeAt: known.readWholeAt)
        return job
      }
      remembered[id] = nil
    }
    let rows: Rows
    if let firstPage { rows = firstPage } else { rows = try await execute(JobStore.page(of: id)) }
    guard let job = try await complete(try? JobRecord(id, rows), rows, execute) else { return nil }
    remember(job, readWholeAt: clock.now)
    return job
  }

  /// Reads the pages after `rows`.
  private func complete(_ job: JobRecord?, _ rows: Rows, _ execute: Execute) async throws(QueryFailure) -> JobRecord? {
    guard var job else { return nil }
    var rows = rows
    while rows.count == Self.pageRows, let last: Int = try rows.last?.optional("task") {
      rows = try await execute(JobStore.page(of: job.id, from: last + 1))
      guard (try? job.addTasks(in: rows)) != nil else { return nil }
    }
    return job
  }

  private func remember(_ job: JobRecord, readWholeAt: Instant) {
    remembered[job.id] = nil
    // A restart gives an outdated job other tasks.
    guard job.tasks.count > Self.pageRows, remembered.count < Self.maxRememberedJobs, job.plan != .outdated,
      let firstOpen = job.tasks.firstIndex(where: { $0.state != .done }), firstOpen > 0
    else { return }
    remembered[job.id] = Remembered(tasks: job.tasks, lastFinished: firstOpen - 1, readWholeAt: readWholeAt)
  }
}
