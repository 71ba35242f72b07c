import Base
import Crypto
import EdgeAPI
import Media
import MediaStore
import Query
import TestCompany
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web
import World

@testable import Fleet

private final class Outside: MediaDirectory, PlayArchive, StreamAuthority {
  var plays: [String: [String: Double]] = [:]
  let clock: any Clock

  init(clock: any Clock) { self.clock = clock }

  let passSeconds: Int64 = 600
  var nowSeconds: Int64 { clock.wallSeconds }

  func honours(_ endsAt: Int64) -> Bool { nowSeconds < endsAt }
  func check(_ check: StreamCheck) -> StreamAllowance { StreamAllowance(endsAt: 7) }
  func members() -> [MediaNode] { [] }
  func plays(inHours hours: Range<Int64>) -> [String: [String: Double]] {
    hours.contains(clock.wallSeconds / 3600) ? plays : [:]
  }
}

private final class Bed {
  let company: Company
  let outside: Outside
  let service: FleetService
  let addresses = MediaAddresses(secrets: SecretRing(Site.secret), lifetimeSeconds: 600)
  var keys: [String: EdgeKey] = [:]
  let site: Site

  init() throws {
    company = try Company()
    let world = company.loop.world
    outside = Outside(clock: world.clock)
    let others = OtherNodes(world: world, directory: outside, localHostID: "a", bearerTokens: nil)
    service = FleetService(
      host: TestHost(company.loop, store: EngineRunner(engine: company.bed.engine)), addresses: addresses,
      streams: outside,
      store: FileStore(world: world, directory: "media", others: others), plays: outside, shelf: company.shelf)
    site = Site(RouteTable(service.routes), loop: company.loop)
    company.serve(service)
  }

  @discardableResult
  func add(_ name: String, site: String = "s", _ more: String = "") throws -> SiteAnswer {
    let json = #"{"name":"\#(name)","url":"http://\#(name)","site":"\#(site)","capacity_bytes":1200000\#(more)}"#
    let answer = try company.operate(.post, "/edges", json)
    if let key = answer.json?["key"]?.string { keys[name] = EdgeKey(key) }
    return answer
  }

  func checkIn(_ name: String, as signer: String? = nil, trouble: String? = nil) throws -> Int {
    var report = EdgeReport.blank
    report.trouble = trouble
    let token = keys[signer ?? name]?.authorization(id: "x", nowSeconds: company.now / 1000).dropFirst(7) ?? ""
    return try site.ask(.post, EdgePath.checkIn(name), token: String(token), json: report.json.text).status
  }

  func priority(_ edges: String) throws -> [String] {
    let json = try site.get("/api/v1/steering?edges=\(edges)&_HLS_pathway=a&_HLS_throughput=1").json
    return json?["PATHWAY-PRIORITY"]?.array?.compactMap(\.string) ?? []
  }

  /// A title with one video file of a megabyte.
  @discardableResult
  func publish(_ id: String, version: String = "") throws -> PublishedFile {
    func store(_ bytes: [UInt8], _ type: String) -> PublishedFile {
      let file = PublishedFile(sha256: Hex.encode(SHA256.digest(bytes)), type: type)
      company.loop.disk.put("media/\(file.name)", bytes)
      return file
    }
    let video = store(Array((id + version).utf8) + [UInt8](repeating: 0, count: 1_000_000), "mp4")
    let mpd = store(Array(#"<AdaptationSet contentType="video"><BaseURL>\#(video.name)</BaseURL>"#.utf8), "mpd")
    try company.cql("INSERT INTO marquee.encodes (video_id, dash_path) VALUES ('\(id)', '\(mpd.name)')")
    company.add(title: id)
    return video
  }

  func document<Value: ByteCodable>(_ name: DocumentName) throws -> Value? {
    let documents = service.documents
    return try company.loop.run { try await documents.read(name, in: documents.versions()) }
  }

  func videos(plannedFor edge: String) throws -> [PublishedFile] {
    let plan: PlannedFiles? = try document(.plan(of: edge))
    return plan?.items.map(\.file).filter { $0.type == "mp4" } ?? []
  }
}

@Suite struct FleetTests {
  @Test func anEdgeNeedsItsOwnKey() throws {
    let bed = try Bed()
    #expect(try [bed.add("a"), bed.add("b"), bed.add("a")].map(\.status) == [201, 201, 409])
    #expect(try bed.add("c", #","region":"other""#).status == 409)
    #expect(try [bed.checkIn("a"), bed.checkIn("a", as: "b"), bed.checkIn("c", as: "a")] == [200, 401, 401])
    #expect(try !bed.company.operate(.get, "/edges").text.contains(#""key""#))
    #expect(try bed.company.operate(.delete, "/edges/a").status == 204 && bed.checkIn("a") == 401)
  }

  @Test func aStreamCheckNeedsTheKeyAndItsAnswerFitsNoOtherRequest() throws {
    let bed = try Bed()
    for name in ["a", "b"] { try bed.add(name) }
    let key = try #require(bed.keys["a"])
    let token = String(key.authorization(id: "x", nowSeconds: bed.company.now / 1000).dropFirst(7))
    let check = StreamCheck(streamID: Company.id(1))
    let json = EdgeStreamCheck(check).json.text
    #expect(try bed.site.ask(.post, EdgePath.streamChecks("b"), token: token, json: json).status == 401)
    #expect(try bed.site.ask(.post, EdgePath.streamChecks("a"), token: token, json: json).status == 200)
    let nonce = bed.company.loop.world.entropy.bytes(SealingKey.nonceBytes)
    let sealed = EdgeStreamAnswer(StreamAllowance(endsAt: 7)).sealed(with: key, for: check, tokenID: "x", nonce: nonce)
    #expect(try EdgeStreamAnswer(sealed: sealed, with: key, for: check, tokenID: "x")?.get().endsAt == 7)
    #expect(EdgeStreamAnswer(sealed: sealed, with: key, for: check, tokenID: "y") == nil)
    #expect(EdgeStreamAnswer(sealed: sealed, with: key, for: StreamCheck(streamID: Company.id(2)), tokenID: "x") == nil)
  }

  @Test func anEdgeOfAnOlderReleaseGetsNoMeteredStreams() throws {
    let bed = try Bed()
    try bed.add("a")
    #expect(try bed.checkIn("a") == 200)
    #expect(!bed.service.checksStreams(Pathway(id: "a", origin: "http://a")))
  }

  @Test func deadDrainingAndUnhealthyEdgesAreDroppedWithinFiveSeconds() throws {
    let bed = try Bed()
    let names = ["a", "b", "c"]
    for name in names { try bed.add(name) }
    #expect(try bed.priority("a,b,c") == ["origin"])
    for name in names { _ = try bed.checkIn(name) }
    bed.company.pass(seconds: 1)
    #expect(try bed.priority("c,a,b") == ["c", "a", "b", "origin"])
    #expect(bed.service.edges(for: "10.0.0.1", isSecure: true, videoID: "x", playback: Company.id(1)).isEmpty)
    try bed.company.operate(.put, "/edges/b/drain")
    for _ in 0..<4 {
      _ = try [bed.checkIn("b"), bed.checkIn("c", trouble: "its disk is full")]
      bed.company.pass(seconds: 1)
    }
    #expect(bed.service.statuses.map(\.state) == [.down, .draining, .unhealthy])
    #expect(try bed.priority("a,b,c") == ["origin"])
    try bed.company.operate(.delete, "/edges/b/drain")
    #expect(try bed.priority("a,b,b") == ["b", "origin"])
  }

  @Test func eachRegionGetsWhatItsCountriesPlay() throws {
    let bed = try Bed()
    let videos = try ["one", "two"].map { try bed.publish($0) }
    bed.outside.plays = ["GB": ["one": 90, "two": 10], "DE": ["one": 10, "two": 90]]
    try bed.add("london", site: "lon", #","region":"uk","countries":["GB"]"#)
    try bed.add("berlin", site: "ber", #","region":"de","countries":["DE"]"#)
    bed.company.pass(seconds: 4)
    #expect(try bed.videos(plannedFor: "london") == [videos[0]] && bed.videos(plannedFor: "berlin") == [videos[1]])

    bed.outside.plays = ["GB": ["two": 900]]
    bed.company.pass(seconds: 4)
    #expect(try bed.videos(plannedFor: "london") == [videos[0]])
    bed.company.loop.clock.advance(.seconds(86_400))
    try bed.company.operate(.delete, "/edges/berlin")
    bed.company.pass(seconds: 4)
    #expect(try bed.videos(plannedFor: "london") == [videos[1]] && bed.videos(plannedFor: "berlin").isEmpty)
  }

  @Test func aRequestedPlanHasAnEdgeThatTheNodeHasNotSeenYet() throws {
    let bed = try Bed()
    let video = try bed.publish("one")
    try bed.add("a")
    bed.company.pass(seconds: 4)
    let known = bed.service.statuses.map(\.record)
    try bed.add("b", site: "other")
    try bed.company.operate(.post, "/delivery/plan")
    let round = JobRound(spawner: bed.company.loop.world.spawner) { _ in true }
    try bed.company.loop.run { try await bed.service.planner.run(round, edges: known) }
    #expect(try bed.videos(plannedFor: "b") == [video])
  }

  @Test func aLaunchIsPlacedBeforeItGoesLive() throws {
    let bed = try Bed()
    try bed.publish("old")
    let launch = try bed.publish("new")
    bed.outside.plays = ["GB": ["old": 100]]
    bed.company.add(title: "new") { [now = bed.company.now] title in
      title.popularity = 1000
      title.liveFromMilliseconds = now + 3_600_000
    }
    try bed.add("a")
    try bed.add("b")
    bed.company.pass(seconds: 4)
    #expect(try (bed.videos(plannedFor: "a") + bed.videos(plannedFor: "b")).contains(launch))
  }

  @Test func aReplacedOrWithdrawnTitleIsNoLongerAllowed() throws {
    let bed = try Bed()
    let first = try ["one", "two"].map { try bed.publish($0) }
    try bed.add("a")
    bed.company.pass(seconds: 4)
    func allowed(_ files: [PublishedFile]) throws -> [Bool] {
      let keys: KeySet? = try bed.document(.allowed)
      return files.map { keys?.keys.contains($0.cacheKey) == true }
    }
    #expect(try allowed(first) == [true, true])
    let second = try bed.publish("one", version: "2")
    bed.company.add(title: "two") { $0.state = .withdrawn }
    bed.company.pass(seconds: 4)
    #expect(try allowed(first + [second]) == [false, false, true])
  }
}
