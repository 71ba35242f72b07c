// The queue of track changes, when other writes overtake them.

import Base
import Media
import TestWeb
import Testing
import Titles

@testable import Encoding

@Suite struct TrackChangesTests {
  private let bed = Bed()
  private let german = AudioTrackName(language: "de", kind: .main)
  private var changes: TrackChanges { bed.service.context.trackChanges }

  private func addDub(byJob job: UUID? = nil) throws {
    let dub = Dub(tracks: [], remarks: [], durationMicroseconds: 1, encryptionName: "none")
    try bed.run { try await changes.put(dub, as: german, of: "film", byJob: job ?? bed.newID) }
  }

  private func pending() throws -> [TrackChange] { try bed.run { try await changes.pending(of: "film") } }

  private func publish(_ dashPath: String, job: UUID? = nil, uploaded: [SubtitleTrack] = []) throws {
    bed.clock.advance(.seconds(1))
    var title = Publication(
      videoID: "film", title: nil, jobID: job ?? bed.newID, attemptID: bed.newID, dashPath: dashPath, hlsPath: "a.m3u8",
      segmentMilliseconds: 2000, durationMilliseconds: 9000)
    title.uploadedSubtitles = uploaded
    try bed.run { try await bed.service.context.store.publish(title, TaskID(job: title.jobID, number: 0)) }
  }

  @Test func aChangeThatIsQueuedDuringAnUpdateStays() throws {
    try addDub()
    let first = try #require(try pending().first)
    try bed.run { try await changes.removeAudio(german, of: "film") }
    bed.clock.advance(.seconds(1))
    try bed.run { try await changes.finish(first) }
    #expect(try pending().map(\.contentAt) == [nil])
  }

  @Test func anEncodeThatIsPublishedDuringAnUpdateWinsAndGetsTheDubs() throws {
    try publish("first.mpd")
    try addDub()
    let change = try #require(try pending().first)
    let row = try #require(try bed.run { try await changes.encode(of: "film") })
    try publish("second.mpd")
    bed.clock.advance(.seconds(1))
    let update = EncodeTable.set(
      manifests: ManifestURLs(dash: "dubbed.mpd", hls: "b.m3u8"), variants: .null, audioTracks: .null,
      subtitleTracks: .null, quality: .null, of: "film")
    try bed.run { try await changes.update(row, with: update, changeCount: 1) }
    try bed.run { try await changes.finish(change) }
    #expect(bed.store.rows("SELECT dash_path FROM marquee.encodes") == ["second.mpd"])
    #expect(try pending().map(\.contentAt) == [change.contentAt])
  }

  @Test func jobsThatWereUnderWayDoNotUndoARemoval() throws {
    let job = bed.newID
    bed.clock.advance(.seconds(1))
    try bed.run { try await changes.removeAudio(german, of: "film") }
    try addDub(byJob: job)
    #expect(try #require(try bed.run { try await changes.audio(german, of: "film") }).dub == nil)
    for change in try pending() { try bed.run { try await changes.finish(change) } }
    try publish("later.mpd")
    #expect(try pending().isEmpty)
    let french = try #require(SubtitleTrack(name: "fr"))
    try publish("held.mpd", job: job, uploaded: [french])
    #expect(try pending().map(\.track) == [.audio(german), .subtitles(french)])
  }

  private func removed() throws -> [TitleTrack] {
    try bed.run { try await bed.service.context.removedTracks(of: "film") }
  }

  @Test func aRemovalOutlastsItsJobsUntilItIsUndone() throws {
    let french = ["video_id": "film", "type": "subtitles", "track": "fr"]
    #expect(try bed.ask("removeSubtitles", parameters: french).status == 204)
    try bed.run { try await changes.removeAudio(german, of: "film") }
    bed.clock.advance(.seconds(100 * 86_400))
    #expect(try removed().map(\.name) == ["de", "fr"])
    #expect(try bed.ask("restoreTrack", parameters: french).status == 204)
    #expect(
      try bed.ask("restoreTrack", parameters: ["video_id": "film", "type": "video", "track": "fr"]).status == 400)
    #expect(try removed() == [.audio(german)])
    try addDub()
    #expect(try removed().isEmpty)
  }

  @Test func anEncodeThatWasAssembledBeforeARemovalLosesTheTrack() throws {
    var title = Publication(
      videoID: "film", title: nil, jobID: bed.newID, attemptID: bed.newID, segmentMilliseconds: 2000,
      durationMilliseconds: 9000)
    title.subtitleTracks = .array(["en", "fr"].map { .object(["language": $0, "format": "webvtt", "kind": "full"]) })
    #expect(try bed.ask("removeSubtitles", parameters: ["video_id": "film", "track": "fr"]).status == 204)
    for change in try pending() { try bed.run { try await changes.finish(change) } }
    bed.clock.advance(.seconds(1))
    try bed.run { [title] in try await bed.service.context.store.publish(title, TaskID(job: title.jobID, number: 0)) }
    #expect(try pending().map(\.track.name) == ["fr"])
    #expect(try pending().map(\.contentAt) == [nil])
  }

  @Test func removalsAreLimitedAndGoWithTheirTitle() throws {
    func remove(_ number: Int) throws -> Int {
      try bed.ask("removeSubtitles", parameters: ["video_id": "film", "track": "en-\(100 + number)"]).status
    }
    for number in 0..<TrackRemovals.maxPerTitle {
      let track = try #require(TitleTrack(type: "subtitles", name: "en-\(100 + number)"))
      try bed.run { try await changes.removals.record(track, of: "film") }
    }
    #expect(try remove(TrackRemovals.maxPerTitle) == 409)
    #expect(try remove(0) == 204)
    bed.clock.advance(.seconds(1))
    try bed.run { try await bed.service.removeEncode(of: "film") }
    #expect(try removed().isEmpty)
  }
}
