// What the scheduler reads in a large cluster.

import Base
import Media
import Testing

@testable import Encoding

@Suite struct SchedulerReadTests {
  private let bed = Bed()

  private func register(_ id: String, running: Int) {
    let values = "('\(JobStore.pool)', '\(id)', 1, \(running))"
    #expect(bed.store.error("INSERT INTO marquee.encode_workers (pool, worker, slots, running) VALUES " + values) == "")
  }

  @Test func aRoundReadsOnePageOfWorkersAndNoWaitingJobUntilOneIsFree() throws {
    let workers = (100..<300).map { "w\($0)" }
    bed.members.nodes += workers.map { MediaNode(hostID: $0, httpAddress: "\($0):8080", isLive: true) }
    for id in workers { register(id, running: 1) }
    for number in 0..<UInt64(20) {
      let upload = UUID(high: 9, low: number)
      bed.seams.files.insert("uploads/\(upload)")
      _ = try bed.run {
        try await bed.service.manager.createJob(bed.newID, videoID: "f\(number)", title: "Film", uploadID: upload)
      }
    }
    let scheduler = bed.service.scheduler
    func reads(inRounds count: Int, of table: String) throws -> Int {
      bed.store.replica.reads = []
      for _ in 0..<count { try bed.run { try await scheduler.round() } }
      return bed.store.replica.reads.count { bed.store.replica.table($0.command.table)?.name == table }
    }
    #expect(try reads(inRounds: 9, of: "encode_jobs") == 20)
    #expect(scheduler.openJobs == [.queued: 20])
    let pages = WorkerPages()
    let seen = try (0..<5).map { _ in try bed.run { try await pages.next(from: bed.service.context.store) }.count }
    #expect(seen == [64, 128, 192, 200, 200])

    register("w299", running: 0)
    _ = try reads(inRounds: 4, of: "encode_workers")
    #expect(bed.store.rows("SELECT worker FROM marquee.encode_assignments") == ["w299"])
  }
}
