// A manifest from a template is compared with the text that rewriting it for one playback gives.

import Base
import Crypto
import HTTP
import Media
import MediaStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Delivery

private final class Texts: MediaSource {
  var reads = 0
  var tracks: [PublishedFile: [UInt8]] = [:]
  private var texts: [PublishedFile: String] = [:]

  func publish(_ text: String, type: String = "m3u8") -> PublishedFile {
    let file = PublishedFile(sha256: Hex.encode(SHA256.digest(Array(text.utf8))), type: type)
    texts[file] = text
    return file
  }

  func text(_ file: PublishedFile) async throws -> String {
    reads += 1
    return try #require(texts[file])
  }

  func content(of file: PublishedFile, for ranges: (Int64) -> [Range<Int64>]) async throws -> MediaContent {
    guard let bytes = tracks[file] else { throw Problem.notFound() }
    return MediaContent(bytes)
  }

  func checksums(of file: PublishedFile) async throws -> BlockChecksums { throw Problem.notFound() }
}

@Suite struct ManifestServerTests {
  private static let addresses = MediaAddresses(keys: [[1]])
  private let loop = TestLoop()
  private let source = Texts()
  private let server: ManifestServer
  private let track = PublishedFile(sha256: String(repeating: "a", count: 64), type: "mp4")
  private let other = PublishedFile(sha256: String(repeating: "b", count: 64), type: "m3u8")

  init() { server = ManifestServer(source: source, addresses: Self.addresses, maxCacheBytes: 32_000) }

  private func get(
    _ file: PublishedFile, _ playback: UInt64, maxLines: Int? = nil, query: String = "",
    _ rewrite: ManifestRewrite? = nil
  ) throws -> String {
    let grant = MediaAddresses.Grant(file: file.name, maxLines: maxLines, playback: UUID(high: 1, low: playback))
    let head = try Site.head("GET /media/pass\(playback)/permit/\(file.name)\(query) HTTP/1.1\r\nHost: a")
    return try SiteAnswer(loop.run { try await server.serve(file, grant, head, rewrite) }).text
  }

  private func addressed(_ text: String, _ playback: UInt64) -> String {
    [track, other].reduce(text) { text, file in
      let permit = Self.addresses.permit(.init(file: file.name, playback: UUID(high: 1, low: playback)))
      return text.replacing(file.name, with: "../\(permit)/\(file.name)")
    }
  }

  private func mediaPlaylist(segments: Int) -> String {
    let lines = (0..<segments).map { "#EXTINF:2.0,\n#EXT-X-BYTERANGE:10@\(60 + 10 * $0)\n\(track.name)\n" }
    return "#EXTM3U\n#EXT-X-MAP:URI=\"\(track.name)\",BYTERANGE=\"8@0\"\n\(lines.joined())#EXT-X-ENDLIST\n"
  }

  private var multivariantPlaylist: String {
    "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=2,RESOLUTION=1920x1080\n\(track.name)\n"
      + "#EXT-X-STREAM-INF:BANDWIDTH=1,RESOLUTION=1280x720\n\(other.name)\n"
  }

  @Test func allPlaybacksShareOneRead() throws {
    let stored = mediaPlaylist(segments: 20)
    let file = source.publish(stored)
    for playback: UInt64 in 1...3 { #expect(try get(file, playback) == addressed(stored, playback)) }
    #expect(source.reads == 1)
    let changed = mediaPlaylist(segments: 21)
    #expect(try get(source.publish(changed), 1) == addressed(changed, 1))
  }

  @Test(arguments: ["", "\n", "~", "é ~0~ \u{0}\r\n", "~" + String(repeating: "A", count: 32) + "0"])
  func otherTextIsLeftAsItIs(text: String) throws {
    let stored = "\(text)\n\(track.name)\n\(text)"
    #expect(try get(source.publish(stored), 1) == addressed(stored, 1))
  }

  @Test func eachPlanAndQueryHasItsOwnTemplate() throws {
    let file = source.publish(multivariantPlaylist)
    for playback: UInt64 in 1...2 {
      #expect(try get(file, playback).contains(track.name))
      #expect(try !get(file, playback, maxLines: 720).contains(track.name))
      #expect(try get(file, playback, query: "?" + Encryption.browserKeysQuery).contains(".m3u8?"))
    }
    #expect(source.reads == 3)
  }

  @Test func steeringHasEachPlaybacksPassAndEdges() throws {
    let mpd = "<MPD type=\"static\">\n<BaseURL>\(track.name)</BaseURL>\n</MPD>\n"
    for (stored, type) in [(multivariantPlaylist, "m3u8"), (mpd, "mpd")] {
      let file = source.publish(stored, type: type)
      let plain = try (1...3).map { try get(file, $0) }
      for (playback, id) in [(1, "x"), (2, "x"), (3, "y")] {
        let edges = [Pathway(id: id, origin: "https://\(id)")]
        let steering = SteeredManifest(edges: edges, origin: "https://tv", pass: "pass\(playback)")
        let served = try get(file, UInt64(playback), .edges(edges, origin: "https://tv", mediaOrigin: nil))
        #expect(served == steering.applied(to: plain[playback - 1]) && served.contains("/pass\(playback)/"))
      }
    }
    #expect(source.reads == 6)
  }

  /// An empty `moov`, a `sidx` of one segment, and that segment.
  private var trackBytes: [UInt8] {
    var writer = ByteWriter()
    writer.uint32(8)
    writer.append(utf8: "moov")
    writer.uint32(52)
    writer.append(utf8: "sidx")
    for word: UInt32 in [1 << 24, 1, 1000, 0, 0, 0, 0, 1, 10, 2000, 0x9000_0000] { writer.uint32(word) }
    return writer.take() + [UInt8](repeating: 0, count: 10)
  }

  @Test func aCDNsSignatureIsFreshAndADamagedTrackIsNotRemembered() throws {
    let signer = CDNSigner(origin: "https://cdn", key: .shared([1]))
    let cdn = CDNManifests(
      signer: signer, extraSeconds: 0, parts: TrackParts(source: source, spawner: loop.world.spawner), world: loop.world
    )
    let rewrite = ManifestRewrite.cdn(cdn, origin: "https://tv")
    let playlist = mediaPlaylist(segments: 1)
    let mpd = "<MPD a=\"b\">\n<BaseURL>\(track.name)</BaseURL>\n<SegmentBase a=\"b\">\n</SegmentBase>\n</MPD>\n"
    let files = [source.publish(playlist), source.publish(mpd, type: "mpd")]
    #expect(try get(files[0], 1, rewrite) == addressed(playlist, 1))
    source.tracks[track] = trackBytes
    source.reads = 0
    let index = try SegmentIndex(head: trackBytes, fileBytes: Int64(trackBytes.count))
    for playback: UInt64 in 1...2 {
      loop.pass(.seconds(120))
      let query = try loop.run { try await cdn.query(for: track) }
      let located = SegmentedManifest.Track(folderURL: signer.url(of: .cdn(track.name)), query: query, index: index)
      for (file, stored) in zip(files, [playlist, mpd]) {
        let expected = SegmentedManifest(addressed(stored, playback))
          .text(tracks: [track: located], nodeBase: "https://tv/media/pass\(playback)/")
        #expect(try get(file, playback, rewrite) == expected && expected.contains("https://cdn/"))
      }
    }
    #expect(source.reads == 2)
  }

  @Test func theOldestTemplatesMakeRoom() throws {
    let padding = String(repeating: "#", count: 1000)
    let file = source.publish("#EXTM3U\n\(padding)")
    for channels in 1...33 { _ = try get(file, 1, query: "?channels=\(channels)") }
    _ = try get(file, 1, query: "?channels=1")
    #expect(source.reads == 34)
  }
}
