// Signing in by code (RFC 8628).

import Base
import TestStore
import TestWeb
import TestWorld
import Testing
import Web

@testable import Accounts

extension SiteAnswer {
  fileprivate subscript(name: String) -> String { json?[name]?.string ?? "" }
}

@Suite struct DeviceSignInTests {
  private static let grant = "grant_type=urn%3Aietf%3Aparams%3Aoauth%3Agrant-type%3Adevice_code"
  private let bed: AccountBed
  private let phone: SiteAnswer

  init() throws {
    bed = try AccountBed()
    phone = try bed.signUp()
  }

  private func post(_ path: String, _ body: String, header: String, host: String = "tv.example") throws -> SiteAnswer {
    bed.pass(.milliseconds(1))
    return try bed.site.ask(
      "POST /api/v1/\(path) HTTP/1.1\r\nHost: \(host)\r\nContent-Length: 1\r\n\(header)",
      body: RequestBody(Array(body.utf8)))
  }

  private func oauth(_ path: String, _ form: String) throws -> SiteAnswer {
    try post("oauth/\(path)", form, header: "Content-Type: application/x-www-form-urlencoded;charset=UTF-8")
  }

  private func begin() throws -> SiteAnswer {
    try oauth("device_authorization", "client_id=K%C3%BCche+TV&scope=x&esn=")
  }
  private func poll(_ codes: SiteAnswer) throws -> SiteAnswer { try poll(codes["device_code"]) }
  private func poll(_ code: String) throws -> SiteAnswer { try oauth("token", "\(Self.grant)&device_code=\(code)") }

  private func look(_ code: String, as viewer: SiteAnswer? = nil) throws -> SiteAnswer {
    try bed.ask(.get, "/api/v1/device-codes/\(code)", as: viewer ?? phone)
  }

  private func answer(_ codes: SiteAnswer, _ isApproved: Bool = true, as viewer: SiteAnswer? = nil) throws -> Int {
    let path = "/api/v1/device-codes/\(codes["user_code"])"
    return try bed.ask(.put, path, as: viewer ?? phone, json: #"{"is_approved":\#(isApproved)}"#).status
  }

  private func approved() throws -> SiteAnswer {
    let codes = try begin()
    #expect(try answer(codes) == 204)
    return codes
  }

  @Test func anApprovedCodeSignsInOnce() throws {
    let codes = try begin()
    #expect(codes["verification_uri_complete"] == "http://tv.example/activate?code=\(codes["user_code"])")
    let seen = try look(codes["user_code"].lowercased().replacing("-", with: "%20"))
    #expect(seen["device"] == "Küche TV" && seen.json?["is_same_network"]?.bool == true)
    #expect(try poll(codes)["error"] == "authorization_pending")
    #expect(try [answer(codes), answer(codes), answer(codes, false)] == [204, 204, 404])
    #expect(try answer(codes, as: bed.signUp("bob@example.org")) == 404)
    let television = try poll(codes)
    #expect(television["user_id"] == phone["user_id"] && television["session_id"] != phone["session_id"])
    #expect(try bed.ask(.get, "/api/v1/sessions", as: television).text.contains("Küche TV"))
    #expect(try poll(codes)["error"] == "invalid_grant")
    #expect(try [look(codes["user_code"]).status, answer(codes)] == [404, 404])
    let stored = bed.bed.rows("SELECT * FROM marquee_strong.device_codes").joined()
    #expect(stored.contains("used") && !stored.contains(phone["user_id"]) && !stored.contains("Küche"))
  }

  @Test func aReusedRefreshTokenEndsTheSession() throws {
    func refresh(_ tokens: SiteAnswer) throws -> SiteAnswer {
      try oauth("token", "grant_type=refresh_token&refresh_token=\(tokens["refresh_token"])")
    }
    let first = try poll(approved())
    let second = try refresh(first)
    let third = try refresh(second)
    #expect(third.status == 200)
    #expect(try [refresh(first)["error"], refresh(third)["error"]] == ["invalid_grant", "invalid_grant"])
  }

  @Test func aDenialIsFinal() throws {
    let codes = try begin()
    #expect(try [answer(codes, false), answer(codes)] == [204, 404])
    #expect(try poll(codes)["error"] == "access_denied")
  }

  @Test func codesExpire() throws {
    let waiting = try begin()
    let codes = try approved()
    bed.pass(.seconds(600))
    #expect(try answer(waiting, as: bed.refresh(phone)) == 404)
    #expect(try poll(codes)["error"] == "expired_token")
    #expect(try poll(codes["device_code"].replacing(".", with: ".9", maxReplacements: 1))["error"] == "invalid_grant")
    bed.pass(.seconds(62))
    #expect(bed.bed.rows("SELECT user_code FROM marquee_strong.device_codes").isEmpty)
    #expect(try poll(codes)["error"] == "expired_token")
  }

  @Test func aPasswordChangeRevokesAnApproval() throws {
    let codes = try approved()
    let change = #"{"password":"analytical engine","new_password":"difference engine"}"#
    #expect(try bed.ask(.put, "/api/v1/password", as: phone, json: change).status == 204)
    #expect(try poll(codes)["error"] == "access_denied")
  }

  @Test func signingOutEverywhereRevokesAnApproval() throws {
    let codes = try approved()
    #expect(try [bed.ask(.delete, "/api/v1/sessions", as: phone).status, bed.signIn().status] == [204, 201])
    #expect(try poll(codes)["error"] == "access_denied")
  }

  @Test func anErasureRevokesAnApproval() throws {
    let codes = try approved()
    let password = #"{"password":"analytical engine"}"#
    #expect(try bed.ask(.post, "/api/v1/account/erasure", as: phone, json: password).status == 204)
    #expect(try poll(codes)["error"] == "access_denied")
  }

  @Test func aTokenWithoutASessionCannotApprove() throws {
    let path = "/api/v1/device-codes/\(try begin()["user_code"])"
    let token = bed.site.token(subject: phone["user_id"])
    #expect(try bed.site.ask(.put, path, token: token, json: #"{"is_approved":true}"#).status == 403)
  }

  @Test func onlyOneOfTwoWritersWins() throws {
    let code = try #require(UserCode(typed: approved()["user_code"]))
    let table = DeviceCodeTable(strong: bed.strong, entropy: bed.site.loop.world.entropy)
    let request = try #require(try bed.site.loop.run { try await table.read(code) })
    bed.pass(.milliseconds(1))
    #expect(try bed.site.loop.run { try await [table.save(request), table.save(request)] } == [true, false])
    #expect(request.network.matches("10.0.0.9") && !request.network.matches("10.0.0.8"))
  }

  @Test func guessesAreLimitedForAnAccountAndForANetwork() throws {
    let code = try begin()["user_code"]
    for _ in 0..<25 { #expect(try look(code).status == 200) }
    for number in 0..<4 {
      let guesser = try bed.signUp("guesser\(number)@example.org")
      for _ in 0..<5 { #expect(try look("BBBB-BBBB", as: guesser).status == 404) }
      #expect(try look(code, as: guesser).header("Retry-After") == "60")
    }
    #expect(try look(code).status == 429)
    bed.pass(.seconds(30))
    #expect(try look(code).status == 200)
  }

  @Test func devicesAreLimited() throws {
    let codes = try begin()
    #expect(try (0..<3).map { _ in try poll(codes)["error"] }.last == "slow_down")
    bed.pass(.seconds(5))
    #expect(try poll(codes)["error"] == "authorization_pending")
    #expect(try answer(codes) == 204)
    for _ in 0..<60 { #expect(try [begin().status, poll(codes["device_code"] + "x").status] == [200, 400]) }
    #expect(try [begin().status, poll("x").status, poll(codes).status] == [429, 429, 200])
  }

  @Test func malformedFormsGetOAuthErrors() throws {
    let long = "grant_type=x&y=" + String(repeating: "y", count: 5000)
    for form in ["", Self.grant, "grant_type=refresh_token", "grant_type=a&grant_type=b", "grant_type=%F", long] {
      #expect(try oauth("token", form)["error"] == "invalid_request", "\(form.prefix(40))")
    }
    #expect(try oauth("token", "grant_type=password")["error"] == "unsupported_grant_type")
    let json = try post("oauth/device_authorization", "{}", header: "Content-Type: application/json")
    #expect(json["error"] == "invalid_request")
  }

  @Test(arguments: ["http", "https"])
  func aBrowserGetsTheSessionCookie(scheme: String) throws {
    let origin = "Origin: \(scheme)://localhost"
    let codes = try post("browser/device-codes", "{}", header: origin, host: "localhost")
    func poll(_ header: String) throws -> SiteAnswer {
      let body = #"{"device_code":"\#(codes["device_code"])"}"#
      return try post("browser/device-sessions", body, header: header, host: "localhost")
    }
    #expect(try poll(origin).problem == "authorization-pending")
    #expect(try answer(codes) == 204)
    #expect(try poll("Origin: https://other.example").problem == "origin")
    let signedIn = try poll(origin)
    let cookie = try #require(signedIn.header("Set-Cookie"))
    #expect(signedIn["refresh_token"].isEmpty && cookie.hasSuffix("; Secure") == (scheme == "https"))
    let headers = "\(origin)\r\nCookie: \(cookie.prefix { $0 != ";" })"
    #expect(try post("browser/refresh", "{}", header: headers, host: "localhost")["user_id"] == phone["user_id"])
  }
}
