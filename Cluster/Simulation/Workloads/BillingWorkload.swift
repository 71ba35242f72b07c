// Customers buy, change, pause, cancel and redeem, support refunds, banks dispute and calendars move on, on all nodes
// at once and with the test provider's worst cards. What is not answered is asked again. In the end the audit finds
// nothing astray and nothing under way, and every invoice that was ever shown is as it was.
//
// Meanwhile the operator replaces the built-in plans (SimulatedPlans.swift) and imports customers. The subscriber
// report must equal the audit's own sums.

import Base
import Checkers
import Frames
import Ring
import World

final class BillingWorkload: Workload {
  static let name = "billing"
  static let oneRunIn = 12
  private static let countries = ["DE", "US", "FR", "JP", "KW", "GB"]
  private static let cards = ["good", "good", "flaky", "flaky", "flaky", "late", "guarded", "lapsing", "declined"]
  private static let plans = ["basic", "standard", "premium"]
  /// An account's steps, about; then another takes its place.
  private static let stepsPerAccount = 60

  private unowned let runner: WorkloadRunner
  private var steps = 0
  /// The accounts that have their row in `users`, and how far their calendars are ahead.
  private var daysAhead: [Int: Int] = [:]
  private var gifts: [String] = []
  /// By code, who was told that it is theirs.
  private var redeemers: [String: Set<Int>] = [:]
  /// By account, its documents' numbers and totals as they were first shown.
  private var shown: [Int: Set<String>] = [:]
  /// By payment, what its bank was last to say.
  private var disputes: [String: JSON] = [:]
  private var audit: BooksAudit?
  private var priceBooks = 0
  /// By account, the plan's interval when it was last shown.
  private var intervals: [Int: JSON] = [:]
  /// By account, the import that is sent again and again.
  private var imports: [Int: JSON] = [:]
  /// Acknowledged choices and imports, by what the figures call them.
  private var counts: [String: Int] = [:]

  init(_ runner: WorkloadRunner) { self.runner = runner }

  /// A node whose clock says that a month is over renews.
  var bearsClockJumps: Bool { false }
  var figures: [(name: String, count: Int)] {
    [(Self.name, steps), ("payments", audit?.confirmed ?? 0), ("documents", audit?.documents ?? 0)]
      + ["yearly plans", "free plans", "retired plans", "imports"].map { ($0, counts[$0] ?? 0) }
  }
  func suffered(_ damage: Damage, at time: Int64) {}

  func setUp(_ client: WorkloadClient) async -> Bool { await client.makeServices(accounts: 0) }

  private func any(_ choices: [String]) -> String { choices[runner.random.below(choices.count)] }
  private static func id(_ number: Int) -> UUID {
    UUID(high: 0x4002 + UInt64(number) << 32, low: 1 << 63 | UInt64(number))
  }

  func step(_ client: WorkloadClient) async {
    steps += 1
    let number = steps / Self.stepsPerAccount + runner.random.below(4)
    guard daysAhead[number] != nil else { return await open(number, client) }
    if runner.random.oneIn(priceBooks == 0 ? 10 : 60) { return await publishPrices(client) }
    switch runner.random.below(21) {
    case 0..<7: await choose(number, client)
    case 7..<12:
      if intervals[number] == "year", runner.random.oneIn(3), daysAhead[number, default: 0] < 1000 {
        daysAhead[number, default: 0] += 330
      }
      daysAhead[number, default: 0] += [1, 2, 9, 17, 31, 31, 65][runner.random.below(7)]
      await support(.put, number, "/clock", .object(["days_ahead": .integer(Int64(daysAhead[number] ?? 0))]), client)
    case 12:
      await customer(
        .put, number, "/subscription/ending", .object(["when": .string(any(["now", "period_end", "never"]))]), client)
    case 13:
      await customer(
        .put, number, "/subscription/pause", .object(["months": .integer(Int64(runner.random.below(3)))]), client)
    case 14: await giveCard(number, client)
    case 15: await redeem(number, client)
    case 16: await note(customer(.get, number, "/documents", nil, client), of: number)
    case 17 where imports[number] != nil: await adopt(number, client)
    // Fills the report's cache with figures that will be outdated.
    case 17: await operate(.get, "/report", nil, client)
    default: await help(number, client)
    }
  }

  // MARK: Asking

  @discardableResult
  private func customer(_ method: FetchMethod, _ number: Int, _ path: String, _ body: JSON?, _ client: WorkloadClient)
    async -> ServiceAnswer?
  {
    await twice {
      await client.ask(method, "/api/v1/billing" + path, body, as: "\(Self.id(number))", node: client.anyNode)
    }
  }

  @discardableResult
  private func support(
    _ method: FetchMethod, _ number: Int, _ path: String, _ body: JSON?, as name: String = "sam",
    _ client: WorkloadClient
  ) async -> ServiceAnswer? {
    let path = path.hasPrefix("/test") ? path : "/billing/accounts/\(Self.id(number))" + path
    return await twice { await client.ask(method, path, body, as: name, scopes: ["support"], node: client.anyNode) }
  }

  @discardableResult
  private func operate(_ method: FetchMethod, _ path: String, _ body: JSON?, _ client: WorkloadClient) async
    -> ServiceAnswer?
  {
    await twice {
      await client.ask(method, "/billing" + path, body, as: "olga", scopes: ["operations"], node: client.anyNode)
    }
  }

  /// - Returns: a good answer.
  private func twice(_ ask: () async -> ServiceAnswer?) async -> ServiceAnswer? {
    var answer = await ask()
    if answer == nil || answer?.status == 503 { answer = await ask() }
    guard answer?.isSuccess == true else { return nil }
    runner.counters.acknowledgedWrites += 1
    return answer
  }

  /// Presses a button of the provider's page.
  private func press(_ choice: String, at url: String?, _ client: WorkloadClient) async {
    guard let id = url?.split(separator: "/").last else { return }
    let node = runner.options.nodes[client.anyNode].http
    let request = FetchRequest(
      .post, "http://\(node)/test-payments/\(id)/\(choice)", timeout: runner.options.requestTimeout)
    _ = try? await runner.world.fetch.send(request)
  }

  // MARK: What people do

  private func open(_ number: Int, _ client: WorkloadClient) async {
    let country = Self.countries[number % Self.countries.count]
    let insert = "INSERT INTO marquee.users (user_id, country) VALUES (\(Self.id(number)), '\(country)')"
    guard
      await client.attempt(
        .query(insert, QueryParameters(consistency: Consistency.quorum.rawValue)), level: .quorum, node: client.anyNode)
        != nil
    else { return }
    daysAhead[number] = daysAhead[number] ?? 0
    guard number % 5 >= 3 else { return await giveCard(number, client) }
    let paidUntil = runner.world.clock.wallSeconds / 86_400 + Int64(runner.random.below(100)) - 10
    imports[number] = .object([
      "plan": .string(any(priceBooks == 0 ? Self.plans : SimulatedPlans.ids)),
      "paid_until": .string(CivilTime.dateText(days: paidUntil)),
      "stripe_customer": .string("cus_\(any(Self.cards + ["none"]))_\(number)"),
    ])
    await adopt(number, client)
  }

  private func adopt(_ number: Int, _ client: WorkloadClient) async {
    let answer = await operate(.put, "/accounts/\(Self.id(number))/import", imports[number], client)
    if answer?.json["result"] == "adopted" { counts["imports", default: 0] += 1 }
  }

  private func publishPrices(_ client: WorkloadClient) async {
    let book = SimulatedPlans.book { runner.random.below($0) }
    if await operate(.post, "/prices", book, client) != nil { priceBooks += 1 }
  }

  private func giveCard(_ number: Int, _ client: WorkloadClient) async {
    await press(
      any(Self.cards), at: customer(.post, number, "/card-setups", .object([]), client)?.json["url"]?.string, client)
    await finish(customer(.post, number, "/payments", .object([]), client), number, client)
  }

  private func choose(_ number: Int, _ client: WorkloadClient) async {
    let isByTier = priceBooks == 0 || runner.random.oneIn(3)
    let wish = JSON.Member(isByTier ? "plan" : "plan_id", .string(any(isByTier ? Self.plans : SimulatedPlans.ids)))
    let answer = await customer(.put, number, "/subscription", .object([wish]), client)
    if let overview = answer?.json { notePlan(in: overview, of: number) }
    await finish(answer, number, client)
  }

  private func notePlan(in overview: JSON, of number: Int) {
    intervals[number] = overview["interval"]
    if overview["interval"] == "year" { counts["yearly plans", default: 0] += 1 }
    if overview["interval"] == "free" { counts["free plans", default: 0] += 1 }
    let retired = (overview["offers"]?.array ?? []).filter { $0["is_retired"] == true }
    counts["retired plans", default: 0] += retired.count
    if imports[number] == nil, retired.contains(where: { $0["plan_id"]?.string == SimulatedPlans.importOnly }) {
      runner.fail("account \(number) has a plan that was never on sale")
    }
  }

  /// The second factor is given, denied or given up, also at once.
  private func finish(_ answer: ServiceAnswer?, _ number: Int, _ client: WorkloadClient) async {
    guard let url = answer?.json["payment"]?["action_url"]?.string else { return }
    if runner.random.oneIn(4) { await customer(.delete, number, "/payments", nil, client) }
    await press(any(["approve", "approve", "deny"]), at: url, client)
  }

  private func redeem(_ number: Int, _ client: WorkloadClient) async {
    if gifts.isEmpty || runner.random.oneIn(3) {
      let body = JSON.object(["amount": .integer(Int64(1 + runner.random.below(3000))), "currency": "EUR"])
      let made = await client.ask(
        .post, "/billing/gifts", body, as: "olga", scopes: ["operations"], node: client.anyNode)
      gifts += [made?.json["code"]?.string].compactMap(\.self)
    }
    guard let code = gifts.last,
      await customer(.post, number, "/gifts", .object(["code": .string(code)]), client) != nil
    else { return }
    redeemers[code, default: []].insert(number)
  }

  private func help(_ number: Int, _ client: WorkloadClient) async {
    let payments = await support(.get, number, "", nil, client)?.json["payments"]?.array ?? []
    guard !payments.isEmpty else { return }
    let place = runner.random.below(payments.count)
    if runner.random.oneIn(5), let id = payments[place]["provider_id"]?.string {
      // A bank's webhook comes until it is taken.
      let body = JSON.object(["state": .string(any(["open", "won", "lost"]))])
      disputes[id] = body
      await support(.put, number, "/test-payments/\(id)/dispute", body, client)
      return
    }
    let kind = any(["refund", "refund", "refund", "credit", "extension"])
    let amount =
      kind == "refund" && runner.random.oneIn(3)
      ? nil : JSON.integer(Int64(10 + 10 * runner.random.below(kind == "extension" ? 2 : 90)))
    let body = JSON.present([
      "kind": .string(kind), "amount": amount, "payment": .integer(Int64(place) + 1), "reason": "asked for",
    ])
    guard let made = await support(.post, number, "/adjustments", body, client)?.json, made["state"] == "waiting" else {
      return
    }
    await support(
      .put, number, "/adjustments/\(made["number"]?.integer ?? 0)", .object(["is_approved": true]), as: "kim", client)
  }

  private func note(_ answer: ServiceAnswer?, of number: Int) {
    shown[number, default: []].formUnion(Self.documents(answer))
  }

  private static func documents(_ answer: ServiceAnswer?) -> [String] {
    (answer?.json["documents"]?.array ?? []).map { "\($0["number"]?.string ?? "") of \($0["total"]?.integer ?? 0)" }
  }

  // MARK: The end

  func check(_ client: WorkloadClient) async {
    for (id, body) in disputes.sorted(by: { $0.key < $1.key }) {
      _ = await client.demand(.put, "/test-payments/\(id)/dispute", body, as: "sam", scopes: ["support"])
    }
    for number in daysAhead.keys.sorted() {
      _ = await client.demand(.delete, "/api/v1/billing/payments", as: "\(Self.id(number))")
      guard let before = shown[number], !before.isEmpty else { continue }
      let now = await client.demand(.get, "/billing/accounts/\(Self.id(number))", as: "sam", scopes: ["support"])
      for lost in before.subtracting(Self.documents(now)).sorted() {
        runner.fail("\(lost) was shown, and is not there")
      }
    }
    for (code, numbers) in redeemers where numbers.count > 1 {
      runner.fail("gift \(code) was redeemed by \(numbers.sorted())")
    }
    await client.converge(within: .seconds(1500)) {
      audit = await client.auditLedger(through: client.anyNode, parallelism: 3)
      // What is astray does not mend.
      audit?.problems.forEach(runner.fail)
      guard let audit else { return ["the audit is not answered"] }
      guard audit.problems.isEmpty else { return [] }
      return audit.underWay.isEmpty ? await compareReport(with: audit, client) : audit.underWay
    }
  }

  private func compareReport(with audit: BooksAudit, _ client: WorkloadClient) async -> [String] {
    let year = CivilTime.date(days: runner.world.clock.wallSeconds / 86_400 - 7).year
    let path = "/billing/report?from=\(year)-01&to=\(year + 9)-12"
    let report = await client.ask(.get, path, nil, as: "olga", scopes: ["operations"], node: client.anyNode)
    guard let report, report.status == 200 else { return ["the report is not answered"] }
    return audit.differences(from: report.json)
  }
}
