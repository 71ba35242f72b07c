// Heartbeats with an access token that has expired, through all services.

import Base
import Crypto
import Media
import Query
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Platform

@Suite struct ExpiredTokenTests {
  private let loop = TestLoop()
  private let bed: TestBed
  private let host: TestHost
  private let user = Site.userID
  private let session = UUID(high: 0x4000, low: 1 << 63)

  init() throws {
    bed = TestBed(keyspace: nil, clock: loop.clock)
    host = TestHost(loop, store: EngineRunner(engine: bed.engine))
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: loop.world, tools: tools)))
    let replication = "{'class': 'SimpleStrategy', 'replication_factor': 3}"
    let rows = [
      "marquee.users (user_id, subscription, country) VALUES (\(user), 'basic', 'GB')",
      "marquee.profiles (user_id, profile_id, name) VALUES (\(user), \(user), 'Ada')",
      "marquee.encodes (video_id, dash_path, hls_path, holders) VALUES ('film', 'a', 'b', {'\(host.hostID)'})",
      "marquee_strong.accounts (user_id, kind, id, device, turn, created_at, used_at)"
        + " VALUES (\(user), 'session', \(session), 'TV', 0, 1, 1)",
    ]
    let tables = ServiceTable.statements(creating: Platform.tables, replication: replication)
    for text in tables + rows.map({ "INSERT INTO " + $0 }) { #expect(bed.error(text) == "") }
  }

  private func token(expiredFor seconds: Int64 = -300, _ change: (inout BearerClaims) -> Void = { _ in }) -> String {
    let end = loop.clock.wallSeconds - seconds
    var claims = BearerClaims(
      subject: user, audience: BearerTokens.apiAudience, issuedAt: end - 300, expiresAt: end, sessionID: session)
    change(&claims)
    return BearerTokens(secret: Site.secret)?.mint(claims) ?? ""
  }

  private func ask(_ line: String, _ members: String, token: String) throws -> SiteAnswer {
    let body = Array(#"{"video_id":"film","profile_id":"\#(user)",\#(members)}"#.utf8)
    let head = try Site.head(
      "\(line) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\nContent-Length: \(body.count)")
    var response: WebResponse?
    switch host.apiDispatcher.decide(head) {
    case .answer(let answer): response = answer
    case .serve(let admitted):
      let here = Endpoint("127.0.0.1", 8080)
      host.apiDispatcher.serve(admitted, head, body: RequestBody(body), local: here, peer: here) { response = $0 }
      for _ in 0..<15 where response == nil { loop.pass(.milliseconds(100)) }
    }
    return try SiteAnswer(#require(response))
  }

  private func heartbeat(_ stream: String, lease: String?, at position: Int, token: String) throws -> SiteAnswer {
    let members = #""playback_session_id":"\#(stream)","position_ms":\#(position)"#
    return try ask(
      "PUT /api/v1/playback/heartbeat", members + (lease.map { #","lease":"\#($0)""# } ?? ""), token: token)
  }

  private func play() throws -> (stream: String, lease: String) {
    let manifest = try ask("POST /api/v1/playback/manifest", #""device":{"type":"tv"}"#, token: token())
    let stream = try #require(manifest.json?["playback_session_id"]?.string)
    return (stream, try #require(try heartbeat(stream, lease: nil, at: 1, token: token()).json?["lease"]?.string))
  }

  /// As the export has it, which includes the journal.
  private var position: [String] {
    let person = Person(userID: UUID(user) ?? .blank, profileIDs: [UUID(user) ?? .blank])
    let playback = host.services.first { "\(type(of: $0))" == "PlaybackService" }
    let members = try? loop.run { try await playback?.data(about: person, before: .max) }
    return JSON.object(members ?? [])["bookmarks"]?.array?.compactMap { $0["position_ms"]?.text } ?? []
  }

  @Test func aCurrentLeaseCarriesATokenForAnHourAndForHeartbeatsOnly() throws {
    var (stream, lease) = try play()
    let old = token(expiredFor: 3510)
    for beat in 1...4 {
      loop.pass(.seconds(20))
      let answer = try heartbeat(stream, lease: lease, at: beat * 20_000, token: old)
      lease = try #require(answer.json?["lease"]?.string)
      #expect(position == ["\(beat * 20_000)"])
    }
    #expect(try ask("PUT /api/v1/playback/position", #""position_ms":5"#, token: old).status == 401)
    #expect(try ask("POST /api/v1/playback/manifest", #""device":{"type":"tv"}"#, token: old).status == 401)
    loop.pass(.seconds(20))
    #expect(try heartbeat(stream, lease: lease, at: 5, token: old).status == 401)
    #expect(position == ["80000"])
  }

  @Test func aLastHeartbeatSavesThePositionAndFreesTheSlot() throws {
    let (stream, lease) = try play()
    let members = #""playback_session_id":"\#(stream)","lease":"\#(lease)","position_ms":7000,"is_last":true"#
    #expect(bed.rows("SELECT kind FROM marquee_strong.accounts") == ["session", "stream"])
    #expect(try ask("PUT /api/v1/playback/heartbeat", members, token: token(expiredFor: 600)).status == 200)
    #expect(position == ["7000"])
    #expect(bed.rows("SELECT kind FROM marquee_strong.accounts") == ["session"])
  }

  @Test func aLastHeartbeatFreesTheSlotOfATitleThatWasTakenDown() throws {
    let (stream, lease) = try play()
    #expect(bed.error("UPDATE marquee_strong.licences SET taken_down_at = 1 WHERE video_id = 'film'") == "")
    #expect(bed.error("UPDATE marquee_strong.take_down_version SET version = 7 WHERE id = 0") == "")
    loop.pass(.seconds(2))
    let members = #""playback_session_id":"\#(stream)","lease":"\#(lease)","is_last":true"#
    #expect(try ask("PUT /api/v1/playback/heartbeat", members, token: token()).status == 403)
    #expect(bed.rows("SELECT kind FROM marquee_strong.accounts") == ["session"])
  }

  @Test func anythingLessIsRefusedAndSavesNothing() throws {
    let (stream, lease) = try play()
    let old = token(expiredFor: 1)
    let refused = [
      (nil, old), ("9" + lease, old), (lease, token(expiredFor: 1) { $0.sessionID = nil }),
      (lease, token(expiredFor: 1) { $0.lockID = session }),
      (lease, token(expiredFor: 1) { $0.scopes = [OutageGrace.tokenScope] }),
    ]
    for (lease, token) in refused { #expect(try heartbeat(stream, lease: lease, at: 5, token: token).status == 401) }
    #expect(try ask("PUT /api/v1/playback/heartbeat", "broken", token: old).status == 401)
    let ofAnotherDevice = token(expiredFor: 1) { $0.sessionID = UUID(high: 0x4001, low: 1 << 63) }
    #expect(try heartbeat(stream, lease: lease, at: 5, token: ofAnotherDevice).status == 403)
    loop.pass(.seconds(46))
    #expect(try heartbeat(stream, lease: lease, at: 5, token: old).status == 401)
    #expect(position == ["1"])
  }

  @Test func aSignOutEndsTheHeartbeatsOfAnExpiredToken() throws {
    var (stream, lease) = try play()
    let old = token(expiredFor: 1)
    // The node comes to renew the stream from memory.
    for beat in 2...4 {
      lease = try #require(try heartbeat(stream, lease: lease, at: beat, token: old).json?["lease"]?.string)
    }
    #expect(try ask("DELETE /api/v1/sessions/\(session)", #""a":1"#, token: token()).status == 204)
    loop.pass(.seconds(1))
    #expect(try heartbeat(stream, lease: lease, at: 5, token: old).status == 403)
    #expect(position == ["4"])
  }
}
