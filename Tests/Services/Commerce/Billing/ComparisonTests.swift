// What happens at Stripe reaches the ledger, even though no webhook arrives.

import Base
import HTTP
import TestStore
import TestStripe
import TestWeb
import TestWorld
import Testing
import Viewers
import Web
import World

@testable import Billing
@testable import Ledger

@Suite struct ComparisonTests {
  private let shop: StripeShop
  private var bed: BillingBed { shop.bed }
  private var stripe: StripeAccount { shop.stripe }

  init() throws { shop = try StripeShop() }

  @Test func aRefundMadeAtStripeIsNotGivenAgain() throws {
    try shop.subscribe("yearly")
    stripe.refund(1000, of: try shop.last("charge"))
    #expect(try bed.adjust(#""kind":"refund","payment":1,"amount":1000"#).problem == "already-refunded")
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#)
    stripe.refund(5900, of: try shop.last("charge"))
    try shop.compare()
    #expect(try bed.books().standing.credit["EUR"] == 0)
    try shop.check()
  }

  @Test func aRefundThatStripeOvertakesPaysOnlyTheRest() throws {
    try shop.subscribe()
    let limit = shop.server.requestCount + 3
    shop.server.fault = { [server = shop.server] in server.requestCount > limit ? .requestLost : nil }
    try bed.adjust(#""kind":"refund","payment":1"#)
    #expect(try bed.books().pendingRefunds.count == 1)
    stripe.refund(200, of: try shop.last("charge"))
    shop.server.fault = { nil }
    try shop.compare()
    #expect(stripe.all("refund").map { $0.number("amount") } == [200, 499])
    try shop.check()
  }

  @Test(arguments: ["fraudulent", "subscription_canceled"]) func aDisputedCardIsNotChargedAgain(reason: String) throws {
    try shop.subscribe()
    stripe.dispute(try shop.last("charge"), reason: reason)
    try shop.pass(days: 32, 2)
    #expect(try shop.charges == [699] && bed.ask(.get, "").json?["remedy"] == "new_card")
    try shop.check()
  }

  @Test func cardsAreRefreshedAndAWarningIsRaisedOnce() throws {
    try shop.subscribe()
    let method = try shop.last("payment_method")
    method["card"] = .object(["brand": "visa", "last4": "1111", "exp_year": 2099, "exp_month": 2])
    stripe.announce("payment_method.automatically_updated", method)
    stripe.announce("radar.early_fraud_warning.created", try shop.last("charge"))
    #expect(try shop.compare() == [.fraudWarning] && bed.books().standing.card?.lastDigits == "1111")
    let id = bed.service.comparison.status.differences.first?.id ?? ""
    #expect(try bed.staff(.put, "/billing/differences/\(id)/resolution", "{}").status == 200)
    stripe.announce("radar.early_fraud_warning.created", try shop.last("charge"))
    stripe.detach(method)
    #expect(try shop.compare() == [] && bed.books().standing.card == nil)
    try shop.pass()
    #expect(shop.emails(about: "add a card").count == 1)
  }

  @Test func diskCopiesRepeatNoChargeAndUndoNoCancellation() throws {
    try shop.subscribe()
    try bed.rest()
    let goBack = bed.bed.replica.copy()
    try bed.adjust(#""kind":"credit","amount":300"#)
    try shop.pass(days: 32)
    try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#)
    try shop.pass(days: 2)
    goBack()
    try shop.pass(days: 40)
    #expect(try shop.charges == [699, 399] && bed.books().standing.plan == nil && shop.compare() == [.ledgerBehind])
    try shop.check()
  }

  @Test func aComparisonWithoutNewsTakesOneRequestForEachList() throws {
    for person in 1...8 { try shop.subscribe(as: person) }
    try shop.compare()
    let before = shop.server.requestCount
    bed.runner.reset()
    try shop.compare()
    #expect(shop.server.requestCount - before == 4 && !bed.runner.statements.contains { $0.contains("user_id = ?") })
  }

  @Test(arguments: [false, true]) func aDebitGivesThePlanWhileItTakesDays(fails: Bool) throws {
    stripe.bank = { _ in fails ? "insufficient_funds" : nil }
    #expect(try shop.subscribe(method: "sepa_debit").status == 200 && bed.plan() == "basic")
    try shop.pass(days: 2, 4)
    #expect(try bed.books().standing.subscription?.state == (fails ? .pastDue : .active))
    #expect(shop.emails(about: fails ? "did not go through" : "receipt").count == 1)
    try shop.check()
  }

  @Test func aWithdrawalDuringADebitIsRefundedOnceItArrives() throws {
    try shop.subscribe(method: "sepa_debit")
    #expect(try bed.ask(.post, "/subscription/withdrawal").status == 200)
    try shop.pass(days: 6)
    #expect(try shop.last("refund")["amount"] == 699 && bed.books().standing.plan == nil)
    try shop.check()
  }
}
