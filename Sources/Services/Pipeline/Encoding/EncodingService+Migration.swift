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
    let failure: MediaFailure?
    let endedAt: Int64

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
      try await context.store.write(outcome, of: job, in: migration)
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
    if job.plan == .outdated { try await store.clearTasks(of: job, at: now, in: migration) }
    try await OutagePolicy.acceptingOneReplica { try await store.reopen(job) }
  }
}
