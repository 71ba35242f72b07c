import Base
import Crypto
import HTTP
import Sessions
import TestWeb
import TestWorld
import Testing
import Viewers
import World

@testable import Web

/// Routes of each kind of access.
private var table: RouteTable {
  func route(
    _ method: HTTPMethod, _ pattern: String, _ access: RouteAccess, _ operation: String, body: RouteBody = .none
  ) -> Route {
    Route(method, pattern, access: access, operation: operation, summary: "", body: body, answers: []) { request in
      if access == .profile { _ = try request.profile }
      return WebResponse(200)
    }
  }
  var table = RouteTable([
    route(.get, "/health", .open, "health"), route(.get, "/files/{path...}", .open, "file"),
    route(.put, "/clips/{clip_id}", .content, "clip"), route(.delete, "/clips/{clip_id}", .node, "removeClip"),
    route(.post, "/play", .profile, "play", body: .json(.init(fields: [RouteField("profile_id", .string)]))),
  ])
  table.addDocument(version: "1")
  return table
}

@Suite struct RoutingTests {
  @Test(arguments: [
    ("/", 404), ("/api", 404), ("/api/v1/nothing", 404), ("/files/", 404), ("/files", 404), ("/health", 200),
    ("/api/v1/openapi.json", 200), ("/Health", 404), ("/health/", 404), ("//health", 404), ("/files/a/b", 200),
  ])
  func paths(path: String, status: Int) throws { #expect(try Site(table).get(path).status == status) }

  @Test(arguments: ["DELETE", "PATCH", "POST", "PUT", "TRACE", "QUERY"])
  func anotherMethod(method: String) throws {
    let answer = try Site(table).ask("\(method) /health HTTP/1.1\r\nHost: a")
    #expect(answer.status == 405)
    #expect(answer.header("Allow") == "GET, HEAD, OPTIONS")
    #expect(answer.problem == "method")
  }

  @Test func patterns() throws {
    func route(_ pattern: String) -> Route {
      Route(.get, pattern, access: .open, operation: pattern, summary: "", answers: []) { _ in WebResponse(200) }
    }
    #expect(route("/a/{b}/c").match(["a", "x", "c"]) == ["b": "x"])
    #expect(route("/a/{b}/c").match(["a", "", "c"]) == nil)
    #expect(route("/a/{b}/c").match(["a", "x"]) == nil)
    #expect(route("/a/{b}").match(["a", "x", "c"]) == nil)
    #expect(route("/a/{b...}").match(["a", "x", "c"]) == ["b": "x/c"])
    #expect(route("/a/{b...}").match(["a"]) == nil)
    #expect(route("/").match([""]) == [:])
  }

  /// A path that is named whole is not one with an open part.
  @Test func theNarrowestPathIsMeant() throws {
    func route(_ method: HTTPMethod, _ pattern: String, _ operation: String) -> Route {
      Route(method, pattern, access: .open, operation: operation, summary: "", answers: []) { _ in
        WebResponse(200, contentType: "text/plain", bytes: Array(operation.utf8))
      }
    }
    let site = Site(
      RouteTable([
        route(.get, "/a/{b:uuid}", "one"), route(.delete, "/a/{b:uuid}", "remove"), route(.get, "/a/next", "next"),
      ]))
    #expect(try site.get("/a/next").text == "next")
    #expect(try site.get("/a/other").text == "one")
    let answer = try site.ask("DELETE /a/next HTTP/1.1\r\nHost: a")
    #expect(answer.status == 405 && answer.header("Allow") == "GET, HEAD, OPTIONS")
  }

  @Test func whoAsksTooOftenWaits() throws {
    let site = Site(table, options: .init(maxRequestsPerSecond: 2))
    let tokens = [Site.userID, "\(UUID(high: 1, low: 1))"].map { site.token(subject: $0, scopes: ["content"]) }
    func put(_ token: String) throws -> SiteAnswer {
      try site.ask("PUT /clips/x HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(token)")
    }
    for _ in 0..<10 { #expect(try put(tokens[0]).status == 200) }
    let refused = try put(tokens[0])
    #expect(refused.problem == "rate" && refused.header("Retry-After") == "1")
    #expect(try put(tokens[1]).status == 200, "another client's")
    site.loop.clock.advance(.seconds(1))
    #expect(try [put(tokens[0]), put(tokens[0]), put(tokens[0])].map(\.status) == [200, 200, 429])
  }

  /// Else one of them could keep all others out.
  @Test func aProxySaysWhoseRequestItIs() throws {
    for (proxies, list, host) in [
      (["10.0.0.9"], "10.1.1.1, 10.1.1.2", "10.1.1.2"), (["10.0.0.9"], "nobody", "unknown"),
      (["10.0.0.9"], "10.1.1.1\r\nX-Forwarded-For: 10.1.1.2", "10.1.1.2"),
      ([], "10.1.1.1", "10.0.0.9"),
    ] {
      let route = Route(.get, "/", access: .open, operation: "who", summary: "", answers: []) { request in
        WebResponse(200, contentType: "text/plain", bytes: Array(request.place.utf8))
      }
      let site = Site(RouteTable([route]), options: .init(proxies: proxies))
      #expect(try site.get("/", "X-Forwarded-For: \(list)").text == host)
    }
  }

  /// A client that traces knows its own request in the log.
  @Test func requestsHaveNames() throws {
    let site = Site(table)
    let trace = "4bf92f3577b34da6a3ce929d0e0e4736"
    #expect(try site.get("/health", "traceparent: 00-\(trace)-00f067aa0ba902b7-01").header("X-Request-Id") == trace)
    for parent in ["", "00-xyz-1-1", "00-4bf92f-00f067aa0ba902b7-01"] {
      let name = try #require(try site.get("/health", "traceparent: \(parent)").header("X-Request-Id"))
      #expect(name.count == 32 && name != trace)
    }
    #expect(try site.get("/nothing").header("X-Request-Id") != site.get("/nothing").header("X-Request-Id"))
  }

  @Test func problemsAreDocuments() throws {
    let answer = try Site(table).get("/nothing")
    #expect(answer.header("Content-Type") == "application/problem+json")
    #expect(answer.json?["status"]?.integer == 404)
    #expect(answer.problem == "not-found")
    #expect(answer.json?["title"]?.string?.isEmpty == false)
  }

  @Test func corsIsEverywhere() throws {
    let site = Site(table)
    for path in ["/health", "/nothing", "/files/x", "/api/v1/openapi.json"] {
      #expect(try site.get(path).header("Access-Control-Allow-Origin") == "*", "\(path)")
    }
    let preflight = try site.ask(
      "OPTIONS /files/a/b HTTP/1.1\r\nHost: a\r\nOrigin: http://p\r\nAccess-Control-Request-Method: GET")
    #expect(preflight.status == 204)
    #expect(preflight.header("Access-Control-Allow-Methods") == "GET, HEAD, OPTIONS")
    #expect(preflight.header("Access-Control-Allow-Headers")?.contains("Range") == true)
    #expect(try site.ask("OPTIONS /nothing HTTP/1.1\r\nHost: a").status == 404)
    #expect(try site.ask("OPTIONS * HTTP/1.1\r\nHost: a").status == 204)
    // A page is told why its request was refused before it had a route, too.
    #expect(site.dispatcher.answer(to: HTTPRefusal(413, "x")).head.value(of: "Access-Control-Allow-Origin") == "*")
  }

  /// No script of a web page reads what operators are told, nor may it ask whether it might.
  @Test func operatorsAnswersAreNotForPages() throws {
    let site = Site(table, options: .init(audience: .operators(names: [])))
    let heads = [
      "GET /health", "GET /nothing", "OPTIONS /health", "OPTIONS /nothing", "DELETE /clips/1", "TRACE /health",
    ]
    for head in heads {
      let answer = try site.ask("\(head) HTTP/1.1\r\nHost: 127.0.0.1\r\nOrigin: http://p")
      #expect(!answer.head.fields.contains { $0.name.hasPrefix("Access-Control") }, "\(head)")
      #expect(answer.header("X-Content-Type-Options") == "nosniff", "\(head)")
    }
    #expect(site.dispatcher.answer(to: HTTPRefusal(413, "x")).head.value(of: "Access-Control-Allow-Origin") == nil)
  }

  /// A page whose own name leads here is not taken for an operator.
  @Test(arguments: [
    ("127.0.0.1:10000", 200), ("10.1.2.3", 200), ("[::1]:10000", 200), ("[::1]", 200), ("localhost", 200),
    ("LocalHost:10000", 200), ("node1.example:10000", 200), ("NODE1.example", 200), ("evil.example:10000", 421),
    ("127.0.0.1.evil.example", 421), ("localhost.evil.example", 421), ("node1", 421), ("1.2.3", 421),
  ])
  func operatorsCallTheNodeByItsName(host: String, status: Int) throws {
    let site = Site(table, options: .init(audience: .operators(names: ["node1.example"])))
    for method in ["GET", "OPTIONS"] {
      let answer = try site.ask("\(method) /health HTTP/1.1\r\nHost: \(host)")
      #expect(answer.status == (status == 200 && method == "OPTIONS" ? 204 : status))
      #expect(status == 200 || answer.text.contains("listen.admin_names"))
    }
    #expect(try Site(table).ask("GET /health HTTP/1.1\r\nHost: \(host)").status == 200)
    #expect(try site.ask("GET /health HTTP/1.0").status == 200)
  }

  @Test(arguments: [
    ("", "CMCD-Request"), ("", "CMCD-Object"), ("", "CMCD-Status"), ("", "CMCD-Session"), ("", "If-Match"),
    ("cmcd-request,x-player-version", "x-player-version"),
  ])
  func aPlayersHeadersPassThePreflight(asked: String, name: String) throws {
    let field = asked.isEmpty ? "" : "\r\nAccess-Control-Request-Headers: \(asked)"
    let answer = try Site(table).ask("OPTIONS /files/a HTTP/1.1\r\nHost: a\(field)")
    let allowed = try #require(answer.header("Access-Control-Allow-Headers")).split(separator: ", ").map(String.init)
    #expect(allowed.contains(name))
    #expect(Set(allowed.map { $0.lowercased() }).count == allowed.count)
  }

  @Test func whatHandlersThrow() throws {
    struct Odd: Error {}
    struct Known: ProblemConvertible { var problem: Problem { Problem(409, "x", "y") } }
    #expect("\(Known())" == "y" && "\(Problem.busy("Wait."))" == "The node is busy: Wait.")
    let errors: [(any Error, Int)] = [
      (Problem(418, "x", "y"), 418), (HTTPRefusal(413, "big"), 413), (Odd(), 500), (Known(), 409),
      (QueryFailure.invalid("secret"), 500),
      (QueryFailure.invalid("Keyspace marquee does not exist"), 503), (QueryFailure.request(.overloaded("x")), 503),
      (QueryFailure.request(.unavailable(.quorum, required: 2, alive: 1)), 503),
      (DiskFailure.notFound("/secret"), 404),
      (DiskFailure.full("x"), 507), (DiskFailure.system(path: "/secret", call: "open", errno: 5), 500),
    ]
    for (error, status) in errors {
      let site = Site(
        RouteTable([
          Route(.get, "/fail", access: .open, operation: "fail", summary: "", answers: []) { _ in throw error }
        ]))
      let answer = try site.get("/fail")
      #expect(answer.status == status, "\(error)")
      #expect(!answer.text.contains("secret"), "\(error)")
    }
  }

  @Test func answersAreCountedByRoute() throws {
    let site = Site(table)
    _ = try site.get("/health")
    _ = try site.get("/files/none")
    _ = try site.get("/x")
    #expect(
      site.dispatcher.counters.byRoute == [
        .init(operation: "health", status: 200): 1, .init(operation: "file", status: 200): 1,
        .init(operation: "none", status: 404): 1,
      ])
    #expect(site.dispatcher.counters.requestsInFlight == 0)
  }

  @Test func theDateMovesWithTheClock() {
    let site = Site(table)
    let first = site.dispatcher.date
    #expect(first == HTTPDate.format(1_800_000_000))
    site.loop.pass(.seconds(1))
    #expect(site.dispatcher.date != first)
  }
}

@Suite struct AuthorizationTests {
  /// Every route with every kind of token: who may is what its rule says, and nothing else.
  @Test func everyRouteWithEveryToken() throws {
    let site = Site(table)
    var tokens: [String: String?] = [
      "none": nil, "user": site.token(), "content": site.token(subject: "studio", scopes: ["content"]),
      "of before": site.token(subject: "node", scopes: ["node"]), "expired": site.token(lastsSeconds: 0),
      "forged": site.token(secret: [UInt8](repeating: 1, count: 32)), "elsewhere": site.token(audience: "other"),
    ]
    for route in table.routes {
      let path = route.pattern.replacing("{path...}", with: "a/b").replacing("{clip_id}", with: "c")
      let request = BearerTokens.audience(of: route.method.rawValue, path)
      tokens["node"] = site.token(subject: "node", audience: request)
      tokens["another node's"] = site.token(subject: "node", audience: request + "x")
      for (kind, token) in tokens {
        let field = token.map { "Authorization: Bearer \($0)\r\n" } ?? ""
        let head = try Site.head("\(route.method.rawValue) \(path) HTTP/1.1\r\nHost: a\r\n\(field)\r\n")
        var status = 0
        if case .answer(let answer) = site.dispatcher.decide(head) { status = answer.head.status }
        let expected =
          switch (route.access, kind) {
          case (.open, _), (.profile, "user"), (.scope("content"), "content"), (.node, "node"), (.scope, "node"): 0
          case (_, "none"), (_, "expired"), (_, "forged"), (_, "elsewhere"), (_, "another node's"), (.profile, "node"):
            401
          default: 403
          }
        #expect(status == expected, "\(route.operation) with the token \(kind)")
      }
    }
  }

  @Test func aProfileIsLookedForInTheBearersAccount() throws {
    let store = TableStore()
    let site = Site(table, store: store)
    let json = #"{"profile_id":"\#(Site.userID)"}"#
    #expect(try site.ask(.post, "/play", token: site.token(), json: json).problem == "no-profile")
    try store.set("profiles", [("maturity_level", .text, .null)])
    #expect(try site.ask(.post, "/play", token: site.token(), json: json).status == 200)
    let id = try #require(UUID(Site.userID))
    #expect(store.runs.allSatisfy { $0.values == [.uuid(id), .uuid(id)] })
    #expect(try site.ask(.post, "/play", token: site.token(), json: "{}").json?["pointer"]?.string == "/profile_id")
    for message in ["Keyspace marquee does not exist", "Undefined column name a in table marquee.profiles"] {
      store.failures["*"] = [.localQuorum: .invalid(message)]
      let answer = try site.ask(.post, "/play", token: site.token(), json: json)
      #expect(answer.problem == "no-keyspace")
      #expect(answer.json?["detail"]?.string?.hasPrefix(message) == true)
    }
  }

  @Test func aRouteThatNamesNoProfileHasNone() throws {
    let site = Site(
      RouteTable([
        Route(.get, "/a", access: .open, operation: "a", summary: "", answers: []) { request in
          _ = try request.profile
          return WebResponse(200)
        }
      ]))
    #expect(try site.get("/a").status == 500)
  }

  @Test(arguments: ["", "Bearer", "Bearer ", "Basic dXNlcjpwYXNz", "Bearer a.b.c", "bearer", "Bearer  x"])
  func malformed(field: String) throws {
    let site = Site(table)
    let answer = try site.ask(
      "PUT /clips/c HTTP/1.1\r\nHost: a\r\nAuthorization: \(field)\r\nContent-Length: 0")
    #expect(answer.status == 401)
    #expect(answer.header("WWW-Authenticate")?.hasPrefix("Bearer realm=\"marquee\"") == true)
  }

  @Test func theSchemesNameHasNoCase() throws {
    let site = Site(table)
    let good = site.token(scopes: ["content"])
    let answer = try site.ask(
      "PUT /clips/c HTTP/1.1\r\nHost: a\r\nAuthorization: bEaReR \(good)\r\nContent-Length: 1",
      body: RequestBody([1]))
    #expect(answer.status == 200)
  }

  @Test func withoutASecretNobodyMay() throws {
    let site = Site(table, isSecretSet: false)
    let good = site.token(scopes: ["content"])
    let answer = try site.ask(
      "PUT /clips/c HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer \(good)\r\nContent-Length: 1")
    #expect(answer.status == 401)
    #expect(try site.get("/health").status == 200)
  }
}

@Suite struct OpenAPITests {
  @Test func itIsTrue() throws {
    let site = Site(table)
    let document = try #require(try site.get("/api/v1/openapi.json").json)
    #expect(document["openapi"]?.string == "3.1.0")
    let shown = (document["paths"]?.members ?? []).flatMap { path in
      (path.value.members ?? []).map { "\($0.key.uppercased()) \(path.key)" }
    }
    let served = site.dispatcher.table.routes.map {
      "\($0.method.rawValue) \($0.pattern.replacing("...", with: ""))"
    }
    #expect(Set(shown) == Set(served))
    #expect(shown.count == served.count)
    let clip = document["paths"]?["/clips/{clip_id}"]?["put"]
    #expect(clip?["security"]?[0]?["bearer"]?[0]?.string == "content")
    #expect(clip?["parameters"]?[0]?["name"]?.string == "clip_id")
    #expect(document["paths"]?["/health"]?["get"]?["security"] == .array([]))
  }

  @Test(arguments: [
    (#"{"a":"x"}"#, 200, true), (#"{"a":"x","b":[{"c":1}]}"#, 200, true), (#"{"a":1}"#, 200, false),
    (#"{"b":[]}"#, 200, false), (#"{"a":"x","b":[{"c":"x"}]}"#, 200, false), (#"{"a":"x","d":1}"#, 200, false),
    (#"{"a":"x"}"#, 201, false), (#"{"a":"x"}"#, 404, false),
  ])
  func answersAreHeldAgainstIt(text: String, status: Int, isTrue: Bool) throws {
    let json = try JSON(parsing: text)
    let fields = [
      RouteField("a", .string),
      RouteField("b", .array(of: .object([RouteField("c", .integer)])), isRequired: false),
    ]
    let site = Site(
      RouteTable([
        Route(
          .get, "/a", access: .open, operation: "a", summary: "", answers: [(200, "")],
          result: .json(.init(fields: fields))
        ) { _ in WebResponse(status, json: json) }
      ]))
    #expect(((try? site.get("/a")) != nil) == isTrue)
  }

  @Test func operatorsRoutesAreNotShown() {
    let table = RouteTable([
      Route(.get, "/metrics", access: .open, listener: .admin, operation: "metrics", summary: "", answers: []) { _ in
        WebResponse(200)
      }
    ])
    #expect(table.openAPI(version: "1")["paths"] == .object([]))
  }
}
