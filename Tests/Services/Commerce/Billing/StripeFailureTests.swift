// Billing with the Stripe adapter, when Stripe, the company's account or a card fails.

import Base
import Ledger
import Payments
import TestWeb
import TestWorld
import Testing
import Web
import World

@testable import Billing

@Suite struct StripeFailureTests {
  private static let create = "POST payment_intents"
  private static let confirm = "POST payment_intents/ID/confirm"
  private let bed: BillingBed
  private var stripe: FakeStripe { bed.stripe }

  init() throws {
    bed = try BillingBed(hasListener: true, usesStripe: true)
    try bed.add(card: nil)
    try addCard()
  }

  private func addCard(as person: Int = 1) throws {
    #expect(try bed.ask(.post, "/card-setups", "{}", as: person).status == 201)
    try bed.ask(.post, "/refresh", as: person)
  }

  private func state() throws -> String? { try bed.ask(.get, "").json?["state"]?.string }

  private func subscribeUntilRenewal(_ plan: String = "basic") throws {
    try bed.choose(plan)
    try bed.pass(days: 26)
  }

  private func dispute(_ status: String, fees: [Int64], of intent: Int = 0) throws -> String? {
    stripe.disputeStatus = status
    stripe.disputeFees = fees
    return try bed.webhook("charge.dispute.updated", #"{"id":"dp_\#(intent)"}"#)
  }

  @Test(arguments: [
    (create, "testmode_charges_only"), (confirm, "testmode_charges_only"), (create, "resource_missing"),
  ])
  func theCompanysOwnErrorIsNotADecline(call: String, code: String) throws {
    try subscribeUntilRenewal()
    stripe.instead[call] = .invalid(code)
    try bed.pass(days: 12)
    #expect(bed.plan() == "basic" && bed.listener.letters.count == 1)
    #expect(bed.service.processor.metrics.counts["provider_failures"]?[""] ?? 0 >= 9)
    #expect(try bed.ask(.post, "/payments", "{}").problem == "provider")
    stripe.instead = [:]
    try bed.pass(days: 2)
    #expect(try state() == "active" && stripe.charges == [799, 799] && bed.check()["provider"] == 1598)
  }

  @Test(arguments: [true, false]) func aCustomerUnknownToStripeCanAddACard(isDeleted: Bool) throws {
    try subscribeUntilRenewal()
    stripe.customers = isDeleted ? stripe.customers.mapValues { _ in true } : [:]
    try bed.pass(days: 3)
    #expect(bed.listener.letters.contains { $0.text.contains("add another card") } == isDeleted)
    try addCard()
    #expect(try bed.ask(.post, "/payments", "{}").json?["state"] == "active" && stripe.charges == [799, 799])
    try bed.check()
  }

  @Test func aTestKeyDoesNotReplaceALiveCustomer() throws {
    let before = try bed.books().standing
    stripe.instead["POST checkout/sessions"] = .invalid(
      "resource_missing", "No such customer: 'cus_1'; a similar object exists in live mode")
    #expect(try bed.ask(.post, "/card-setups", "{}").status == 503 && bed.books().standing == before)
    #expect(stripe.customers.count == 1 && bed.service.processor.metrics.counts["provider_failures"] == ["": 1])
  }

  @Test func aServerErrorDoesNotBarCardSetupForADay() throws {
    try bed.add(2, card: nil)
    stripe.instead["POST customers"] = .serverError
    #expect(try bed.ask(.post, "/card-setups", "{}", as: 2).status == 503)
    stripe.instead = [:]
    bed.loop.pass(.seconds(60))
    try addCard(as: 2)
  }

  @Test(arguments: [create, confirm], [false, true])
  func aServerErrorLocksNoAccountAndChargesOnce(call: String, hasDoneItsWork: Bool) throws {
    if hasDoneItsWork { stripe.after[call] = .serverError } else { stripe.instead[call] = .serverError }
    #expect(try bed.choose("basic").status == (hasDoneItsWork ? 200 : 503) && bed.books().pending == nil)
    stripe.instead = [:]
    stripe.after = [:]
    #expect(try bed.choose("basic").status == 200)
    try bed.pass(days: 3)
    #expect(try stripe.charges == [799] && bed.check()["provider"] == 799)
  }

  @Test(arguments: [false, true]) func aPurchaseIsNotChargedAfterItsCustomerHasLeft(isCreated: Bool) throws {
    stripe.dropsPayments = !isCreated
    stripe.instead[Self.confirm] = .error(429, "invalid_request_error")
    #expect(try bed.choose("basic").status == 202)
    stripe.dropsPayments = false
    stripe.instead = [:]
    try bed.pass(days: 2)
    #expect(try stripe.charges == [] && bed.books().payments.map(\.failure) == ["abandoned"] && bed.check() == [:])
  }

  @Test func aPurchaseThatIsNotConfirmedYetCanBeAbandoned() throws {
    stripe.instead[Self.confirm] = .error(429, "invalid_request_error")
    #expect(try bed.choose("basic").status == 202 && bed.ask(.delete, "/payments").status == 200)
    #expect(stripe.intents.map(\.status) == ["canceled"])
  }

  /// A node of the previous release has created and confirmed the intent in one call, and has died.
  @Test func aChargeOfAnOlderNodeIsNotRepeated() throws {
    stripe.dropsPayments = true
    try bed.choose("basic")
    stripe.dropsPayments = false
    let reference = "\(BillingBed.id(1))/1"
    let form = "amount=799&confirm=true&metadata[reference]=\(reference)"
    let headers = [FetchHeader("Idempotency-Key", reference)]
    let request = FetchRequest(
      .post, "http://stripe/v1/payment_intents", headers: headers, body: .bytes(Array(form.utf8)))
    _ = stripe.start(request, progress: nil) { _ in }
    #expect(try bed.check()["provider"] == 799 && stripe.charges == [799] && bed.plan() == "basic")
  }

  @Test(arguments: ["stolen_card", "lost_card", "fraudulent", "merchant_blacklist"])
  func aConfidentialDeclineIsShownOnlyToSupport(code: String) throws {
    try subscribeUntilRenewal()
    stripe.decline = code
    try bed.pass(days: 3)
    let shown = try [bed.ask(.post, "/payments", "{}").text, bed.ask(.get, "").text, bed.listener.letters[1].text]
    #expect(shown.allSatisfy { $0.contains("generic_decline") && !$0.contains(code) })
    #expect(try bed.staff(.get, "/billing/accounts/\(BillingBed.id(1))").text.contains(code))
  }

  @Test(arguments: [
    ("insufficient_funds", 4, "We will try again on 2027-03-01."), ("lost_card", 1, "another card before 2027-03-07."),
    ("authentication_required", 1, "pay on your membership page before 2027-03-07."),
  ])
  func aHardDeclineIsNotRetried(code: String, attempts: Int, advice: String) throws {
    try subscribeUntilRenewal()
    stripe.decline = code
    try bed.pass(days: 8)
    #expect(try state() == "past_due" && bed.listener.letters[1].text.contains(advice))
    try bed.pass(days: 2)
    #expect(try state() == "paused" && stripe.attempts == 1 + attempts)
    try bed.check()
  }

  @Test func aNewCardIsTriedAfterAHardDecline() throws {
    try subscribeUntilRenewal()
    stripe.decline = "lost_card"
    try bed.pass(days: 4)
    stripe.decline = nil
    try addCard()
    try bed.pass(days: 3)
    #expect(try state() == "active" && stripe.charges == [799, 799])
  }

  @Test func anAmountBelowStripesMinimumIsCarriedOver() throws {
    try subscribeUntilRenewal()
    stripe.instead[Self.create] = .invalid("amount_too_small")
    let upgrade = try bed.choose("premium")
    #expect(upgrade.status == 200 && upgrade.json?["credit"] == -71 && upgrade.json?["payment"] == nil)
    try bed.pass(days: 3)
    #expect(try state() == "active" && bed.plan() == "premium" && bed.check()["credits"] == 71 + 1799)
    stripe.instead = [:]
    try bed.pass(days: 31)
    #expect(try stripe.charges == [799, 71 + 2 * 1799] && bed.check()["credits"] == nil)
  }

  @Test func aSmallInvoiceInKronorIsCollected() throws {
    try bed.publish(country: "SE", currency: "SEK", basic: 4900)
    try bed.add(2, country: "SE", card: nil)
    try addCard(as: 2)
    #expect(try bed.choose("basic", as: 2).status == 200 && stripe.charges == [4900])
  }

  @Test(arguments: [("ISK", 1500, 150_000), ("UGX", 1500, 150_000), ("MGA", 150_000, 1500), ("UAH", 15_000, 15_000)])
  func amountsAreConvertedToStripesUnits(currency: String, price: Int64, sent: Int64) throws {
    try bed.publish(country: "IS", currency: currency, basic: price)
    try bed.add(2, country: "IS", card: nil)
    try addCard(as: 2)
    try bed.choose("basic", as: 2)
    try bed.adjust(#""kind":"refund","payment":1,"amount":\#(price / 3)"#, of: 2)
    #expect(try stripe.charges == [sent] && stripe.refunds == [sent / 3] && dispute("lost", fees: [sent]) == "applied")
    let balances = try bed.check(currency)
    #expect(balances["disputes"] == price && balances["fees"] == price)
  }

  @Test func aLostDisputeCanStillBeWon() throws {
    try bed.choose("basic")
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#)
    let credit = try #require(bed.check()["credits"])
    #expect(try dispute("lost", fees: [1500]) == "applied" && bed.check()["credits"] == nil)
    let outcomes = try [
      dispute("won", fees: [1500, -500]), dispute("won", fees: [1500, -500]), dispute("lost", fees: [1500]),
    ]
    #expect(outcomes == ["applied", "repeated", "repeated"])
    let balances = try bed.check()
    #expect(balances["disputes"] == nil && balances["credits"] == credit && balances["fees"] == 1000)
  }

  @Test func aLaterFeeOfADisputeIsBooked() throws {
    try bed.choose("basic")
    #expect(try dispute("under_review", fees: [1500]) == "applied" && bed.check()["fees"] == 1500)
    #expect(try dispute("under_review", fees: [1500, 1500]) == "applied" && bed.check()["fees"] == 3000)
  }

  @Test(arguments: ["charge_disputed", "refund_disputed_payment"])
  func aRefundOfADisputedPaymentBecomesCredit(code: String) throws {
    try bed.choose("basic")
    stripe.instead["POST refunds"] = .invalid(code)
    try bed.adjust(#""kind":"refund","payment":1"#)
    #expect(try bed.check()["credits"] == -799)
  }

  @Test func aRejectedRefundDoesNotHoldUpTheNext() throws {
    try bed.choose("basic")
    for amount in [13, 100] { try bed.adjust(#""kind":"refund","payment":1,"amount":\#(amount)"#) }
    #expect(try bed.books().payments[0].refunds.map(\.state) == [.pending, .succeeded])
  }
}
