// The price book, promotions and gifts, for operators.

import Base
import Crypto
import Ledger
import Web
import World

extension BillingService {
  private static let changed = [(200, "The request succeeded."), BillingAnswer.unsuited]

  public static let priceBook = Operation<NoContent, PriceBookVersions>(
    .get, "/billing/prices", access: .operations, listener: .admin, name: "priceBook",
    summary: "Lists the versions of the price book, oldest first.", answers: [(200, "The versions.")])
  public static let withdrawPrices = Operation<NoContent, EmptyObject>(
    .delete, "/billing/prices/{from}", access: .operations, listener: .admin, name: "withdrawPrices",
    summary: "Withdraws a price book that is at least two days ahead.", command: ["billing", "withdraw"],
    answers: changed)
  public static let publishPrices = Operation<PriceBookRequest, EmptyObject>(
    .post, "/billing/prices", access: .operations, listener: .admin, name: "publishPrices",
    summary: "Publishes a price book version, which takes effect on its from date.", answers: changed,
    maxBodyBytes: UInt64(PriceBook.maxBytes))
  public static let addPromotion = Operation<PromotionRequest, Promotion>(
    .post, "/billing/promotions", access: .operations, listener: .admin, name: "addPromotion",
    summary: "Creates a code for a percentage off the first months.", command: ["billing", "promotion"],
    answers: [(200, "The promotion, which each account can use once."), BillingAnswer.unsuited])
  public static let promotions = Operation<NoContent, APIList<ListedPromotion>>(
    .get, "/billing/promotions", access: .support, listener: .admin, name: "promotions",
    summary: "Lists the promotion codes.", command: ["billing", "promotions"],
    answers: [(200, "Up to 1,000 promotions, the ended ones last.")])
  public static let endPromotion = Operation<NoContent, Promotion>(
    .delete, "/billing/promotions/{code}", access: .support, listener: .admin, name: "endPromotion",
    summary: "Ends a promotion code. Its users keep their discount.", command: ["billing", "end-promotion"],
    answers: [(200, "The promotion, which has ended for good."), (404, "No such code.")])
  public static let addGift = Operation<GiftRequest, GiftCode>(
    .post, "/billing/gifts", access: .operations, listener: .admin, name: "addGift",
    summary: "Creates a single-use gift code.", command: ["billing", "gift"],
    answers: [(200, "The code. It is returned once and is not stored.")])
}

/// Loop-bound.
struct PriceRoutes {
  private static let maxListed = 1000

  let store: BillingStore
  let clock: any Clock

  private var codes: Codes { Codes(session: store.strong) }

  var routes: [Route] {
    [
      BillingService.priceBook.route { _, _ in try await store.prices.versions() },
      BillingService.withdrawPrices.route { request, _ in
        try await store.prices.withdraw(request.parameter("from").day())
        return .blank
      },
      BillingService.publishPrices.rawRoute { request in
        try await store.prices.publish(request.json.json)
        return WebResponse(EmptyObject.blank)
      },
      BillingService.addPromotion.route { request, body in
        if let until = body.promotion.until, until < Day(atMilliseconds: clock.wallMilliseconds) {
          throw request.json["until"].refused("The date is in the past.")
        }
        try await codes.add(body.promotion)
        return try await codes.promotion(body.promotion.code)
      },
      BillingService.promotions.route { _, _ in APIList(try await promotions()) },
      BillingService.endPromotion.route { request, _ in
        let stored = try await codes.promotion(request.parameter("code").text(maxBytes: 64))
        var ended = stored
        ended.isEnded = true
        try await codes.replace(stored, with: ended)
        return ended
      },
      BillingService.addGift.route(addGift),
    ]
  }

  private func promotions() async throws -> [ListedPromotion] {
    var first: [Promotion] = []
    func order(_ promotion: Promotion) -> (Int, String) { (promotion.isEnded == nil ? 0 : 1, promotion.code) }
    try await store.session.scan(Codes.promotions, pageRows: 5000) { page in
      first = Array((first + page).sorted { order($0) < order($1) }.prefix(Self.maxListed))
    }
    var list: [ListedPromotion] = []
    for promotion in first {
      let uses = try await Quotas(session: store.strong).uses(of: promotion)
      list.append(ListedPromotion(promotion: promotion, uses: uses))
    }
    return list
  }

  private func addGift(_ request: WebRequest, _ gift: GiftRequest) async throws -> GiftCode {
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
