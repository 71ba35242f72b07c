// What migration steps do with encode jobs.

import Base
import Media
import Sessions
import Web
import World

/// A job of one task, from another table.
public struct ImportedJob {
  public var title: String?
  public var recipe = Recipe()
  /// Nil if it is to be queued.
  public var outcome: Outcome?
  fileprivate let record: JobRecord

  /// How its last attempt has ended.
  public struct Outcome {
    public var attempt = 1
    public var attemptID: UUID?
    public var worker: String?
    fileprivate let failure: MediaFailure?
    fileprivate let endedAt: Int64

    /// - Parameters:
    ///   - failure: nil if the job has published its title.
    ///   - endedAt: in milliseconds since the Unix epoch.
    public init(failure: MediaFailure?, endedAt: Int64) {
      self.failure = failure
      self.endedAt = endedAt
    }
  }

  /// - Parameter createdAt: in milliseconds since the Unix epoch.
  public init(id: UUID, videoID: String, uploadID: UUID, uploadNode: String, createdAt: Int64) {
    record = JobRecord(
      id: id, videoID: videoID, uploadID: uploadID, uploadNode: uploadNode, createdAt: createdAt,
      tasks: [TaskRecord(id: TaskID(job: id, number: 0))])
  }
}

extension EncodingService {
  /// Every write has one of the job's own times, so importing it again undoes nothing that has happened since.
  public func importJob(_ imported: ImportedJob, in migration: MigrationContext) async throws {
    var job = imported.record
    job.title = imported.title
    job.recipe = imported.recipe
    // The outcome comes first, so that no worker takes a finished job.
    if let outcome = imported.outcome {
      let failure = outcome.failure
      var options = migration.options
      options.timestampMicroseconds = outcome.endedAt * 1000
      _ = try await migration.session.execute(
        "UPDATE marquee.encode_jobs SET outcome = ?, progress_percent = ?, attempt = ?, attempt_id = ?, worker = ?,"
          + " heard_at = ?, failure = ?, failure_details = ? WHERE job_id = ? AND task = 0",
        [
          .text((failure == nil ? TaskState.done : .failed).rawValue), .int(failure == nil ? 100 : 0),
          .int(outcome.attempt), .uuid(outcome.attemptID), .text(outcome.worker ?? job.uploadNode),
          .timestamp(outcome.endedAt), .text(failure?.code.rawValue), .text(failure?.details), .uuid(job.id),
        ], options: options)
    }
    try await OutagePolicy.acceptingOneReplica { try await context.store.insert(job) }
  }

  /// Starts an outdated job again under its own ID, if it is unfinished or an editor could retry it.
  public func restartJob(_ id: UUID, in migration: MigrationContext) async throws {
    let store = context.store
    // Taken before the read, so that the write undoes nothing that has followed another node's restart.
    let now = context.session.nextTimestamp()
    let found = try await JobReader(clock: context.world.clock).job(id) { statement throws(QueryFailure) in
      try await migration.session.execute(statement.text, statement.values, options: migration.options)
    }
    guard let job = found, job.plan != .current else { return }
    if job.isOver {
      guard job.plan == .outdated, job.isRetryable, store.nowMilliseconds < job.retryDeadline,
        try await !OutagePolicy.acceptingOneReplica({ try await store.isOutdated(job) }).value
      else { return }
    }
    if job.plan == .outdated { try await clearTasks(of: job, at: now, in: migration) }
    try await OutagePolicy.acceptingOneReplica { try await store.reopen(job) }
  }

  /// One atomic write. It deletes the tasks' ranked cells apart from the others, whose timestamps are times.
  private func clearTasks(of job: JobRecord, at timestamp: Int64, in migration: MigrationContext) async throws {
    let recipe = job.recipe.json.adding([JSON.Member("restarted", true)])
    let tasks = job.tasks.indices.map(String.init).joined(separator: ", ")
    _ = try await migration.session.execute(
      """
      BEGIN UNLOGGED BATCH
      DELETE FROM marquee.encode_jobs USING TIMESTAMP \(JobPlan.restarted.baseRank) WHERE job_id = ? AND task >= 0;
      DELETE state, progress_percent, attempt, attempt_id, worker, heard_at, failure, failure_details, frames, began_at,
      cpu_ms FROM marquee.encode_jobs USING TIMESTAMP \(timestamp) WHERE job_id = ? AND task IN (\(tasks));
      UPDATE marquee.encode_jobs USING TIMESTAMP \(timestamp) SET recipe = ?, given_up = null WHERE job_id = ?;
      APPLY BATCH
      """, [.uuid(job.id), .uuid(job.id), .text(recipe.text), .uuid(job.id)], options: migration.options)
  }
}
