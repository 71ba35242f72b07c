// What a client asks again after a lost answer, with real statements.

import Base
import TestWeb
import Testing

@testable import Accounts

@Suite struct RepeatedRequestTests {
  private let bed: AccountBed
  private let device: SiteAnswer

  init() throws {
    bed = try AccountBed()
    device = try bed.signUp()
  }

  private func add(_ name: String, key: String) throws -> SiteAnswer {
    try bed.site.ask(
      .post, "/api/v1/profiles", token: device.json?["access_token"]?.string ?? "", json: #"{"name":"\#(name)"}"#,
      key: key)
  }

  private var profiles: Int { bed.bed.rows("SELECT name FROM marquee.profiles").count }

  @Test func itIsAnsweredAlikeAndMadeOnce() throws {
    let first = try add("Ada", key: "a")
    let second = try add("Ada", key: "a")
    #expect(first.status == 201 && second.status == 201 && first.json == second.json && profiles == 2)
    #expect(first.header("Idempotency-Replayed") == nil && second.header("Idempotency-Replayed") == "true")
    #expect(try add("Ada", key: "b").json != first.json && profiles == 3)
    // What is undone since does not come back.
    let id = try #require(first.json?["profile_id"]?.string)
    #expect(try bed.ask(.delete, "/api/v1/profiles/\(id)", as: device).status == 204)
    #expect(try add("Ada", key: "a").json == first.json && profiles == 2)
  }

  @Test func aKeyIsOneRequests() throws {
    _ = try add("Ada", key: "a")
    #expect(try add("Eve", key: "a").problem == "idempotency-key")
    #expect(try add("Eve", key: String(repeating: "x", count: 256)).status == 400)
    #expect(profiles == 2)
  }

  /// The node that was asked died before it had answered.
  @Test func whatWasBegunIsGoneOnWith() throws {
    let first = try add("Ada", key: "a")
    bed.forgetAnswers()
    let second = try add("Ada", key: "a")
    #expect(second.header("Idempotency-Replayed") == nil && second.json == first.json && profiles == 2)
  }

  @Test func whoSignsUpTwiceHasOneAccount() throws {
    func signUp() throws -> SiteAnswer {
      try bed.site.ask(
        .post, "/api/v1/accounts", token: "", json: #"{"email":"eve@example.org","password":"analytical engine"}"#,
        key: "a")
    }
    let first = try signUp()
    #expect(try signUp().json == first.json)
    bed.forgetAnswers()
    let third = try signUp()
    #expect(first.status == 201 && third.status == 201)
    for name in ["user_id", "session_id"] { #expect(first.json?[name] == third.json?[name]) }
    #expect(profiles == 2)
    // Nobody finds a token among the answers.
    let kept = bed.bed.rows("SELECT answer FROM marquee_strong.requests").joined()
    #expect(!kept.contains(Hex.encode(Array("access_token".utf8))))
  }

  /// Else one answer would do for all devices of an account.
  @Test func anotherDevicesKeyIsAnother() throws {
    let phone = try bed.signIn()
    let first = try add("Ada", key: "a")
    let other = try bed.site.ask(
      .post, "/api/v1/profiles", token: phone.json?["access_token"]?.string ?? "", json: #"{"name":"Ada"}"#, key: "a")
    #expect(first.status == 201 && other.status == 201 && first.json != other.json)
  }

  /// What was refused has made nothing, and is looked at anew.
  @Test func aRefusalIsNotKept() throws {
    for name in ["b", "c", "d", "e"] { #expect(try add(name, key: name).status == 201) }
    #expect(try add("f", key: "f").status == 409)
    let id = try #require(try add("b", key: "b").json?["profile_id"]?.string)
    #expect(try bed.ask(.delete, "/api/v1/profiles/\(id)", as: device).status == 204)
    #expect(try add("f", key: "f").status == 201)
  }
}
