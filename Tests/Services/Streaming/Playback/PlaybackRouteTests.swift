// The playback routes from their bytes to their documents, over a store that the test writes down.

import Base
import Crypto
import Data
import HTTP
import Media
import Sessions
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Playback

private final class NoDirectory: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

@Suite struct PlaybackRouteTests {
  private let store = TableStore()
  private let site: Site
  private let profile = "00000000-0000-4000-8000-000000000002"

  init() throws {
    let loop = TestLoop()
    let service = PlaybackService(
      session: AvailableSession(session: Session(runner: store, principal: .anonymous), clock: loop.clock),
      loop, directory: NoDirectory(), addresses: MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600),
      titles: OneTitle(nil))
    site = Site(RouteTable(service.routes), loop: loop, store: store)
    try store.set("profiles", [("maturity_level", .text, "adult"), ("language", .text, .null)])
  }

  private func manifest() throws -> SiteAnswer {
    try site.ask(
      .post, "/api/v1/playback/manifest", token: site.token(),
      json: #"{"video_id":"v","profile_id":"\#(profile)","device":{"type":"web"}}"#)
  }

  @Test func aManifest() throws {
    try store.set(
      "encodes",
      [
        ("dash_path", .text, "a/m.mpd"), ("hls_path", .text, "a/m.m3u8"), ("variants", .text, .null),
        ("audio_tracks", .text, .null), ("subtitle_tracks", .text, .null),
        ("trick_play_path", .text, .null), ("chapters", .text, .null), ("quality", .text, .null),
        ("duration_ms", .bigint, .null),
        ("holders", .set(.text), .texts(set: ["here"])),
      ])
    let answer = try manifest()
    #expect(answer.status == 200)
    #expect(answer.json?["manifests"]?["dash"]?.string?.hasSuffix("/a/m.mpd") == true)
    #expect(answer.json?["drm"] == .null)
    #expect(answer.header("Cache-Control") == "no-store")
    // Only the title's rows, which all viewers share, are not read for the token's subject.
    let forService = zip(store.runs, store.principals).filter { $1.name != Site.userID }.map(\.0.table)
    #expect(Set(forService) == ["encodes", "licences"])
  }

  @Test func problems() throws {
    #expect(try manifest().problem == "no-title")
    let wrong = try site.ask(
      .post, "/api/v1/playback/manifest", token: site.token(), json: #"{"profile_id":"\#(profile)"}"#)
    #expect(wrong.status == 400)
    #expect(wrong.json?["pointer"]?.string == "/video_id")
    let old = try site.ask(
      .put, "/api/v1/playback/position", token: site.token(),
      json: #"{"video_id":"v","profile_id":"\#(profile)","position_ms":1,"playback_session_id":"\#(profile)"}"#)
    #expect(old.status == 400)
    #expect(old.json?["pointer"]?.string == "/playback_session_id")
  }

  @Test func aPosition() throws {
    try store.set("encodes", [("duration_ms", .bigint, 5_000_000)])
    let answer = try site.ask(
      .put, "/api/v1/playback/position", token: site.token(),
      json: #"{"video_id":"v","profile_id":"\#(profile)","position_ms":1823000}"#)
    #expect(answer.status == 200)
    #expect(
      answer.text
        == #"{"video_id":"v","profile_id":"\#(profile)","bookmarks":{"resume_position_ms":1823000}}"#)
  }
}
