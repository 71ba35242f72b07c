// Restarts the encode jobs that were created below feature level 5, because their finished tasks do not fit today's
// plan. No worker runs them before that. If a job's source is gone, its first task fails with the remedy. Jobs that
// have ended for good stay as they are, and so a held encode can still be published.

import Base
import Encoding
import Sessions
import Web

extension DataMigration {
  static var outdatedJobs: DataMigration {
    DataMigration(7, "Restarts the encode jobs that have an outdated plan") { context in
      guard let encoding = context.service(EncodingService.self) else { return }
      try await context.scan("SELECT DISTINCT job_id, recipe FROM marquee.encode_jobs") { rows in
        // An interrupted run may have restarted a job without listing it as open.
        for row in rows where JobPlan(recipe: try row.optional("recipe")) != .current {
          try await encoding.restartJob(try row.required("job_id"), in: context)
        }
      }
    }
  }
}
