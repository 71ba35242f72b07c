// Finding titles without an avc1 ladder, creating their jobs, and the order of a conversion's write among others.

import Base
import Media
import Testing
import Titles
import Web

@testable import Encoding

@Suite struct ConversionTests {
  private let bed = Bed()
  private var context: EncodingContext { bed.service.context }
  private var manifests: [String] { bed.store.rows("SELECT dash_path FROM marquee.encodes") }

  @discardableResult
  private func publish(_ id: String = "film", codec: String = "avc3.64001f") throws -> EncodeRow {
    bed.clock.advance(.seconds(1))
    var title = Publication(
      videoID: id, title: nil, jobID: bed.newID, attemptID: bed.newID, dashPath: "encoded", hlsPath: "encoded",
      segmentMilliseconds: 2000, durationMilliseconds: 9000)
    title.variants = .array([.object(["codec_string": .string(codec), "protection": "cbcs"])])
    try bed.run { try await context.store.publish(title, TaskID(job: title.jobID, number: 0)) }
    return try #require(try bed.run { try await context.trackChanges.encode(of: id) })
  }

  private func update(_ row: EncodeRow, to name: String, changeCount: Int = 0) throws {
    let statement = EncodeTable.set(
      manifests: ManifestURLs(dash: name, hls: name), variants: .null, audioTracks: .null, subtitleTracks: .null,
      quality: .null, of: "film")
    try bed.run { try await context.trackChanges.update(row, with: statement, changeCount: changeCount) }
  }

  private func convert(_ id: String) throws -> JobRecord? {
    let routes = ConversionRoutes(context: context, manager: bed.service.manager)
    return try bed.run { try await routes.job(bed.newID, converting: id) }
  }

  @Test func doctorCountsAllPagesAndNamesTenTitles() throws {
    try publish("safe", codec: "avc1.64001f")
    try bed.run { await bed.service.review() }
    #expect(!bed.service.findings.contains { $0.subject == "video" })
    for number in 100..<220 { try publish("t\(number)", codec: number < 110 ? "hvc1.1.6.L93.90" : "avc3.64001f") }
    try bed.run { await bed.service.review() }
    let finding = try #require(bed.service.findings.last)
    #expect(finding.text.hasPrefix("120 titles have no avc1") && finding.text.hasSuffix("t108, t109 and 110 more"))
    #expect(finding.remedy.hasPrefix("run marquee convert --all"))
  }

  @Test func aTitleGetsOneJobWithItsOwnEncryption() throws {
    try publish()
    try publish("safe", codec: "avc1.64001f")
    #expect(try convert("safe") == nil)
    #expect(throws: Problem.self) { try convert("unknown") }
    let first = try #require(try convert("film"))
    let second = try #require(try convert("film"))
    #expect(second.id == first.id && second.recipe.protection == .cbcs && second.source?.location == .published)
  }

  /// At equal timestamps the greater name would win.
  @Test func aConversionLosesAgainstEveryWriteThatItHasNotSeen() throws {
    var row = try publish()
    try update(row, to: "converted")
    #expect(manifests == ["converted"])
    try update(row, to: "a dub", changeCount: 1)
    try update(row, to: "converted")
    #expect(manifests == ["a dub"])
    let stale = try publish()
    row = try publish()
    try update(stale, to: "outdated")
    #expect(manifests == ["encoded"])
    bed.clock.advance(.seconds(1))
    try bed.run { try await bed.service.removeEncode(of: "film") }
    try update(row, to: "converted")
    #expect(manifests.isEmpty)
  }
}
