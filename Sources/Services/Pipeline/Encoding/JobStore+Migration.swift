// The writes that only migration steps make. They go to every replica.

import Base
import Sessions
import Web

extension JobStore {
  func write(_ outcome: ImportedJob.Outcome, of job: JobRecord, in migration: MigrationContext) async throws {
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

  /// One atomic write. It deletes the tasks' ranked cells apart from the others, whose timestamps are times.
  func clearTasks(of job: JobRecord, at timestamp: Int64, in migration: MigrationContext) async throws {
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
