// Why billing will not do something. Nothing is booked then.

import Web

extension Problem {
  static func noPrice(in country: String?) -> Problem {
    let detail = country.map { "The price book has no prices for \($0)." } ?? "Say where: PUT /api/v1/account/country."
    return Problem(422, "no-price", "Nothing is sold there", detail)
  }

  static let paymentPending = Problem(
    409, "payment-pending", "A payment is under way",
    "Wait for its end, or give it up: DELETE /api/v1/billing/payments.")
  static let noCard = Problem(
    402, "no-card", "The account has no card", "POST /api/v1/billing/card-setups asks for one.")
  static let pastDue = Problem(
    409, "past-due", "An invoice is not paid", "Pay it first: POST /api/v1/billing/payments.")
  static let notSubscribed = Problem(409, "not-subscribed", "There is no subscription that this could be done to")
  static let priceChanged = Problem(409, "price-changed", "It costs something else by now", "Look at the offer again.")
  static let tooManyOrders = Problem(
    429, "orders", "Too many payments or changes for one account", "Try again tomorrow, or ask support.",
    retryAfterSeconds: 3600)
  public static let noCode = Problem(404, "no-code", "There is no such code, or not any more", pointer: "/code")
  public static let codeUsed = Problem(409, "code-used", "This code was redeemed already", pointer: "/code")

  /// For support.
  static func cannotAdjust(_ detail: String) -> Problem { Problem(409, "adjustment", "This cannot be done", detail) }
}
