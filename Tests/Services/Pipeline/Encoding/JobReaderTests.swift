// A job with more tasks than a page has rows.

import Base
import Media
import Testing

@testable import Encoding

@Suite struct JobReaderTests {
  private let bed = Bed()
  private let piece = PublishedFile(sha256: String(repeating: "a", count: 64), type: "result")
  private var store: JobStore { bed.service.context.store }

  /// Its first 250 of 403 tasks are done.
  private func film() throws -> UUID {
    let upload = UUID(high: 9, low: 9)
    bed.seams.files = ["uploads/\(upload)"]
    let id = try bed.run {
      try await bed.service.manager.createJob(bed.newID, videoID: "film", title: "Film", uploadID: upload)
    }.id
    for number in 0..<250 { try finish(number, of: id) }
    return id
  }

  private func finish(_ number: Int, of id: UUID) throws {
    let result = TaskResult(piece: piece, chunks: number == 0 ? 200 : 0)
    try bed.run { try await store.finish(TaskID(job: id, number: number), attempt: 1, with: result) }
  }

  private func doneTasks(_ id: UUID) throws -> [Int] {
    let job = try #require(try bed.run { try await store.job(id) })
    #expect(job.tasks.count == 403)
    return job.tasks.filter { $0.state == .done }.map(\.id.number)
  }

  @Test func laterReadsSeeNewTasksAndTheJobsOwnColumns() throws {
    let id = try film()
    #expect(try doneTasks(id) == Array(0..<250))
    try finish(300, of: id)
    try bed.run { try await store.steer(id, isPaused: true) }
    #expect(try doneTasks(id) == Array(0..<250) + [300])
    #expect(try bed.run { try await store.job(id) }?.state == .paused)
    #expect(try bed.run { try await store.newestJobs(before: nil) }.first?.tasks[300].state == .done)
  }

  @Test func tasksThatARestoreHasUndoneAreNotRemembered() throws {
    let id = try film()
    #expect(try doneTasks(id).count == 250)
    #expect(bed.store.error("DELETE FROM marquee.encode_jobs WHERE job_id = \(id) AND task >= 120") == "")
    #expect(try doneTasks(id) == Array(0..<120))
  }
}
