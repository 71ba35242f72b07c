// The service against a store that is written down in the test (`TableStore`).

import Base
import Crypto
import Data
import Media
import Sessions
import TestWeb
import TestWorld
import Testing
import Titles
import World

@testable import Playback
@testable import Viewers
@testable import Web

private let user = UUID(high: 1, low: 1)
private let profileID = UUID(high: 2, low: 2)

extension TableStore {
  /// A title that everything is known of.
  fileprivate func fill() throws {
    try set("users", [("subscription", .text, "premium"), ("country", .text, "GB")])
    try set(
      "encodes",
      [
        ("dash_path", .text, "a1/manifest.mpd"), ("hls_path", .text, "a1/master.m3u8"),
        (
          "variants", .text,
          .text(
            #"[{"bitrate":800,"resolution":"360p","codec":"h264"},{"bitrate":9000,"resolution":"4k","hdr":"hdr10"},"#
              + #"{"bitrate":5000,"resolution":"1080p"},{"bitrate":3000,"resolution":"720p"},{"resolution":"x"},7]"#)
        ), ("audio_tracks", .text, #"[{"language":"en","format":"aac"},{"language":"es"}]"#),
        ("subtitle_tracks", .text, "[]"), ("duration_ms", .bigint, 6_000_000),
        ("trick_play_path", .text, .null), ("chapters", .text, .null), ("quality", .text, .null),
        ("holders", .set(.text), .texts(set: ["node-1", "node-2"])),
      ])
    try set(
      "bookmarks",
      [
        ("position_ms", .bigint, 1_823_000), ("episode_id", .text, .null), ("completed", .boolean, false),
        ("written_at", .bigint, 1), ("journals", .map(.uuid, .bigint), .null),
      ])
  }
}

private final class Directory: MediaDirectory {
  var live = ["node-1": "10.0.0.1:8080", "node-2": "10.0.0.2:8080"]
  func members() -> [MediaNode] { live.map { MediaNode(hostID: $0, httpAddress: $1, isLive: true) } }
}

private struct Setup {
  static let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  let loop = TestLoop()
  let store = TableStore()
  let directory = Directory()
  let service: PlaybackService

  init(on host: String = "node-3", filled: Bool = true, rating: String? = nil) throws {
    var title = Title(id: "v", title: "V")
    title.rating = rating
    if filled { try store.fill() }
    service = PlaybackService(
      session: AvailableSession(session: Session(runner: store, principal: .anonymous), clock: loop.clock),
      loop, directory: directory, host: host, addresses: Self.addresses, titles: OneTitle(title))
  }

  func manifest(level: String? = "adult", keepAlive: KeepAlive = .heartbeat) throws -> Manifest {
    let request = ManifestRequest(videoID: "v", device: .init(type: "web", esn: nil, drmCapabilities: []))
    let profile = Profile(userID: user, id: profileID, maturityLevel: level)
    let account = Account(userID: user, sessionID: nil)
    return try loop.run {
      try await self.service.starts.manifest(
        request, self.loop.world.timeUUIDs.next(),
        for: PlaybackClient(profile: profile, reached: Arrival(address: "localhost:8080"), address: "10.0.0.9"),
        of: account, keepAlive: keepAlive)
    }
  }

  /// What the service says against the title; nil where it can be played.
  func refusal(level: String?) throws -> WatchRefusal? {
    do {
      _ = try manifest(level: level)
      return nil
    } catch let failure as WatchRefusal { return failure }
  }

  func store(_ report: PositionReport) throws {
    let profile = Profile(userID: user, id: profileID, maturityLevel: nil)
    _ = try loop.run { try await self.service.positions.store(report, for: profile, from: "10.0.0.9") }
  }
}

extension String {
  /// Without what only its holder's node can read.
  fileprivate var unsigned: String { replacing(/\/media\/[\w-]{40,}\/[\w-]{20,}\//, with: "/media/") }
}

private let unavailable = QueryFailure.request(.unavailable(.localQuorum, required: 2, alive: 1))

@Suite struct ManifestTests {
  @Test func aMeteredStreamHasABudget() throws {
    #expect(try Setup().manifest().budget == nil)
    #expect(try Setup().manifest(keepAlive: .media).budget?.bytes == 20_317_108_864)
  }

  @Test func everythingIsThere() throws {
    let setup = try Setup(on: "node-2")
    let manifest = try setup.manifest()
    #expect(manifest.urls.dash.unsigned == "http://localhost:8080/media/a1/manifest.mpd")
    #expect(manifest.urls.hls.unsigned == "http://localhost:8080/media/a1/master.m3u8")
    #expect(manifest.bookmarks.resumeMilliseconds == 1_823_000)
    #expect(manifest.tracks.video.map(\.resolution) == ["4k", "1080p", "720p", "360p"])
    #expect(manifest.tracks.audio.map(\.json) == [.object(["language": "en", "format": "aac"])])
    #expect(manifest.tracks.subtitles.isEmpty)
    #expect(manifest.sessionID.version == 1)
    #expect(
      manifest.json.text.unsigned
        == #"{"video_id":"v","playback_session_id":"\#(manifest.sessionID)","#
        + #""manifests":{"dash":"http://localhost:8080/media/a1/manifest.mpd","#
        + #""hls":"http://localhost:8080/media/a1/master.m3u8"},"#
        + #""other_origins":["http://10.0.0.1:8080"],"drm":null,"#
        + #""bookmarks":{"resume_position_ms":1823000},"trick_play":{},"available_tracks":{"video":["#
        + #"{"bitrate":9000,"resolution":"4k","hdr":"hdr10"},{"bitrate":5000,"resolution":"1080p"},"#
        + #"{"bitrate":3000,"resolution":"720p"},{"bitrate":800,"resolution":"360p"}],"#
        + #""audio":[{"language":"en","format":"aac"}],"subtitles":[]},"#
        + #""selected_tracks":{"audio":{"language":"en","format":"aac"}},"preferences":{},"#
        + #""ending":{"watched_from_ms":5820000,"next_from_ms":5990000}}"#)
  }

  /// What the tracks are cut to, the playlists are cut to as well.
  @Test(arguments: [
    ("basic", ["720p", "360p"], 720), ("standard", ["1080p", "720p", "360p"], 1080),
    ("premium", ["4k", "1080p", "720p", "360p"], 2160),
  ])
  func thePlaylistsShowWhatThePlanIncludes(plan: String, resolutions: [String], maxLines: Int) throws {
    let setup = try Setup(on: "node-2")
    try setup.store.set("users", [("subscription", .text, .text(plan)), ("country", .text, "GB")])
    let manifest = try setup.manifest()
    #expect(manifest.tracks.video.map(\.resolution) == resolutions)
    for (url, file) in [(manifest.urls.dash, "a1/manifest.mpd"), (manifest.urls.hls, "a1/master.m3u8")] {
      let path = String(url.dropFirst("http://localhost:8080/media/".count))
      let grant = try Setup.addresses.grant(path, nowSeconds: setup.loop.clock.wallSeconds)
      #expect(grant == MediaAddresses.Grant(file: file, maxLines: maxLines, playback: manifest.sessionID))
    }
  }

  /// Nobody gets more for want of knowing what there is.
  @Test func aPlanHoldsWhereTheVariantsCannotBeRead() throws {
    let setup = try Setup(on: "node-2")
    try setup.store.set("users", [("subscription", .text, "basic"), ("country", .text, "GB")])
    try setup.store.set(
      "encodes",
      [
        ("dash_path", .text, "m.mpd"), ("hls_path", .text, "m.m3u8"), ("variants", .text, "[]"),
        ("audio_tracks", .text, "[]"), ("subtitle_tracks", .text, "[]"), ("duration_ms", .bigint, .null),
        ("trick_play_path", .text, .null), ("chapters", .text, .null), ("quality", .text, .null),
        ("holders", .set(.text), .texts(set: ["node-2"])),
      ])
    let path = String(try setup.manifest().urls.hls.dropFirst("http://localhost:8080/media/".count))
    #expect(try Setup.addresses.grant(path, nowSeconds: setup.loop.clock.wallSeconds).maxLines == 720)
  }

  @Test func readsAtQuorum() throws {
    let setup = try Setup()
    _ = try setup.manifest()
    let reads = setup.store.runs.filter { $0.consistency == .localQuorum && $0.verb == "SELECT" }
    #expect(reads.map(\.table) == ["profile_preferences", "bookmarks"])
    #expect(setup.store.runs.first { $0.table == "encodes" }?.consistency == .quorum)
  }

  /// A plan that was changed is so for whoever asks next.
  @Test func thePlanIsNeverAnOlderOne() throws {
    let setup = try Setup()
    _ = try setup.manifest()
    #expect(setup.store.runs.first { $0.table == "users" }?.consistency == .quorum)
    setup.store.failures["users"] = [.quorum: unavailable, .serial: unavailable]
    #expect(throws: unavailable) { try setup.manifest() }
  }

  @Test func aLiveHolderIsNamed() throws {
    let setup = try Setup()
    setup.directory.live["node-1"] = nil
    for _ in 0..<5 { #expect(try setup.manifest().urls.dash.hasPrefix("http://10.0.0.2:8080/")) }
    setup.directory.live = [:]
    #expect(throws: PlaybackFailure.noLiveHolder) { try setup.manifest() }
  }

  @Test func holdersShareTheLoad() throws {
    let setup = try Setup()
    let bases = try (0..<50).map { _ in String(try setup.manifest().urls.dash.prefix(23)) }
    #expect(Set(bases) == ["http://10.0.0.1:8080/me", "http://10.0.0.2:8080/me"])
  }

  @Test func withoutAQuorumOneReplicaAnswers() throws {
    let setup = try Setup()
    setup.store.failures["*"] = [.localQuorum: unavailable]
    setup.store.failures["encodes"] = [.quorum: unavailable]
    #expect(try setup.manifest().bookmarks.resumeMilliseconds == 1_823_000)
    let tables = setup.store.runs.filter { $0.verb == "SELECT" }.map(\.table).sorted()
    let preferences = "profile_preferences"
    let encodes = Array(repeating: "encodes", count: 3)
    #expect(tables == ["bookmarks", "bookmarks"] + encodes + ["licences", preferences, preferences, "users"])
    setup.store.failures["*"]?[.one] = unavailable
    #expect(throws: unavailable) { try setup.manifest() }
  }

  @Test func aStartNeedsNoPreferences() throws {
    let setup = try Setup()
    setup.store.failures["profile_preferences"] = [.localQuorum: unavailable, .one: unavailable]
    let manifest = try setup.manifest()
    #expect(manifest.preferences == nil)
    #expect(manifest.selection.audio?.language == "en")
  }

  @Test func aWrongStatementIsNotTriedTwice() throws {
    let setup = try Setup()
    setup.store.failures["bookmarks"] = [.localQuorum: .syntax("no")]
    #expect(throws: QueryFailure.syntax("no")) { try setup.manifest() }
    #expect(setup.store.runs.count { $0.table == "bookmarks" } == 1)
  }

  @Test func nothingIsThere() throws {
    let setup = try Setup(filled: false)
    #expect(throws: WatchRefusal.noVideo) { try setup.manifest() }
    setup.store.failures["*"] = [.localQuorum: .invalid("keyspace marquee does not exist")]
    #expect(throws: QueryFailure.self) { try setup.manifest() }
  }

  @Test func theEncodingIsShown() throws {
    let setup = try Setup()
    try setup.store.set(
      "encodes",
      [
        ("encoding_profile", .text, "fixed_ladder"), ("dash_path", .text, "a1/m.mpd"), ("hls_path", .text, "a1/m.m3u8"),
        ("variants", .text, #"[{"bitrate":800,"codec":"h264","manifest_url":"/media/a1/v0.m3u8"}]"#),
        ("audio_tracks", .text, #"[{"language":"en","format":"aac"}]"#), ("subtitle_tracks", .text, .null),
        ("trick_play_path", .text, .null), ("chapters", .text, .null), ("quality", .text, .null),
        ("report", .text, .null), ("holders", .set(.text), .texts(set: ["node-1"])), ("job_id", .uuid, .null),
      ])
    let service = setup.service
    let json = try setup.loop.run {
      try await service.encodes.encoding("v", reached: Arrival(address: "localhost:8080")).json
    }
    #expect(
      json.text.unsigned
        == #"{"video_id":"v","encoding_profile":"fixed_ladder","#
        + #""manifests":{"dash":"http://10.0.0.1:8080/media/a1/m.mpd","hls":"http://10.0.0.1:8080/media/a1/m.m3u8"},"#
        + #""variants":[{"bitrate":800,"codec":"h264","#
        + #""manifest_url":"http://10.0.0.1:8080/media/a1/v0.m3u8"}],"#
        + #""audio_tracks":[{"language":"en","format":"aac"}],"subtitle_tracks":[],"chapters":[]}"#)
    setup.store.rows["encodes"] = nil
    #expect(throws: WatchRefusal.noVideo) {
      try setup.loop.run { try await service.encodes.encoding("v", reached: Arrival(address: "")).json }
    }
  }

  @Test func titlesAreListedWithWhereTheyPlay() throws {
    let setup = try Setup(filled: false)
    let service = setup.service
    func titles() throws -> String {
      try setup.loop.run { try await service.encodes.encodedTitles(after: nil, reached: Arrival(address: "")).json }
        .text
    }
    #expect(try titles() == #"{"titles":[]}"#)
    try setup.store.set(
      "encodes",
      [
        ("video_id", .text, "v"), ("dash_path", .text, "m.mpd"), ("hls_path", .text, "m.m3u8"),
        ("duration_ms", .bigint, 9000), ("holders", .set(.text), .texts(set: ["node-1"])),
      ])
    try setup.store.set("videos", [("title", .text, "Film")])
    let head = #"{"titles":[{"video_id":"v","title":"Film","duration_ms":9000"#
    #expect(
      try titles().unsigned == head
        + #","manifests":{"dash":"http://10.0.0.1:8080/media/m.mpd","hls":"http://10.0.0.1:8080/media/m.m3u8"}}]}"#)
    setup.directory.live = [:]
    #expect(try titles() == head + "}]}")
  }

  @Test func aFinishedTitleBeginsAnew() throws {
    let setup = try Setup()
    try setup.store.set(
      "bookmarks",
      [
        ("position_ms", .bigint, 5), ("episode_id", .text, .null), ("completed", .boolean, true),
        ("journals", .map(.uuid, .bigint), .null),
      ])
    #expect(try setup.manifest().bookmarks.resumeMilliseconds == 0)
    setup.store.rows["bookmarks"] = nil
    #expect(try setup.manifest().bookmarks.resumeMilliseconds == 0)
  }

  @Test(
    arguments: [
      ("kids", "TV-PG", true), ("kids", "PG-13", false), ("kids", "R", false), ("teen", "R", false),
      ("teen", "PG-13", true), ("adult", "NC-17", true), ("kids", nil, false), ("teen", nil, false),
      (nil, "R", true), ("KIDS", "g", true),
    ] as [(String?, String?, Bool)])
  func maturity(level: String?, rating: String?, admitted: Bool) throws {
    let setup = try Setup(rating: rating)
    #expect(try setup.refusal(level: level) == (admitted ? nil : .maturity))
  }

  @Test(
    arguments: [("basic", 720), ("standard", 1080), ("premium", 2160), (nil, 720), ("other", 720)] as [(String?, Int)])
  func plans(subscription: String?, lines: Int) throws {
    let setup = try Setup()
    try setup.store.set("users", [("subscription", .text, .text(subscription)), ("country", .text, "GB")])
    let shown = try setup.manifest().tracks.video.compactMap { Plan.lines($0.resolution) }
    #expect(shown.max() == lines)
  }
}

@Suite struct PositionTests {
  let report = PositionReport(videoID: "v", positionMilliseconds: 5000)

  @Test func bookmarkAndHistoryAreWritten() throws {
    let setup = try Setup()
    try setup.store(report)
    let inserts = setup.store.runs.filter { $0.verb == "INSERT" }
    #expect(inserts.map(\.table) == ["viewing_history", "bookmarks", "profile_changes"])
    let writes = inserts.dropLast()
    #expect(writes[0].values == writes[1].values)
    #expect(writes[1].values == [.uuid(profileID), "v", .null, 5000, false, .timestamp(1_800_000_000_000)])
    #expect(writes.allSatisfy { $0.consistency == .localQuorum && $0.timestamp == writes[0].timestamp })
  }

  @Test func aSecondTryHasTheTimestampOfTheFirst() throws {
    let setup = try Setup()
    setup.store.failures["*"] = [.localQuorum: unavailable]
    try setup.store(report)
    try setup.store(report)
    let writes = setup.store.runs.filter { $0.table == "bookmarks" && $0.verb == "INSERT" }
    #expect(writes.map(\.consistency) == [.localQuorum, .one, .localQuorum, .one])
    let timestamps = writes.compactMap(\.timestamp)
    #expect(timestamps[0] == timestamps[1] && timestamps[1] < timestamps[2] && timestamps[2] == timestamps[3])
  }

  @Test func reportsOfOneSessionAreOneRow() throws {
    let setup = try Setup()
    var report = report
    report.sessionID = try setup.manifest().sessionID
    let began = setup.loop.clock.wallMicroseconds / 1000
    for _ in 0..<3 {
      setup.loop.pass(.seconds(20))
      try setup.store(report)
    }
    let keys = setup.store.runs.filter { $0.table == "viewing_history" }.map { $0.values[5] }
    #expect(keys == Array(repeating: CQLValue.timestamp(began), count: 3))
  }

  @Test func sessionsOfAnotherTimeAreRefused() throws {
    let setup = try Setup()
    var report = report
    for (high, low) in [(UInt64(0), UInt64(0)), (0x4000, 1 << 63), (0x1000, 1 << 63), (~0xE000, 1 << 63)] {
      report.sessionID = UUID(high: high, low: low)
      #expect(throws: PlaybackFailure.self) { try setup.store(report) }
    }
    report.sessionID = try setup.manifest().sessionID
    setup.loop.pass(.seconds(31 * 86_400))
    #expect(throws: PlaybackFailure.self) { try setup.store(report) }
  }
}

@Suite struct PlaybackRequestTests {
  func pointer(_ body: () throws -> Void) -> String? {
    do {
      try body()
      return nil
    } catch {
      return (error as? Problem)?.pointer ?? "another failure"
    }
  }

  private func read<Request: APIObject>(_ type: Request.Type, _ json: JSON) throws -> Request {
    try Request(request: RequestValue(json.adding([JSON.Member("profile_id", profileID.apiJSON)])))
  }

  @Test func theProductsExampleIsRead() throws {
    let json = try JSON(
      parsing: #"{"video_id": "80100172", "device":"#
        + #"{"type": "smart_tv", "esn": "NFANDROID2-1", "drm_capabilities": ["widevine_l1"]}}"#)
    let request = try read(ManifestRequest.self, json)
    #expect(request.videoID == "80100172")
    #expect(request.device == .init(type: "smart_tv", esn: "NFANDROID2-1", drmCapabilities: ["widevine_l1"]))
  }

  @Test(arguments: [
    (#"{"device":{"type":"web"}}"#, "/video_id"),
    (#"{"video_id":7,"device":{"type":"web"}}"#, "/video_id"),
    (#"{"video_id":"","device":{"type":"web"}}"#, "/video_id"),
    (#"{"video_id":"a b","device":{"type":"web"}}"#, "/video_id"),
    (#"{"video_id":"v"}"#, "/device"), (#"{"video_id":"v","device":[]}"#, "/device"),
    (#"{"video_id":"v","device":{}}"#, "/device/type"),
    (#"{"video_id":"v","device":{"type":"web","x":1}}"#, "/device/x"),
    (
      #"{"video_id":"v","device":{"type":"web","drm_capabilities":[1]}}"#, "/device/drm_capabilities/0"
    ),
    (#"{"video_id":"v","device":{"type":"web"}}"#, nil),
    (#"{"video_id":"v","device":{"type":"web","esn":null}}"#, nil),
  ])
  func manifests(text: String, expected: String?) throws {
    let json = try JSON(parsing: text)
    #expect(pointer { _ = try read(ManifestRequest.self, json) } == expected)
  }

  @Test(arguments: [
    (#"{"video_id":"v","position_ms":0}"#, nil),
    (#"{"video_id":"v","position_ms":5,"completed":true,"episode_id":"e"}"#, nil),
    (#"{"video_id":"v"}"#, "/position_ms"),
    (#"{"video_id":"v","position_ms":-1}"#, "/position_ms"),
    (#"{"video_id":"v","position_ms":1.5}"#, "/position_ms"),
    (#"{"video_id":"v","position_ms":"5"}"#, "/position_ms"),
    (#"{"video_id":"v","position_ms":2592000001}"#, "/position_ms"),
    (#"{"video_id":"v","position_ms":5,"completed":1}"#, "/completed"),
    (#"{"video_id":"v","position_ms":5,"episode_id":null}"#, nil),
    (#"{"video_id":"v","position_ms":5,"playback_session_id":"x"}"#, "/playback_session_id"),
    ("{}", "/video_id"),
    ("[]", "/video_id"),
  ])
  func positions(text: String, expected: String?) throws {
    let json = try JSON(parsing: text)
    #expect(pointer { _ = try read(PositionReport.self, json) } == expected)
  }
}
