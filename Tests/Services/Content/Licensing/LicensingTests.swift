// Rights as operators change them over the query engine.

import Access
import Base
import HTTP
import Query
import ServicesSchema
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Titles
import Web
import World

@testable import Licensing

@Suite struct LicensingServiceTests {
  private let bed: TestBed
  private let site: Site
  private let service: LicensingService
  private let token: String

  init() throws {
    let loop = TestLoop()
    bed = TestBed(keyspace: nil, clock: loop.clock)
    for statement in ServicesSchema.statements(replication: "{'class': 'SimpleStrategy', 'replication_factor': 3}") {
      #expect(bed.error(statement) == "", "\(statement)")
    }
    let runner = EngineRunner(engine: bed.engine)
    service = LicensingService(
      session: Session(runner: runner, principal: .service("licensing")), shelf: Shelf(clock: loop.clock),
      version: Self.version(bed, loop), world: loop.world, countryProblem: { nil })
    site = Site(RouteTable(service.routes), loop: loop, store: runner)
    token = site.token(subject: "sam", scopes: ["operations"])
  }

  private func ask(_ method: HTTPMethod, _ path: String, _ json: String = "") throws -> SiteAnswer {
    try site.ask(method, "/licences/80100172\(path)", token: token, json: json)
  }

  private func refusal(country: String?, from address: String = "10.0.0.9") throws -> LicenceRefusal? {
    let viewer = Viewer(plan: .basic, countries: [country, address == "81.2.69.142" ? "GB" : nil])
    let rights = try site.loop.run { try await self.service.rights(of: "80100172") }
    return rights.refusal(of: viewer, nowMilliseconds: site.loop.clock.wallMilliseconds)
  }

  @Test func rightsAreSetAndTakenAway() throws {
    #expect(try refusal(country: nil) == nil)
    let added = try ask(.post, "/windows", #"{"territories":["GB","IE"],"plans":["basic"],"starts_at_ms":1}"#)
    let id = try #require(added.json?["window_id"]?.string)
    let blackout = try ask(.post, "/windows", #"{"territories":["IE"],"is_blackout":true}"#)
    #expect(added.status == 201 && blackout.status == 201)
    let windows = try ask(.get, "").json?["windows"]?.array
    #expect(windows?.count == 2 && windows?.contains { $0["window_id"]?.string == id } == true)
    #expect(try refusal(country: "GB") == nil && refusal(country: nil, from: "81.2.69.142") == nil)
    #expect(try refusal(country: "IE") == .blackedOut(until: nil))
    // An account of elsewhere, seen here: the stricter counts.
    #expect(try refusal(country: "FR", from: "81.2.69.142") == .notHere(country: "FR"))
    #expect(try ask(.delete, "/windows/\(id)").status == 204)
    #expect(try ask(.delete, "/windows/\(id)").problem == "no-window")
    #expect(try refusal(country: "FR") == .closed)
  }

  private func addWindow(_ json: String) throws -> String {
    try #require(try ask(.post, "/windows", json).json?["window_id"]?.string)
  }

  @Test func removingTheLastWindowClosesATitleUntilItIsOpened() throws {
    let british = try addWindow(#"{"territories":["GB"]}"#)
    let irish = try addWindow(#"{"territories":["IE"]}"#)
    #expect(try ask(.delete, "/windows/\(irish)").status == 204)
    #expect(try refusal(country: "GB") == nil && refusal(country: "IE") == .notHere(country: "IE"))
    #expect(try ask(.delete, "/closure").status == 409 && ask(.get, "").json?["is_closed"] == false)
    #expect(try ask(.delete, "/windows/\(british)").status == 204)
    #expect(try ask(.delete, "/windows/\(RightsWindow.closure.id)").problem == "no-window")
    for country in ["GB", "US", nil] { #expect(try refusal(country: country) == .closed) }
    #expect(try ask(.get, "").json?["is_closed"] == true && ask(.get, "").json?["windows"] == .array([]))
    let american = try addWindow(#"{"territories":["US"]}"#)
    #expect(try refusal(country: "US") == nil && refusal(country: "GB") == .notHere(country: "GB"))
    #expect(try ask(.delete, "/windows/\(american)").status == 204 && refusal(country: "US") == .closed)
    #expect(try ask(.delete, "/closure").status == 204 && refusal(country: "US") == nil)
  }

  @Test func removingABlackoutOrNoWindowClosesNothing() throws {
    let blackout = try addWindow(#"{"is_blackout":true}"#)
    #expect(
      try ask(.delete, "/windows/\(blackout)").status == 204 && ask(.delete, "/windows/\(blackout)").status == 404)
    #expect(try refusal(country: "US") == nil)
  }

  /// An earlier release takes the closure for an ordinary window.
  @Test func theClosureAdmitsNobodyAsAWindow() throws {
    var window = RightsWindow.closure
    window.id = UUID(high: 1, low: 1)
    _ = try site.loop.run { [window] in try await self.service.add(window, to: "80100172") }
    for country in ["GB", "ZZ", nil] { #expect(try refusal(country: country) != nil) }
  }

  /// Lets only as much time pass as the response takes.
  private func takeDown() throws -> Int? {
    let head = try Site.head(
      "PUT /licences/80100172/take-down HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)\r\nContent-Length: 1")
    guard case .serve(let admitted) = site.dispatcher.decide(head) else { return nil }
    let body = RequestBody(Array(#"{"why":"a court's order"}"#.utf8))
    let endpoint = Endpoint("127.0.0.1", 8080)
    var status: Int?
    site.dispatcher.serve(admitted, head, body: body, local: endpoint, peer: endpoint) { status = $0.head.status }
    for _ in 0..<200 where status == nil { site.loop.pass(.milliseconds(10)) }
    return status
  }

  /// One node's.
  private static func version(_ bed: TestBed, _ loop: TestLoop) -> CatalogVersion {
    let session = Session(runner: EngineRunner(engine: bed.engine), principal: .service("catalog"))
    return CatalogVersion(session: StrongSession(session: session), world: loop.world) { true }
  }

  private func takeDowns(_ shelf: Shelf, _ version: CatalogVersion? = nil) -> TakeDowns {
    let session = Session(runner: EngineRunner(engine: bed.engine), principal: .service("licensing"))
    return TakeDowns(
      session: StrongSession(session: session), shelf: shelf, version: version ?? Self.version(bed, site.loop),
      world: site.loop.world)
  }

  /// Checks a title on a node that follows the version.
  private func followingNode() -> (_ videoID: String) throws -> Void {
    let version = Self.version(bed, site.loop)
    let node = takeDowns(Shelf(clock: site.loop.clock), version)
    return { [site] videoID in
      try site.loop.run { try await node.check(videoID) }
      try site.loop.run { try await version.jobs[0].runOnce(in: site.loop.world) }
    }
  }

  private func checkTakeDown(_ videoID: String, shelf: Shelf) async throws { try await takeDowns(shelf).check(videoID) }

  @Test func anAcknowledgedTakeDownReachesANodeThatRemembersTheTitle() throws {
    #expect(bed.error("INSERT INTO marquee.encodes (video_id) VALUES ('80100172')") == "")
    let check = followingNode()
    for _ in 0..<2 {
      for _ in 0..<2 { try check("80100172") }
      #expect(try takeDown() == 204)
      #expect(throws: LicenceRefusal.takenDown) { try check("80100172") }
      #expect(try ask(.delete, "/take-down").status == 204)
    }
  }

  @Test func aTakeDownByCQLIsNoticedWithinAMinute() throws {
    let check = followingNode()
    for _ in 0..<2 { try check("film") }
    #expect(bed.error("UPDATE marquee_strong.licences SET taken_down_at = 1 WHERE video_id = 'film'") == "")
    for _ in 0..<119 {
      site.loop.pass(.milliseconds(500))
      try check("film")
    }
    site.loop.pass(.milliseconds(500))
    #expect(throws: LicenceRefusal.takenDown) { try check("film") }
  }

  @Test func aTakeDownThatNobodyAnnouncedHoldsOnceAnEditorHasSeenIt() throws {
    let check = followingNode()
    for _ in 0..<2 { try check("80100172") }
    #expect(bed.error("UPDATE marquee_strong.licences SET taken_down_at = 1 WHERE video_id = '80100172'") == "")
    #expect(try ask(.get, "").json?["taken_down_at_ms"] == .integer(1))
    _ = try? check("80100172")
    #expect(throws: LicenceRefusal.takenDown) { try check("80100172") }
  }

  @Test func aSeriesCanBeTakenDown() throws {
    #expect(bed.error("INSERT INTO marquee.videos (video_id, type) VALUES ('80100172', 'series')") == "")
    #expect(try takeDown() == 204)
    let shelf = Shelf(clock: site.loop.clock)
    shelf.link("pilot", to: "80100172")
    #expect(throws: LicenceRefusal.takenDown) {
      try site.loop.run { try await self.checkTakeDown("pilot", shelf: shelf) }
    }
  }

  @Test func aTakeDownEndsAll() throws {
    #expect(try ask(.put, "/take-down", #"{"why":"a court's order"}"#).problem == "no-title")
    #expect(bed.error("INSERT INTO marquee.encodes (video_id) VALUES ('80100172')") == "")
    #expect(try takeDown() == 204)
    #expect(try refusal(country: "GB") == .takenDown)
    #expect(throws: LicenceRefusal.takenDown) {
      try site.loop.run { try await self.checkTakeDown("80100172", shelf: Shelf(clock: self.site.loop.clock)) }
    }
    #expect(try ask(.get, "").json?["taken_down_why"] == "a court's order")
    #expect(try ask(.delete, "/take-down").status == 204)
    #expect(try refusal(country: "GB") == nil)
    // What has ended may be seen to its end by who has begun.
    #expect(try ask(.post, "/windows", #"{"ends_at_ms":1}"#).status == 201)
    #expect(try refusal(country: "GB") == .ended)
    try site.loop.run { try await self.checkTakeDown("80100172", shelf: Shelf(clock: self.site.loop.clock)) }
  }

  @Test(arguments: [
    (#"{"territories":["gb"]}"#, "/territories/0"), (#"{"plans":["gold"]}"#, "/plans/0"),
    (#"{"starts_at_ms":5,"ends_at_ms":5}"#, "/ends_at_ms"), (#"{"territories":["UK"]}"#, "/territories/0"),
    (#"{"starts_at_ms":253402300799999,"ends_at_ms":253402300799999}"#, "/ends_at_ms"), (#"{"from":1}"#, "/from"),
  ])
  func whatIsWrongIsNamed(json: String, pointer: String) throws {
    #expect(try ask(.post, "/windows", json).json?["pointer"]?.string == pointer)
  }
}
