import Base
import TestWeb
import Testing
import Viewers
import Web

@testable import Billing
@testable import Ledger

extension BillingBed {
  /// Germany has 25% tax in its prices, and France a trial and no tax.
  @discardableResult
  func publishOwnPlans(_ edit: (String) -> String = { $0 }) throws -> SiteAnswer {
    let prices = #""prices":{"free":0,"solo":500,"year":4800,"family":12000}"#
    let book = """
      {"from":"now","sellers":{"XX":{"name":"a","address":"b","tax_id":"c"}},"plans":[
       {"id":"free","name":"Free","interval":"free","tier":"basic","max_downloads":0,"max_lines":480},
       {"id":"solo","name":"Solo","interval":"month","tier":"standard","max_streams":1},
       {"id":"year","name":"Solo Year","interval":"year","tier":"standard","max_streams":1},
       {"id":"family","name":"Family","interval":"year","tier":"standard","max_streams":6}],"markets":[
       {"countries":["DE"],"currency":"EUR","zone":"UTC","seller":"XX",\(prices),
        "tax":{"name":"VAT","basis_points":2500,"is_included":true}},
       {"countries":["FR"],"currency":"EUR","zone":"UTC","seller":"XX","trial_days":7,\(prices)}]}
      """
    return try staff(.post, "/billing/prices", edit(book))
  }

  @discardableResult
  func pick(_ id: String, _ more: String = "", as person: Int = 1) throws -> SiteAnswer {
    try ask(.put, "/subscription", #"{"plan_id":"\#(id)"\#(more)}"#, as: person)
  }

  /// Cheaper than `pass`: the schedule runs only on the last day, late enough for every renewal.
  func jump(to day: String) throws {
    let evening = try #require(Day(.string(day))).start(in: nil) + 21 * 3_600_000
    loop.pass(.milliseconds(evening - loop.clock.wallMilliseconds))
    try round()
  }

  func totals(_ person: Int = 1) throws -> [Int64] { try books(person).documents.map(\.total) }

  func adopt(_ plan: String, until: String, customer: String = "cus_old", as person: Int = 1) throws -> String? {
    let body = #"{"plan":"\#(plan)","paid_until":"\#(until)","stripe_customer":"\#(customer)"}"#
    let answer = try staff(.put, "/billing/accounts/\(Self.id(person))/import", body)
    return (answer.json?["result"] ?? answer.json?["pointer"])?.string ?? answer.problem
  }
}

@Suite struct OwnPlanTests {
  private let bed: BillingBed

  init() throws {
    bed = try BillingBed(on: "2027-01-01")
    try bed.add()
  }

  private func offers(as person: Int = 1) throws -> [String]? {
    try bed.ask(.get, "", as: person).json?["offers"]?.array?.compactMap { $0["plan_id"]?.string }
  }

  @Test func oneBuiltInPlanCanBeSold() throws {
    let book = """
      {"from":"2027-01-03","sellers":{"XX":{"name":"a","address":"b","tax_id":"c"}},
       "markets":[{"countries":["DE"],"currency":"EUR","zone":"UTC","seller":"XX","prices":{"basic":499}}]}
      """
    #expect(try bed.staff(.post, "/billing/prices", book).status == 200)
    #expect(try (0..<2).map { _ in try bed.staff(.delete, "/billing/prices/2027-01-03").status } == [200, 409])
    try bed.staff(.post, "/billing/prices", book)
    try bed.jump(to: "2027-01-03")
    #expect(try offers() == ["basic"] && bed.choose("premium").problem == "not-on-sale")
    #expect(try bed.staff(.delete, "/billing/prices/2027-01-03").status == 409)
    try bed.choose("basic")
    #expect(try bed.totals() == [499] && bed.books().standing.subscription?.json["terms"] == nil)
  }

  @Test func aMistakeNamesItsField() throws {
    try bed.publishOwnPlans()
    for (right, wrong, pointer) in [
      (#""month""#, #""year""#, "/plans/1/interval"), (":480}", ":500}", "/plans/0/max_lines"),
      ("Family", "solo", "/plans/3/name"), (#""free":0"#, #""free":100"#, "/markets/0/prices/free"),
      (":500", ":0", "/markets/0/prices/solo"), (#""solo":"#, #""sollo":"#, "/markets/0/prices/sollo"),
      (#""tier""#, #""is_retired":true,"tier""#, "/plans"), (":6}", ":0}", "/plans/3/max_streams"),
    ] {
      #expect(try bed.publishOwnPlans { $0.replacing(right, with: wrong) }.json?["pointer"]?.string == pointer)
    }
    try bed.publishOwnPlans()
    #expect(try bed.staff(.get, "/billing/prices").json?["versions"]?.array?.count == 2)
    #expect(try bed.loop.run { try await bed.service.seller.countriesOnSale() } == ["DE", "FR"])
  }

  @Test func aYearIsProratedAndCreditedByTheDay() throws {
    try bed.publishOwnPlans()
    #expect(try bed.pick("year").json?["next_day"] == "2028-01-01" && bed.plan() == "standard")
    try bed.jump(to: "2027-07-01")
    try bed.pick("family")
    #expect(try bed.pick("solo").json?["next_plan_id"] == "solo")
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#)
    // 7200 * 184 / 365; then 183 of 365 days, and 183 of 184.
    #expect(try bed.totals() == [4800, 3629, 2406, 3609] && bed.check()["credits"] == -6015)
  }

  @Test(arguments: [false, true])
  func anUpgradeInAnotherCurrencyWaitsForTheNextPeriod(isImported: Bool) throws {
    try bed.publishOwnPlans()
    if isImported { _ = try bed.adopt("year", until: "2027-12-31") } else { try bed.pick("year") }
    #expect(try bed.publishOwnPlans { $0.replacing("EUR", with: "JPY") }.status == 200)
    #expect(try bed.pick("family").json?["next_plan_id"] == "family")
    #expect(try bed.totals() == (isImported ? [] : [4800]))
  }

  @Test func anotherIntervalBeginsWithTheNextPeriod() throws {
    try bed.publishOwnPlans()
    try bed.staff(.post, "/billing/promotions", #"{"code":"HALF","percent":50,"months":4}"#)
    try bed.pick("solo", #","code":"HALF""#)
    #expect(try bed.pick("year").json?["plan_id"] == "solo")
    try bed.jump(to: "2027-01-17")
    #expect(try bed.pick("family").json?["plan_id"] == "family")
    try bed.jump(to: "2027-02-01")
    try bed.jump(to: "2028-02-01")
    // (500 - 250) * 15 / 31; then half off three of twelve months.
    #expect(try bed.totals() == [250, 120, 10_500, 12_000])
    try bed.check()
  }

  @Test func aFreePlanNeedsNoCardAndLeavesOneTrial() throws {
    try bed.publishOwnPlans()
    try bed.add(2, country: "FR", card: nil)
    #expect(try bed.pick("free", as: 2).json?["state"] == "active" && bed.plan(2) == "basic")
    #expect(try bed.pick("solo", as: 2).problem == "no-card")
    try bed.jump(to: "2027-03-01")
    try bed.give("good", as: 2)
    #expect(try bed.pick("solo", as: 2).json?["state"] == "trial" && bed.pick("free", as: 2).json?["plan_id"] == "solo")
    try bed.jump(to: "2027-03-08")
    #expect(try bed.plan(2) == "basic" && bed.totals(2) == [])
    #expect(try bed.pick("solo", as: 2).json?["state"] == "active" && bed.totals(2) == [500])
    try bed.check()
  }

  @Test func onlyItsSubscribersKeepARetiredPlan() throws {
    try bed.choose("premium")
    try bed.publishOwnPlans()
    try bed.add(2)
    try bed.pick("solo", as: 2)
    try bed.publishOwnPlans { $0.replacing(#""Solo","#, with: #""Solo","is_retired":true,"max_lines":720,"#) }
    #expect(try offers() == ["premium", "free", "year", "family"] && bed.pick("solo").problem == "not-on-sale")
    #expect(try bed.books(2).standing.terms?.limits.maxLines == 1080)
    try bed.jump(to: "2027-02-01")
    #expect(try bed.totals() == [1799, 1799] && bed.totals(2) == [500, 500])
    #expect(try bed.books(2).standing.terms?.limits.maxLines == 720)
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#, as: 2)
    #expect(try bed.pick("solo", as: 2).problem == "not-on-sale")
    try bed.check()
  }

  @Test func limitsAreReadAgainOnlyAfterAChange() throws {
    func look(_ known: Entitlement?) throws -> Entitlement {
      bed.runner.reset()
      return try bed.loop.run {
        try await PlanCell(BillingBed.id(1), bed.service.store.strong, reading: .committed, seller: bed.service.seller)
          .entitlement(known: known.flatMap { Entitlement(stored: $0.stored) })
      }
    }
    try bed.publishOwnPlans()
    try bed.pick("solo")
    let first = try look(nil)
    try bed.jump(to: "2027-02-01")
    #expect(try first.limits.maxStreams == 1 && look(first) == first && bed.runner.statements.count == 1)
    try bed.pick("family")
    #expect(try look(first).limits.maxStreams == 6)
  }

  @Test func aCancellationNamesTheLastDayOnce() throws {
    try bed.choose("basic")
    for when in ["period_end", "period_end", "never"] {
      try bed.ask(.put, "/subscription/ending", #"{"when":"\#(when)"}"#)
    }
    let events = try bed.loop.run { try await bed.service.store.events(of: BillingBed.id(1), after: 0) }
    #expect(events.compactMap { $0.event.lastDay?.description } == ["2027-01-31"])
  }

  @Test func theReportFollowsTheLedger() throws {
    try bed.publishOwnPlans()
    try bed.pick("year")
    for (person, country) in [(2, "FR"), (3, "FR"), (4, "DE")] { try bed.add(person, country: country) }
    try bed.pick("solo", as: 2)
    #expect(try bed.adopt("solo", until: "2027-02-28", as: 4) == "adopted")
    try bed.jump(to: "2027-01-08")
    try bed.pick("free", as: 2)
    try bed.jump(to: "2027-01-30")
    try bed.pick("solo", as: 3)
    try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#, as: 3)
    try bed.staff(.get, "/billing/report")
    try bed.jump(to: "2027-02-08")
    let csv = try bed.staff(.get, "/billing/report?from=2027-01&to=2027-02&format=csv").text
    // January earns 31 of 365 days of 38.40, and 24 of 31 days of 5.00.
    #expect(
      csv.split(separator: "\r\n").dropFirst() == [
        "2027-01,3,1,0,2,1,0,0.0,2,1,7.13,12.20", "2027-02,2,0,1,0,0,1,0.3333,0,0,4.07,7.20",
      ])
    bed.runner.reset()
    let report = try #require(bed.staff(.get, "/billing/report?from=2027-01&to=2028-12").json)
    #expect(try bed.runner.statements.count == 2 && bed.audit().differences(from: report) == [])
    #expect(try bed.staff(.get, "/billing/report?from=2027-13").status == 400)
  }
}

@Suite struct SavedCardTests {
  private let bed: BillingBed
  private var stripe: FakeStripe { bed.stripe }

  init() throws {
    bed = try BillingBed(on: "2027-01-01", usesStripe: true)
    try bed.publishOwnPlans()
    try bed.add(card: nil)
    stripe.customers["cus_old"] = false
  }

  @Test func anImportIsChargedToItsDefaultCardAfterItsPaidDays() throws {
    stripe.isDown = true
    #expect(try bed.adopt("SOLO year", until: "2027-01-31") == "provider")
    stripe.isDown = false
    let results = try ["2027-01-31", "2027-01-31", "2027-02-10", "2027-01-31"].map {
      try bed.adopt("SOLO year", until: $0)
    }
    stripe.isDown = true
    #expect(results == ["adopted", "unchanged", "extended", "unchanged"])
    try bed.jump(to: "2027-02-10")
    #expect(try bed.check() == [:] && bed.plan() == "standard")
    try bed.jump(to: "2027-02-11")
    #expect(try bed.totals() == [] && bed.plan() == "standard")
    stripe.isDown = false
    try bed.check()
    #expect(stripe.charges == [4800] && stripe.intents.first?.fields["payment_method"] == "pm_default")
    #expect(try bed.adopt("solo", until: "2029-01-01") == "unchanged")
  }

  @Test func aLaterImportCanCancelTheRenewal() throws {
    #expect(try bed.adopt("solo", until: "2027-01-05") == "adopted")
    let body = #"{"plan":"solo","paid_until":"2027-01-05","is_ending":true}"#
    try bed.staff(.put, "/billing/accounts/\(BillingBed.id(1))/import", body)
    try bed.jump(to: "2027-01-06")
    #expect(try bed.check() == [:] && bed.plan() == "null")
  }

  @Test func aDoubtfulImportChargesNothing() throws {
    #expect(
      try bed.adopt("gold", until: "2027-02-01") == "/plan" && bed.adopt("solo", until: "2207-01-01") == "/paid_until")
    #expect(try bed.adopt("solo", until: "2027-02-01", customer: "sub_1") == "/stripe_customer")
    #expect(try bed.adopt("solo", until: "2026-06-01") == "expired" && bed.plan() == "null")
    #expect(try bed.adopt("solo", until: "2027-01-05", customer: "cus_unknown") == "adopted")
    try bed.jump(to: "2027-01-06")
    #expect(try stripe.intents.isEmpty && bed.books().standing.subscription?.state == .pastDue)
    try bed.check()
  }

  @Test func anIndianCardRenewsUnderAMandate() throws {
    stripe.cardCountry = "IN"
    try bed.ask(.post, "/card-setups", "{}")
    try bed.pick("solo")
    try bed.jump(to: "2027-02-01")
    #expect(stripe.charges == [500, 500])
    stripe.mandates = []
    try bed.jump(to: "2027-03-01")
    #expect(try bed.books().payments.last?.failure == "authentication_required")
    try bed.ask(.post, "/payments", "{}")
    try bed.jump(to: "2027-04-01")
    #expect(stripe.charges == [500, 500, 500, 500])
    try bed.check()
  }

  @Test func anIndianCardStillPaysWhereStripeHasNoMandates() throws {
    stripe.cardCountry = "IN"
    stripe.offersMandates = false
    try bed.ask(.post, "/card-setups", "{}")
    #expect(try bed.pick("solo").status == 200 && stripe.charges == [500])
  }
}
