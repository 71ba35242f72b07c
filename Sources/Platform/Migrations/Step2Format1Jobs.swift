// Copies the encode jobs of format 1, where a job was one row, into today's tables, where it is a partition of tasks.
// Finished jobs keep their outcome. Unfinished ones are queued again, with the only profile that format 1 had.

import Base
import Encoding
import Media
import Sessions
import Web
import World

extension DataMigration {
  static var format1Jobs: DataMigration {
    DataMigration(2, "Copies the encode jobs of format 1", holdsServices: true) { context in
      guard let encoding = context.service(EncodingService.self) else { return }
      let jobs = "marquee.encode_jobs_format1"
      if context.hasTable(jobs) {
        try await context.scan("SELECT * FROM \(jobs)") { rows in
          for row in rows {
            if let job = try ImportedJob(format1: row) { try await encoding.importJob(job, in: context) }
          }
        }
      }
      for table in ["marquee.encode_assignments_format1", jobs] where context.hasTable(table) {
        _ = try await context.session.execute("DROP TABLE IF EXISTS \(table)")
      }
    }
  }
}

extension ImportedJob {
  /// Nil for an incomplete row, which format 1 did not take for a job either.
  fileprivate init?(format1 row: ResultRow) throws {
    guard let videoID: String = try row.optional("video_id"), let uploadID: UUID = try row.optional("upload_id"),
      let uploadNode: String = try row.optional("upload_node"), let state: String = try row.optional("state")
    else { return nil }
    let id: UUID = try row.required("job_id")
    let createdAt: Int64 = try row.optional("created_at") ?? TimeUUIDs.milliseconds(of: id) ?? 0
    self.init(id: id, videoID: videoID, uploadID: uploadID, uploadNode: uploadNode, createdAt: createdAt)
    title = try row.optional("title")
    recipe.profile = .fixed
    guard state == "published" || state == "failed" else { return }
    let failure = state == "failed" ? MediaFailure(.migrated, try row.optional("reason") ?? "") : nil
    var ended = Outcome(failure: failure, endedAt: try row.optional("updated_at") ?? createdAt)
    ended.attempt = try row.optional("attempt") ?? 1
    ended.attemptID = try row.optional("attempt_id")
    ended.worker = try row.optional("worker")
    outcome = ended
  }
}
