// How long a clip stays where it was uploaded to.

import Base
import Testing

@testable import Encoding

@Suite struct UploadTests {
  private let bed = Bed()
  private let upload = UUID(high: 9, low: 9)
  private var path: String { "uploads/\(upload)" }

  init() {
    bed.seams.files = [path, "uploads/.incoming-1"]
    bed.seams.modifiedMicroseconds = bed.clock.wallMicroseconds
    bed.members.nodes[1].isLive = false
    // Nobody works: a job stays open.
    bed.seams.tools = { _, _ in ([], [], nil) }
  }

  @Test func oneThatNoJobUsesGoesAfterADay() {
    bed.start()
    bed.clock.advance(.seconds(23 * 3600))
    bed.pass(3)
    #expect(bed.seams.files.contains(path))
    bed.clock.advance(.seconds(2 * 3600))
    bed.pass(3)
    // What is still coming in is not an upload yet.
    #expect(bed.seams.files == ["uploads/.incoming-1"])
  }

  private func makeJob() throws -> JobRecord {
    try bed.run {
      try await self.bed.service.manager.createJob(bed.newID, videoID: "film", title: nil, uploadID: self.upload)
    }
  }

  @Test func aClipStaysForItsSecondJob() throws {
    for _ in 0..<2 { _ = try makeJob() }
    bed.seams.tools = { _, number in ([], ["Invalid data found"], number == 1 ? .exited(code: 1) : nil) }
    bed.start()
    bed.pass(10)
    #expect(bed.seams.commands.count == 2 && bed.seams.files.contains(path))
  }

  @Test func aToolThatFillsTheDiskIsEndedAndTheClipStays() throws {
    let id = try makeJob().id
    bed.start()
    bed.pass(5)
    bed.seams.freeBytes = 1 << 20
    bed.pass(30)
    #expect(bed.seams.commands.count == 1 && bed.seams.killed == 1 && bed.seams.files.contains(path))
    #expect(
      try bed.run { try await self.bed.service.manager.job(id) }.tasks[0].reason?.contains("disk is full") == true)
  }

  @Test func anOpenJobsClipStays() throws {
    _ = try makeJob()
    bed.clock.advance(.seconds(48 * 3600))
    bed.start()
    bed.pass(3)
    #expect(bed.seams.files.contains(path))
  }

  @Test func aClipStaysWhereAReplicaHasNotHeardOfItsJob() throws {
    _ = try makeJob()
    bed.clock.advance(.seconds(48 * 3600))
    bed.store.replica.isBehind = true
    bed.start()
    bed.pass(3)
    #expect(bed.seams.files.contains(path))
  }

  @Test func aJobThatOneReplicaAloneWasToldOfIsFound() throws {
    _ = try makeJob()
    bed.store.replica.isBehind = true
    bed.start()
    bed.pass(2)
    #expect(bed.service.scheduler.openJobs == [.queued: 1])
  }

  private func create(_ json: String) throws -> Int { try bed.ask("createEncode", json: json).status }

  @Test func aRefusedJobsGoesAtOnce() throws {
    #expect(try create(#"{"video_id":"no spaces","upload_id":"\#(upload)"}"#) == 400)
    #expect(!bed.seams.files.contains(path))
  }

  @Test func aRefusedJobDoesNotTakeAnothersClip() throws {
    #expect(try create(#"{"video_id":"film","upload_id":"\#(upload)"}"#) == 202)
    #expect(try create(#"{"video_id":"no spaces","upload_id":"\#(upload)"}"#) == 400)
    #expect(bed.seams.files.contains(path))
  }

  @Test func aStoreThatDoesNotAnswerRefusesNoJob() throws {
    _ = bed.store.rows("DROP KEYSPACE marquee")
    #expect(try create(#"{"video_id":"film","upload_id":"\#(upload)"}"#) == 503)
    #expect(bed.seams.files.contains(path))
  }
}
