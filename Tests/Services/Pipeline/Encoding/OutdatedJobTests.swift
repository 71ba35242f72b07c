import Base
import Media
import Sessions
import Testing
import Web

@testable import Encoding

@Suite struct OutdatedJobTests {
  private let bed = Bed()
  private let id: UUID

  init() throws {
    let upload = UUID(high: 9, low: 9)
    bed.seams.files = ["uploads/\(upload)"]
    bed.seams.tools = { _, _ in ([], [], nil) }
    id = bed.newID
    _ = try bed.run { [bed, id] in
      try await bed.service.manager.createJob(id, videoID: "film", title: nil, uploadID: upload)
    }
    bed.clock.advance(.seconds(1))
    #expect(
      bed.store.error(#"UPDATE marquee.encode_jobs SET recipe = '{"parallel":true}' WHERE job_id = \#(id)"#) == "")
    bed.start()
  }

  private func job() throws -> JobRecord { try bed.run { try await bed.service.manager.job(id) } }

  private func restart() throws {
    let context = MigrationContext(session: bed.session, options: SessionOptions(), services: []) { _ in false }
    try bed.run { try await bed.service.restartJob(id, in: context) }
    bed.pass(5)
  }

  @Test func itWaitsForItsRestartEvenIfTheLastReleaseAssignsIt() throws {
    bed.pass(10)
    #expect(try job().tasks[0].attempt == nil)
    let attempt = AttemptRecord(id: bed.newID, number: 1, worker: "a", heardAt: 0)
    try bed.run { try await bed.service.context.store.assign(TaskID(job: id, number: 0), attempt) }
    bed.pass(10)
    #expect(bed.seams.commands.isEmpty && bed.store.rows("SELECT * FROM marquee.encode_assignments").isEmpty)
    try restart()
    #expect(try job().state == .probing && bed.seams.commands.count == 1)
  }

  @Test func withoutItsSourceItFailsWithTheRemedy() throws {
    bed.seams.files = []
    try restart()
    #expect(try job().state == .failed && job().shown.reason == "the source file is missing and must be uploaded again")
  }
}
