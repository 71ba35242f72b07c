// Notices before charges, and the ways to leave.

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

@Suite struct NoticeTests {
  @Test func aTrialAndAYearAreAnnouncedWithALinkThatCancels() throws {
    let shop = try StripeShop(trialDays: 14)
    try shop.subscribe("yearly")
    try shop.pass(days: 8, 1, 6, 340)
    #expect(shop.emails(about: "trial").map { $0.contains("on 2027-03-15 for EUR 69.00") } == [true, true])
    let reminder = try #require(shop.emails(about: "will renew").first)
    let path = try #require(reminder.firstMatch(of: /\/cancel\/\S+/)).0
    #expect(try shop.bed.site.get("\(path)x").status == 404 && shop.bed.site.get("\(path)").status == 200)
    #expect(try shop.bed.books().standing.subscription?.isEnding == false)
    #expect(try shop.bed.site.ask("POST \(path) HTTP/1.1\r\nHost: a").text.contains("will not renew"))
    try shop.pass(days: 40)
    #expect(shop.charges == [6900])
  }

  @Test(arguments: [true, false]) func aHigherPriceWaitsForItsEmail(hasMailbox: Bool) throws {
    let shop = try StripeShop()
    try shop.subscribe()
    if !hasMailbox { _ = shop.bed.bed.result("DELETE email FROM marquee.users WHERE user_id = \(BillingBed.id(1))") }
    try shop.pass(days: 20)
    try shop.publish(monthly: 1399)
    try shop.pass(days: 12, 30)
    try shop.publish(monthly: 499)
    try shop.pass(days: 31)
    #expect(shop.charges == [699, 699, hasMailbox ? 1399 : 699, 499])
    #expect(shop.emails(about: "price").count == (hasMailbox ? 1 : 0))
    try shop.check()
  }

  @Test(arguments: [nil, 500, 200] as [Int?]) func withoutEmailAHigherPriceWaitsForAnEventURL(status: Int?) throws {
    let shop = try StripeShop { options in
      options.post = nil
      if status == nil { options.events = nil }
    }
    shop.bed.listener.status = status ?? 200
    try shop.subscribe()
    try shop.pass(days: 20)
    try shop.publish(monthly: 1399)
    try shop.pass(days: 12, 30)
    #expect(shop.charges == [699, 699, status == 200 ? 1399 : 699])
    guard status == nil else { return }
    #expect(try shop.bed.books().nextRenewal?.total == 699)
    #expect(shop.bed.service.findings.contains { "\($0)".contains("keep their old price") })
    try shop.subscribe(as: 2)
    #expect(shop.charges.last == 1399)
  }

  @Test func noMoreIsChargedThanAReminderSaid() throws {
    let shop = try StripeShop(trialDays: 14)
    try shop.subscribe()
    try shop.publish(monthly: 499)
    try shop.pass(days: 8)
    try shop.publish()
    try shop.pass(days: 7)
    #expect(shop.charges == [499])
  }

  @Test func aWithdrawalCoversTheCreditThatPaidAndNeedsNoStripe() throws {
    let shop = try StripeShop()
    try shop.subscribe("yearly")
    try shop.bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#)
    try shop.subscribe()
    shop.server.fault = { .requestLost }
    #expect(try shop.bed.ask(.post, "/subscription/withdrawal").status == 200)
    shop.server.fault = { nil }
    try shop.check()
    #expect(try shop.last("refund").number("amount") == 6900)
  }

  @Test func anOldRefundIsBookedWithoutAnEmail() throws {
    let shop = try StripeShop()
    try shop.subscribe("yearly")
    shop.stripe.refund(100, of: try shop.last("charge"))
    try shop.pass(days: 40)
    try shop.compare()
    try shop.check()
    #expect(shop.emails(about: "refund").isEmpty)
  }

  @Test func theEndOfAnOfferIsAnnounced() throws {
    let shop = try StripeShop()
    try shop.bed.staff(.post, "/billing/promotions", #"{"code":"HALF","percent":50,"months":2}"#)
    try shop.subscribe("monthly", #","code":"HALF""#)
    try shop.pass(days: 25, 7, 24)
    #expect(shop.emails(about: "offer ends").map { $0.contains("on 2027-05-01 for EUR 6.99") } == [true])
  }

  @Test func aRequestedVisitSchedulesComingNoticesAndSendsNoOldOnes() throws {
    let shop = try StripeShop(trialDays: 14)
    try shop.subscribe("yearly")
    try shop.pass(days: 15, 1, 1)
    #expect(shop.bed.bed.error("TRUNCATE marquee_strong.billing_due") == "")
    let sent = shop.bed.listener.letters.count
    let store = shop.bed.service.store
    try shop.wait {
      let record = try await store.read(BillingBed.id(1))
      let account = AccountVersion(id: record.id, version: record.version)
      // A step that is repeated asks twice.
      for delay: Int64 in [0, 10] {
        try await store.due.requestVisits(of: [account], atMilliseconds: record.books.nowMilliseconds + delay)
      }
    }
    try shop.pass(days: 1)
    #expect(shop.bed.listener.letters.count == sent)
    try shop.pass(days: 340)
    #expect(shop.emails(about: "will renew").count == 1)
  }

  @Test func aWithdrawalRefundsAllWithinItsDaysOnceAYear() throws {
    let shop = try StripeShop()
    for person in 1...2 { try shop.subscribe("yearly", as: person) }
    try shop.pass(days: 14)
    for _ in 0..<2 { #expect(try shop.bed.ask(.post, "/subscription/withdrawal").json?["credit"] == 0) }
    try shop.subscribe()
    try shop.pass(days: 1)
    for person in 1...2 { #expect(try shop.bed.ask(.post, "/subscription/withdrawal", as: person).status == 409) }
    #expect(shop.stripe.all("refund").map { $0["amount"] } == [6900] && shop.emails(about: "withdrawal").count == 1)
    try shop.check()
  }
}
