import Base
import HTTP
import Query
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@Suite struct AuditLogTests {
  private let loop = TestLoop()
  private let bed: TestBed
  private let audit: AuditService
  private let site: Site

  init() {
    bed = TestBed(keyspace: nil, clock: loop.clock)
    let session = Session(runner: EngineRunner(engine: bed.engine), principal: .service("web"))
    audit = AuditService(session: AvailableSession(session: session, clock: loop.clock), world: loop.world)
    site = Site(RouteTable(audit.routes), loop: loop)
    let replication = "{'class': 'SimpleStrategy', 'replication_factor': 3}"
    for text in ServiceTable.statements(creating: AuditService.tables, replication: replication) {
      #expect(bed.error(text) == "")
    }
  }

  private func note(_ target: String, by actor: String = "app", _ operation: String = "cql_truncate") throws {
    try loop.run {
      await audit.note(actor: actor, address: "10.0.0.9", operation: operation, target: target, status: 200)
    }
  }

  private func get(_ query: String) throws -> SiteAnswer {
    try site.ask(.get, "/audit?\(query)", token: site.token(scopes: ["operations"]), json: "")
  }

  private func page(_ query: String) throws -> APIPage<AuditEntry> {
    let answer = try get(query)
    #expect(answer.status == 200)
    return APIPage(response: try #require(answer.json))
  }

  private func subjects(_ query: String) throws -> [String] {
    var pages = [try page(query)]
    while let cursor = pages.last?.nextCursor { pages.append(try page("\(query)&cursor=\(cursor)")) }
    return pages.flatMap(\.items).map(\.about)
  }

  @Test func pagesListEveryEntryOnce() throws {
    let all = (0..<520).map { "t\($0)" }
    for target in all.reversed() { try note(target) }
    #expect(try page("days_back=0").items.count == 500)
    #expect(try subjects("days_back=0") == all && subjects("limit=130") == all)
    #expect(try subjects("subject=t519") == ["t519"])
  }

  @Test func filtersApplyAcrossDays() throws {
    try note("account 1", by: "staff:sam", "setPlan")
    loop.pass(.seconds(40 * 86_400))
    let later = loop.clock.wallMilliseconds
    try note("k.t")
    #expect(try subjects("from_ms=0") == ["k.t", "account 1"])
    #expect(try subjects("from_ms=\(later)") == ["k.t"] && subjects("until_ms=\(later)") == ["account 1"])
    for filter in ["who=sam", "who=staff:sam", "operation=setPlan", "subject=1"] {
      #expect(try subjects("from_ms=0&\(filter)") == ["account 1"])
    }
    #expect(try subjects("until_ms=1").isEmpty && subjects("from_ms=\(2 * later)").isEmpty)
    #expect(try page("who=app").items.first?.what == #"{"address":"10.0.0.9"}"#)
  }

  @Test func aCursorOutlastsMidnightButNotAnotherFilter() throws {
    for target in ["a", "b"] { try note(target) }
    let cursor = try #require(try page("limit=1").nextCursor)
    loop.pass(.seconds(86_400))
    #expect(try page("cursor=\(cursor)").items.map(\.about) == ["a"])
    for query in ["who=app&cursor=\(cursor)", "cursor=x", "limit=0", "days_back=1&from_ms=1", "from_ms=2&until_ms=1"] {
      #expect(try get(query).status == 400)
    }
  }
}
