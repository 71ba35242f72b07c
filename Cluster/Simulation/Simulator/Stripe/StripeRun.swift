// Two years of billing against a Stripe that acts by itself, with lost webhooks, restores and wrong clocks. Each charge
// is checked as it reaches the bank (`ChargeHistory`), and each unpaid day of viewing is counted (`GracePeriod`).
// In the end each ledger must equal Stripe's records.

import Base
import Billing
import Checkers
import Crypto
import TestStore
import TestStripe
import TestWorld
import Web
import World

public final class StripeRun {
  private struct Copy {
    let seconds: Int64
    let restore: () -> Void
  }

  /// As `--workloads` has it. It runs alone.
  public static let name = "stripe"
  private static let days = 730

  let site: BillingSite
  var random: SeededGenerator
  private let log: ((String) -> Void)?
  private var report: RunReport
  private var customers: [PayingCustomer] = []
  private var copy: Copy?
  private var isCalm = true
  /// By invoice number, the document that first had it, also in a history that was given up.
  private var numbered: [String: String] = [:]

  private var stripe: StripeAccount { site.stripe }

  public init(seed: UInt64, log: ((String) -> Void)? = nil) {
    var swarm = Swarm()
    swarm.workloads = [Self.name]
    report = RunReport(seed: seed, swarm: swarm)
    site = BillingSite(seed: seed)
    random = SeededGenerator(seed: ~seed)
    self.log = log
  }

  public func run() -> RunReport {
    stripe.bank = { [unowned self] in authorize($0) }
    site.server.fault = { [unowned self] in !isCalm && random.oneIn(40) ? pick([.requestLost, .answerLost]) : nil }
    do {
      try publishPrices(rise: 0)
      customers = (0..<5).map { PayingCustomer(number: $0, self) }
      try customers[0].moveIn(status: "active")
      for customer in customers[1...2] { try customer.moveIn(status: pick(StripeAccount.subscriptionStatuses)) }
      for _ in 0..<Self.days where report.problems.isEmpty { try live() }
      if report.problems.isEmpty { try compareLedgers() }
    } catch { fail((error as? OperatorFailure)?.text ?? "\(error)") }
    let charges = stripe.all("charge")
    report.counters.operations = site.server.requestCount
    report.counters.acknowledgedWrites = charges.count
    report.virtualSeconds = Double(site.loop.clock.now.nanoseconds) / 1e9
    let summary = charges.flatMap { "\($0.id) \($0.number("created")) \(stripe.net(of: $0))".utf8 }
    report.hash = SHA256.digest(summary).prefix(8).reduce(0) { $0 << 8 | UInt64($1) }
    return report
  }

  func pick<Value>(_ values: [Value]) -> Value { values[random.below(values.count)] }
  func note(_ text: @autoclosure () -> String) { log?("\(CivilTime.dateText(days: site.today)) \(text())") }
  func fail(_ text: String) { report.problems.append("\(CivilTime.dateText(days: site.today)): \(text)") }

  static func day(_ date: JSON?) -> Int64 {
    let parts = (date?.string ?? "").split(separator: "-").compactMap { Int64($0) }
    return parts.count == 3 ? CivilTime.days(year: parts[0], month: parts[1], day: parts[2]) : 0
  }

  // MARK: A day

  private func live() throws {
    isCalm = false
    passToNextEvening()
    for clock in site.clocks { clock.errorSeconds = Int64(random.below(40)) - 20 }
    if random.oneIn(15) { actAtStripe() }
    try changeUnknownErrors()
    if random.oneIn(120) { try workByWrongClocks() }
    let requests = stripe.all("payment_intent").count
    if site.isAnyAccountDue || !stripe.outbox.isEmpty { try work() } else { try site.idle() }
    var isBusy = stripe.all("payment_intent").count > requests
    if random.oneIn(120) { try publishPrices(rise: random.below(5)) }
    if random.oneIn(10) {
      try pick(customers).act()
      isBusy = true
    }
    if copy == nil, random.oneIn(150) {
      note("a copy is made")
      copy = Copy(seconds: site.loop.clock.wallSeconds, restore: site.store.replica.copy())
    }
    site.loop.pass(.seconds(60))
    if isBusy, site.isAnyAccountDue { try work() }
    if let copy, random.oneIn(15) { try goBack(to: copy) }
    for customer in customers {
      if let problem = try customer.viewing.check(customer.id, at: site) { fail("\(customer.email) \(problem)") }
    }
  }

  /// All of a day's renewals are due by then.
  private func passToNextEvening() {
    site.loop.pass(.seconds((site.today + 1) * 86_400 + 20 * 3600 + 60 - site.loop.clock.wallSeconds))
    stripe.catchUp()
  }

  /// A third of the webhooks are lost, and the comparison is often late.
  private func work(afterSeconds: Int = 0) throws {
    site.loop.pass(.seconds(afterSeconds))
    let events = stripe.outbox.filter { _ in !random.oneIn(3) }
    stripe.outbox = []
    try site.work(delivering: events, compares: isCalm || random.oneIn(6))
    for letter in site.mailbox.emails { customers.first { $0.email == letter.recipient }?.read(letter) }
    site.mailbox.emails = []
  }

  private func publishPrices(rise: Int) throws {
    note("prices are \(rise) steps above the first")
    let book = """
      {"from": "now", "sellers": {"EU": {"name": "Example", "address": "1 Road", "tax_id": "X1"}},
       "plans": [{"id": "small", "name": "small", "interval": "month", "tier": "basic"},
        {"id": "large", "name": "large", "interval": "month", "tier": "premium"},
        {"id": "yearly", "name": "yearly", "interval": "year", "tier": "basic"}],
       "markets": [{"countries": ["DE"], "currency": "EUR", "zone": "UTC", "seller": "EU",
        "trial_days": \(pick([0, 14])), "tax": {"name": "VAT", "basis_points": 1900, "is_included": true},
        "prices": {"small": \(699 + 100 * rise), "large": \(1299 + 200 * rise), "yearly": \(6900 + 1000 * rise)}}]}
      """
    try site.ask("POST /billing/prices", JSON(parsing: book))
    try work(afterSeconds: 3)
  }

  private func actAtStripe() {
    func recent(_ kind: String) -> StripeObject? { stripe.all(kind).isEmpty ? nil : pick(stripe.all(kind).suffix(5)) }
    switch random.below(14) {
    case 0..<3:
      if let charge = recent("charge") { stripe.refund(pick([100, charge.number("amount")]), of: charge) }
    case 3, 4:
      guard let charge = recent("charge"), charge["disputed"] != true, stripe.net(of: charge) > 0 else { return }
      stripe.dispute(charge, reason: pick(["fraudulent", "subscription_canceled"]))
    case 5..<8:
      guard let open = stripe.all("dispute").first(where: { $0["status"] == "needs_response" }) else { return }
      stripe.close(open, isWon: random.oneIn(2))
    case 8, 9: if let method = recent("payment_method"), method["customer"] != .null { stripe.detach(method) }
    case 10: if let refund = recent("refund") { stripe.fail(refund) }
    case 11:
      guard let charge = recent("charge"), !stripe.all("dispute").contains(where: { $0["charge"] == charge.link })
      else { return }
      stripe.inquire(about: charge)
    case 12: if let method = recent("payment_method"), method["type"] == "sepa_debit" { stripe.endMandate(of: method) }
    default: recent("subscription")?["cancel_at_period_end"] = true
    }
    if let event = stripe.outbox.last { note("at Stripe: \(event.text)") }
  }

  // MARK: Faults

  /// For about two months, Stripe answers some calls about one customer with an error that Marquee does not know.
  private func changeUnknownErrors() throws {
    guard random.oneIn(stripe.unknownErrors.isEmpty ? 120 : 60) else { return }
    guard stripe.unknownErrors.isEmpty, let id = try site.standing(of: pick(customers).id)["customer_id"]?.string else {
      note("the unknown errors end")
      stripe.unknownErrors = [:]
      return
    }
    let error: StripeAccount.UnknownError = pick([.onCharge, .onConfirmation, .onRead])
    note("unknown errors begin for \(id): \(error)")
    stripe.unknownErrors[id] = error
  }

  /// One clock or both are weeks ahead, or hours or weeks behind, and are then corrected.
  private func workByWrongClocks() throws {
    let hours: Int64 = pick([-960, -9, 72, 960, 9600])
    note("clocks are off by \(hours) hours")
    for clock in site.clocks.suffix(pick([1, 2])) { clock.errorSeconds = hours * 3600 }
    if random.oneIn(2) { site.restart() }
    try work()
    for clock in site.clocks { clock.errorSeconds = 0 }
    site.loop.pass(.seconds(61))
  }

  /// By a restore from a backup, or by putting back disk copies, of which billing is not told.
  private func goBack(to copy: Copy) throws {
    // A decision reaches Stripe seconds after it is made, if Stripe is up.
    isCalm = true
    stripe.unknownErrors = [:]
    for _ in 0..<2 { try work(afterSeconds: 2600) }
    try checkInvoiceNumbers()
    self.copy = nil
    copy.restore()
    for customer in customers { customer.viewing.ledgerWentBack() }
    site.restart()
    let isBackup = random.oneIn(2)
    note(isBackup ? "the backup is restored" : "the disk copies are put back")
    if isBackup { try site.wait { try await self.site.services[0].finish(Restore(seconds: copy.seconds)) } }
    try work()
    var answer = try site.ask("POST /billing/resumption", node: 0)
    while answer.json["state"] == "running" {
      site.loop.pass(.seconds(1))
      answer = try site.ask("GET /billing/resumption", node: 0)
    }
    if answer.json["state"] != "done" { fail("billing does not resume: \(answer.json.text)") }
    try work(afterSeconds: 60)
  }

  // MARK: Checks

  private func customer(of object: StripeObject) -> PayingCustomer? {
    customers.first { object["metadata"]["reference"]?.string?.hasPrefix("\($0.id)") == true }
  }

  /// - Returns: the bank's decline code.
  private func authorize(_ intent: StripeObject) -> String? {
    guard let customer = customer(of: intent) else { return nil }
    var charge = ChargeHistory.Charge()
    charge.day = site.today
    charge.amount = intent.number("amount")
    charge.isCustomerPresent = intent["off_session"] != true
    let same = stripe.all("payment_intent").filter { $0["payment_method"] == intent["payment_method"] }
    let disputed = disputed(among: same)
    charge.isMethodDisputed = disputed.contains { self.customer(of: $0) != nil }
    charge.isDisputeEarlier = disputed.contains { self.customer(of: $0) == nil }
    charge.isProviderCollecting = customer.isStripeCollecting
    let isDebit = stripe[intent["payment_method"]]?["type"] == "sepa_debit"
    let decided = same.last {
      $0["status"] == "succeeded" || ![nil, "insufficient_funds"].contains($0["last_payment_error"]["code"]?.string)
    }
    charge.isDebitRefused = isDebit && decided?["status"] == "requires_payment_method"
    customer.viewing.bankWasAsked(on: site.today, isDebit: isDebit)
    if let period = try? JSON(parsing: intent["metadata"]["period"]?.string ?? "") {
      charge.plan = period["price"]?["plan_id"]?.string ?? ""
      let from = Self.day(period["from"])
      charge.period = from..<from + (charge.plan == "yearly" ? 365 : 28)
    }
    let hardDecline = isDebit ? pick(StripeAccount.debitFailures) : "lost_card"
    let decline = random.oneIn(8) ? pick(["insufficient_funds", "insufficient_funds", hardDecline]) : nil
    note("\(customer.email) is charged \(charge.amount): \(decline ?? "paid"), \(intent["metadata"].text)")
    for problem in customer.history.check(charge, succeeds: decline == nil, billedUntil: customer.billedUntil) {
      fail("\(customer.email): \(problem)")
    }
    return decline
  }

  /// Unless it was fraud, a dispute stops counting once it is won, or the customer pays with that method again.
  /// - Parameter intents: those of one payment method.
  private func disputed(among intents: [StripeObject]) -> [StripeObject] {
    let consent = intents.last { $0["off_session"] == false && $0["status"] == "succeeded" }?.number("created") ?? 0
    let counting = stripe.all("dispute").filter { dispute in
      let isTaken = dispute["status"] == "needs_response" || dispute["status"] == "lost"
      let isAfterConsent = dispute.number("created") > consent
      // A customer may have paid with the method while the bank was still inquiring.
      let isFraud = dispute["reason"] == "fraudulent" && (isAfterConsent || dispute["was_inquiry"] != true)
      return isFraud || (isTaken && isAfterConsent)
    }
    return intents.filter { intent in counting.contains { $0["payment_intent"] == intent.link } }
  }

  private func checkInvoiceNumbers() throws {
    for customer in customers {
      let select = "SELECT body FROM marquee_strong.billing WHERE user_id = \(customer.id) AND kind = 'document'"
      for (index, body) in site.store.rows(select).enumerated() {
        let document = try JSON(parsing: body)
        guard let serial = document["serial"]?.integer, let day = document["day"]?.string else { continue }
        let number = "\(day.prefix(4))-\(document["series_suffix"]?.string ?? "")-\(serial)"
        let name = "document \(index + 1) of \(customer.email), of \(day) for \(document["total"]?.integer ?? 0)"
        let first = numbered.updateValue(name, forKey: number) ?? name
        if first != name { fail("the number \(number) is used twice: for \(first), and for \(name)") }
      }
    }
  }

  private func compareLedgers() throws {
    isCalm = true
    stripe.unknownErrors = [:]
    passToNextEvening()
    for _ in 0..<3 { try work(afterSeconds: 2600) }
    try site.audit().problems.forEach(fail)
    try checkInvoiceNumbers()
    for customer in customers {
      let select = "SELECT body FROM marquee_strong.billing WHERE user_id = \(customer.id) AND kind = 'entry'"
      let booked = try site.store.rows(select).reduce(0) {
        $0 + (try JSON(parsing: $1)["postings"]?["provider"]?.integer ?? 0)
      }
      let held = stripe.all("charge").filter { self.customer(of: $0) === customer }.reduce(0) {
        $0 + stripe.net(of: $1)
      }
      if booked != held { fail("\(customer.email): the ledger has \(booked), and Stripe has \(held)") }
    }
    if stripe.all("charge").isEmpty { fail("nothing was charged") }
  }
}
