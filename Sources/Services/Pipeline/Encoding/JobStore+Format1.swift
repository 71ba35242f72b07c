// Copies the encode jobs of format 1, where a job was one row, into today's tables, where it is a partition of tasks.
// Finished jobs keep their outcome. Unfinished ones are queued again, with the only profile that format 1 had.

import Base
import Media
import Sessions
import World

/// Loop-bound.
struct Format1Jobs {
  private static let jobsPerPage = 100

  private let session: Session
  private let store: JobStore

  init(session: Session, clock: any Clock) {
    self.session = session
    store = JobStore(session: session, clock: clock, afterPublishing: { _ in })
  }

  /// Every write has a timestamp of the old job, so copying again undoes nothing that has happened since.
  /// - Parameters:
  ///   - table: the old table's qualified name.
  ///   - options: with a consistency level at which every row is found.
  func copy(from table: String, options: SessionOptions) async throws {
    var reading = options
    reading.pageSize = Self.jobsPerPage
    repeat {
      try Task.checkCancellation()
      let rows = try await session.execute("SELECT * FROM \(table)", options: reading)
      for row in rows { try await copy(row, options: options) }
      reading.pagingState = rows.pagingState
    } while reading.pagingState != nil
  }

  private func copy(_ row: ResultRow, options: SessionOptions) async throws {
    // Format 1 did not take such a row for a job either.
    guard let videoID: String = try row.optional("video_id"), let uploadID: UUID = try row.optional("upload_id"),
      let uploadNode: String = try row.optional("upload_node"), let state: String = try row.optional("state")
    else { return }
    let id: UUID = try row.required("job_id")
    let createdAt: Int64 = try row.optional("created_at") ?? TimeUUIDs.milliseconds(of: id) ?? 0
    var job = JobRecord(
      id: id, videoID: videoID, title: try row.optional("title"), uploadID: uploadID, uploadNode: uploadNode,
      createdAt: createdAt, tasks: [TaskRecord(id: TaskID(job: id, number: 0))])
    job.recipe.profile = .fixed
    // The outcome comes first, so that no worker takes a finished job.
    if state == "published" || state == "failed" {
      try await copyOutcome(of: row, job, isPublished: state == "published", options: options)
    }
    try await store.insert(job)
  }

  private func copyOutcome(of row: ResultRow, _ job: JobRecord, isPublished: Bool, options: SessionOptions) async throws
  {
    let updatedAt: Int64 = try row.optional("updated_at") ?? job.createdAt
    let attempt: Int = try row.optional("attempt") ?? 1
    let worker: String? = try row.optional("worker")
    let attemptID: UUID? = try row.optional("attempt_id")
    let reason: String? = try row.optional("reason")
    let outcome = isPublished ? TaskState.done : .failed
    let failure: String? = isPublished ? nil : MediaFailure.Code.migrated.rawValue
    var options = options
    options.timestampMicroseconds = updatedAt * 1000
    _ = try await session.execute(
      "UPDATE marquee.encode_jobs SET outcome = ?, progress_percent = ?, attempt = ?, attempt_id = ?, worker = ?,"
        + " heard_at = ?, failure = ?, failure_details = ? WHERE job_id = ? AND task = 0",
      [
        .text(outcome.rawValue), .int(isPublished ? 100 : 0), .int(attempt), .uuid(attemptID),
        .text(worker ?? job.uploadNode), .timestamp(updatedAt), .text(failure), .text(reason), .uuid(job.id),
      ], options: options)
  }
}
