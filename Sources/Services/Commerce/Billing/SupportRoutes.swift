// What staff do, on the operators' listener: support for one account, operators for prices and codes.

import Base
import Crypto
import HTTP
import Ledger
import Payments
import Sessions
import Viewers
import Web

extension BillingService {
  private static let account = "/billing/accounts/{user_id:uuid}"
  private static let malformed = (400, "The request is malformed.")
  private static let unsuited = (409, "The request conflicts with the current state.")

  var supportRoutes: [Route] {
    let routes = [
      support(
        .get, "", "customerBilling",
        "Returns an account's subscription, documents, payments and adjustments. Each list is numbered from 1."
      ) { _, record in
        let books = try await self.numbered(record.id).books
        let documents = books.documents.map { $0.json.adding([JSON.Member("number", $0.number.json)]) }
        let codes = books.documents.map(\.currency) + books.payments.map(\.currency) + [books.market?.currency.code]
        let units = Set(codes.compactMap(\.self)).map { ($0, Currency($0)?.unit ?? 1) }
        return CustomerBilling(
          standing: books.standing, currency: books.market?.currency.code, documents: documents,
          payments: books.payments.map(\.json), adjustments: books.adjustments.map(\.json),
          currencyUnits: Dictionary(uniqueKeysWithValues: units),
          refundable: books.payments.indices.map { books.refundable(of: Int64($0) + 1) })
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
        "Issues a refund, credit or extension. Above a limit, a second person must approve it.",
        .request(AdjustmentRequest.self), handle: adjust),
      support(
        .put, "/adjustments/{number}", "reviewAdjustment", "Approves or rejects a pending adjustment.",
        .request(AdjustmentReview.self)
      ) { request, record in
        try record.restore.requireRunning()
        let place = Int64(request.parameters["number"] ?? "") ?? 0
        let isApproved = try AdjustmentReview(request: request.json).isApproved
        try await self.act(on: &record) {
          try $0.review(place, isApproved: isApproved, by: request.bearer?.subject ?? "")
        }
        return record.books.adjustments[place: place] ?? Adjustment()
      },
    ]
    guard provider is TestProvider else { return routes }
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
    query: [RouteField] = [], handle: @escaping (WebRequest, inout BillingRecord) async throws -> Response
  ) -> Route {
    Route(
      method, Self.account + path, access: .support, listener: .admin, operation: operation, summary: summary,
      body: body, query: query,
      answers: [
        (200, "The result, in its stored form."), Self.malformed,
        (403, "An adjustment cannot be approved by its author."),
        (404, "The account has no billing history."),
        Self.unsuited, (422, "No plans are sold in the account's country."), Self.unavailable,
      ], result: .response(Response.self)
    ) { request in
      var record = try await self.store.read(request.parameter("user_id").uuid())
      guard record.version > 0 else { throw Problem(404, "no-customer", "This account has no billing history") }
      return WebResponse(try await handle(request, &record))
    }
  }

  private func adjust(_ request: WebRequest, _ record: inout BillingRecord) async throws -> NumberedAdjustment {
    try record.restore.requireRunning()
    let body = try AdjustmentRequest(request: request.json)
    var asked = Adjustment()
    asked.id = "\(request.ids.id())"
    asked.author = request.bearer?.subject ?? ""
    asked.kind = body.kind
    asked.reason = body.reason
    asked.payment = body.payment.map { Int64($0) }
    asked.amount = body.amount ?? record.books.refundable(of: asked.payment ?? 0)
    var made = NumberedAdjustment()
    try await act(on: &record) { made.number = try $0.adjust(asked) }
    made.adjustment = record.books.adjustments[place: made.number] ?? asked
    return made
  }

  var importRoute: Route {
    Route(
      .put, Self.account + "/import", access: .operations, listener: .admin, operation: "importSubscription",
      summary: "Gives an account a subscription that was paid for elsewhere. Nothing is charged until it renews.",
      body: .request(SubscriptionImportRequest.self),
      answers: [(200, "What was done."), Self.malformed, (404, "No such account."), Self.unsuited, Self.unavailable],
      result: .response(SubscriptionImportRequest.self)
    ) { request in
      var body = try SubscriptionImportRequest(request: request.json)
      let id = try request.parameter("user_id").uuid()
      guard let user = try await self.store.strong.read(UserTable.terms(of: id)) else {
        throw Problem(404, "no-customer", "No account has this ID")
      }
      body.imported.country = try user.country
      body.result = try await self.adopt(body.imported, for: id)
      return WebResponse(body)
    }
  }

  // MARK: Prices and codes

  var priceRoutes: [Route] {
    [
      operate(.get, "/prices", "priceBook", "Lists the versions of the price book, oldest first.", .none) { _ in
        try await self.store.prices.versions()
      },
      operate(
        .delete, "/prices/{from}", "withdrawPrices", "Withdraws a version that is at least two days ahead.", .none
      ) {
        try await self.store.prices.withdraw($0.parameter("from").day())
        return EmptyObject.blank
      },
      operate(
        .post, "/prices", "publishPrices", "Publishes a price book version, which takes effect on its from date.",
        .request(PriceBookRequest.self), maxBodyBytes: PriceBook.maxBytes
      ) { request in
        try await self.store.prices.publish(request.json.json, at: self.featureLevel())
        return EmptyObject.blank
      },
      operate(
        .post, "/promotions", "addPromotion",
        "Creates a promotion code: a percentage off the first months, once per account.",
        .request(PromotionRequest.self)
      ) { request in
        let body = try PromotionRequest(request: request.json)
        var promotion = Promotion()
        promotion.code = body.code
        promotion.percent = Int64(body.percent)
        promotion.months = Int64(body.months)
        promotion.until = Day(body.until.json)
        if let until = promotion.until, until < Day(atMilliseconds: self.world.clock.wallMilliseconds) {
          throw request.json["until"].refused("The date is in the past.")
        }
        try await self.codes.add(promotion)
        return promotion
      },
      operate(
        .post, "/gifts", "addGift", "Creates a single-use gift code. The code is returned once and is not stored.",
        .request(GiftRequest.self), addGift),
    ]
  }

  private func operate<Response: APIResponse>(
    _ method: HTTPMethod, _ path: String, _ operation: String, _ summary: String, _ body: RouteBody,
    maxBodyBytes: Int = WebRequest.maxJSONBytes, _ handle: @escaping (WebRequest) async throws -> Response
  ) -> Route {
    Route(
      method, "/billing" + path, access: .operations, listener: .admin, maxBodyBytes: UInt64(maxBodyBytes),
      operation: operation, summary: summary,
      body: body,
      answers: [(200, "The request succeeded."), Self.malformed, Self.unsuited, Self.noQuorum],
      result: .response(Response.self)
    ) { WebResponse(try await handle($0)) }
  }

  private func addGift(_ request: WebRequest) async throws -> GiftCode {
    let gift = try GiftRequest(request: request.json)
    guard let (currency, most) = try await store.prices.book().largestCredit(in: gift.currency) else {
      throw request.json["currency"].refused("The price book has no price in this currency.")
    }
    let amount = try request.json["amount"].amount(in: currency, 1...most)
    // 80 bits, in letters that nobody takes for others.
    let letters = Array("23456789ABCDEFGHJKLMNPQRSTUVWXYZ")
    let drawn = SHA256.digest(request.ids.id().bytes).prefix(16).map { letters[Int($0) % letters.count] }
    let code = stride(from: 0, to: 16, by: 4).map { String(drawn[$0..<$0 + 4]) }.joined(separator: "-")
    try await codes.add(gift: code, amount: amount, currency: currency.code)
    return GiftCode(code: code)
  }
}
