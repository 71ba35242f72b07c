// Changing an email address, as the viewer and as support.

import Base
import HTTP
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Accounts

@Suite struct EmailChangeTests {
  private static let path = "/api/v1/account/email-change"
  private let bed: AccountBed
  private let ada: SiteAnswer

  init() throws {
    bed = try AccountBed()
    ada = try bed.signUp()
    try bed.deliver(after: .seconds(1))
  }

  @discardableResult
  private func request(_ email: String = "new@example.org", password: String = "analytical engine") throws -> Int {
    defer { bed.site.loop.drain() }
    return try bed.ask(.put, Self.path, as: ada, json: #"{"email":"\#(email)","password":"\#(password)"}"#).status
  }

  private func requestAsSupport() throws -> String {
    #expect(try bed.staff(.put, "/accounts/ada@example.org/email-change?to=new@example.org").status == 202)
    return try bed.deliver(after: .seconds(1))
  }

  private func answer(_ step: String, _ code: String) throws -> Int {
    bed.pass(.seconds(1))
    return try bed.site.ask(.put, "\(Self.path)/\(step)", token: "", json: #"{"code":"\#(code)"}"#).status
  }

  private var stored: [String] { bed.bed.rows("SELECT email FROM marquee.users").sorted() }

  @Test func aViewerNeedsThePasswordAndTheNewMailbox() throws {
    try bed.askForReset()
    let reset = bed.letterbox.code
    #expect(try request(password: "a wrong guess") == 403 && request() == 202 && stored == ["ada@example.org"])
    #expect(try bed.letterbox.letters.last?.recipient == "new@example.org" && request() == 429)
    #expect(try answer("confirmation", reset) == 403 && answer("confirmation", bed.letterbox.code) == 204)
    #expect(try bed.signIn("analytical engine", "new@example.org").status == 201 && bed.signIn().status == 403)
    try bed.deliver(after: .seconds(1))
    #expect(try bed.letterbox.letters.last?.recipient == "ada@example.org" && bed.resetPassword(code: reset) == 403)
    // Changing back does not revive the code.
    #expect(try request("ada@example.org") == 202 && answer("confirmation", bed.letterbox.code) == 204)
    #expect(try bed.resetPassword(code: reset) == 403)
    bed.pass(.seconds(601))
    try bed.askForReset()
    #expect(try bed.resetPassword(code: bed.letterbox.code) == 204)
  }

  @Test(arguments: ["cancelled", "replaced", "password", "expired", "taken"])
  func aRequestEnds(cause: String) throws {
    try request()
    let code = bed.letterbox.code
    switch cause {
    case "cancelled": _ = try bed.ask(.delete, Self.path, as: ada)
    case "replaced": try request("other@example.org")
    case "expired": bed.pass(.seconds(86_401))
    case "taken": _ = try bed.signUp("new@example.org")
    default:
      try bed.askForReset()
      _ = try bed.resetPassword(code: bed.letterbox.code)
    }
    #expect(try answer("confirmation", code) == (cause == "taken" ? 409 : 403) && stored.first == "ada@example.org")
  }

  @Test func supportsChangeWaits48HoursAndEndsResetCodes() throws {
    let code = try requestAsSupport()
    #expect(try bed.letterbox.letters.last?.recipient == "ada@example.org" && answer("confirmation", code) == 403)
    try bed.deliver(after: .seconds(48 * 3600 - 60))
    try bed.askForReset()
    let reset = bed.letterbox.code
    #expect(stored == ["ada@example.org"])
    try bed.deliver(after: .seconds(120))
    #expect(
      try stored == ["new@example.org"] && bed.resetPassword(code: reset) == 403 && answer("refusal", code) == 403)
  }

  @Test func theOldAddressCancelsSupportsChange() throws {
    #expect(try answer("refusal", requestAsSupport()) == 204)
    try bed.deliver(after: .seconds(49 * 3600))
    #expect(stored == ["ada@example.org"])
  }

  @Test(arguments: [true, false])
  func onlyAMissingMailboxReplacesTheNotice(isMissing: Bool) throws {
    bed.letterbox.failure = MailFailure("refused", isPermanent: isMissing)
    _ = try requestAsSupport()
    try bed.deliver(after: .seconds(49 * 3600))
    #expect(stored == [isMissing ? "new@example.org" : "ada@example.org"])
  }

  @Test func aChangeThatHasLostItsTimerDoesNotBlockTheNext() throws {
    try request()
    let user = try #require(ada.json?["user_id"]?.string)
    let update = "UPDATE marquee_strong.email_changes SET state = 'applying' WHERE user_id = \(user) IF EXISTS"
    #expect(bed.bed.error(update) == "")
    bed.pass(.seconds(1))
    #expect(try request("other@example.org") == 202 && stored == ["new@example.org"])
  }

  @Test func anInterruptedChangeIsCompletedAndAnErasureLeavesNothing() throws {
    try request()
    let user = try #require(ada.json?["user_id"]?.string)
    for statement in [
      "UPDATE marquee_strong.email_changes SET state = 'applying' WHERE user_id = \(user) IF EXISTS",
      "INSERT INTO marquee.letters (hour, id, user_id, kind) VALUES (-1, now(), \(user), 'change_timer')",
    ] { #expect(bed.bed.error(statement) == "") }
    try bed.deliver(after: .seconds(61))
    #expect(try bed.ask(.put, "/api/v1/account/language", as: ada, json: #"{"language":"de"}"#).status == 204)
    #expect(try bed.staff(.delete, "/accounts/new@example.org").status == 204)
    for table in ["marquee_strong.email_changes", "marquee_strong.addresses", "marquee.account_details"] {
      #expect(bed.bed.rows("SELECT user_id FROM \(table)").isEmpty)
    }
  }

  @Test(arguments: [false, true]) func everyFormerAddressIsTold(isErased: Bool) throws {
    for email in ["b@example.org", "c@example.org"] {
      #expect(try request(email) == 202 && answer("confirmation", bed.letterbox.code) == 204)
    }
    try request("d@example.org")
    if isErased { try bed.staff(.delete, "/accounts/c@example.org") }
    bed.letterbox.failure = MailFailure("451 try later")
    try bed.deliver(after: .seconds(1))
    bed.letterbox.failure = nil
    try bed.deliver(after: .seconds(20))
    let told = bed.letterbox.letters.filter { $0.subject.contains("has changed") }.map(\.recipient)
    #expect(Set(told) == ["ada@example.org", "b@example.org"])
    #expect(bed.bed.rows("SELECT user_id FROM marquee.former_addresses").isEmpty)
  }

  @Test func aCancelledChangeCanBeRequestedAgain() throws {
    for status in [202, 202, 202, 429] {
      #expect(try request("other@example.org") == status && bed.ask(.delete, Self.path, as: ada).status == 204)
    }
    #expect(try request() == 202 && bed.ask(.delete, Self.path, as: ada).status == 204)
    #expect(try request() == 202 && answer("confirmation", bed.letterbox.code) == 204)
  }

  @Test func aNewAddressHasNoBounce() throws {
    try bed.staff(.put, "/accounts/ada@example.org/bounce")
    #expect(try request() == 202 && answer("confirmation", bed.letterbox.code) == 204)
    bed.letterbox.failure = MailFailure("550 5.1.1", isPermanent: true)
    try bed.deliver(after: .seconds(1))
    #expect(bed.letterbox.refused == 1 && bed.bed.rows("SELECT user_id FROM marquee_strong.email_bounces").isEmpty)
  }

  @Test func aRestoreCancelsSupportsChangeAndSaysSo() throws {
    _ = try requestAsSupport()
    let restore = Restore(seconds: 0)
    try bed.site.loop.run { try await bed.service.finish(restore) }
    #expect(restore.notes.first?.contains(ada.json?["user_id"]?.string ?? "?") == true)
    #expect(try bed.staff(.get, "/accounts/ada@example.org").json?["pending_email"] == nil)
  }
}
