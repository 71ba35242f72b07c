// What operators do to clients' requests, and what is noted of them, with real statements.

import Base
import Crypto
import HTTP
import Query
import ServicesSchema
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import World

@testable import Web

private final class OperationsBed {
  let bed: TestBed
  let site: Site
  let operators: Site
  var served = 0

  init() {
    let loop = TestLoop()
    bed = TestBed(keyspace: nil, clock: loop.clock)
    for statement in ServicesSchema.statements(replication: "{'class': 'SimpleStrategy', 'replication_factor': 3}") {
      #expect(bed.error(statement) == "")
    }
    let session = AvailableSession(
      session: Session(runner: EngineRunner(engine: bed.engine), principal: .service("web")), clock: loop.clock)
    let filters = FilterService(
      session: session, world: loop.world, operations: { ["play", "browse"] }, isMember: { _ in false })
    let audit = AuditService(session: session, world: loop.world)
    var serve = {}
    let routes = ["play", "browse"].map { name in
      Route(.get, "/\(name)", access: .user, operation: name, summary: "", answers: []) { _ in
        serve()
        return WebResponse(200)
      }
    }
    var options = DispatcherOptions()
    options.filters = filters
    options.repeated = RepeatedRequests(
      session: StrongSession(session: Session(runner: EngineRunner(engine: bed.engine), principal: .service("web"))),
      secrets: SecretRing(Site.secret), entropy: loop.world.entropy)
    let pile = Route(.post, "/pile", access: .user, operation: "pile", summary: "", body: .binary, answers: []) { _ in
      serve()
      return WebResponse(200)
    }
    site = Site(RouteTable(routes + [pile]), loop: loop, options: options)
    options = DispatcherOptions()
    options.audit = audit
    operators = Site(RouteTable(filters.routes + audit.routes), loop: loop, options: options)
    serve = { [unowned self] in served += 1 }
  }

  func set(_ name: String, _ json: String) throws -> SiteAnswer { try operate(.put, "/filters/\(name)", json) }

  func operate(_ method: HTTPMethod, _ path: String, _ json: String = "") throws -> SiteAnswer {
    try operators.ask(
      method, path, token: operators.token(subject: "grace", scopes: ["operations"]), json: json)
  }

  func status(_ name: String, subject: String = Site.userID) throws -> Int {
    try site.get("/\(name)", "Authorization: Bearer \(site.token(subject: subject))").status
  }
}

@Suite struct OperationsTests {
  private let bed = OperationsBed()

  @Test func requestsAreBlockedAndFailedWhileAFilterHolds() throws {
    #expect(try bed.set("a", #"{"action":"block","operation":"browse"}"#).status == 204)
    #expect(try (bed.status("browse"), bed.status("play")) == (403, 200))
    #expect(try bed.set("a", #"{"action":"fail","status":502,"subject":"\#(Site.userID)"}"#).status == 204)
    #expect(try (bed.status("browse"), bed.status("play")) == (502, 502))
    #expect(try bed.status("play", subject: "00000000-0000-4000-8000-000000000001") == 200)
    #expect(try bed.operate(.delete, "/filters/a").status == 204)
    #expect(try bed.status("browse") == 200)
  }

  /// Nobody looks at such a body before its handler does: another one would be taken for the same.
  @Test func bodiesThatAreNoJSONAreNotTakenForRepeated() throws {
    for body in ["one", "two"] {
      let answer = try bed.site.ask(.post, "/pile", token: bed.site.token(), json: body, key: "a")
      #expect(answer.status == 200)
    }
    #expect(bed.served == 2)
  }

  @Test func aFilterEndsByItself() throws {
    #expect(try bed.set("a", #"{"action":"block","lasts_s":10}"#).status == 204)
    #expect(try bed.status("play") == 403)
    bed.site.loop.clock.advance(.seconds(11))
    #expect(try bed.operate(.get, "/filters").json?["filters"]?.array == [])
    #expect(try bed.status("play") == 200)
  }

  @Test func partOfTheRequestsIsMeant() throws {
    #expect(try bed.set("a", #"{"action":"block","percent":30}"#).status == 204)
    let refused = try (0..<300).count { _ in try bed.status("play") == 403 }
    #expect((50...130).contains(refused), "\(refused)")
  }

  @Test func whatIsHeldUpIsServed() throws {
    #expect(try bed.set("a", #"{"action":"delay","delay_ms":200}"#).status == 204)
    #expect(throws: NeverEnded.self) { try bed.status("play") }
    #expect(bed.served == 0)
    bed.site.loop.pass(.milliseconds(199))
    #expect(bed.served == 0)
    bed.site.loop.pass(.milliseconds(1))
    #expect(bed.served == 1)
  }

  @Test(arguments: [
    #"{"action":"explode"}"#, #"{"action":"delay"}"#, #"{"action":"delay","delay_ms":999999}"#,
    #"{"action":"mirror","target":"nowhere"}"#, #"{"action":"block","operation":"sing"}"#,
    #"{"action":"fail","status":200}"#, #"{"action":"block","percent":0}"#,
  ])
  func whatIsNoFilterIsRefused(json: String) throws {
    let answer = try bed.set("a", json)
    #expect(answer.status == 400 && answer.json?["pointer"] != nil)
    #expect(try bed.status("play") == 200)
  }

  /// Whoever is erased is in no log, also where what was asked about him was refused.
  @Test func addressesAreNotNoted() {
    let route = Route(.put, "/accounts/{email}/plan/{id}", access: .open, operation: "a", summary: "", answers: []) {
      _ in WebResponse(204)
    }
    #expect(route.path(with: ["email": "ada@example.org", "id": "7"]) == "/accounts/{email}/plan/7")
  }

  @Test func whatOperatorsChangeIsNoted() throws {
    _ = try bed.set("a", #"{"action":"block"}"#)
    _ = try bed.set("b", #"{"action":"explode"}"#)
    _ = try bed.operate(.get, "/filters")
    #expect(try bed.operate(.delete, "/filters/c").status == 404)
    let changes = try #require(try bed.operate(.get, "/audit").json?["changes"]?.array).dropFirst()
    #expect(changes.map { $0["about"]?.string } == ["/filters/b", "/filters/a"])
    #expect(changes.map { $0["status"]?.integer } == [400, 204])
    #expect(changes.last?["who"]?.string == "grace" && changes.last?["what"]?.string == #"{"action":"block"}"#)
    bed.site.loop.clock.advance(.seconds(86_400))
    #expect(try bed.operate(.get, "/audit").json?["changes"]?.array == [])
    #expect(try bed.operate(.get, "/audit?days_back=1").json?["changes"]?.array?.count == 3)
  }
}
