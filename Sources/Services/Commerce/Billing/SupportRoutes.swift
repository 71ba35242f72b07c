// What staff do, on the operators' listener: support for one account, operators for prices and codes.

import Base
import Crypto
import HTTP
import Ledger
import Payments
import Query
import Web

extension BillingService {
  private static let account = "/billing/accounts/{user_id:uuid}"
  private static let malformed = (400, "The request is malformed.")
  private static let unsuited = (409, "The request conflicts with the current state.")
  private static let sequence = RouteField(
    "after", .integer, isRequired: false, "Start after this event sequence number. Default: from the first event.")

  var supportRoutes: [Route] {
    let kinds = Adjustment.Kind.allCases.map(\.rawValue)
    let adjustment = [
      RouteField("kind", .oneOf(kinds)), RouteField("reason", .string),
      RouteField(
        "amount", .integer, isRequired: false,
        "Amount in minor units, or days for an extension. Omit it for a full refund."),
      RouteField("payment", .integer, isRequired: false, "Number of the payment to refund."),
    ]
    let routes = [
      support(
        .get, "", "customerBilling",
        "Returns an account's subscription, documents, payments and adjustments. Each list is numbered from 1."
      ) { _, record in
        let books = try await self.numbered(record.id).books
        let documents = books.documents.map { $0.json.adding([JSON.Member("number", $0.number.json)]) }
        let codes = books.documents.map(\.currency) + books.payments.map(\.currency) + [books.market?.currency.code]
        let units = Set(codes.compactMap(\.self)).sorted().map { JSON.Member($0, (Currency($0)?.unit ?? 1).json) }
        return .present([
          "account": books.standing.json, "currency": books.market?.currency.code.json, "documents": .array(documents),
          "payments": books.payments.json, "adjustments": books.adjustments.json, "currency_units": .object(units),
          "refundable": .array(books.payments.indices.map { books.refundable(of: Int64($0) + 1).json }),
        ])
      },
      support(
        .get, "/events", "customerBillingEvents", "Lists an account's billing events, 100 at a time.",
        query: [Self.sequence]
      ) { request, record in
        let events = try await self.store.events(
          of: record.id, after: request.query.optional("after")?.integer(in: 0 ... .max) ?? 0)
        return .object(["events": .array(events.map { $1.json.adding([JSON.Member("sequence", .integer($0))]) })])
      },
      support(
        .post, "/replays", "replayBillingEvents", "Resends an account's billing events to billing.event_urls.",
        [Self.sequence]
      ) { request, record in
        let after = try request.json.optional("after")?.integer(in: 0 ... .max) ?? 0
        guard self.hasSystems else {
          throw Problem(409, "no-systems", "No event endpoints are configured", "Set billing.event_urls.")
        }
        try await self.store.change(&record) { record in
          for (name, told) in record.tasks.told where name != "mail" { record.tasks.told[name] = min(told, after) }
        }
        return .object([])
      },
      support(
        .post, "/adjustments", "adjustBilling",
        "Issues a refund, credit or extension. Above a limit, a second person must approve it.", adjustment,
        handle: adjust),
      support(
        .put, "/adjustments/{number}", "reviewAdjustment", "Approves or rejects a pending adjustment.",
        [RouteField("is_approved", .boolean)]
      ) { request, record in
        try record.restore.requireRunning()
        let (place, isApproved) = (
          Int64(request.parameters["number"] ?? "") ?? 0, try request.json["is_approved"].boolean()
        )
        try await self.act(on: &record) {
          try $0.review(place, isApproved: isApproved, by: request.bearer?.subject ?? "")
        }
        return record.books.adjustments[place: place].json
      },
    ]
    guard provider is TestProvider else { return routes }
    let clock = support(
      .put, "/clock", "moveTestClock", "Advances an account's test clock, for example to trigger a renewal.",
      [RouteField("days_ahead", .integer)]
    ) { request, record in
      let days = try request.json["days_ahead"].integer(in: 0...3650)
      try await self.store.change(&record) {
        $0.books.standing.daysAhead = max(days, $0.books.standing.daysAhead)
        if days > 0 { $0.books.delayMilliseconds = 0 }
      }
      return .object(["today": record.books.today.json])
    }
    return routes + [clock]
  }

  private func support(
    _ method: HTTPMethod, _ path: String, _ operation: String, _ summary: String, _ body: [RouteField]? = nil,
    query: [RouteField] = [], handle: @escaping (WebRequest, inout BillingRecord) async throws -> JSON
  ) -> Route {
    Route(
      method, Self.account + path, access: .support, listener: .admin, operation: operation, summary: summary,
      body: body.map(RouteBody.json) ?? .none, query: query,
      answers: [
        (200, "The result, in its stored form."), Self.malformed,
        (403, "An adjustment cannot be approved by its author."),
        (404, "The account has no billing history."),
        Self.unsuited, (422, "No plans are sold in the account's country."), Self.unavailable,
      ], result: .json([])
    ) { request in
      var record = try await self.store.read(request.parameter("user_id").uuid())
      guard record.version > 0 else { throw Problem(404, "no-customer", "This account has no billing history") }
      return WebResponse(json: try await handle(request, &record))
    }
  }

  private func adjust(_ request: WebRequest, _ record: inout BillingRecord) async throws -> JSON {
    try record.restore.requireRunning()
    var asked = Adjustment()
    asked.kind =
      Adjustment.Kind(rawValue: try request.json["kind"].oneOf(Adjustment.Kind.allCases.map(\.rawValue))) ?? .credit
    (asked.id, asked.author) = ("\(request.ids.id())", request.bearer?.subject ?? "")
    asked.reason = try request.json["reason"].text()
    if asked.kind == .refund { asked.payment = try request.json["payment"].integer(in: 1...1_000_000) }
    if let payment = asked.payment, request.json.optional("amount") == nil {
      asked.amount = record.books.refundable(of: payment)
    } else {
      asked.amount = try request.json["amount"].integer(in: 1...(asked.kind == .moreDays ? 366 : Currency.maxAmount))
    }
    var place: Int64 = 0
    try await act(on: &record) { place = try $0.adjust(asked) }
    return record.books.adjustments[place: place].json.adding([JSON.Member("number", .integer(place))])
  }

  // MARK: Prices and codes

  var priceRoutes: [Route] {
    [
      operate(.get, "/prices", "priceBook", "Lists the versions of the price book, oldest first.", nil) { _ in
        .object(["versions": .array(try await self.store.prices.versions())])
      },
      operate(
        .post, "/prices", "publishPrices", "Publishes a price book version, which takes effect on its from date.",
        [
          RouteField("from", .string, format: "date"), RouteField("sellers", .object([])),
          RouteField("markets", .array(of: .object([]))),
        ], maxBodyBytes: PriceBook.maxBytes
      ) { request in
        try await self.store.prices.publish(request.json.json, at: self.featureLevel())
        return .object([])
      },
      operate(
        .post, "/promotions", "addPromotion",
        "Creates a promotion code: a percentage off the first months, once per account.",
        [
          RouteField("code", .string), RouteField("percent", .integer), RouteField("months", .integer),
          RouteField(
            "until", .string, format: "date", isRequired: false,
            "The first day on which the code is no longer accepted."),
        ]
      ) { request in
        var promotion = Promotion()
        promotion.code = try request.json["code"].identifier(maxBytes: 32).uppercased()
        promotion.percent = try request.json["percent"].integer(in: 1...100)
        (promotion.months, promotion.until) = try (
          request.json["months"].integer(in: 1...36), request.json.optional("until")?.day()
        )
        if let until = promotion.until, until < Day(atMilliseconds: self.world.clock.wallMilliseconds) {
          throw request.json["until"].refused("The date is in the past.")
        }
        try await self.codes.add(promotion)
        return promotion.json
      },
      operate(
        .post, "/gifts", "addGift", "Creates a single-use gift code. The code is returned once and is not stored.",
        [RouteField("amount", .integer, "Amount in minor units."), RouteField("currency", .string)], addGift),
    ]
  }

  private func operate(
    _ method: HTTPMethod, _ path: String, _ operation: String, _ summary: String, _ body: [RouteField]?,
    maxBodyBytes: Int = WebRequest.maxJSONBytes, _ handle: @escaping (WebRequest) async throws -> JSON
  ) -> Route {
    Route(
      method, "/billing" + path, access: .operations, listener: .admin, maxBodyBytes: UInt64(maxBodyBytes),
      operation: operation, summary: summary,
      body: body.map(RouteBody.json) ?? .none,
      answers: [(200, "The request succeeded."), Self.malformed, Self.unsuited, Self.noQuorum], result: .json([])
    ) { WebResponse(json: try await handle($0)) }
  }

  private func addGift(_ request: WebRequest) async throws -> JSON {
    guard let (currency, most) = try await store.prices.book().largestCredit(in: request.json["currency"].text()) else {
      throw request.json["currency"].refused("The price book has no price in this currency.")
    }
    let amount = try request.json["amount"].amount(in: currency, 1...most)
    // 80 bits, in letters that nobody takes for others.
    let letters = Array("23456789ABCDEFGHJKLMNPQRSTUVWXYZ")
    let drawn = SHA256.digest(request.ids.id().bytes).prefix(16).map { letters[Int($0) % letters.count] }
    let code = stride(from: 0, to: 16, by: 4).map { String(drawn[$0..<$0 + 4]) }.joined(separator: "-")
    try await codes.add(gift: code, amount: amount, currency: currency.code)
    return .object(["code": .string(code)])
  }
}
