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

private final class Alone: MediaDirectory {
  func members() -> [MediaNode] { [] }
}

private func store(_ loop: TestLoop) -> FileStore {
  let others = OtherNodes(world: loop.world, directory: Alone(), localHostID: "a", bearerTokens: nil)
  return FileStore(world: loop.world, directory: "media", others: others)
}

/// The service over files in memory.
private struct Bed {
  static let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  let loop = TestLoop()
  let service: DeliveryService
  let site: Site

  init() {
    service = DeliveryService(
      world: loop.world, store: store(loop), addresses: Self.addresses, uploads: "uploads",
      secrets: SecretRing(Site.secret), maxFileBytes: 1 << 30,
      maxUploadsBytes: 100 << 20, licences: Licences(server: nil, clock: loop.clock) { _ in nil }, edges: nil,
      streams: ScriptedAuthority(clock: loop.clock))
    site = Site(RouteTable(service.routes), loop: loop)
  }

  /// - Returns: its name.
  func publish(_ type: String, _ text: String) -> String {
    let name = "\(Hex.encode(SHA256.digest(Array(text.utf8)))).\(type)"
    loop.disk.put("media/\(name)", text)
    return name
  }
}

@Suite struct MediaTests {
  private let bed = Bed()
  private var site: Site { bed.site }
  private let mpd, segment: String
  private let playback = UUID(high: 1, low: 2)

  private func path(_ file: String, maxLines: Int? = nil) -> String {
    let pass = Bed.addresses.pass(for: playback, nowSeconds: site.loop.clock.wallSeconds)
    return Bed.addresses.path(.init(file: file, maxLines: maxLines, playback: playback), pass: pass).text
  }

  private func get(_ file: String, _ fields: String = "", maxLines: Int? = nil) throws -> SiteAnswer {
    try site.get(path(file, maxLines: maxLines), fields)
  }

  init() {
    (mpd, segment) = (bed.publish("mpd", "<MPD/>"), bed.publish("m4s", "0123456789"))
    site.loop.disk.put("media/.incoming-1", "secret")
    site.loop.disk.put("uploads/x", "secret")
  }

  @Test func anEdgeIsRefusedABlockedTrack() throws {
    let track = try #require(PublishedFile(name: bed.publish("mp4", "0123456789")))
    let path = Bed.addresses.fillPath(track, nowSeconds: site.loop.clock.wallSeconds).text
    #expect(try site.get(path).status == 200)
    bed.service.isBlocked = { $0 == track }
    #expect(try site.get(path).problem == "taken-down")
  }

  @Test func whole() throws {
    let answer = try get(mpd)
    #expect(answer.status == 200)
    #expect(answer.text == "<MPD/>")
    #expect(answer.header("Content-Type") == "application/dash+xml")
    #expect(answer.header("Accept-Ranges") == "bytes")
    #expect(answer.header("Cache-Control")?.contains("immutable") == true)
  }

  @Test(arguments: [(720, ["b"]), (1080, ["a", "b"]), (nil, ["a", "b"])])
  func aPlaylistIsCutToAPlan(maxLines: Int?, names: [String]) throws {
    let playlist = bed.publish(
      "m3u8",
      "#EXTM3U\n#EXT-X-STREAM-INF:BANDWIDTH=2,RESOLUTION=1920x800\na\n"
        + "#EXT-X-STREAM-INF:BANDWIDTH=1,RESOLUTION=1280x534\nb\n")
    let answer = try get(playlist, maxLines: maxLines)
    #expect(answer.status == 200)
    #expect(answer.text.split(separator: "\n").filter { !$0.hasPrefix("#") } == names.map { $0[...] })
    #expect(answer.header("Content-Type") == "application/vnd.apple.mpegurl")
    #expect(answer.header("ETag") != nil)
  }

  @Test(arguments: [
    ("gzip", true), ("br, GZIP;q=0.5", true), ("*", true), ("gzip;q=0", false), ("*, gzip; q=0.0", false),
    ("identity", false), ("br", false), ("gzip\r\nRange: bytes=0-", false),
  ])
  func aPlaylistIsCompressedOnRequest(codings: String, isCompressed: Bool) throws {
    let playlist = bed.publish("m3u8", String(repeating: "#EXTINF:2.002,\n\(segment)\n", count: 200))
    let plain = try get(playlist)
    let answer = try get(playlist, "Accept-Encoding: \(codings)")
    #expect(answer.header("Content-Encoding") == (isCompressed ? "gzip" : nil))
    #expect((answer.text.utf8.count < plain.text.utf8.count / 10) == isCompressed)
    #expect((answer.header("ETag") != plain.header("ETag")) == isCompressed)
    #expect([plain, answer].allSatisfy { $0.header("Vary") == "Accept-Encoding" })
    let again = try get(playlist, "Accept-Encoding: \(codings)\r\nIf-None-Match: \(answer.header("ETag") ?? "")")
    #expect(again.status == 304)
    #expect(try get(segment, "Accept-Encoding: \(codings)").text == "0123456789")
  }

  /// From the manifest's address on, and to nothing that it does not name.
  @Test func aPlayerGetsWhereItIsLed() throws {
    let (small, large) = (bed.publish("mp4", "small"), bed.publish("mp4", "large"))
    let playlist = bed.publish(
      "m3u8",
      "#EXTM3U\n#EXT-X-STREAM-INF:RESOLUTION=1920x1080\n\(large)\n#EXT-X-STREAM-INF:RESOLUTION=1280x720\n\(small)\n")
    let manifest = path(playlist, maxLines: 720)
    let named = try site.get(manifest).text.split(separator: "\n").filter { !$0.hasPrefix("#") }
    try #require(named.count == 1 && named[0].hasPrefix("../"))
    let pass = manifest.split(separator: "/")[1]
    let next = "/media/\(pass)/\(named[0].dropFirst(3))"
    #expect(try site.get(next).text == "small")
    // Another file, playback or cluster; no permit; another's pass; a letter more or less.
    let permit = next.split(separator: "/")[2]
    let stranger = MediaAddresses(
      secrets: SecretRing(Array("another secret, as long as it must be".utf8)), lifetimeSeconds: 600)
    let others = [Bed.addresses, stranger].map {
      $0.pass(for: UUID(high: 1, low: 3), nowSeconds: site.loop.clock.wallSeconds)
    }
    let refused =
      ["/media/\(pass)/\(permit)/\(large)", "/media/\(small)", "/media/\(pass)/\(small)", "/media/\(pass)//\(small)"]
      + others.map { "/media/\($0)/\(permit)/\(small)" }
      + ["/media/\(pass.dropLast())/\(permit)/\(small)", "/media/\(pass)A/\(permit)/\(small)", "\(next)/", "\(next)x"]
    for path in refused { #expect(try site.get(path).problem == "address", "\(path)") }
    // The next pass takes the place of one that has ended.
    site.loop.clock.advance(.seconds(600))
    #expect(try site.get(next).problem == "address-ended")
    let renewed = Bed.addresses.pass(for: playback, nowSeconds: site.loop.clock.wallSeconds)
    #expect(try site.get("/media/\(renewed)/\(permit)/\(small)").text == "small")
  }

  @Test(arguments: [
    ("bytes=0-3", 206, "0123", "bytes 0-3/10"), ("bytes=7-", 206, "789", "bytes 7-9/10"),
    ("bytes=-2", 206, "89", "bytes 8-9/10"), ("bytes=4-100", 206, "456789", "bytes 4-9/10"),
    ("bytes=5-2", 200, "0123456789", nil), ("lines=1-2", 200, "0123456789", nil),
  ])
  func ranges(range: String, status: Int, text: String, contentRange: String?) throws {
    let answer = try get(segment, "Range: \(range)")
    #expect(answer.status == status)
    #expect(answer.text == text)
    #expect(answer.header("Content-Range") == contentRange)
    #expect(answer.header("Content-Type") == "video/iso.segment")
  }

  @Test(arguments: ["bytes=0-3", "bytes=10-", "bytes=0-1,5-6"])
  func ofItsHeadThereAreNoRanges(range: String) throws {
    let answer = try site.ask("HEAD \(path(segment)) HTTP/1.1\r\nHost: a\r\nRange: \(range)")
    #expect(answer.status == 200)
    #expect(answer.text.utf8.count == 10)
    #expect(answer.header("Content-Range") == nil)
  }

  @Test func beyondTheEnd() throws {
    let answer = try get(segment, "Range: bytes=10-")
    #expect(answer.status == 416)
    #expect(answer.header("Content-Range") == "bytes */10")
  }

  @Test func severalRanges() throws {
    let answer = try get(segment, "Range: bytes=0-1,5-6")
    #expect(answer.status == 206)
    let type = try #require(answer.header("Content-Type"))
    let boundary = try #require(type.split(separator: "=").last)
    #expect(
      answer.text
        == "\r\n--\(boundary)\r\nContent-Type: video/iso.segment\r\nContent-Range: bytes 0-1/10\r\n\r\n01"
        + "\r\n--\(boundary)\r\nContent-Type: video/iso.segment\r\nContent-Range: bytes 5-6/10\r\n\r\n56"
        + "\r\n--\(boundary)--\r\n")
  }

  @Test func conditions() throws {
    let tag = try #require(try get(segment).header("ETag"))
    #expect(try get(segment, "If-None-Match: \(tag)").status == 304)
    #expect(try get(segment, "If-None-Match: \"x\", W/\(tag)").status == 304)
    #expect(try get(segment, "If-None-Match: *").status == 304)
    #expect(try get(segment, "If-None-Match: \"x\"").status == 200)
    #expect(try get(segment, "Range: bytes=0-0\r\nIf-Range: \(tag)").status == 206)
    #expect(try get(segment, "Range: bytes=0-0\r\nIf-Range: \"x\"").status == 200)
    #expect(try get(mpd).header("ETag") != tag)
  }

  @Test func onlyTheRepresentationThatIsMeant() throws {
    let tag = try #require(try get(segment).header("ETag"))
    func status(_ fields: String) throws -> Int { try get(segment, fields).status }
    #expect(try status("If-Match: \(tag)") == 200)
    #expect(try status("If-Match: \"x\", \(tag)") == 200)
    #expect(try status("If-Match: \"x\"\r\nIf-Match: \(tag)") == 200)
    #expect(try status("If-Match: *") == 200)
    #expect(try status("If-Match: \"x\"") == 412)
    // Weak tags are never equal where bytes are meant (RFC 9110 section 13.1.1).
    #expect(try status("If-Match: W/\(tag)") == 412)
    #expect(try status("If-Match: \"x\"\r\nRange: bytes=0-0") == 412)
    #expect(try status("If-Match: \"x\"\r\nIf-None-Match: \(tag)") == 412)
    #expect(try status("If-Match: \(tag)\r\nRange: bytes=0-0") == 206)
    #expect(try status("If-Match: \(tag)\r\nIf-None-Match: \(tag)") == 304)
    #expect(try status("If-None-Match: \"x\"\r\nIf-None-Match: \(tag)") == 304)
  }

  @Test(arguments: ["none", "a1", ".incoming-1", "a1/.x", "a1//v0", "uploads/x"])
  func notServed(file: String) throws {
    let answer = try get(file)
    #expect(answer.status == 404)
    #expect(!answer.text.contains("secret"))
  }

  @Test func filesStayOpen() throws {
    _ = try get(mpd)
    site.loop.disk.opened = 0
    for _ in 0..<5 { _ = try get(mpd) }
    #expect(site.loop.disk.opened == 0)
  }

  @Test(arguments: [
    ("a.mpd", "application/dash+xml"), ("a.m3u8", "application/vnd.apple.mpegurl"), ("a.mp4", "video/mp4"),
    ("a.vtt", "text/vtt; charset=utf-8"), ("a", "application/octet-stream"), ("a.svg", "application/octet-stream"),
  ])
  func types(path: String, type: String) {
    #expect(Representation.contentType(String(path.split(separator: ".").last ?? "")) == type)
  }
}

@Suite struct UploadTests {
  private let site = Bed().site
  let hello = "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824"

  func put(_ path: String, scope: String, _ body: RequestBody, length: Int = 5) throws -> SiteAnswer {
    let token = token("PUT", path, scope: scope)
    return try site.ask(
      "PUT \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\nContent-Length: \(length)", body: body)
  }

  /// - Parameter scope: `node` for a node's own token.
  func token(_ method: String, _ path: String, scope: String) -> String {
    scope == "node"
      ? site.token(subject: "x", audience: BearerTokens.audience(of: method, path))
      : site.token(subject: "x", scopes: [scope])
  }

  /// A body in pieces, which ends with a refusal if there is one.
  func pieces(_ texts: [String], _ refusal: HTTPRefusal? = nil) -> RequestBody {
    var rest = texts[...]
    return RequestBody { completion in
      if let text = rest.popFirst() {
        completion(.success([UInt8](text.utf8)))
      } else if let refusal {
        completion(.failure(refusal))
      } else {
        completion(.success(nil))
      }
    }
  }

  @Test func anUploadIsKeptAndHashed() throws {
    let answer = try put("/api/v1/uploads/\(Site.userID)", scope: "content", pieces(["he", "ll", "o"]))
    #expect(answer.status == 201)
    #expect(
      answer.json
        == .object([
          "upload_id": .string(Site.userID), "size_bytes": 5, "sha256": .string(hello),
        ]))
    #expect(site.loop.disk.text("uploads/\(Site.userID)") == "hello")
    #expect(site.loop.disk.files.count == 1)
  }

  @Test func aBrokenUploadLeavesNothing() throws {
    let answer = try put(
      "/api/v1/uploads/\(Site.userID)", scope: "content", pieces(["he"], HTTPRefusal(408, "too slow")))
    #expect(answer.status == 408)
    #expect(site.loop.disk.files.isEmpty)
  }

  @Test func anUploadGoesOnWhereItBrokeOff() throws {
    let (path, token) = ("/api/v1/uploads/\(Site.userID)", site.token(subject: "x", scopes: ["content"]))
    func send(_ text: String, at offset: Int, _ refusal: HTTPRefusal? = nil) throws -> Int {
      try put("\(path)/bytes?offset=\(offset)", scope: "content", pieces([text], refusal)).status
    }
    func end() throws -> Int {
      try site.ask(.put, "\(path)/checksum", token: token, json: #"{"sha256":"\#(hello)"}"#).status
    }
    let wrong = try [end(), send("jello", at: 0), end()]
    #expect(wrong == [404, 200, 422] && site.loop.disk.files.isEmpty)
    let right = try [send("he", at: 0, HTTPRefusal(408, "slow")), send("lo", at: 3), send("ello", at: 1), end(), end()]
    #expect(right == [408, 409, 200, 200, 200])
    #expect(try send("!", at: 5) == 409)
    #expect(site.loop.disk.text("uploads/\(Site.userID)") == "hello")
  }

  @Test func anUploadMayBeEndedByItsSize() throws {
    let path = "/api/v1/uploads/\(Site.userID)"
    func end(_ json: String) throws -> Int {
      _ = try put("\(path)/bytes?offset=0", scope: "content", pieces(["hello"]))
      return try site.ask(.put, "\(path)/checksum", token: site.token(subject: "x", scopes: ["content"]), json: json)
        .status
    }
    let bodies = ["{}", #"{"size_bytes":6}"#, #"{"size_bytes":4,"sha256":"\#(hello)"}"#, #"{"size_bytes":5}"#]
    #expect(try bodies.map(end) == [400, 422, 422, 200])
    #expect(site.loop.disk.text("uploads/\(Site.userID)") == "hello")
  }

  private func offset(ofSize bytes: Int64) throws -> SiteAnswer {
    let token = site.token(subject: "x", scopes: ["content"])
    return try site.get("/api/v1/uploads/\(Site.userID)/bytes?size_bytes=\(bytes)", "Authorization: Bearer \(token)")
  }

  @Test func aSizeThatCannotBeTakenIsRefusedBeforeTheFirstByte() throws {
    let large = try offset(ofSize: 2 << 30)
    #expect(large.status == 413 && large.json?["detail"]?.string?.contains("limits.upload_mib") == true)
    #expect(try offset(ofSize: 200 << 20).problem == "quota")
    #expect(try offset(ofSize: 0).status == 400)
    site.loop.disk.freeBytes = (10 << 30) + 10
    #expect(try offset(ofSize: 11).problem == "disk-full")
    #expect(try offset(ofSize: 10).json?["offset"] == 0 && site.loop.disk.files.isEmpty)
    // Only the rest needs space.
    _ = try put("/api/v1/uploads/\(Site.userID)/bytes?offset=0", scope: "content", pieces(["he"]))
    #expect(try offset(ofSize: 11).json?["offset"] == 2)
  }

  private func complete(on site: Site) throws -> Int {
    let token = site.token(subject: "x", scopes: ["content"])
    return try site.ask(.put, "/api/v1/uploads/\(Site.userID)/checksum", token: token, json: #"{"sha256":"\#(hello)"}"#)
      .status
  }

  @Test func anUploadIsHashedAsItArrives() throws {
    let path = "/api/v1/uploads/\(Site.userID)/bytes"
    _ = try put("\(path)?offset=0", scope: "content", pieces(["he", "l"]))
    _ = try put("\(path)?offset=2", scope: "content", pieces(["llo"]))
    // Reading it again would give another digest.
    site.loop.disk.put(try #require(site.loop.disk.files.keys.first), "jello")
    #expect(try complete(on: site) == 200)
  }

  @Test(arguments: ["", "h", "hel", "hello"])
  func theHashFollowsWhatIsOnTheDisk(found: String) throws {
    let path = "/api/v1/uploads/\(Site.userID)/bytes"
    _ = try put("\(path)?offset=0", scope: "content", pieces([found.count > 1 ? "h" : "another"]))
    // As after a sweep, or a write whose request broke off.
    site.loop.disk.put(try #require(site.loop.disk.files.keys.first), found)
    _ = try put("\(path)?offset=0", scope: "content", pieces(["hell", "o"]))
    #expect(try complete(on: site) == 200)
    site.loop.disk.put("uploads/\(Site.userID)", "another")
    #expect(try complete(on: site) == 409)
  }

  @Test func aFullDiskLeavesNothing() throws {
    site.loop.disk.fullAfterBytes = 3
    #expect(try put("/api/v1/uploads/\(Site.userID)", scope: "content", pieces(["he", "llo"])).problem == "disk-full")
    #expect(site.loop.disk.files.isEmpty)
    site.loop.disk.fullAfterBytes = 100
    #expect(try put("/api/v1/uploads/\(Site.userID)", scope: "content", pieces(["hello"])).status == 201)
  }

  @Test func whatCannotFitIsRefusedAtOnce() throws {
    site.loop.disk.freeBytes = 4
    let body = RequestBody { _ in Issue.record("the body was read") }
    #expect(try put("/api/v1/uploads/\(Site.userID)", scope: "content", body).status == 507)
  }

  @Test(arguments: ["/api/v1/uploads/x", "/api/v1/uploads/..x", "/api/v1/uploads/a/b"])
  func namesAreUUIDs(path: String) throws {
    let status = try put(path, scope: "content", pieces(["hello"])).status
    #expect(status == 400 || status == 404)
    #expect(site.loop.disk.files.isEmpty)
  }

  @Test func nodesFetchAndRemoveUploads() throws {
    site.loop.disk.put("uploads/\(Site.userID)", "clip")
    func ask(_ method: String, scope: String) throws -> SiteAnswer {
      let path = "/api/v1/uploads/\(Site.userID)"
      let token = token(method, path, scope: scope)
      return try site.ask("\(method) \(path) HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)")
    }
    #expect(try ask("GET", scope: "content").status == 403)
    #expect(try ask("GET", scope: "node").text == "clip")
    #expect(try ask("DELETE", scope: "content").status == 403)
    #expect(try ask("DELETE", scope: "node").status == 204)
    #expect(try ask("DELETE", scope: "node").status == 204)
    #expect(try ask("GET", scope: "node").status == 404)
  }

  @Test func anEmptyUploadIsRefused() throws {
    #expect(try put("/api/v1/uploads/\(Site.userID)", scope: "content", .empty, length: 0).status == 400)
    #expect(site.loop.disk.files.isEmpty)
  }

  /// Whoever knows its id, or draws the same.
  @Test func aClipIsNotReplaced() throws {
    let path = "/api/v1/uploads/\(Site.userID)"
    #expect(try put(path, scope: "content", pieces(["clip"])).status == 201)
    #expect(try put(path, scope: "content", pieces(["other"])).problem == "upload-there")
    #expect(site.loop.disk.files.values.map { String(decoding: $0.bytes, as: UTF8.self) } == ["clip"])
  }

  @Test func nobodyFillsTheDiskWithClips() throws {
    let paths = (1...3).map { "/api/v1/uploads/\(UUID(random: 1, UInt64($0)))" }
    let half = String(repeating: "x", count: 50 << 20)
    #expect(try put(paths[0], scope: "content", pieces([half, "x"])).status == 201)
    #expect(try put(paths[1], scope: "content", pieces([half])).problem == "quota")
    #expect(try put(paths[1], scope: "content", pieces([half]), length: 50 << 20).problem == "quota")
    #expect(site.loop.disk.files.count == 1)
    #expect(try put(paths[2], scope: "content", pieces(["clip"])).status == 201)
    // As when this node has encoded them.
    site.loop.disk.files = [:]
    #expect(try put(paths[1], scope: "content", pieces([half]), length: 50 << 20).status == 201)
    site.loop.disk.files = [:]
    #expect(try put(paths[0] + "/bytes?offset=0", scope: "content", pieces([half, "x"])).status == 200)
  }

  @Test func theStoreKeepsTheDisksLastPart() throws {
    site.loop.disk.freeBytes = 10 << 30
    #expect(try put("/api/v1/uploads/\(Site.userID)", scope: "content", pieces(["clip"])).status == 507)
    site.loop.disk.freeBytes += 5
    // What says nothing of its length is looked at on its way.
    let piece = String(repeating: "x", count: 33 << 20)
    var pieces = [piece, piece, piece][...]
    let body = RequestBody { [disk = site.loop.disk] completion in
      disk.freeBytes -= Int64(piece.utf8.count)
      completion(.success(pieces.popFirst().map { [UInt8]($0.utf8) }))
    }
    #expect(try put("/api/v1/uploads/\(Site.userID)", scope: "content", body).status == 507)
    #expect(site.loop.disk.files.isEmpty && pieces.count == 0)
  }

  @Test func anUploadMayBeMeantToBeNew() throws {
    func put(_ condition: String) throws -> Int {
      try site.ask(
        "PUT /api/v1/uploads/\(Site.userID) HTTP/1.1\r\nHost: a\r\n\(condition)\r\nContent-Length: 4\r\n"
          + "Authorization: Bearer \(site.token(scopes: ["content"]))", body: pieces(["clip"])
      ).status
    }
    #expect(try put("If-Match: *") == 412)
    #expect(site.loop.disk.files.isEmpty)
    #expect(try put("If-None-Match: *") == 201)
    #expect(try put("If-None-Match: *") == 412)
    #expect(try put("If-Match: \"x\"") == 412)
    #expect(try put("If-Match: *") == 409)
  }

  @Test func copiesAreCheckedAgainstTheirNames() throws {
    let path = "/api/v1/media/\(hello).mp4"
    #expect(try put(path, scope: "node", pieces(["hello"])).status == 201)
    #expect(try put(path, scope: "node", pieces(["jello"])).status == 422)
    #expect(try put(path, scope: "content", pieces(["hello"])).status == 403)
    for other in ["a1.mp4", ".\(hello).mp4", "\(hello)", "\(hello).a/b", "a1/\(hello).mp4"] {
      #expect(try put("/api/v1/media/\(other)", scope: "node", pieces(["hello"])).status == 400, "\(other)")
    }
    #expect(site.loop.disk.text("media/\(hello).mp4") == "hello")
    #expect(site.loop.disk.files.keys.allSatisfy { $0.hasSuffix("/\(hello).mp4") })
  }

  @Test func whatNeverEndedIsSwept() throws {
    site.loop.disk.put("uploads/.incoming-1", "x")
    site.loop.disk.put("uploads/\(Site.userID)", "x")
    DeliveryService(
      world: site.loop.world, store: store(site.loop), addresses: Bed.addresses, uploads: "uploads",
      secrets: SecretRing(Site.secret), maxFileBytes: 1,
      maxUploadsBytes: 1, licences: Licences(server: nil, clock: site.loop.clock) { _ in nil }, edges: nil,
      streams: ScriptedAuthority(clock: site.loop.clock)
    ).start()
    site.loop.drain()
    #expect(Array(site.loop.disk.files.keys) == ["uploads/\(Site.userID)"])
  }
}
