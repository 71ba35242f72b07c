import Base
import Ledger
import TestWeb
import TestWorld
import Testing

@testable import Billing

@Suite struct SubscriptionTests {
  private let bed: BillingBed

  init() throws { bed = try BillingBed(hasListener: true) }

  private func invoices() throws -> [String] { try bed.books().documents.map { "\($0.lines[0].text): \($0.total)" } }
  private func state() throws -> String? { try bed.ask(.get, "").json?["state"]?.string }

  @Test func whoBeginsOnThe31stPaysOnEachMonthsLastDay() throws {
    try bed.add()
    #expect(try bed.choose("standard").status == 200 && bed.plan() == "standard")
    #expect(try bed.choose("standard").status == 200)
    try bed.pass(days: 61)
    #expect(
      try invoices() == [
        "Standard, 2027-01-31 to 2027-02-27: 1299", "Standard, 2027-02-28 to 2027-03-30: 1299",
        "Standard, 2027-03-31 to 2027-04-29: 1299",
      ])
    #expect(try bed.books().documents.map(\.number) == (1...3).map { "EU-2027-00000\($0)" })
    #expect(try bed.check() == ["provider": 3786, "fees": 111, "revenue": -3276, "tax": -621])
  }

  @Test func aLargerPlanIsAtOnceAndASmallerOneAtThePeriodsEnd() throws {
    try bed.add()
    try bed.choose("basic")
    try bed.pass(days: 9)
    // 1000 more a month, for 19 of 28 days, is 678.57.
    #expect(try bed.choose("premium", #","expected_total":679"#).problem == "price-changed")
    #expect(try bed.choose("premium", #","expected_total":678"#).status == 200 && bed.plan() == "premium")
    #expect(try bed.choose("standard").json?["next_plan"] == "standard" && bed.plan() == "premium")
    try bed.pass(days: 20)
    #expect(try bed.books().documents.map(\.total) == [799, 678, 1299] && bed.plan() == "standard")
    try bed.check()
  }

  @Test func aTrialIsFreeAndOnce() throws {
    try bed.add(country: "FR")
    #expect(
      try bed.choose("basic").json?["state"] == "trial" && bed.choose("premium").status == 200 && invoices() == [])
    try bed.pass(days: 15)
    #expect(try invoices() == ["Premium, 2027-02-14 to 2027-03-13: 1899"])
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#)
    #expect(try bed.choose("basic").json?["state"] == "active")
    try bed.check()
  }

  @Test func cancellingNowLeavesCreditThatPaysTheNext() throws {
    try bed.add()
    try bed.choose("premium")
    try bed.pass(days: 6)
    // 21 of 28 days.
    #expect(
      try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#).json?["credit"] == 1349 && bed.plan() == "null")
    #expect(try bed.choose("basic").json?["credit"] == 550 && bed.books().payments.count == 1)
    try bed.pass(days: 29)
    #expect(try bed.books().payments.map(\.amount) == [1799, 249])
    try bed.check()
  }

  @Test func itEndsOrPausesWithItsPeriod() throws {
    for person in 1...3 {
      try bed.add(person)
      try bed.choose("basic", as: person)
    }
    try bed.ask(.put, "/subscription/pause", #"{"months":2}"#)
    for (person, when) in [(2, "period_end"), (3, "period_end"), (3, "never")] {
      try bed.ask(.put, "/subscription/ending", #"{"when":"\#(when)"}"#, as: person)
    }
    try bed.pass(days: 27)
    #expect((1...3).map(bed.plan) == ["basic", "basic", "basic"])
    try bed.pass(days: 2)
    #expect((1...3).map(bed.plan) == ["null", "null", "basic"])
    try bed.pass(days: 61)
    #expect(try invoices().dropFirst() == ["Basic, 2027-04-30 to 2027-05-30: 799"] && bed.plan() == "basic")
    try bed.check()
  }

  @Test func askingToCancelChargesNobody() throws {
    try bed.add(country: "FR")
    try bed.choose("basic")
    bed.loop.pass(.seconds(15 * 86_400))
    try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#)
    #expect(try bed.check() == [:] && state() == "cancelled")
  }

  @Test func aCancellationIsNeitherDroppedNorKeptAgainstALaterChoice() throws {
    try bed.add(card: "late")
    try bed.choose("premium")
    let cancel = { try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#) }
    #expect(try cancel().problem == "payment-pending")
    try bed.rest()
    #expect(try cancel().json?["is_ending"] == true && bed.choose("basic").json?["is_ending"] == false)
    for _ in 0..<60 { _ = try (bed.ask(.put, "/subscription/ending", #"{"when":"never"}"#), cancel()) }
    #expect(try bed.books().standing.events < 130 && bed.ask(.post, "/card-setups", "{}").problem == "orders")
    #expect(try bed.ask(.get, "").json?["is_ending"] == true)
  }

  @Test func whatIsSaidOfTheNextPaymentIsSo() throws {
    try bed.staff(.post, "/billing/promotions", #"{"code":"TWO","percent":25,"months":2}"#)
    try bed.add(country: "US")
    #expect(try bed.ask(.get, "?code=two").json?["offers"]?[1]?["next_total"] == 1205)
    try bed.choose("standard", #","code":"two""#)
    try bed.ask(.put, "/subscription/pause", #"{"months":3}"#)
    try bed.pass(days: 30)
    #expect(
      try bed.choose("standard").json?["next_total"] == 1608 && bed.books().documents.map(\.total) == [1205, 1205])
  }

  @Test func aCardIsNotLostToTheNextPageForOne() throws {
    try bed.add(card: nil)
    try bed.press("good", at: bed.ask(.post, "/card-setups", "{}").json?["url"])
    try bed.ask(.post, "/card-setups", "{}")
    #expect(try bed.choose("basic").status == 200)
  }

  @Test func anUnpaidRenewalHasAWeekOfGraceAndFourTries() throws {
    try bed.add(card: "lapsing")
    try bed.choose("basic")
    try bed.pass(days: 34)
    #expect(try state() == "past_due" && bed.plan() == "basic" && bed.choose("premium").problem == "past-due")
    try bed.pass(days: 2)
    #expect(try state() == "paused" && bed.plan() == "null" && bed.books().payments.count { $0.state == .failed } == 4)
    #expect(try bed.check()["revenue"] == -671)
    #expect(
      bed.listener.letters.map { $0.subject.split(separator: " ").last } == [
        "Marquee", "through", "through", "through", "paused",
      ])
    try bed.pass(days: 91)
    #expect(try state() == "cancelled")
  }

  @Test func whoPaysWhatIsPastDueKeepsThePeriod() throws {
    try bed.add(card: "guarded")
    #expect(
      try bed.choose("basic").status == 202 && bed.plan() == "null"
        && bed.choose("premium").problem == "payment-pending")
    try bed.press("approve", at: bed.ask(.get, "").json?["payment"]?["action_url"])
    try bed.pass(days: 30)
    #expect(try state() == "past_due")
    try bed.press("approve", at: bed.ask(.post, "/payments", "{}").json?["payment"]?["action_url"])
    #expect(try bed.ask(.post, "/refresh").json?["next_day"] == "2027-03-31" && state() == "active")
    try bed.check()
  }

  @Test func aSecondFactorThatNobodyGivesIsGivenUp() throws {
    try bed.add(card: "guarded")
    let url = try bed.choose("basic").json?["payment"]?["action_url"]
    try bed.pass(days: 1)
    try bed.press("approve", at: url)
    #expect(try bed.check() == [:] && bed.books().payments.map(\.failure) == ["abandoned"])
  }

  @Test func aCardThatExpiresIsWarnedOfOnce() throws {
    try bed.add()
    try bed.choose("basic")
    for days in [1030, 1036, 1040] {
      try bed.staff(.put, "/billing/accounts/\(BillingBed.id(1))/clock", #"{"days_ahead":\#(days)}"#)
      for _ in 0..<4 { try bed.rest() }
      #expect(bed.listener.letters.count { $0.subject.contains("expires") } == (days == 1030 ? 0 : 1))
    }
  }

  @Test func promotionsAndGiftsAreRedeemedOnce() throws {
    try bed.staff(.post, "/billing/promotions", #"{"code":"Winter","percent":25,"months":2,"until":"2027-06-01"}"#)
    let gift = try #require(
      bed.staff(.post, "/billing/gifts", #"{"amount":1000,"currency":"EUR"}"#).json?["code"]?.string)
    try bed.add(card: nil)
    try bed.add(2)
    try bed.add(3, country: "GB")
    let redeem = { try bed.ask(.post, "/gifts", #"{"code":"\#(gift.lowercased())"}"#, as: $0).problem }
    #expect(try [3, 1, 1, 2].map(redeem) == ["gift-currency", nil, "code-used", "code-used"])
    #expect(try bed.choose("basic").json?["credit"] == 201)
    try bed.choose("basic", #","code":"winter""#, as: 2)
    try bed.pass(days: 61)
    #expect(try bed.books(2).documents.map(\.total) == [599, 599, 799] && bed.plan() == "null")
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#, as: 2)
    #expect(try bed.choose("basic", #","code":"WINTER""#, as: 2).problem == "code-used")
    try bed.check()
  }

  @Test func newPricesHoldFromTheirDayOn() throws {
    let bed = try BillingBed(hasListener: true)
    func publish(_ day: String, basic: Int = 899) throws -> SiteAnswer {
      let market =
        #"{"countries":["DE"],"currency":"EUR","zone":"Europe/Berlin","seller":"DE","#
        + #""prices":{"basic":\#(basic),"standard":1399,"premium":1999}}"#
      return try bed.staff(
        .post, "/billing/prices",
        #"{"from":"\#(day)","sellers":{"DE":{"name":"a","address":"b","tax_id":"c"}},"markets":[\#(market)]}"#)
    }
    try bed.add()
    try bed.choose("basic")
    #expect(
      try publish("2027-02-01").problem == "price-book"
        && publish("2027-03-01", basic: -1).json?["pointer"] == "/markets/0/prices/basic")
    #expect(
      try publish("2027-03-01").status == 200 && publish("2027-03-01").status == 200
        && publish("2027-03-01", basic: 999).status == 409)
    try bed.pass(days: 61)
    #expect(
      try bed.books().documents.map { "\($0.number ?? "") \($0.total)" } == [
        "EU-2027-000001 799", "EU-2027-000002 799", "DE-2027-000001 899",
      ])
  }

  @Test func aFractionalTaxRateIsCharged() throws {
    func publish(_ rate: String) throws -> SiteAnswer {
      let tax = #""tax":{"name":"Sales tax","basis_points":\#(rate),"is_included":false},"#
      return try bed.publish(country: "US", currency: "USD", basic: 1000, more: tax)
    }
    #expect(try publish("800.0").status == 200)
    #expect(try bed.staff(.get, "/billing/prices").text.contains(#""basis_points":800,"#))
    #expect(try publish("887.5").status == 200)
    try bed.add(country: "US")
    try bed.choose("basic")
    #expect(try bed.check("USD")["tax"] == -89 && bed.books().documents.map { "\($0.taxRule.rate)" } == ["8.875%"])
  }

  @Test func whatCannotBeSoldBooksNothing() throws {
    try bed.add(card: "declined")
    try bed.add(2, country: "BR", card: nil)
    try bed.add(3, card: nil)
    let answers = try [
      bed.choose("gold"), bed.choose("basic", #","code":"none""#),
      bed.choose("basic", #","return_path":"evil.example""#),
      bed.choose("basic", as: 2), bed.choose("basic", as: 3), bed.ask(.put, "/subscription/pause", #"{"months":1}"#),
      bed.staff(.post, "/billing/gifts", #"{"amount":-5,"currency":"EUR"}"#),
      bed.staff(.post, "/billing/gifts", #"{"amount":9999999,"currency":"EUR"}"#),
      bed.staff(.post, "/billing/gifts", #"{"amount":500,"currency":"CHF"}"#),
    ]
    #expect(
      answers.map(\.problem) == [
        "request", "no-code", "request", "no-price", "no-card", "not-subscribed", "request", "request", "request",
      ])
    #expect(
      try (0..<13).map { _ in try bed.choose("basic").problem } == Array(repeating: "declined", count: 12) + ["orders"])
    #expect(try bed.check() == [:] && bed.plan() == "null")
  }

  @Test func whoIsErasedPaysNoMoreAndHisInvoicesStay() throws {
    try bed.add()
    try bed.choose("basic")
    let url = try #require(bed.ask(.get, "/documents").json?["documents"]?[0]?["html_url"]?.string)
    let receipt = { try bed.site.get(String(url.dropFirst("http://node:8080".count))).text }
    #expect(try receipt().contains("p1@example.org"))
    try bed.loop.run { try await bed.service.forget(account: BillingBed.id(1)) }
    #expect(bed.plan() == "null")
    bed.loop.pass(.seconds(1))
    #expect(bed.bed.error("DELETE FROM marquee.users WHERE user_id = \(BillingBed.id(1))") == "")
    #expect(try receipt().contains("EU-2027-000001") && !receipt().contains("@example"))
    try bed.pass(days: 40)
    #expect(try invoices().count == 1 && bed.choose("basic").status == 403 && receipt().contains("not-found"))
    let standing = try bed.books().standing
    #expect(standing.card == nil && standing.customerID == nil && bed.plan() == "")
  }
}
