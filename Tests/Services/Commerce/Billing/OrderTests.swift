// Limits on orders, the buyer's place and details, and support's changes to a subscription.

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

@Suite struct OrderTests {
  @Test func aCardHasOneTrial() throws {
    let shop = try StripeShop(trialDays: 14)
    #expect(try shop.subscribe(fingerprint: "same").json?["state"] == "trial")
    for _ in 0..<2 { #expect(try shop.subscribe(as: 2, fingerprint: "same").problem == "trial-used") }
    #expect(try shop.subscribe("monthly", #","expected_total":699"#, as: 2).status == 200 && shop.charges == [699])
  }

  @Test func oneAddressGetsSoManyNewCustomers() throws {
    let shop = try StripeShop()
    let statuses = try (1...30).map { person in
      try shop.bed.add(person, card: nil)
      return try shop.bed.ask(.post, "/card-setups", "{}", as: person).status
    }
    #expect(statuses.firstIndex(of: 429) == 25 && shop.stripe.all("customer").count == 25)
  }

  @Test func aPromotionIsCappedAndEnded() throws {
    let shop = try StripeShop()
    func use(as person: Int) throws -> Int { try shop.subscribe("monthly", #","code":"PRESS""#, as: person).status }
    try shop.bed.staff(.post, "/billing/promotions", #"{"code":"PRESS","percent":100,"months":1,"max_uses":1}"#)
    #expect(try use(as: 1) == 200 && use(as: 2) == 404)
    try shop.bed.staff(.post, "/billing/promotions", #"{"code":"PRESS","percent":100,"months":1,"max_uses":9}"#)
    #expect(try use(as: 2) == 200 && shop.bed.staff(.delete, "/billing/promotions/press").status == 200)
    #expect(try use(as: 3) == 404 && shop.bed.staff(.get, "/billing/promotions").json?["promotions"]?[0]?["uses"] == 2)
  }

  @Test func aRegionHasItsTaxAndAnErasureRemovesTheDetails() throws {
    let shop = try StripeShop()
    let bed = shop.bed
    #expect(try shop.subscribe(country: "US").problem == "no-region")
    #expect(try bed.ask(.put, "/details", #"{"region":"ZZ"}"#).status == 400)
    try bed.ask(.put, "/details", #"{"region":"ny","name":"<b>Ada"}"#)
    try shop.subscribe(country: "US")
    try bed.ask(.put, "/details", #"{"name":"Later"}"#)
    let url = try #require(try bed.ask(.get, "/documents").json?["documents"]?[0]?["html_url"]?.string)
    #expect(try bed.site.get(url.replacing("http://node:8080", with: "")).text.contains("&lt;b&gt;Ada"))
    try bed.check()
    #expect(try shop.charges == [769] && shop.compare() == [.country])
    try bed.loop.run { try await bed.service.forget(account: BillingBed.id(1)) }
    #expect(try bed.bed.rows("SELECT body FROM marquee_strong.billing_buyers") == [] && shop.compare() == [])
  }

  @Test func aCountryThatAllEvidenceContradictsIsRefused() throws {
    let shop = try StripeShop { $0.country = { _ in "DE" } }
    try shop.bed.add(country: "US", card: nil)
    try shop.bed.ask(.put, "/details", #"{"region":"OR"}"#)
    #expect(try shop.subscribe(country: "US").problem == "country-conflict")
  }

  @Test func supportCancelsResumesChangesAndGrants() throws {
    let shop = try StripeShop()
    let bed = shop.bed
    try shop.subscribe()
    try bed.add(2, card: nil)
    for change in [#""cancel""#, #""resume""#, #""change_plan","plan_id":"yearly""#] {
      #expect(try bed.adjust(#""kind":\#(change)"#).json?["state"] == "done")
    }
    #expect(
      try bed.adjust(#""kind":"grant","plan_id":"monthly","amount":20"#, of: 2).status == 200 && bed.plan(2) == "basic")
    try shop.pass(days: 32)
    #expect(try shop.charges == [699, 6900] && bed.books(2).standing.plan == nil)
    try bed.adjust(#""kind":"cancel_now""#)
    #expect(try bed.adjust(#""kind":"refund","payment":2"#).json?["state"] == "done")
    #expect(try shop.last("refund")["amount"] == 6900 && bed.books().standing.credit["EUR"] == 0)
    try shop.check()
  }
}
