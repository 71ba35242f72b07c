// What support does for one account, on the operators' listener.

import Base
import HTTP
import Ledger
import Payments
import Sessions
import Viewers
import Web

/// Loop-bound.
struct SupportRoutes {
  static let account = "/billing/accounts/{user_id:uuid}"
  private static let noHistory = Problem(404, "no-customer", "This account has no billing history")

  let processor: PaymentProcessor
  let numbering: DocumentNumbering
  /// Whether other systems are sent billing's events.
  let hasSystems: Bool

  private var store: BillingStore { processor.store }

  var routes: [Route] {
    let routes = [
      support(
        .get, "", "customerBilling",
        "Returns an account's subscription, documents, payments and adjustments. Each list is numbered from 1."
      ) { _, record in
        let books = try await numbering.numbered(record).books
        let documents = books.documents.map { $0.json.adding([JSON.Member("number", $0.number.json)]) }
        let codes = books.documents.map(\.currency) + books.payments.map(\.currency) + [books.market?.currency.code]
        let units = Set(codes.compactMap(\.self)).map { ($0, Currency($0)?.unit ?? 1) }
        return CustomerBilling(
          standing: books.standing, currency: books.market?.currency.code, documents: documents,
          payments: books.payments.map(\.json), adjustments: books.adjustments.map(\.json),
          currencyUnits: Dictionary(uniqueKeysWithValues: units),
          refundable: books.payments.indices.map { books.refundable(of: Int64($0) + 1) }, renewal: books.nextRenewal,
          plans: books.choices.map(\.plan.terms.json))
      },
      support(
        .get, "/events", "customerBillingEvents", "Lists an account's billing events, 100 at a time.",
        query: [RouteField("after", .integer, isRequired: false, ReplayRequest.note)]
      ) { request, record in
        let events = try await self.store.events(
          of: record.id, after: request.query.optional("after")?.integer(in: 0 ... .max) ?? 0)
        return BillingEvents(events: events.map { $1.json.adding([JSON.Member("sequence", .integer($0))]) })
      },
      support(
        .post, "/replays", "replayBillingEvents", "Resends an account's billing events to billing.event_urls.",
        .request(ReplayRequest.self)
      ) { request, record in
        let after = Int64(try ReplayRequest(request: request.json).after)
        guard self.hasSystems else {
          throw Problem(409, "no-systems", "No event endpoints are configured", "Set billing.event_urls.")
        }
        try await self.store.change(&record) { record in
          for (name, told) in record.tasks.told where name != "mail" { record.tasks.told[name] = min(told, after) }
        }
        return EmptyObject.blank
      },
      support(
        .post, "/adjustments", "adjustBilling",
        "Refunds, credits, extends, cancels, resumes, changes or grants a plan. Above a limit, a second person must"
          + " approve it.",
        .request(AdjustmentRequest.self), needsHistory: false, handle: adjust),
      support(
        .put, "/adjustments/{number}", "reviewAdjustment", "Approves or rejects a pending adjustment.",
        .request(AdjustmentReview.self)
      ) { request, record in
        try record.restore.requireRunning()
        let place = Int64(request.parameters["number"] ?? "") ?? 0
        let isApproved = try AdjustmentReview(request: request.json).isApproved
        try await processor.act(on: &record) {
          try $0.review(place, isApproved: isApproved, by: request.bearer?.subject ?? "")
        }
        return record.books.adjustments[place: place] ?? Adjustment()
      },
    ]
    guard processor.provider is TestProvider else { return routes }
    let clock = support(
      .put, "/clock", "moveTestClock", "Advances an account's test clock, for example to trigger a renewal.",
      .request(TestClockRequest.self)
    ) { request, record in
      let days = Int64(try TestClockRequest(request: request.json).daysAhead)
      try await self.store.change(&record) {
        $0.books.standing.daysAhead = max(days, $0.books.standing.daysAhead)
        if days > 0 { $0.books.delayMilliseconds = 0 }
      }
      return TestClockDate(today: "\(record.books.today)")
    }
    return routes + [clock]
  }

  private func support<Response: APIResponse>(
    _ method: HTTPMethod, _ path: String, _ operation: String, _ summary: String, _ body: RouteBody = .none,
    query: [RouteField] = [], needsHistory: Bool = true,
    handle: @escaping (WebRequest, inout BillingRecord) async throws -> Response
  ) -> Route {
    Route(
      method, Self.account + path, access: .support, listener: .admin, operation: operation, summary: summary,
      body: body, query: query,
      answers: [
        (200, "The result, in its stored form."), BillingAnswer.malformed,
        (403, "An adjustment cannot be approved by its author."),
        (404, "The account has no billing history."),
        BillingAnswer.unsuited, (429, "The daily limit of billing changes is reached."),
        (422, "No plans are sold in the account's country."), BillingAnswer.unavailable,
      ], result: .response(Response.self)
    ) { request in
      var record = try await self.store.read(request.parameter("user_id").uuid())
      guard record.version > 0 || !needsHistory else { throw Self.noHistory }
      return WebResponse(try await handle(request, &record))
    }
  }

  private func adjust(_ request: WebRequest, _ record: inout BillingRecord) async throws -> NumberedAdjustment {
    let body = try AdjustmentRequest(request: request.json)
    if body.kind != .cancel { try record.restore.requireRunning() }
    if body.kind == .grant, let user = try await store.strong.read(UserTable.terms(of: record.id)) {
      record.books.standing.country = try record.books.standing.country ?? user.country
    } else if record.version == 0 || body.kind == .grant {
      throw Self.noHistory
    }
    if let payment = body.payment { try await checkRefunds(ofPayment: Int64(payment), body, &record) }
    var asked = Adjustment()
    asked.id = "\(request.ids.id())"
    asked.author = request.bearer?.subject ?? ""
    asked.kind = body.kind
    asked.planID = body.planID
    asked.reason = body.reason
    asked.payment = body.payment.map { Int64($0) }
    asked.amount = body.amount ?? record.books.refundable(of: asked.payment ?? 0)
    var made = NumberedAdjustment()
    let isLeaving = body.kind == .cancel || body.kind == .cancelNow
    try await processor.act(on: &record, isSettledFirst: !isLeaving) { made.number = try $0.adjust(asked) }
    made.adjustment = record.books.adjustments[place: made.number] ?? asked
    return made
  }

  /// Staff may only mean to record a refund that they have made at the provider.
  private func checkRefunds(ofPayment place: Int64, _ body: AdjustmentRequest, _ record: inout BillingRecord)
    async throws
  {
    try await processor.comparison.compareRefunds(ofPayment: place, in: &record)
    guard body.isAdditional != true, let payment = record.books.payments[place: place],
      let twin = payment.refunds.first(where: {
        $0.isExternal == true && $0.state != .failed && $0.amount == body.amount
      })
    else { return }
    throw Problem(
      409, "already-refunded", "\(Currency.text(twin.amount, in: payment.currency)) was already refunded at Stripe",
      "The ledger has it. To refund the same amount again, set is_additional (--additional).")
  }

}
