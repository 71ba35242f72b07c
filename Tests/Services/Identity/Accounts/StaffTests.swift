import Base
import Crypto
import HTTP
import TestStore
import TestWeb
import Testing
import Web

@testable import Accounts

@Suite struct StaffTests {
  private let bed: AccountBed
  private let site: Site

  init() throws {
    bed = try AccountBed()
    var options = DispatcherOptions()
    options.audit = AuditService(session: bed.available, world: bed.site.loop.world)
    let directory = StaffDirectory(session: bed.strong, clock: bed.site.loop.clock)
    // The public listener has a browser's routes under the same paths.
    let staff = StaffService(
      directory: directory, strong: bed.strong, passwords: bed.passwords,
      bearerTokens: BearerTokens(secret: Site.secret), world: bed.site.loop.world, logger: .silent
    ).routes
      .filter { !$0.operation.contains("Editor") }
    let routes = bed.service.routes + staff
    site = Site(
      RouteTable(routes), loop: bed.site.loop, options: options,
      isCurrentStaff: { try await directory.isCurrent($0, version: $1, isChange: $2) })
  }

  private var root: String { site.token(subject: "root", scopes: ["operations"]) }

  private func add(_ name: String, _ role: String, by token: String) throws -> Int {
    try site.ask(.put, "/staff/\(name)", token: token, json: #"{"password":"open sesame","roles":["\#(role)"]}"#).status
  }

  private func signIn(_ name: String, _ password: String = "open sesame") throws -> SiteAnswer {
    try site.ask(.post, "/api/v1/staff/sessions", token: "", json: #"{"name":"\#(name)","password":"\#(password)"}"#)
  }

  private func hire(_ name: String, _ role: String) throws -> String {
    #expect(try add(name, role, by: root) == 204)
    return try #require(try signIn(name).json?["access_token"]?.string)
  }

  @Test(arguments: StaffRole.allCases) func aRoleOpensItsRoutesAndNoOthers(role: StaffRole) throws {
    // Named like a customer, to no avail.
    let token = try hire(Site.userID, role.rawValue)
    for route in site.dispatcher.table.routes where route.access != .open {
      let path = route.pattern.split(separator: "/").map { $0.hasPrefix("{") ? "/a@example.org" : "/\($0)" }.joined()
      let status = try site.ask(route.method, path, token: token, json: "{}").status
      #expect(
        (status != 403) == role.scopes.map(RouteAccess.scope).contains(route.access), "\(route.operation): \(status)")
    }
    bed.pass(.seconds(20 * 60))
    #expect(try site.ask(.get, "/staff", token: token, json: "").status == 401)
  }

  @Test func theAuditLogNamesSearchedAccountsAndEnrolments() throws {
    let token = try hire("sam", "support")
    let userID = try #require(try bed.signUp().json?["user_id"]?.string)
    for search in ["ada@example.org", "ada"] {
      _ = try site.ask(.get, "/customers?search=\(search)", token: token, json: "")
    }
    for password in ["open sesame", "a wrong one"] {
      _ = try site.ask(
        .post, "/api/v1/staff/totp", token: "", json: #"{"name":"sam","password":"\#(password)","code":"1"}"#)
    }
    let entries = bed.bed.rows("SELECT who, about, what FROM marquee.audit")
    #expect(entries.count { $0.contains("account \(userID)") } == 2)
    #expect(entries.filter { $0.contains("totp") } == [#"\#(Bearer.staffPrefix)sam|/api/v1/staff/totp|{"name":"sam"}"#])
  }

  @Test func strangersLearnNothing() throws {
    _ = try hire("sam", "support")
    _ = try bed.signUp()
    let wrong = try signIn("sam", "open barley")
    #expect(wrong.status == 403)
    #expect(try signIn("ada@example.org", "analytical engine").text == wrong.text)
    #expect(try [add("Sam", "support", by: root), add("sam", "king", by: root)] == [400, 400])
  }

  @Test func aRemovedOperatorCannotComeBack() throws {
    let token = try hire("olga", "operator")
    #expect(try add("sam", "support", by: token) == 204)
    #expect(try add("olga", "content", by: root) == 204)
    #expect(try add("olga", "operator", by: token) == 403)
    #expect(try site.ask(.delete, "/staff/olga", token: root, json: "").status == 204)
    #expect(try [add("olga", "operator", by: token), signIn("olga").status] == [403, 403])
  }

  @Test func aRemovedMemberChangesNothingAndSoonReadsNothing() throws {
    let token = try hire("sam", "support")
    _ = try bed.signUp()
    func status(_ method: HTTPMethod) throws -> Int {
      try site.ask(method, "/accounts/ada@example.org", token: token, json: "").status
    }
    #expect(try status(.get) == 200)
    #expect(try site.ask(.delete, "/staff/sam", token: root, json: "").status == 204)
    #expect(try [status(.delete), status(.get)] == [401, 401])
  }

  @Test func aBodyThatIsHeldBackUntilAfterTheRemovalIsRefused() throws {
    let fields = "Host: node\r\nAuthorization: Bearer \(try hire("olga", "operator"))\r\nContent-Length: 1"
    let directory = StaffDirectory(session: bed.strong, clock: site.loop.clock)
    var pieces = [Array(#"{"password":"open sesame","roles":["operator"]}"#.utf8)]
    let body = RequestBody { completion in
      site.loop.world.spawner.spawn {
        try? await directory.remove("olga")
        completion(.success(pieces.popLast()))
      }
    }
    #expect(
      try [site.ask("PUT /staff/olga HTTP/1.1\r\n\(fields)", body: body).status, signIn("olga").status] == [403, 403])
  }

  private func browse(
    _ method: String, _ path: String = "", cookie: String = "", json: String = "{}", from origin: String = "same-origin"
  ) throws -> SiteAnswer {
    let fields = "Host: node\r\nSec-Fetch-Site: \(origin)\r\nCookie: \(cookie)\r\nContent-Length: 1"
    return try site.ask("\(method) /staff-session\(path) HTTP/1.1\r\n\(fields)", body: RequestBody(Array(json.utf8)))
  }

  private func browserCookie() throws -> String {
    let answer = try browse("POST", json: #"{"name":"olga","password":"open sesame"}"#)
    let header = try #require(answer.header("Set-Cookie"))
    #expect(header.contains("HttpOnly; SameSite=Strict") && answer.json?["scopes"]?.text == #"["operations"]"#)
    return String(header.prefix { $0 != ";" })
  }

  @Test func aBrowserSessionEndsBySigningOutByAChangeAndByAge() throws {
    _ = try hire("olga", "operator")
    func renews(_ cookie: String) throws -> Bool { try browse("POST", "/tokens", cookie: cookie).status == 200 }
    let cookies = try [browserCookie(), browserCookie()]
    #expect(try cookies.map(renews) == [true, true] && !renews("") && !renews("marquee_staff=\(root)"))
    #expect(try browse("DELETE", cookie: cookies[0]).status == 204)
    #expect(try cookies.map(renews) == [false, true])
    #expect(try add("olga", "operator", by: root) == 204 && !renews(cookies[1]))
    let last = try browserCookie()
    bed.pass(.seconds(12 * 3600))
    #expect(try !renews(last))
  }

  @Test func theCookieOnlyGetsTokensForItsOwnPages() throws {
    _ = try hire("olga", "operator")
    let cookie = try browserCookie()
    for origin in ["same-site", "cross-site"] {
      #expect(try browse("POST", "/tokens", cookie: cookie, from: origin).problem == "origin")
      #expect(try browse("DELETE", cookie: cookie, from: origin).problem == "origin")
      #expect(try browse("POST", json: #"{"name":"olga","password":"open sesame"}"#, from: origin).problem == "origin")
    }
    #expect(try site.get("/staff", "Cookie: \(cookie)").status == 401)
    #expect(try site.ask(.get, "/staff", token: String(cookie.split(separator: "=")[1]), json: "").status == 401)
    let token = try #require(try browse("POST", "/tokens", cookie: cookie).json?["access_token"]?.string)
    #expect(try site.ask(.get, "/staff", token: token, json: "").status == 200)
  }

  @Test func theTrailHasNamesAndNoPasswords() throws {
    let token = try hire("sam", "support")
    _ = try site.ask(.get, "/accounts/ada@example.org", token: token, json: "")
    #expect(bed.bed.rows("SELECT who, operation FROM marquee.audit") == ["staff:sam|account", "root|putStaff"])
    #expect(bed.bed.rows("SELECT what FROM marquee.audit").last == #"{"roles":["support"]}"#)
    #expect(try site.ask(.put, "/accounts/ada@example.org/plan", token: token, json: #"{"plna":1}"#).status == 400)
    #expect(bed.bed.rows("SELECT who, operation FROM marquee.audit").first == "staff:sam|setPlan")
  }
}
