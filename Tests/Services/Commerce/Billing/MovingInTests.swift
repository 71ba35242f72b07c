// Imports of customers whom Stripe Billing has charged so far.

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

@Suite struct MovingInTests {
  private let shop: StripeShop
  private var bed: BillingBed { shop.bed }
  private var stripe: StripeAccount { shop.stripe }

  init() throws { shop = try StripeShop() }

  @discardableResult
  private func take(_ old: StripeObject?, _ change: (inout ImportedSubscription) -> Void = { _ in }) throws
    -> PreparedImport
  {
    var row = ImportedSubscription()
    row.plan = "monthly"
    row.country = "DE"
    row.paidUntil = "2027-03-20"
    row.customerID = old?["customer"].string
    row.options.stopsStripe = true
    change(&row)
    try bed.add(card: nil)
    let prepared = try shop.wait { try await bed.service.seller.prepare(row, for: BillingBed.id(1)) }
    _ = try shop.wait { try await prepared.apply() }
    return prepared
  }

  @Test(arguments: [("month", "card"), ("year", "link")]) func customersKeepTheirTerms(interval: String, method: String)
    throws
  {
    let old = stripe.addSubscription(amount: 399, interval: interval, daysLeft: 5, method: method)
    #expect(throws: Problem.self) { try take(old) { $0.options.stopsStripe = false } }
    #expect(old["cancel_at_period_end"] == .null)
    try take(old)
    // As an export shows it afterwards.
    let next = try take(old) { $0.isEnding = true }.nextCharge
    #expect(next?.amount == "EUR 3.99" && next?.day == "2027-03-07" && next?.terms.interval.rawValue == interval)
    try shop.publish(monthly: 999)
    try shop.pass(days: 7, 31, 31)
    #expect(shop.charges == (interval == "year" ? [399] : [399, 399, 399]) && old["status"] == "canceled")
    try bed.loop.run { try await bed.service.forget(account: BillingBed.id(1)) }
    try shop.check()
    #expect(try shop.last("customer")["deleted"] == .null)
  }

  @Test func termsThatCannotBeKeptAreRefused() throws {
    let weekly = stripe.addSubscription(amount: 199, interval: "week", daysLeft: 5)
    let discounted = stripe.addSubscription(amount: 699, interval: "month", daysLeft: 5)
    discounted["discount"] = .object(["coupon": .object(["percent_off": 50, "duration": "repeating"])])
    let byWallet = stripe.addSubscription(amount: 699, interval: "month", daysLeft: 5, method: "paypal")
    for old in [weekly, discounted, byWallet] { #expect(throws: Problem.self) { try take(old) } }
    #expect(throws: Problem.self) { try take(nil) { $0.currency = "GBP" } }
    #expect(throws: Problem.self) { try take(nil) { $0.amount = "699" } }
    #expect(stripe.all("subscription").allSatisfy { $0["cancel_at_period_end"] == .null })
  }

  @Test func aSubscriptionThatMayBeAnotherProductsOrIsUnpaidIsLeftRunning() throws {
    let old = stripe.addSubscription(amount: 699, interval: "month", daysLeft: 5)
    #expect(throws: Problem.self) { try take(old) { $0.isEnding = true } }
    old["status"] = "past_due"
    #expect(try take(old).nextCharge == nil && old["cancel_at_period_end"] == .null)
    #expect(try bed.choose("basic").problem == "billed-elsewhere")
  }

  @Test func anotherFileDoesNotRaiseAnOwnPrice() throws {
    #expect(throws: Problem.self) { try take(nil) { $0.amount = "69" } }
    try take(nil) { $0.amount = "3.99" }
    #expect(try take(nil) { $0.amount = "6.99" }.nextCharge?.amount == "EUR 3.99")
    let sooner = try take(nil) {
      $0.paidUntil = "2027-03-10"
      $0.options.trustsFile = true
    }
    #expect(sooner.nextCharge?.amount == "EUR 3.99" && sooner.nextCharge?.day == "2027-03-11")
  }

  @Test func nothingIsChargedBesideStripe() throws {
    let old = stripe.addSubscription(amount: 699, interval: "month", daysLeft: 5)
    try take(old)
    old["cancel_at_period_end"] = false
    try shop.pass(days: 7)
    #expect(try shop.charges == [] && bed.plan() == "basic" && shop.compare() == [.stripeSubscription])
    old["cancel_at_period_end"] = true
    try shop.pass(days: 31)
    #expect(shop.charges == [699])
  }

  @Test func anImportIsCorrectedButACustomersCancellationStays() throws {
    try take(nil) { $0.isEnding = true }
    #expect(try take(nil).isEnding && !take(nil) { $0.options.trustsFile = true }.isEnding)
    let corrected = try take(nil) {
      $0.plan = "yearly"
      $0.paidUntil = "2027-03-10"
    }
    #expect(corrected.nextCharge?.amount == "EUR 69.00" && corrected.nextCharge?.day == "2027-03-11")
    try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#)
    #expect(try take(nil) { $0.options.trustsFile = true }.isEnding)
    try shop.check()
  }
}
