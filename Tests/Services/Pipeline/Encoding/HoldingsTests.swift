// Titles and clips when members come and go: what stands here must stand elsewhere before this node leaves.

import Base
import Crypto
import Media
import MediaStore
import Sessions
import TestWorld
import Testing
import World

@testable import Encoding

extension MemoryDisk {
  fileprivate func publish(_ text: String, _ type: String) -> PublishedFile {
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(Array(text.utf8))), type: type)
    put("media/\(file.name)", text)
    return file
  }
}

@Suite struct HoldingsTests {
  private let disk: MemoryDisk
  private let bed: Bed
  private let video, playlist, manifest, main: PublishedFile

  init() {
    let completions = Completions()
    disk = MemoryDisk(later: completions.add)
    bed = Bed(disk: disk)
    disk.later = bed.seams.completions.add
    bed.seams.answer = { _ in .success(FetchResponse(status: 201, headers: [], body: [], bodyBytes: 0)) }
    disk.wallMicroseconds = { [clock = bed.clock] in clock.wallMicroseconds }
    video = disk.publish("pictures", "mp4")
    playlist = disk.publish("#EXT-X-MAP:URI=\"\(video.name)\"\n\(video.name)\n", "m3u8")
    manifest = disk.publish("<BaseURL>\(video.name)</BaseURL>", "mpd")
    main = disk.publish("#EXTM3U\n\(playlist.name)\n", "m3u8")
  }

  private func publish(_ holders: [String]) throws {
    _ = try bed.run {
      try await self.bed.session.execute(
        "INSERT INTO marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', ?, ?, ?)",
        [.text(self.manifest.name), .text(self.main.name), .texts(set: holders)])
    }
  }

  private func hold(_ root: PublishedFile) throws {
    let id = bed.newID
    let waiting = Publication(
      videoID: "held", jobID: id, attemptID: id, dashPath: root.name, hlsPath: "", variants: .null, audioTracks: .null,
      subtitleTracks: .null, segmentMilliseconds: 1, durationMilliseconds: 1, holders: ["a"])
    try bed.run { try await self.bed.service.context.store.hold(waiting, TaskID(job: id, number: 0)) }
  }

  private func holders() throws -> [String] {
    let rows = try bed.run { try await self.bed.session.execute("SELECT holders FROM marquee.encodes") }
    return try rows.first?.required("holders") ?? []
  }

  /// Paths that others were sent, by node.
  private var sent: Set<String> { Set(bed.seams.requests.filter { $0.method == .put }.map(\.url)) }

  @Test func aNodeThatLeavesGivesItsTitlesToOthersFirst() throws {
    try publish(["a", "b"])
    bed.start()
    bed.pass(2)
    #expect(sent.isEmpty && !bed.service.isOwing)
    bed.members.nodes[0].isLeaving = true
    #expect(bed.service.isOwing)
    bed.pass(15)
    #expect(try holders() == ["b", "c"] && !bed.service.isOwing)
    let files = [video, playlist, manifest, main]
    #expect(sent == Set(files.map { "http://c:8080/api/v1/media/\($0.name)" }))
  }

  @Test func anEncodeThatWaitsForAnEditorMovesAsWell() throws {
    try hold(manifest)
    bed.members.nodes[0].isLeaving = true
    bed.start()
    bed.pass(3)
    var holders: [String] = []
    try bed.run { try await self.bed.service.context.store.eachTitle(isExact: false) { holders += $0.holders } }
    #expect(holders.sorted() == ["b", "c"] && sent.count == 4 && !bed.service.isOwing)
  }

  @Test func aFileIsNotGivenUpWhileANodeDoesNotAnswer() throws {
    disk.files = [:]
    bed.seams.answer = { _ in .failure(.timedOut) }
    #expect(throws: FileStoreFailure.damaged) {
      try bed.run { try await self.bed.service.context.files.mend(self.video) }
    }
  }

  @Test func aNodeThatComesBackGetsTheCopyThatWasMissing() throws {
    try publish(["a", "b"])
    (bed.members.replicationFactor, bed.members.nodes[2].isLive) = (3, false)
    bed.start()
    bed.pass(2)
    bed.members.nodes[2].isLive = true
    bed.pass(2)
    #expect(try holders() == ["a", "b", "c"])
  }

  private func grow(to count: Int) {
    bed.members.nodes += (bed.members.nodes.count..<count).map {
      MediaNode(hostID: "n\($0)", httpAddress: "n\($0):8080", isLive: true)
    }
  }

  /// The range reads of the published titles while these seconds pass.
  private func titleReads(in seconds: Int) -> Int {
    let replica = bed.store.replica
    replica.reads = []
    bed.pass(seconds)
    return replica.reads.count { replica.table($0.command.table)?.name == "encodes" }
  }

  @Test func restartsAndJoinsCauseNoScanWhileAllTitlesHaveTheirCopies() throws {
    try publish(["a", "b"])
    bed.start()
    #expect(titleReads(in: 2) > 0)
    for isLive in [false, true] {
      bed.members.nodes[1].isLive = isLive
      #expect(titleReads(in: 2) == 0)
    }
    grow(to: 5)
    #expect(titleReads(in: 2) == 0)
    bed.members.nodes.remove(at: 1)
    #expect(titleReads(in: 2) > 0)
    #expect(try holders().count == 2 && !holders().contains("b"))
  }

  @Test func aTitleThatWasPublishedWhileANodeWasDownGetsItsCopy() throws {
    bed.members.replicationFactor = 3
    bed.members.nodes[2].isLive = false
    bed.start()
    bed.pass(2)
    _ = disk.publish("another file of the new title", "jpg")
    try publish(["a", "b"])
    bed.members.nodes[2].isLive = true
    bed.pass(2)
    #expect(try holders() == ["a", "b", "c"])
  }

  @Test func aNodeWithoutFilesDoesNotScanWhenItStarts() {
    disk.files = [:]
    bed.start()
    #expect(titleReads(in: 30) == 0)
  }

  @Test func inALargeClusterANodeWaitsForItsTurnAndRegistersSeldom() throws {
    try publish(["a", "gone"])
    grow(to: 150)
    bed.start()
    #expect(titleReads(in: 3) == 0)
    bed.pass(310)
    #expect(try holders().count == 2 && !holders().contains("gone"))
    let replica = bed.store.replica
    #expect(replica.writes.flatMap(\.mutations).count { replica.table($0.table)?.name == "encode_workers" } == 2)
    #expect(try bed.run { try await self.bed.service.context.store.workers() }.map(\.id) == ["a"])
  }

  /// - Returns: what is left.
  private func collect(after pause: Duration) throws -> Set<PublishedFile> {
    bed.clock.advance(pause)
    try? bed.run { try await self.bed.service.upkeep.collect() }
    return Set(try bed.run { try await self.bed.service.context.files.list() })
  }

  @Test func whatNothingNamesGoesAfterTwoDays() throws {
    let (old, again, held) = (disk.publish("old", "mp4"), disk.publish("again", "mp4"), disk.publish("held", "mpd"))
    let kept: Set = [video, playlist, manifest, main, held, again]
    // Not while there is no title at all.
    for _ in 0..<2 { #expect(try collect(after: Upkeep.grace).count == 7) }
    try publish(["a"])
    try hold(held)
    for pause in [.zero, Upkeep.grace - .seconds(1)] { #expect(try collect(after: pause) == kept.union([old])) }
    _ = disk.publish("again", "mp4")
    #expect(try collect(after: .seconds(1)) == kept)
  }

  @Test func nothingGoesWhileAManifestCannotBeRead() throws {
    try publish(["a"])
    for file in [manifest, main] { disk.put("media/\(file.name)", "rotten") }
    for _ in 0..<3 { #expect(try collect(after: Upkeep.grace).count == 4) }
  }

  @Test func itStaysWhileNobodyTakesThem() throws {
    try publish(["a"])
    bed.members.nodes[0].isLeaving = true
    for other in 1...2 { bed.members.nodes[other].isLive = false }
    bed.start()
    bed.pass(30)
    #expect(try holders() == ["a"] && bed.service.isOwing)
    bed.members.nodes[2].isLive = true
    bed.pass(15)
    #expect(try holders() == ["c"] && !bed.service.isOwing)
  }

  @Test func aDamagedFileIsLeftToWhoHasAGoodOne() throws {
    try publish(["a", "b"])
    bed.members.nodes[0].isLeaving = true
    bed.seams.answer = { _ in .success(FetchResponse(status: 422, headers: [], body: [], bodyBytes: 0)) }
    bed.start()
    bed.pass(3)
    #expect(try holders() == ["b"] && !bed.service.isOwing)
  }

  @Test func aRowThatWasDeletedInPartHoldsNobody() throws {
    try publish(["a", "b"])
    _ = try bed.run {
      try await self.bed.session.execute("DELETE dash_path FROM marquee.encodes WHERE video_id = 'film'")
    }
    _ = try bed.run { try await self.bed.session.execute("INSERT INTO marquee.encodes (video_id) VALUES ('other')") }
    bed.members.nodes[0].isLeaving = true
    bed.start()
    bed.pass(3)
    #expect(!bed.service.isOwing)
  }

  @Test func aClipThatIsHereNoMoreHoldsNobody() throws {
    let upload = UUID(high: 9, low: 9)
    disk.files["uploads/\(upload)"] = MemoryDisk.Contents()
    bed.seams.tools = { _, _ in ([], [], nil) }
    _ = try bed.run {
      try await self.bed.service.manager.createJob(bed.newID, videoID: "film", title: nil, uploadID: upload)
    }
    disk.files = [:]
    bed.members.nodes[0].isLeaving = true
    bed.start()
    bed.pass(3)
    #expect(!bed.service.isOwing && sent.isEmpty)
  }

  @Test func whatARemovedNodeHadIsCopiedAnew() throws {
    try publish(["a", "gone"])
    bed.start()
    bed.pass(2)
    let holders = try holders()
    #expect(holders.count == 2 && holders.contains("a") && !holders.contains("gone"))
  }

  @Test func aTitleThatIsPublishedAnewMeanwhileKeepsItsOwnHolders() throws {
    try publish(["a", "gone"])
    let old = try #require(try bed.run { try await self.bed.service.context.store.titles(after: nil) }.first)
    bed.clock.advance(.seconds(1))
    try publish(["b", "c"])
    try bed.run { try await self.bed.service.context.store.move(old, to: ["a", "b"]) }
    #expect(try holders() == ["b", "c"])
  }

  @Test func aClipThatWaitsMovesAsWell() throws {
    let upload = UUID(high: 9, low: 9)
    disk.files["uploads/\(upload)"] = MemoryDisk.Contents()
    bed.seams.tools = { _, _ in ([], [], nil) }
    let job = try bed.run {
      try await self.bed.service.manager.createJob(bed.newID, videoID: "film", title: nil, uploadID: upload)
    }
    bed.members.nodes[0].isLeaving = true
    bed.start()
    bed.pass(2)
    let moved = try bed.run { try await self.bed.service.manager.job(job.id) }
    #expect(["b", "c"].contains(moved.uploadNode) && !bed.service.isOwing)
    #expect(sent == ["http://\(moved.uploadNode):8080/api/v1/uploads/\(upload)"])
    #expect(throws: EncodingFailure.leaving) {
      try bed.run {
        try await self.bed.service.manager.createJob(bed.newID, videoID: "film", title: nil, uploadID: upload)
      }
    }
  }
}
