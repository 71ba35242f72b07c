// What a node serves by HTTP, all services together.

import Access
import Base
import Catalog
import Data
import HTTP
import Media
import Platform
import Sessions
import TestCompany
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Node

/// A store with one profile, `Site.userID`'s.
private final class OneProfile: StatementRunner {
  func run(
    _ cql: String, _ values: [CQLValue], _ options: SessionOptions, for principal: Principal,
    completion: @escaping (Result<Rows, QueryFailure>) -> Void
  ) {
    let store = TableStore()
    if values.first == UUID(Site.userID).map({ CQLValue.uuid($0 as UUID) }) {
      try? store.set("profiles", [("maturity_level", .text, "adult"), ("language", .text, .null)])
    }
    store.run(cql, values, options, for: principal, completion: completion)
  }
}

@Suite struct NodeServicesTests {
  private let site: Site

  private let host: TestHost

  init() throws {
    let loop = TestLoop()
    let store = OneProfile()
    host = TestHost(loop, store: store)
    let tools = MediaTools(ffmpegPath: "/t/ffmpeg", ffprobePath: "/t/ffprobe")
    try host.load(Platform.modules(Platform.Outside(simulated: loop.world, tools: tools)))
    site = Site(NodeRoutes.api(host.services, version: "1", trouble: { nil }), loop: loop, store: store)
    // Home waits for the catalogue to be read.
    host.jobRunner.start(host.services.filter { $0 is CatalogService }.flatMap(\.jobs))
    loop.pass(.seconds(1))
  }

  private func ask(_ route: Route, token: String) throws -> SiteAnswer {
    let path = route.pattern.split(separator: "/").map { $0.hasPrefix("{") ? Site.userID : String($0) }
    let query = route.query.contains { $0.name == "profile_id" } ? "?profile_id=\(Site.userID)" : ""
    return try site.ask(
      route.method, "/" + path.joined(separator: "/") + query, token: token,
      json: #"{"profile_id":"\#(Site.userID)"}"#)
  }

  @Test func allButOpenRoutesNeedAToken() throws {
    for route in site.dispatcher.table.routes where route.access != .open {
      #expect(try ask(route, token: "").status == 401, "\(route.operation)")
      #expect(try ask(route, token: site.token(subject: "nobody")).status == 403, "\(route.operation)")
    }
  }

  @Test func nobodyActsForAnotherAccountsProfile() throws {
    let routes = site.dispatcher.table.routes.filter { $0.access == .profile }
    #expect(!routes.isEmpty)
    for route in routes {
      let other = site.token(subject: "00000000-0000-4000-8000-000000000002")
      #expect(try ask(route, token: other).problem == "no-profile", "\(route.operation)")
      // Its own account gets as far as what is missing here.
      let problem = try ask(route, token: site.token()).problem
      #expect(
        [nil, "request", "no-download", "no-title", "no-episode", "no-row", "no-trailer", "no-news"].contains(problem),
        "\(route.operation)")
    }
  }

  /// What good answers look like is checked wherever a test asks a `Site`.
  @Test func everyRouteShowsItsAnswers() throws {
    let paths = try #require(try site.get("/api/v1/openapi.json").json?["paths"]?.members)
    for operation in paths.flatMap({ $0.value.members ?? [] }) {
      let answers = (operation.value["responses"]?.members ?? []).filter { $0.key.hasPrefix("2") }
      let name = operation.value["operationId"]?.text ?? ""
      #expect(!answers.isEmpty && answers.allSatisfy { $0.key == "204" || $0.value["content"] != nil }, "\(name)")
    }
  }

  /// Who may not leave is told so in the same words whether it was meant or only tried.
  @Test func leavingCanBeTried() throws {
    var removed: [[UUID]] = []
    let id = try #require(UUID(Site.userID) as UUID?)
    let refusal = { (hosts: [UUID]) -> String? in hosts.isEmpty ? nil : "too few" }
    let operators = Site(
      RouteTable([
        NodeRoutes.tryRemoval(access: .open, among: { [] }, refusal),
        NodeRoutes.removeMembers(among: { [] }) {
          removed.append($0)
          $1(refusal($0))
        },
      ]))
    let token = operators.token(scopes: ["operations"])
    func ask(_ method: HTTPMethod, _ hosts: String) throws -> SiteAnswer {
      try operators.ask(method, "/members/\(hosts)", token: token, json: "")
    }
    #expect(try ask(.get, "local").status == 204)
    let tried = try ask(.get, Site.userID)
    #expect(try ask(.get, "a").status == 400)
    #expect(removed.isEmpty)
    let refused = try ask(.delete, Site.userID)
    #expect(tried.status == 409 && tried.text == refused.text)
    #expect(try ask(.delete, "local").status == 202)
    #expect(removed == [[id], []])
  }

  @Test func aNodesOwnRoutes() throws {
    #expect(try site.get("/health").status == 200)
    #expect(try site.get("/metrics").status == 404)
    var trouble: NodeRoutes.Trouble? = .notReady
    let operators = Site(
      NodeRoutes.admin(
        reading: NodeRoutes.reading(at: Endpoint("127.0.0.3", 10_000)), metrics: { "up 1\n" }, trouble: { trouble }))
    let metrics = try operators.get("/metrics")
    #expect(metrics.header("Content-Type") == "text/plain; version=0.0.4; charset=utf-8")
    #expect(metrics.text == "up 1\n")
    #expect(try operators.get("/health").status == 503)
    trouble = .takesNoWrites(why: "the disk is full")
    let health = try operators.get("/health")
    #expect(health.status == 503)
    #expect(health.text == #"{"status":"takes no writes","why":"the disk is full"}"#)
  }

  /// Where others than this machine reach the listener, its answers are told to operators alone.
  @Test(arguments: ["10.0.0.1", "0.0.0.0", "::", "2001:db8::1"])
  func readingFromElsewhereAsksForAToken(address: String) throws {
    let reading = NodeRoutes.reading(at: Endpoint(address, 10_000))
    var table = NodeRoutes.admin(reading: reading, metrics: { "up 1\n" }, trouble: { nil })
    table.add(AdminRoutes.ring.route(access: reading) { _, _ in .blank })
    let operators = Site(table)
    #expect(try operators.get("/health").status == 200)
    for path in ["/metrics", "/ring"] {
      #expect(try operators.get(path).status == 401)
      #expect(try operators.get(path, "Authorization: Bearer \(operators.token())").status == 403)
      let token = operators.token(subject: "prometheus", scopes: ["operations"])
      #expect(try operators.get(path, "Authorization: Bearer \(token)").status == 200)
      let scraper = operators.token(subject: "prometheus", scopes: ["metrics"])
      #expect(try operators.get(path, "Authorization: Bearer \(scraper)").status == (path == "/metrics" ? 200 : 403))
    }
  }
}
