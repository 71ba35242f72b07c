// `marquee billing`: what support does about a customer's money.

import Accounts
import Base
import Billing
import CLI
import Connect
import Ledger
import LocalSystem
import Web

extension Command {
  private static let reason = OptionRule(
    name: "--reason", value: "TEXT", help: "The reason, for the audit trail.", isRequired: true)
  private static let fourEyes =
    "Adjustments that total more than the price book's approval_above, or 14 days, within 30 days need another staff"
    + " member's approval."

  public static var billingCommands: [Command] {
    func command(
      _ word: String, _ summary: String, _ positions: [String] = [], _ options: [OptionRule] = [], notes: String = "",
      _ run: @escaping (Customer) throws -> CommandResult
    ) -> Command {
      .remote(["billing", word], summary, positions: ["EMAIL"] + positions, options: options, notes: notes) {
        try run(Customer($0))
      }
    }
    let after = OptionRule(
      name: "--after", value: "N", help: "Sends only events after this sequence number (default: all).")
    let now = OptionRule(name: "--now", help: "Ends it at once, and credits the unused days.")
    let additional = OptionRule(name: "--additional", help: "Refunds even if Stripe has refunded the same amount.")
    return [
      command(
        "show", "Shows an account's subscription, invoices and payments.",
        notes: "For a deleted account, pass its user ID instead of the email address."
      ) { try $0.overview() },
      command("why", "Shows an account's billing history and explains each charge.") { try $0.history() },
      command(
        "refund", "Refunds all or part of a payment.", ["PAYMENT", "[AMOUNT]"], [reason, additional], notes: fourEyes
      ) {
        try $0.adjust(.refund)
      },
      command("credit", "Credits an amount against future invoices.", ["AMOUNT"], [reason], notes: fourEyes) {
        try $0.adjust(.credit)
      },
      command("extend", "Adds free days to a subscription.", ["DAYS"], [reason], notes: fourEyes) {
        try $0.adjust(.moreDays)
      },
      command("cancel", "Cancels a subscription at the end of its period.", [], [reason, now]) {
        try $0.changeSubscription($0.arguments.has(now.name) ? .cancelNow : .cancel)
      },
      command("reactivate", "Resumes a subscription that is set to end or to pause.", [], [reason]) {
        try $0.changeSubscription(.resume)
      },
      command("change", "Changes a subscription's plan from its next period on.", ["PLAN"], [reason]) {
        try $0.changeSubscription(.changePlan)
      },
      command("grant", "Gives a plan for some days, without a charge.", ["PLAN", "DAYS"], [reason], notes: fourEyes) {
        try $0.changeSubscription(.grant)
      },
      command("approve", "Approves another staff member's refund, credit or extension.", ["ADJUSTMENT"]) {
        try $0.review(isApproved: true)
      },
      command("reject", "Rejects a pending refund, credit or extension.", ["ADJUSTMENT"]) {
        try $0.review(isApproved: false)
      },
      command("replay", "Resends an account's events to billing.event_urls.", [], [after]) {
        var body = ReplayRequest.blank
        body.after = try $0.arguments.integer("--after", in: 0...Int.max, default: 0)
        try BillingService.replayEvents.call($0.id, input: body).sendToBilling($0.arguments)
        return CommandResult(body.json, "the events will be resent within seconds")
      },
      command("skip", "Advances an account's calendar (test provider only).", ["DAYS"]) { try $0.skip() },
    ]
  }
}

private struct Customer {
  let arguments: Arguments
  let id: String

  init(_ arguments: Arguments) throws {
    self.arguments = arguments
    let name = arguments.words[0]
    id =
      UUID(name) != nil ? name : "\(try AccountService.account.call(name).send("the account", arguments).value.userID)"
  }

  // MARK: Reading

  private func read() throws -> OperationCall<NoContent, CustomerBilling>.Answer {
    try BillingService.customerBilling.call(id).sendToBilling(arguments)
  }

  func overview() throws -> CommandResult {
    let answer = try read()
    let all = answer.value
    let documents = all.documents.map(\.document)
    let issued = documents.map { one in
      [
        one.number ?? "", "\(one.day)", Currency.text(one.corrects == nil ? one.total : -one.total, in: one.currency),
        one.lines.first?.text ?? "",
      ]
    }
    let payments = zip(1..., all.payments).map { place, one in
      let refunds = one.refunds.map {
        "refund of \(Currency.text($0.amount, in: one.currency)) \($0.state.rawValue)"
          + ($0.isExternal == true ? " at Stripe" : "")
      }
      let remarks = [one.failure, one.dispute.map { "dispute \($0.rawValue)" }].compactMap(\.self) + refunds
      let invoice = documents[place: one.invoice]?.number ?? ""
      return [
        "\(place)", Currency.text(one.amount, in: one.currency), one.state.rawValue, invoice,
        remarks.joined(separator: ", "),
      ]
    }
    let tables = [
      (["DOCUMENT", "DAY", "TOTAL", "FOR"], issued), (["PAYMENT", "AMOUNT", "STATE", "INVOICE", ""], payments),
    ]
    let parts = tables.filter { !$1.isEmpty }.map { TextTable.lines([$0] + $1).joined(separator: "\n") }
    return CommandResult(answer.json, ([summary(all)] + parts + adjustments(in: all)).joined(separator: "\n\n"))
  }

  /// A table, if there are any.
  private func adjustments(in all: CustomerBilling) -> [String] {
    let rows = zip(1..., all.adjustments).map { place, one in
      ["\(place)", Self.words(one), one.state.rawValue, one.author, one.reviewer ?? "", one.reason]
    }
    let heads = ["ADJUSTMENT", "WHAT", "STATE", "BY", "REVIEWED BY", "REASON"]
    return rows.isEmpty ? [] : [TextTable.lines([heads] + rows).joined(separator: "\n")]
  }

  private func summary(_ all: CustomerBilling) -> String {
    let standing = all.standing
    var words = ["\(id) in \(standing.country ?? "no country"): no subscription"]
    if let one = standing.subscription, one.state != .cancelled {
      let next =
        one.state == .pastDue
        ? "payment is retried"
        : one.isEnding || one.state == .paused && one.isUnpaid ? "ends" : one.pauseMonths > 0 ? "pauses" : "renews"
      let smaller = one.nextTerms.map { " as \($0.id)" } ?? ""
      words = [
        "\(id) in \(standing.country ?? ""): \(one.terms.id), \(one.state.rawValue)",
        "\(next) on \(one.nextDay)\(smaller)" + (all.renewal.map { " for \($0.amountText)" } ?? ""),
      ]
    }
    words += standing.card.map { ["\($0.brand) \($0.kind == .card ? "card " : "")\($0.lastDigits)"] } ?? []
    words += standing.credit.filter { $0.value != 0 }.map { "credit \(Currency.text($0.value, in: $0.key))" }.sorted()
    return words.joined(separator: "; ")
  }

  private static func words(_ one: Adjustment) -> String {
    if one.kind == .grant { return "grant of \(one.planID ?? "") for \(one.amount) days" }
    if one.kind == .changePlan { return "change to \(one.planID ?? "")" }
    guard one.kind.hasAmount else { return one.kind.rawValue.replacing("_", with: " ") }
    let amount = one.kind == .moreDays ? "\(one.amount) days" : Currency.text(one.amount, in: one.currency)
    return "\(one.kind.rawValue) of \(amount)" + (one.payment.map { " of payment \($0)" } ?? "")
  }

  func history() throws -> CommandResult {
    var events: [Event] = []
    while true {
      let call = BillingService.customerEvents.call(id, query: ["after": "\(events.count)"])
      let page = try call.sendToBilling(arguments).value.items
      if page.isEmpty { break }
      events += page.map(\.event)
    }
    let rows = zip(1..., events).map { ["\($0)", "\($1.day)", $1.type, $1.text] }
    let all = try read().value
    return CommandResult(
      .object(["events": events.apiJSON, "adjustments": all.adjustments.apiJSON]),
      ([TextTable.lines(rows).joined(separator: "\n")] + adjustments(in: all)).joined(separator: "\n\n"))
  }

  // MARK: Changing

  func adjust(_ kind: Adjustment.Kind) throws -> CommandResult {
    let all = try read().value
    var body = AdjustmentRequest.blank
    body.kind = kind
    body.reason = arguments.text("--reason") ?? ""
    if kind == .refund { body.payment = try arguments.integer(word: 1, called: "PAYMENT", in: 1...1_000_000) }
    let payment = body.payment.flatMap { all.payments[place: Int64($0)] }
    let currency = payment?.currency ?? all.currency
    body.amount = try arguments.words.dropFirst(kind == .refund ? 2 : 1).first.map { text in
      kind == .moreDays
        ? Int64(try arguments.integer(word: 1, called: "DAYS", in: 1...366))
        : try Command.amount(text, in: currency ?? "")
    }
    if kind == .refund, arguments.has("--additional") { body.isAdditional = true }
    return try send(body) { after in
      let refund = after.payments[place: body.payment.map { Int64($0) }]?.refunds.last
      if refund?.state == .pending { return "the provider has not completed the refund yet; it is retried" }
      if refund?.state == .failed { return "the provider could not refund it, so it has become credit" }
      guard after.refundable[place: body.payment.map { Int64($0) }] == 0, let renewal = after.renewal else {
        return nil
      }
      return "it still renews on \(renewal.day); to stop that, run `marquee billing cancel \(arguments.words[0]) --now`"
    }
  }

  func changeSubscription(_ kind: Adjustment.Kind) throws -> CommandResult {
    var body = AdjustmentRequest.blank
    body.kind = kind
    body.reason = arguments.text("--reason") ?? ""
    body.planID = arguments.words.dropFirst().first
    if kind == .grant { body.amount = Int64(try arguments.integer(word: 2, called: "DAYS", in: 1...366)) }
    return try send(body) { summary($0) }
  }

  /// - Parameter note: says what follows from it, given the account afterwards.
  private func send(_ body: AdjustmentRequest, note: (CustomerBilling) -> String?) throws -> CommandResult {
    let answer: OperationCall<AdjustmentRequest, NumberedAdjustment>.Answer
    do {
      answer = try BillingService.adjust.call(id, input: body).sendToBilling(arguments)
    } catch let failure as CommandFailure where failure.problem == nil {
      throw CommandFailure(
        "\(failure); it may have been made, so check `marquee billing show` before you repeat it",
        status: failure.status)
    }
    let made = answer.value.adjustment
    let number = answer.value.number
    let pending = "needs another staff member to run `marquee billing approve \(arguments.words[0]) \(number)`"
    let outcome = "\(Self.words(made)): \(made.state == .waiting ? pending : "done")"
    let after = (try? read().value).flatMap(note)
    return CommandResult(answer.json, lines: [outcome, after].compactMap(\.self))
  }

  func review(isApproved: Bool) throws -> CommandResult {
    let number = try arguments.integer(word: 1, called: "ADJUSTMENT", in: 1...1_000_000)
    var body = AdjustmentReview.blank
    body.isApproved = isApproved
    let answer = try BillingService.reviewAdjustment.call(id, "\(number)", input: body).sendToBilling(arguments)
    let made = answer.value
    return CommandResult(answer.json, "\(Self.words(made)): \(made.state.rawValue)")
  }

  func skip() throws -> CommandResult {
    var body = TestClockRequest.blank
    body.daysAhead = try arguments.integer(word: 1, called: "DAYS", in: 1...3650)
    body.daysAhead += Int(try read().value.standing.daysAhead)
    let clock = try BillingService.moveTestClock.call(id, input: body).sendToBilling(arguments)
    let today = clock.value.today
    return CommandResult(
      clock.json, "the date for \(arguments.words[0]) is now \(today); anything due is processed within seconds")
  }
}
