// Keeping a title on a device: decided as playing is, over a store that the test writes down.

import AccountRecords
import Base
import Crypto
import Data
import HTTP
import Media
import Sessions
import Slots
import TestWeb
import TestWorld
import Testing
import Titles
import Web

@testable import Playback

private final class NoDirectory: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

/// Keeps one title on one device.
private final class Shelf: DownloadSlots {
  var kept: Download?
  var isForbidden = false
  var questions: [(download: Download, limit: Int)] = []

  func keep(_ download: Download, of userID: UUID, limit: Int) async throws -> Download {
    questions.append((download, limit))
    var title = download
    title.id = kept?.id ?? download.id
    title.expiresMilliseconds = 7
    kept = title
    return title
  }

  func find(_ id: UUID, of userID: UUID, sessionID: UUID?) async throws -> Download {
    guard let kept, kept.id == id else { throw Problem.notFound() }
    return kept
  }

  func endIfForbidden(_ download: Download, of userID: UUID) async throws { if isForbidden { kept = nil } }
}

@Suite struct DownloadRouteTests {
  private struct NoStreams: StreamSlots {
    func begin(_ stream: PlayingStream, of userID: UUID, limit: Int, readAhead: AccountReadAhead?) {
      Issue.record("nothing plays")
    }
  }

  private let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  private let store = TableStore()
  private let shelf = Shelf()
  private let titles = OneTitle(Title(id: "v", title: "V"))
  private let site: Site
  private let profile = "00000000-0000-4000-8000-000000000002"

  init() throws {
    let loop = TestLoop()
    let service = PlaybackService(
      session: AvailableSession(session: Session(runner: store, principal: .anonymous), clock: loop.clock),
      loop, directory: NoDirectory(), addresses: addresses, titles: titles, streams: NoStreams(), downloads: shelf)
    site = Site(RouteTable(service.routes), loop: loop, store: store)
    try store.set("profiles", [("maturity_level", .text, "teen"), ("language", .text, .null)])
    try store.set("users", [("subscription", .text, "standard"), ("country", .text, "GB")])
    titles.title?.rating = "PG-13"
    try store.set("videos", [("maturity_rating", .text, "PG-13")])
    try store.set(
      "encodes",
      [
        ("dash_path", .text, "a/m.mpd"), ("hls_path", .text, "a/m.m3u8"), ("variants", .text, .null),
        ("audio_tracks", .text, .null), ("subtitle_tracks", .text, .null),
        ("trick_play_path", .text, .null), ("chapters", .text, .null), ("quality", .text, .null),
        ("duration_ms", .bigint, .null),
        ("holders", .set(.text), .texts(set: ["here"])),
      ])
  }

  private func download() throws -> SiteAnswer {
    try site.ask(
      .post, "/api/v1/downloads", token: site.token(),
      json: #"{"video_id":"v","profile_id":"\#(profile)","device":{"type":"phone","esn":"PHONE-1"}}"#)
  }

  private func renew(_ id: String) throws -> SiteAnswer {
    try site.ask(
      .put, "/api/v1/downloads/\(id)", token: site.token(lastsSeconds: 86_400 * 2),
      json: #"{"profile_id":"\#(profile)"}"#)
  }

  @Test func itsURLsNeedACheckAfterOnePass() throws {
    let answer = try download()
    #expect(answer.status == 200 && answer.json?["expires_at_ms"]?.integer == 7)
    let (question, limit) = try #require(shelf.questions.first)
    #expect(limit == 15 && question.device == "PHONE-1" && question.videoID == "v")
    #expect(answer.json?["download_id"]?.string == "\(question.id)")
    let url = try #require(answer.json?["manifests"]?["dash"]?.string)
    let path = String(url.dropFirst("http://node:8080/media/".count))
    let now = site.loop.clock.wallSeconds
    #expect(try addresses.grant(path, nowSeconds: now + 599).maxLines == 1080)
    #expect(throws: MediaAddresses.Refusal.expired) { try addresses.grant(path, nowSeconds: now + 600) }
    let next = try renew("\(question.id)")
    #expect(next.status == 200 && next.json?["download_id"] == answer.json?["download_id"])
    #expect(next.json?["playback_session_id"] != answer.json?["playback_session_id"])
    #expect(try renew(Site.userID).status == 404 && renew("x").status == 400)
  }

  /// Support people see what was refused.
  @Test func whoMayNotPlayItMayNotKeepIt() throws {
    titles.title?.rating = "R"
    #expect(try download().problem == "maturity" && shelf.questions.isEmpty)
    let noted = store.runs.filter { $0.table == "playback_decisions" }
    #expect(noted.count == 1 && noted[0].values.contains("maturity"))
  }

  private func license(in country: String, takenDownAt: Int64?) throws {
    try store.set(
      "licences",
      [
        ("taken_down_at", .timestamp, .timestamp(takenDownAt)), ("taken_down_why", .text, .null),
        ("id", .uuid, .uuid(UUID(high: 1, low: 1))), ("is_blackout", .boolean, false),
        ("territories", .set(.text), .texts(set: [country])), ("plans", .set(.text), .null),
        ("starts_at", .timestamp, .null), ("ends_at", .timestamp, .null),
      ])
  }

  /// `DownloadRules` decides whether a refusal ends it.
  @Test func whatIsTakenDownGivesItsPlaceBack() throws {
    let id = try download().json?["download_id"]?.string ?? ""
    try license(in: "FR", takenDownAt: nil)
    #expect(try renew(id).problem == "territory" && shelf.kept != nil)
    try license(in: "GB", takenDownAt: 1)
    shelf.isForbidden = true
    #expect(try renew(id).problem == "taken-down" && shelf.kept == nil)
  }
}
