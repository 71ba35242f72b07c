// The price book, promotions and gifts, for operators.

import Base
import Crypto
import HTTP
import Ledger
import Web
import World

/// Loop-bound.
struct PriceRoutes {
  private static let maxListed = 1000

  let store: BillingStore
  let clock: any Clock

  private var codes: Codes { Codes(session: store.strong) }

  var routes: [Route] {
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
        try await self.store.prices.publish(request.json.json)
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
        if let until = promotion.until, until < Day(atMilliseconds: self.clock.wallMilliseconds) {
          throw request.json["until"].refused("The date is in the past.")
        }
        promotion.maxUses = body.maxUses.map { Int64($0) }
        try await self.codes.add(promotion)
        return try await codes.promotion(promotion.code)
      },
      Route(
        .get, "/billing/promotions", access: .support, listener: .admin, operation: "promotions",
        summary: "Lists up to 1,000 promotion codes, the ended ones last.",
        answers: [(200, "The promotions."), BillingAnswer.noQuorum], result: .response(PromotionList.self)
      ) { _ in WebResponse(try await promotions()) },
      Route(
        .delete, "/billing/promotions/{code}", access: .support, listener: .admin, operation: "endPromotion",
        summary: "Ends a promotion code for good. Customers who have used it keep their discount.",
        answers: [
          (200, "The promotion."), BillingAnswer.malformed, (404, "No such code."), BillingAnswer.unsuited,
          BillingAnswer.noQuorum,
        ],
        result: .response(Promotion.self)
      ) { request in
        let stored = try await codes.promotion(request.parameter("code").text(maxBytes: 64))
        var ended = stored
        ended.isEnded = true
        try await codes.replace(stored, with: ended)
        return WebResponse(ended)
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
      answers: [
        (200, "The request succeeded."), BillingAnswer.malformed, BillingAnswer.unsuited, BillingAnswer.noQuorum,
      ],
      result: .response(Response.self)
    ) { WebResponse(try await handle($0)) }
  }

  private func promotions() async throws -> PromotionList {
    var first: [Promotion] = []
    func order(_ promotion: Promotion) -> (Int, String) { (promotion.isEnded == nil ? 0 : 1, promotion.code) }
    try await store.session.scan(Codes.promotions, pageRows: 5000) { page in
      first = Array((first + page).sorted { order($0) < order($1) }.prefix(Self.maxListed))
    }
    var list = PromotionList()
    for promotion in first {
      let uses = try await Quotas(session: store.strong).uses(of: promotion)
      list.promotions.append(promotion.json.adding(uses.map { [JSON.Member("uses", .integer($0))] } ?? []))
    }
    return list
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
