import Base
import Testing

@testable import Media

@Suite struct SegmentedManifestTests {
  private var title: PublishedTitle
  private var track: PackedTrack { title.videos[0].track }

  init() throws {
    title = try publishedTitle(channels: [])
    title.videos.removeLast()
    title.videos[0].name = String(repeating: "a", count: 64) + ".mp4"
  }

  /// One box stands for the initialization segment.
  private var head: [UInt8] {
    let size = Int(track.initialisation.count)
    let box = [0, 0, UInt8(size >> 8), UInt8(size & 255)] + Array("moov".utf8) + [UInt8](repeating: 0, count: size - 8)
    return box + FragmentWriter.index(trackID: 1, timescale: track.header.timescale, segments: track.segments)
  }

  private func rewritten(_ stored: String) throws -> String {
    let draft = ManifestTemplate.Draft(of: PublishedFile(sha256: String(repeating: "b", count: 64), type: "m3u8"))
    let manifest = SegmentedManifest(draft.addressed(stored))
    let index = try SegmentIndex(head: head, fileBytes: track.sizeBytes)
    let located = SegmentedManifest.Track(folderURL: "https://cdn/a/", query: "t=1&u=2", index: index)
    return manifest.text(tracks: [try #require(manifest.files.first): located], nodeBase: "https://tv/media/PASS/")
  }

  @Test func thePartsCoverTheFileAndNothingElse() throws {
    let index = try SegmentIndex(head: head, fileBytes: track.sizeBytes)
    #expect(index.range(of: .initialization) == 0..<track.index.offset)
    #expect(index.range(of: .index) == 0..<track.index.end)
    for (number, segment) in zip(1..., track.segments) {
      #expect(index.range(of: .segment(number)) == segment.range.offset..<segment.range.end)
    }
    #expect([-1, 0, track.segments.count + 1].allSatisfy { index.range(of: .segment($0)) == nil })
  }

  @Test func aPartHasOneName() {
    #expect(["init.mp4", "index.mp4", "12.mp4"].map(TrackPart.init) == [.initialization, .index, .segment(12)])
    #expect(["012.mp4", "+1.mp4", "1.m4s", "1", "", "1.mp4x"].allSatisfy { TrackPart(name: $0) == nil })
  }

  @Test func aDamagedIndexIsAnErrorAndNeverATrap() {
    let head = head
    #expect(throws: DecodeError.self) { try SegmentIndex(head: head, fileBytes: track.sizeBytes - 1) }
    for position in head.indices {
      #expect(throws: DecodeError.self) { try SegmentIndex(head: Array(head[..<position]), fileBytes: track.sizeBytes) }
      var damaged = head
      damaged[position] ^= 0xFF
      let index = try? SegmentIndex(head: damaged, fileBytes: track.sizeBytes)
      #expect((index?.range(of: .segment(2))?.upperBound ?? 0) <= track.sizeBytes)
    }
  }

  @Test func aPlaylistNamesWholeSegments() throws {
    let text = try rewritten(title.mediaPlaylist(of: title.videos[0]))
    #expect(text.contains(#"#EXT-X-MAP:URI="https://cdn/a/init.mp4?t=1&u=2""#) && !text.contains("BYTERANGE"))
    #expect(text.hasSuffix("#EXTINF:0.500000,\nhttps://cdn/a/2.mp4?t=1&u=2\n#EXT-X-ENDLIST\n"))
  }

  @Test func anIFramePlaylistCountsFromEachSegmentsStart() throws {
    let text = try rewritten(title.mediaPlaylist(of: title.videos[0], isOfKeyFrames: true))
    let last = track.segments[1]
    #expect(text.contains("#EXT-X-BYTERANGE:\(last.keyFrameBytes)@\(last.typeBytes)\nhttps://cdn/a/2.mp4?"))
  }

  @Test mutating func anMPDWithSubtitleFilesDoesNotClaimTheLiveProfile() throws {
    title.subtitles = [PublishedSubtitles(name: "de.vtt", track: try #require(SubtitleTrack(name: "de")))]
    #expect(try rewritten(title.dashManifest).contains(#"profiles="urn:mpeg:dash:profile:full:2011""#))
  }

  @Test func anMPDHasATemplateAndTheNodesAsSecondLocation() throws {
    let text = try rewritten(title.dashManifest)
    #expect(!text.contains("SegmentBase") && !text.contains("subsegment") && text.contains("isoff-live"))
    #expect(text.contains(#"media="$Number$.mp4?t=1&amp;u=2""#))
    #expect(text.contains(#"<S t="0" d="\#(2 * track.timescale)"/><S d="\#(track.timescale / 2)"/>"#))
    #expect(text.contains(#""origin">https://tv/media/PASS/"#) && text.contains("\(title.videos[0].name)/</BaseURL>"))
  }
}
