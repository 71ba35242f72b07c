// A quick encode goes before the full one, and a node with unfit tools takes neither.

import Base
import Media
import TestWeb
import Testing
import World

@testable import Encoding

private let upload = UUID(high: 9, low: 9)

extension Bed {
  fileprivate func encode(_ more: String = "") throws -> SiteAnswer {
    seams.files = ["uploads/\(upload)"]
    return try ask("createEncode", json: #"{"video_id":"film","upload_id":"\#(upload)"\#(more)}"#)
  }

  fileprivate func job(_ made: SiteAnswer, _ field: String) throws -> JobRecord {
    let id = try #require(UUID(made.json?[field]?.string ?? ""))
    return try run { try await self.service.manager.job(id) }
  }
}

@Suite struct QuickFirstTests {
  private let bed = Bed()
  private let quickFirst = #","quick_first":true"#

  @Test func theQuickJobIsOlderAndKeepsTheProtection() throws {
    let made = try bed.encode(quickFirst + #","protection":"cbcs","codecs":["av1"]"#)
    let full = try bed.job(made, "job_id")
    let quick = try bed.job(made, "quick_job_id")
    #expect(quick.createdAt < full.createdAt && TimeUUIDs.milliseconds(of: quick.id) == quick.createdAt)
    #expect(quick.recipe.isQuick && quick.recipe.codecs == [.h264] && quick.recipe.protection == .cbcs)
    #expect(!full.recipe.isQuick && full.recipe.codecs == [.av1] && quick.quickJob == nil)
  }

  @Test func theFullJobWaitsForTheQuickOneAndCancelsIt() throws {
    let other = Bed("b", beside: bed)
    let made = try bed.encode(quickFirst)
    bed.seams.tools = { _, _ in ([], [], nil) }
    bed.start()
    other.start()
    bed.pass(10, with: other)
    #expect(try bed.job(made, "quick_job_id").state == .probing)
    let full = try bed.job(made, "job_id")
    #expect(full.tasks[0].attempt == nil)
    _ = try bed.run { try await bed.service.manager.steer(full.id, state: .cancelled, priority: nil) }
    #expect(try bed.job(made, "quick_job_id").state == .cancelled)
  }

  @Test func theFullJobRunsAfterAQuickOneThatFailed() throws {
    let made = try bed.encode(quickFirst)
    bed.seams.tools = { _, number in ([], ["moov atom not found"], number == 1 ? .exited(code: 1) : nil) }
    bed.start()
    bed.pass(10)
    #expect(try bed.job(made, "quick_job_id").state == .failed)
    #expect(try bed.job(made, "job_id").state == .probing)
    #expect(bed.seams.files == ["uploads/\(upload)"])
  }

  @Test func aQuickEncodeNeverDisplacesALadder() throws {
    func publish(_ job: JobRecord, as profile: String) {
      let insert = "INSERT INTO marquee.encodes (video_id, job_id, encoding_profile)"
      #expect(bed.store.error("\(insert) VALUES ('film', \(job.id), '\(profile)')").isEmpty)
    }
    let older = try bed.job(bed.encode(), "job_id")
    bed.pass(1)
    let newerQuick = try bed.job(bed.encode(quickFirst), "quick_job_id")
    publish(newerQuick, as: "quick")
    #expect(try !bed.run { try await bed.service.context.store.isOutdated(older) })
    bed.pass(1)
    publish(older, as: "per_shot_optimal")
    #expect(try bed.run { try await bed.service.context.store.isOutdated(newerQuick) })
    let again = try bed.encode(quickFirst)
    #expect(again.status == 202 && again.json?["quick_job_id"] == nil)
  }
}

@Suite struct UnfitToolsTests {
  @Test func aJobIsRefusedUntilANodeWithFitToolsIsThere() throws {
    let unfit = Bed(toolProblem: "/t/ffmpeg was built without libvmaf")
    unfit.start()
    unfit.pass(2)
    let refusal = try unfit.encode()
    #expect(refusal.problem == "no-encoder")
    #expect(refusal.json?["detail"]?.string?.contains("without libvmaf. Run marquee tools install") == true)
    let fit = Bed("b", beside: unfit)
    fit.start()
    unfit.pass(2, with: fit)
    let made = try unfit.encode()
    unfit.pass(3, with: fit)
    #expect(try unfit.job(made, "job_id").tasks[0].attempt?.worker == "b")
    #expect(unfit.seams.commands.isEmpty)
  }
}
