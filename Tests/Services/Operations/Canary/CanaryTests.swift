import Base
import Crypto
import Query
import ServicesSchema
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import World

@testable import Canary
@testable import Web

@Suite struct CanaryTests {
  private let loop = TestLoop()
  private let bed: TestBed
  private let node = UUID(random: 1, 2)

  init() { bed = TestBed(keyspace: nil, clock: loop.clock) }

  private func loadSchema() {
    for statement in ServicesSchema.statements(replication: "{'class': 'SimpleStrategy', 'replication_factor': 3}") {
      #expect(bed.error(statement) == "")
    }
  }

  /// Runs a canary for five seconds against an API that answers as told.
  /// - Returns: by probe, its count, failures and state.
  private func watch(isStarted: Bool = true, _ handler: @escaping Route.Handler) throws -> [String: String] {
    let runner = EngineRunner(engine: bed.engine)
    let session = AvailableSession(session: Session(runner: runner, principal: .service("canary")), clock: loop.clock)
    let fields = ["profile_id", "video_id", "device"].map { RouteField($0, .string) }
    let routes = RouteTable([
      Route(
        .get, "/api/v1/home", access: .profile, operation: "home", summary: "", query: fields, answers: [],
        handler: handler),
      Route(
        .post, "/api/v1/playback/manifest", access: .profile, operation: "manifest", summary: "",
        body: .json(.init(fields: fields)),
        answers: [], handler: handler),
    ])
    let dispatcher = Site(routes, loop: loop, store: runner).dispatcher
    let viewer = ViewerProbes(
      session: session, hostID: node, dispatcher: { dispatcher },
      bearerTokens: BearerTokens(secret: Site.secret), clock: loop.clock)
    let canary = CanaryService(
      store: StoreProbes(session: session, hostID: node, clock: loop.clock), viewer: viewer, world: loop.world,
      reading: .open, isServing: { true })
    if isStarted { canary.start() }
    for _ in 0..<5 { loop.pass(.seconds(1)) }
    canary.stop()
    var lines: [String: String] = [:]
    for line in try Site(RouteTable(canary.routes)).get("/canary").json?["probes"]?.array ?? [] {
      let counts = ["count", "failures"].map { line[$0]?.text ?? "" }.joined(separator: " ")
      lines[line["name"]?.string ?? ""] = "\(counts) \(line["state"]?.string ?? "")"
    }
    return lines
  }

  @Test func nothingCountsUntilTheTablesExistAndItIsStarted() throws {
    let lines = try watch(isStarted: false) { _ in WebResponse(500) }
    #expect(Set(lines.values) == ["0 0 waits: the service tables are missing"])
  }

  @Test func itFindsATitleThatItMayPlayAndKeepsToOnePlayback() throws {
    loadSchema()
    for id in ["a", "b"] { #expect(bed.error("INSERT INTO marquee.encodes (video_id) VALUES ('\(id)')") == "") }
    let forbidden = bed.rows("SELECT video_id FROM marquee.encodes").first
    var playbacks: [UUID] = []
    let lines = try watch { request in
      let title = try request.json.optional("video_id")?.text()
      if title == forbidden { throw Problem(403, "territory", "Not here") }
      if title != nil { playbacks.append(request.ids.time) }
      return WebResponse(json: .object(["rows": .array([]), "manifests": .array([])]))
    }
    #expect(Set(lines.values) == ["5 0 ok"])
    #expect(playbacks.count == 4 && Set(playbacks).count == 1)
  }

  @Test func lostWritesAndWrongAnswersAreFailures() throws {
    loadSchema()
    #expect(bed.error("DELETE FROM marquee.canary USING TIMESTAMP 1900000000000000 WHERE node = \(node)") == "")
    let lines = try watch { _ in WebResponse(json: .null) }
    #expect(lines["read"]?.hasSuffix("fails: an acknowledged write is missing") == true)
    #expect(lines["home"] == "5 5 fails: 200 without rows")
    #expect(lines["manifest"] == "0 0 waits: no title is published")
  }

  @Test func aProbeThatHangsCostsEachSecondAndHoldsNoOtherUp() throws {
    loadSchema()
    let lines = try watch { _ in
      try await self.loop.world.spawner.sleep(.seconds(60))
      return WebResponse(500)
    }
    #expect(lines["home"] == "3 3 fails: no response within 2 s" && lines["write"] == "5 0 ok")
    loop.pass(.seconds(60))
  }

  @Test func theBudgetComesBackAfterThirtyDays() {
    func day(_ number: Int) -> Instant { Instant(nanoseconds: 0) + .seconds(number * 86_400) }
    var budget = ErrorBudget()
    for _ in 0..<259 { budget.spend(at: day(0)) }
    budget.spend(at: day(10))
    #expect([29, 30, 40].map { budget.left(at: day($0)) } == [-1, 258, 259])
  }
}
