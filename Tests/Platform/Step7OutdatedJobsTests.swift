import Base
import Media
import TestCompany
import TestStore
import TestWorld
import Testing
import Web

@testable import Encoding
@testable import Platform

@Suite struct Step7OutdatedJobsTests {
  private static let level4Recipe = #"{"preset":"slow","two_screens":true,"alternate_720p":true,"parallel":true}"#
  private let piece = PublishedFile(sha256: String(repeating: "1", count: 64), type: "result")
  private let attempt = AttemptRecord(id: UUID(high: 1, low: 1), number: 4, worker: "a", heardAt: 0)

  /// An open job whose analysis and first chunk are done, and whose second chunk is assigned.
  private func addJob(to bed: EncodeMigrationBed, chunks: Int = 2, recipe: String = level4Recipe) throws -> JobRecord {
    let id = bed.newID()
    let job = JobRecord(
      id: id, videoID: "\(id)", uploadID: id, uploadNode: "a", createdAt: bed.company.now,
      tasks: [TaskRecord(id: TaskID(job: id, number: 0))])
    try bed.run { [piece, attempt] in
      try await bed.store.insert(job)
      for number in 0...2 { try await bed.store.assign(TaskID(job: id, number: number), attempt) }
      try await bed.store.finish(job.lastTask.id, attempt: 4, with: TaskResult(piece: piece, chunks: chunks))
      try await bed.store.finish(TaskID(job: id, number: 1), attempt: 4, with: TaskResult(piece: piece))
    }
    try bed.company.cql("UPDATE marquee.encode_jobs SET recipe = '\(recipe)' WHERE job_id = \(id)")
    return try bed.job(id)
  }

  private func addFailedJob(to bed: EncodeMigrationBed, _ code: MediaFailure.Code) throws -> JobRecord {
    let job = try addJob(to: bed)
    try bed.run {
      try await bed.store.fail(job.tasks[2].id, MediaFailure(code))
      try await bed.store.close(job.id)
    }
    return try bed.job(job.id)
  }

  private func hold(_ job: JobRecord, in bed: EncodeMigrationBed) throws {
    let title = Publication(
      videoID: job.videoID, jobID: job.id, attemptID: job.id, dashPath: "held.mpd", segmentMilliseconds: 2000,
      durationMilliseconds: 9000, holders: bed.service.context.directory.members().map(\.hostID))
    try bed.run { try await bed.store.hold(title, job.lastTask.id, plan: job.plan) }
  }

  @Test func unfinishedAndRetryableJobsStartAgainWhereverARunIsKilled() throws {
    for statements in 0... {
      let bed = try EncodeMigrationBed()
      let expired = try addFailedJob(to: bed, .diskFailed)
      bed.company.loop.clock.advance(.seconds(86_401))
      let kept = try [expired, addFailedJob(to: bed, .unreadable), addJob(to: bed, recipe: Recipe().json.text)]
      let restarted = try [addJob(to: bed), addFailedJob(to: bed, .diskFailed)]
      let hasFinished = try bed.migrate(.outdatedJobs, statements: statements)
      #expect(try bed.migrate(.outdatedJobs))
      #expect(try kept.map { try bed.job($0.id) } == kept)
      for job in try restarted.map({ try bed.job($0.id) }) {
        #expect(job.tasks == [TaskRecord(id: TaskID(job: job.id, number: 0))])
        #expect(job.state == .queued && job.plan == .restarted && job.recipe.preset == .slow)
        #expect(bed.company.bed.rows("SELECT job_id FROM marquee.open_encode_jobs").contains("\(job.id)"))
      }
      if hasFinished { return #expect(statements > 8) }
    }
  }

  @Test func aRestartedJobFinishesItsTasksAndASecondRunKeepsThem() throws {
    let bed = try EncodeMigrationBed()
    let old = try addJob(to: bed, chunks: 1000)
    try bed.migrate(.outdatedJobs)
    try bed.run { [piece] in
      try await bed.store.finish(
        old.tasks[0].id, attempt: 1, with: TaskResult(piece: piece, chunks: 3), plan: .restarted)
    }
    try bed.migrate(.outdatedJobs)
    let job = try bed.job(old.id)
    #expect(job.dueTasks.map(\.id.number) == [1, 2, 3] && job.tasks.allSatisfy { $0.attempt == nil })
    try hold(job, in: bed)
    #expect(try bed.job(job.id).state == .held)
  }

  @Test func aHeldEncodeStaysPublishable() throws {
    let bed = try EncodeMigrationBed()
    let job = try addJob(to: bed)
    try hold(job, in: bed)
    try bed.migrate(.outdatedJobs)
    let overruled = bed.company.loop.world.start {
      try await bed.service.manager.overrule(job.id, by: "ed", reason: "fine")
    }
    // Publishing waits for the nodes' caches.
    bed.company.pass(seconds: 2)
    #expect(try overruled.get().state == .done)
    #expect(bed.company.bed.rows("SELECT dash_path FROM marquee.encodes") == ["held.mpd"])
  }
}
