import Base
import Ledger
import Payments
import TestWeb
import TestWorld
import Testing
import Web

@testable import Billing

@Suite struct ExactlyOnceTests {
  private let bed: BillingBed

  init() throws {
    bed = try BillingBed()
    try bed.add()
  }

  private var charges: Int { bed.bed.rows("SELECT id FROM marquee_strong.test_payments").count { $0.hasPrefix("pi_") } }

  /// One is frozen with the lease in its hand; when that has run out another renews, and then the first goes on.
  @Test(arguments: [
    "INSERT INTO marquee_strong.billing_due", "BEGIN BATCH", "SELECT body", "IF NOT EXISTS", "invoice_",
  ])
  func twoWhoBothHoldTheLeaseChargeOnce(frozenAt statement: String) throws {
    try bed.choose("basic")
    try bed.rest()
    bed.loop.pass(.seconds(29 * 86_400))
    let runner = ["SELECT body", "IF NOT EXISTS"].contains(statement) ? bed.providerRunner : bed.runner
    _ = try bed.books()
    runner.holds = statement
    let first = bed.loop.world.start { _ = try? await bed.service.runSchedule() }
    bed.loop.drain()
    let wake = try #require(runner.held)
    bed.loop.pass(.seconds(21))
    let other = bed.otherNode()
    try bed.loop.run { try await other.runSchedule() }
    #expect(charges == 2)
    try bed.rest(on: other)
    #expect(try charges == 2 && bed.books().documents.map(\.serial) == [1, 2])
    wake()
    bed.loop.drain()
    #expect(first.result != nil && charges == 2)
    #expect(try bed.check()["provider"] == 2 * (799 - 23))
  }

  @Test func aChargeWhoseNodeDiedIsFoundWhenItsKeyIsForgotten() throws {
    bed.providerRunner.holds = "IF NOT EXISTS"
    #expect(throws: NeverEnded.self) { try bed.choose("basic") }
    bed.runner.holds = "BEGIN BATCH"
    bed.providerRunner.held?()
    bed.loop.pass(.seconds(3 * 86_400))
    #expect(try charges == 1 && bed.books().pending == 1)
    #expect(try bed.check()["provider"] == 776 && charges == 1 && bed.plan() == "basic")
  }

  @Test func aChangeThatWasOnItsWayWhenItsRowWasDeletedIsNotForgotten() throws {
    bed.runner.holds = "BEGIN BATCH"
    #expect(throws: NeverEnded.self) { try bed.choose("basic") }
    bed.loop.pass(.seconds(6))
    try bed.round()
    bed.providerRunner.holds = "SELECT body"
    bed.runner.held?()
    bed.loop.drain()
    #expect(try bed.check()["provider"] == 776 && bed.plan() == "basic")
  }

  /// Its node has died before the provider heard of it, or after.
  @Test(arguments: [false, true]) func whoIsErasedAmidAPurchasePaysNothing(isCharged: Bool) throws {
    bed.providerRunner.holds = "IF NOT EXISTS"
    #expect(throws: NeverEnded.self) { try bed.choose("basic") }
    bed.runner.holds = isCharged ? "BEGIN BATCH" : nil
    if isCharged { bed.providerRunner.held?() }
    bed.loop.drain()
    try bed.loop.run { try await bed.service.forget(account: BillingBed.id(1)) }
    try bed.pass(days: 1)
    #expect(try bed.check() == (isCharged ? ["fees": 23, "provider": -23] : [:]) && bed.plan() == "null")
  }

  @Test func aLostDisputeTakesItsOwnPeriodAndItsOwnCredit() throws {
    try bed.choose("premium")
    try bed.ask(.put, "/subscription/ending", #"{"when":"now"}"#)
    try bed.choose("basic")
    try bed.staff(.put, "/test-payments/pi_\(BillingBed.id(1))_1.0/dispute", #"{"state":"lost"}"#)
    #expect(try bed.webhook("charge.dispute.closed", #"{"id":"dp_\#(BillingBed.id(1))_1.0"}"#) == "applied")
    #expect(try bed.check()["credits"] == 799 && bed.books().standing.plan == nil)
  }

  @Test(arguments: ["refund.failed", "charge.refund.updated"])
  func aRefundThatComesBackIsCredited(type: String) throws {
    try bed.choose("basic")
    try bed.adjust(#""kind":"refund","payment":1"#)
    let (id, table) = (BillingBed.id(1), "marquee_strong.test_payments")
    let row = "WHERE user_id = \(id) AND id = 're_\(id)_1.1'"
    let body = bed.bed.rows("SELECT body FROM \(table) \(row)").joined().replacing("succeeded", with: "failed")
    #expect(bed.bed.error("UPDATE \(table) SET body = '\(body)' \(row) IF EXISTS") == "")
    let told = try (0..<2).map { _ in try bed.webhook(type, #"{"metadata":{"reference":"\#(id)/1/1"}}"#) }
    #expect(try told == ["applied", "repeated"] && bed.check()["credits"] == -799)
  }

  @Test func aPurchaseCostsFewStatements() throws {
    try bed.add(2)
    try bed.choose("basic", as: 2)
    try bed.rest()
    bed.runner.reset()
    try bed.choose("basic")
    // Besides the frame's look at the session.
    #expect(bed.runner.statements.count == 6)
    bed.loop.pass(.seconds(6))
    for _ in 0..<2 {
      try bed.round()
      bed.loop.pass(.seconds(7))
    }
    let polls = ["billing_shards", "SELECT due_at", "FROM marquee_strong.invoice_queue"]
    let own = bed.runner.statements.filter { statement in !polls.contains { statement.contains($0) } }
    // A batch of numbers is checked against the provider, and sent to it.
    let checks = own.count { $0.contains("billing_checkpoints") || $0.hasPrefix("SELECT series, last") }
    #expect([own.count - checks, checks] == [20, 5], "\(own)")
    #expect(try bed.audit().underWay == [])
  }

  @Test func webhooksAreNotBelievedButLookedInto() throws {
    try bed.give("guarded")
    let (url, id) = (try bed.choose("basic").json?["payment"]?["action_url"], BillingBed.id(1))
    let object = #"{"id":"pi_\#(id)_1.0","metadata":{"reference":"\#(id)/1"}}"#
    #expect(try bed.webhook("payment_intent.succeeded", object) == "repeated" && bed.plan() == "null")
    try bed.press("approve", at: url)
    let answers = try [
      bed.webhook("payment_intent.succeeded", object, secret: [1]),
      bed.webhook("payment_intent.succeeded", object, age: 301),
      bed.webhook("payment_intent.succeeded", object.replacing("\(id)", with: "\(BillingBed.id(9))")),
      bed.webhook("payment_intent.succeeded", object), bed.webhook("payment_intent.succeeded", object),
      bed.webhook("payment_intent.payment_failed", object), bed.webhook("customer.created", "{}"),
      bed.webhook("payment_intent.succeeded", object.replacing("_1.0", with: "_1.1")),
    ]
    #expect(
      answers == ["signature", "signature-time", "no-customer", "applied", "repeated", "repeated", "ignored", "stray"])
    #expect(
      bed.service.processor.metrics.counts["webhooks"] == [
        "refused": 2, "unknown": 1, "applied": 1, "repeated": 3, "ignored": 1, "stray": 1,
      ])
    #expect(try bed.check()["provider"] == 776 && bed.plan() == "basic")
  }

  @Test(arguments: [("won", nil, "basic"), ("lost", 799, "null")])
  func aDisputeIsBookedOnce(end: String, loss: Int64?, plan: String) throws {
    try bed.choose("basic")
    let id = "_\(BillingBed.id(1))_1.0"
    for state in ["open", end] {
      try bed.staff(.put, "/test-payments/pi\(id)/dispute", #"{"state":"\#(state)"}"#)
      #expect(
        try (0..<2).map { _ in try bed.webhook("charge.dispute.created", #"{"id":"dp\#(id)"}"#) } == [
          "applied", "repeated",
        ])
      #expect(try bed.adjust(#""kind":"refund","payment":1,"amount":1"#).status == (state == "won" ? 200 : 409))
    }
    #expect(try bed.check()["disputes"] == loss && bed.plan() == plan)
  }

  /// Each is a replacement in one row's body, or the row's deletion.
  @Test(arguments: [
    ("entry", 1, #""tax":-128"#, #""tax":-127"#), ("entry", 2, "671", "670"), ("entry", 3, "", ""),
    ("entry", 4, "23", "22"),
    ("document", 1, #""serial":1"#, #""serial":2"#), ("document", 1, "799", "798"), ("document", 2, "678", "679"),
    ("payment", 1, "succeeded", "failed"), ("payment", 2, #""invoice":2"#, #""invoice":1"#),
    ("account", 0, #""credit":{}"#, #""credit":{"EUR":1}"#),
    ("event", 5, "subscription.changed", "subscription.started"),
    ("tasks", 0, "due_ms", "x"), ("due", 0, "", ""), ("numbers", 1, "", ""), ("provider", 1, "", ""),
  ])
  func theAuditFindsWhatIsAstray(kind: String, n: Int, old: String, new: String) throws {
    try bed.choose("basic")
    try bed.pass(days: 9)
    try bed.choose("premium")
    try bed.check()
    let (id, table) = (BillingBed.id(1), "marquee_strong.billing")
    let row = "WHERE user_id = \(id) AND kind = '\(kind)' AND n = \(n)"
    let body = bed.bed.rows("SELECT body FROM \(table) \(row)").joined()
    let damage =
      switch kind {
      case "numbers":
        "DELETE FROM marquee_strong.invoice_numbers WHERE series = 'EU-2027' AND user_id = \(id) AND document = 1"
      case "due": "TRUNCATE marquee_strong.billing_due"
      case "provider":
        "INSERT INTO marquee_strong.test_payments (user_id, id, body) VALUES (\(id), 'x', '"
          + #"{"id":"pi_x","state":"succeeded","reference":"\#(id)/1","amount":799}')"#
      default:
        old.isEmpty
          ? "DELETE FROM \(table) \(row)" : "UPDATE \(table) SET body = '\(body.replacing(old, with: new))' \(row)"
      }
    bed.loop.pass(.seconds(1))
    #expect(try bed.bed.error(damage) == "" && bed.audit().problems != [])
  }
}
