// Bounces, the limit on a mailbox's aliases, and the emails that mention a subscription.

import AccountRecords
import Base
import HTTP
import Sessions
import TestStore
import TestWeb
import TestWorld
import Testing
import Viewers
import Web
import World

private final class FakeSeller: PlanSeller {
  let noPlan = Problem.inside("")
  let planIsBought = Problem.inside("")
  var summary: SubscriptionSummary?

  func subscribe() {
    summary = SubscriptionSummary()
    summary?.state = "active"
  }

  func offers(in country: String) -> PlanOffers? { nil }
  func countriesOnSale() -> [String] { [] }
  func hasPublishedPrices() -> Bool { true }
  func subscription(of account: UUID) -> SubscriptionSummary? { summary }
  func stampedPlan(of account: UUID) -> StampedPlan? { nil }
  func nextCharge(of account: UUID) -> NextCharge? {
    NextCharge(terms: PlanTerms(), amount: "EUR 3.99", day: "2027-04-01")
  }
  func cancellationPath(for account: UUID, email: String) -> String? { "/cancel#\(email)" }
  func prepare(_ imported: ImportedSubscription, for account: UUID) throws -> PreparedImport { throw noPlan }
}

@Suite struct AccountEmailTests {
  private let seller = FakeSeller()
  private let bed: AccountBed
  private let ada: SiteAnswer

  init() throws {
    bed = try AccountBed(seller: seller)
    ada = try bed.signUp()
  }

  private var bounces: [String] { bed.bed.rows("SELECT reason FROM marquee_strong.email_bounces") }
  private var lastText: String { bed.letterbox.letters.last?.text ?? "" }

  private func isConfirmed() throws -> Bool {
    let userID = try #require(ada.json?["user_id"]?.string.flatMap(UUID.init))
    return try bed.site.loop.run { try await bed.strong.read(AccountStore.isEmailConfirmed(userID)) }
  }

  @Test(arguments: ["confirmation", "reset", "staff", "erasure"]) func aBounceIsShownUntilItIsCleared(by: String) throws
  {
    bed.letterbox.failure = MailFailure("550 5.1.1", isPermanent: true)
    try bed.deliver(after: .seconds(1))
    bed.letterbox.failure = nil
    for answer in try [bed.ask(.get, "/api/v1/account", as: ada), bed.staff(.get, "/accounts/ada@example.org")] {
      #expect(answer.json?["email_bounce"]?["reason"] == "550 5.1.1")
    }
    switch by {
    case "confirmation":
      #expect(try bed.ask(.post, "/api/v1/account/confirmation-emails", as: ada).status == 204)
      let code = try bed.deliver(after: .seconds(1))
      _ = try bed.ask(.put, "/api/v1/account/address", as: ada, json: #"{"code":"\#(code)"}"#)
    case "reset":
      try bed.askForReset()
      _ = try bed.resetPassword(code: bed.letterbox.code)
    case "staff": try bed.staff(.delete, "/accounts/ada@example.org/bounce")
    default: try bed.staff(.delete, "/accounts/ada@example.org")
    }
    #expect(try bounces.isEmpty && isConfirmed() == ["confirmation", "reset"].contains(by))
  }

  @Test func aBouncedAddressGetsNoInvitation() throws {
    try bed.importCustomers(["grace"], query: "invite=true")
    #expect(try bed.staff(.put, "/accounts/grace@example.org/bounce").status == 204)
    try bed.deliver(after: .seconds(1))
    #expect(bed.letterbox.letters.map(\.recipient) == ["ada@example.org"])
  }

  @Test func aliasesDoNotFloodAMailbox() throws {
    for email in (1...21).map({ "same+\($0)@gmail.com" }) + ["s.ame@googlemail.com", "same@gmail.com"] {
      #expect(try bed.signUp(email).status == 201)
      bed.pass(.seconds(1))
    }
    try bed.deliver(after: .seconds(1))
    let recipients = bed.letterbox.letters.map(\.recipient).filter { $0.hasPrefix("s") }
    #expect(recipients.count == 21 && recipients.contains("same@gmail.com"))
  }

  @Test func anInvitationStatesTheTerms() throws {
    try bed.importCustomers(["grace"], query: "invite=true")
    try bed.deliver(after: .seconds(1))
    for words in ["renews every month", "EUR 3.99 on 2027-04-01", "https://marquee.example/cancel#grace@"] {
      #expect(lastText.contains(words))
    }
  }

  @Test(arguments: [true, false]) func onlyASubscriberGetsACancellationLink(isSubscribed: Bool) throws {
    if isSubscribed { seller.subscribe() }
    for name in ["ada", "ada", "unknown"] {
      let json = #"{"email":"\#(name)@example.org"}"#
      #expect(try bed.site.ask(.post, "/api/v1/cancellation-links", token: "", json: json).status == 204)
    }
    try bed.deliver(after: .seconds(60))
    let links = bed.letterbox.letters.filter { $0.text.contains("https://marquee.example/cancel#") }
    #expect(links.map(\.recipient) == (isSubscribed ? ["ada@example.org"] : []))
  }

  @Test(arguments: [true, false]) func anErasureIsConfirmedOnce(isSubscribed: Bool) throws {
    if isSubscribed { seller.subscribe() }
    _ = try bed.ask(.post, "/api/v1/account/erasure", as: ada, json: #"{"password":"analytical engine"}"#)
    for _ in 0..<2 { try bed.deliver(after: .seconds(60)) }
    #expect(bed.letterbox.letters.map(\.recipient) == ["ada@example.org"])
    #expect(lastText.contains("deleted") && lastText.contains("subscription has ended") == isSubscribed)
  }
}
