// The order, the language and the loss of queued emails.

import Base
import Branding
import HTTP
import TestStore
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Accounts

@Suite struct EmailQueueTests {
  private func dropped(_ bed: AccountBed) -> Int {
    bed.service.gauges.filter { $0.name == "emails_dropped_total" }.reduce(0) { $0 + $1.value }
  }

  @Test func oneRoundDrainsAnOldBacklogWithResetsFirst() throws {
    let bed = try AccountBed()
    bed.letterbox.isPaused = true
    try bed.importCustomers((0..<80).map { "p\($0)" }, query: "invite=true")
    _ = try bed.signUp()
    try bed.askForReset()
    bed.letterbox.isPaused = false
    try bed.deliver(after: .seconds(5 * 3600))
    let subjects = bed.letterbox.letters.map(\.subject)
    #expect(subjects.prefix(2) == ["Reset your Marquee password", "Confirm your email for Marquee"])
    #expect(subjects.count == 82 && bed.bed.rows("SELECT id FROM marquee.letters").isEmpty)
  }

  @Test func aResetNeedsNoRoundAndIsSentOnce() throws {
    let bed = try AccountBed()
    try bed.importCustomers(["ada"])
    try bed.askForReset()
    let code = bed.letterbox.code
    let text = """
      We received a request to reset your Marquee password. You have one hour to set a new one.

      Open https://marquee.example/password#\(code)
      or enter this code:

      \(code)

      If this was not you, you can ignore this email.

      """
    try bed.deliver(after: .seconds(100))
    let expected = Letter(recipient: "ada@example.org", subject: "Reset your Marquee password", text: text)
    #expect(bed.letterbox.letters == [expected])
  }

  @Test func requeuedEmailsAreSentOrReported() throws {
    let bed = try AccountBed()
    let user = try #require(bed.signUp().json?["user_id"]?.string.flatMap(UUID.init))
    #expect(bed.bed.rows("SELECT hour FROM marquee.letters").map { $0.hasPrefix("-") } == [true])
    try bed.deliver(after: .seconds(1))
    for hours: Int64 in [0, 3, 30, 300] {
      let seconds = bed.site.loop.clock.wallSeconds - hours * 3600
      let id = TimeUUIDs.make(microseconds: seconds * 1_000_000, random: 4)
      try bed.site.loop.run { try await bed.service.requeueEmail(id, kind: "password", to: user, tries: 0) }
    }
    try bed.deliver(after: .seconds(1))
    #expect(bed.letterbox.letters.count == 4 && dropped(bed) == 1)
    #expect(bed.bed.rows("SELECT id FROM marquee.letters").isEmpty)
  }

  @Test func anEmailThatIsGivenUpIsReported() throws {
    let bed = try AccountBed()
    try bed.importCustomers(["ada"])
    bed.letterbox.failure = MailFailure("relay denied")
    try bed.askForReset()
    for _ in 0..<9 { try bed.deliver(after: .seconds(1300)) }
    #expect(dropped(bed) == 1 && bed.service.findings.map { $0.text.hasSuffix("relay denied") } == [true])
  }

  @Test func anEmailHasTheAccountsLanguageAndTheOperatorsName() throws {
    let bed = try AccountBed()
    try bed.site.loop.run { try await bed.brand.update { $0.identity.name = "<b>Kino" } }
    let form = #""email":"ada@example.org","password":"analytical engine","language":"de-AT""#
    #expect(
      try bed.site.ask(.post, "/api/v1/accounts", token: "", json: #"{\#(form),"accepted":{"terms":1}}"#).status == 400)
    let ada = try bed.site.ask(.post, "/api/v1/accounts", token: "", json: "{\(form)}")
    try bed.deliver(after: .seconds(1))
    let letter = try #require(bed.letterbox.letters.first)
    let html = try #require(letter.html)
    #expect(letter.subject == "Bestätige deine E-Mail-Adresse für <b>Kino" && letter.senderName == "<b>Kino")
    #expect(html.contains("&lt;b&gt;Kino") && !html.contains("<b>") && !(html + letter.text).contains("Marquee"))
    #expect(try bed.ask(.put, "/api/v1/account/language", as: ada, json: #"{"language":"en"}"#).status == 204)
    try bed.askForReset()
    #expect(bed.letterbox.letters.last?.subject == "Reset your <b>Kino password")
  }
}
