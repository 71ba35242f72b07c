// One customer of a `StripeRun`: what they and support do, and what they have agreed to by that.

import Base
import Checkers
import TestStripe
import Viewers
import World

final class PayingCustomer {
  static let methods = ["card", "card", "link", "sepa_debit"]

  let id: UUID
  let email: String
  var history = ChargeHistory()
  var viewing = UnpaidViewing()
  /// The one that was imported.
  private(set) var stripeSubscription: StripeObject?
  private var wasPaidUp = false
  private var cancellationPath: String?
  private unowned let run: StripeRun

  private var site: BillingSite { run.site }

  /// The end of what Stripe's own subscription has billed.
  var billedUntil: Int64 { wasPaidUp ? (stripeSubscription?.number("current_period_end") ?? 0) / 86_400 : 0 }
  var isStripeCollecting: Bool { ["past_due", "incomplete"].contains(stripeSubscription?["status"].string) }

  init(number: Int, _ run: StripeRun) {
    self.run = run
    id = run.site.loop.world.entropy.uuid()
    email = "c\(number)@example.org"
    _ = site.store.result("INSERT INTO marquee.users (user_id, email, country) VALUES (\(id), '\(email)', 'DE')")
  }

  /// The file knows neither their price nor their interval. The operator imports it twice.
  func moveIn(status: String) throws {
    let isYearly = run.random.oneIn(3)
    let amount: Int64 = run.pick(isYearly ? [4900, 6900] : [399, 699])
    let days = Int64(2 + run.random.below(isYearly ? 360 : 28))
    let subscription = site.stripe.addSubscription(
      amount: amount, interval: isYearly ? "year" : "month", daysLeft: days, method: run.pick(Self.methods + ["source"])
    )
    subscription["status"] = .string(status)
    stripeSubscription = subscription
    wasPaidUp = ["active", "trialing"].contains(status)
    addPast(of: subscription)
    run.note("\(email) moves in: \(status)")
    var row = ImportedSubscription()
    row.plan = "small"
    row.country = "DE"
    row.customerID = subscription["customer"].string
    row.options.stopsStripe = true
    row.isEnding = !wasPaidUp
    for _ in 0..<2 {
      let prepared = try site.wait { try await self.site.services[0].seller.prepare(row, for: self.id) }
      try site.wait { try await prepared.apply() }
      if wasPaidUp, prepared.nextCharge == nil { run.fail("the import ends the subscription of \(email)") }
      if !wasPaidUp, prepared.nextCharge != nil { run.fail("the import renews \(email), who is \(status)") }
    }
    guard wasPaidUp else { return }
    history.chose(isYearly ? "yearly" : "small", price: amount, on: site.today, isCertain: true)
    // Somebody turns it on again in the dashboard.
    if run.random.oneIn(3) { subscription["cancel_at_period_end"] = false }
  }

  /// Charges by Stripe Billing, of which one may be disputed already.
  private func addPast(of subscription: StripeObject) {
    let charges = (0...run.random.below(3)).compactMap { _ in site.stripe.addCharge(for: subscription) }
    guard run.random.oneIn(3) else { return }
    let dispute = site.stripe.dispute(run.pick(charges), reason: run.pick(["fraudulent", "subscription_canceled"]))
    if run.random.oneIn(2) { site.stripe.close(dispute, isWon: run.random.oneIn(2)) }
  }

  func read(_ letter: Letter) {
    let words = letter.text.split(whereSeparator: \.isWhitespace)
    guard let index = words.firstIndex(of: "renews") else { return }
    cancellationPath = words.last.map { String($0.dropFirst("https://tv.example".count)) }
    if cancellationPath?.hasPrefix("/cancel/") != true { run.fail("an email to \(email) has no way to cancel") }
    guard index == 1, let amount = Int64(words[6].filter(\.isNumber)) else { return }
    run.note("\(email) reads: \(words.prefix(7).joined(separator: " "))")
    history.notified(of: String(words[0]), amount: amount, on: site.today)
  }

  func act() throws {
    let answer = try ask("GET", "")
    guard answer.status == 200 else { return }
    let overview = answer.json
    if overview["card"] == nil || overview["remedy"] == "new_card" || run.random.oneIn(15) { try addMethod() }
    if overview["state"] == "past_due" && !run.random.oneIn(4) {
      history.shownTotal = max(
        history.shownTotal, (overview["next_total"]?.integer ?? 0) - min(0, overview["credit"]?.integer ?? 0))
      try ask("POST", "/payments")
      return
    }
    switch overview["plan_id"] == nil ? 0 : run.random.below(12) {
    case 0..<3: try choose()
    case 3: left(try ask("PUT", "/subscription/ending", ["when": run.pick(["now", "period_end"])]))
    case 4: if let cancellationPath { left(try site.ask("POST \(cancellationPath)")) }
    case 5: left(try ask("POST", "/subscription/withdrawal"))
    case 6: left(try support(["kind": run.pick(["cancel", "cancel_now"])]))
    case 7: try pause()
    case 8: try support(["kind": "credit", "amount": .integer(Int64(1 + run.random.below(900)))])
    default:
      let count = try site.ask("GET /billing/accounts/\(id)").json["payments"]?.array?.count ?? 0
      try support([
        "kind": "refund", "payment": .integer(Int64(count - run.random.below(2))), "amount": run.pick([.null, 150]),
      ])
    }
  }

  private func addMethod() throws {
    guard try ask("POST", "/card-setups").status == 201, let page = site.stripe.all("session").last else { return }
    site.stripe.complete(page, with: run.pick(Self.methods))
    try ask("POST", "/refresh")
  }

  private func choose() throws {
    let overview = try ask("GET", "").json
    guard let offers = overview["offers"]?.array, !offers.isEmpty else { return }
    let offer = run.pick(offers)
    let plan = offer["plan_id"]?.string ?? ""
    let isNew = overview["plan_id"] == nil || overview["state"] == "paused"
    // Keeping one's plan accepts no new price.
    let price = isNew || overview["plan_id"] != offer["plan_id"] ? offer["price"]?.integer ?? 0 : 0
    let before = history
    if isNew { history.restarted(isTrial: offer["is_trial"] == true) }
    history.shownTotal = max(offer["total"]?.integer ?? 0, offer["to_pay"]?.integer ?? 0)
    history.chose(plan, price: price, on: site.today, isCertain: false)
    let answer = try ask("PUT", "/subscription", ["plan_id": .string(plan), "expected_total": offer["total"] ?? 0])
    guard answer.status < 300 else {
      history = before
      let isBilled = ["active", "trialing"].contains(stripeSubscription?["status"].string) || isStripeCollecting
      if answer.json["title"]?.string?.hasPrefix("Stripe still bills") == true, !isBilled {
        run.fail("\(email) cannot subscribe, although Stripe bills nothing")
      }
      return
    }
    if answer.status == 202 || answer.json["is_ending"] == false { history.cancelledDay = nil }
    history.chose(plan, price: price, on: site.today, isCertain: answer.status == 200)
    history.promised(renewalOn: answer.status == 200 ? StripeRun.day(answer.json["next_day"]) : 0, today: site.today)
  }

  /// No months undo a pause or a cancellation.
  private func pause() throws {
    let months = run.random.below(3)
    let answer = try ask("PUT", "/subscription/pause", ["months": .integer(Int64(months))])
    guard answer.status < 300 else { return }
    history.cancelledDay = nil
    history.promised(renewalOn: StripeRun.day(answer.json["next_day"]) + 28 * Int64(months), today: site.today)
  }

  private func left(_ answer: BillingSite.Answer) {
    guard answer.status < 300, history.cancelledDay == nil else { return }
    run.note("\(email) has cancelled")
    history.cancelledDay = site.today
  }

  @discardableResult
  private func ask(_ method: String, _ path: String, _ body: KeyValuePairs<String, JSON> = [:]) throws
    -> BillingSite.Answer
  {
    let answer = try site.ask("\(method) /api/v1/billing\(path)", .object(body), as: "\(id)")
    let state = ["state", "plan_id", "next_day", "title"].compactMap { answer.json[$0]?.string }
    run.note("\(email): \(method) \(path) \(JSON.object(body).text): \(answer.status) \(state)")
    return answer
  }

  @discardableResult
  private func support(_ body: KeyValuePairs<String, JSON>) throws -> BillingSite.Answer {
    let json = JSON.object(body).adding([JSON.Member("reason", "asked for")])
    let answer = try site.ask("POST /billing/accounts/\(id)/adjustments", json)
    run.note("support for \(email): \(json.text): \(answer.status)")
    return answer
  }
}
