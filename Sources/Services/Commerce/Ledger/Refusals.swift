// Why billing will not do something. Nothing is booked then.

import Web

extension Problem {
  static func noPrice(in country: String?) -> Problem {
    let detail =
      country.map { "The price book has no prices for \($0)." }
      ?? "Set the account's country with PUT /api/v1/account/country."
    return Problem(422, "no-price", "No plans are sold in the account's country", detail)
  }

  static let notOnSale = Problem(
    409, "not-on-sale", "The plan is not on sale in the account's country",
    "Choose one of the offers of GET /api/v1/billing.")
  static let freePlan = Problem(409, "not-subscribed", "The account has no paid plan", "A free plan cannot be paused.")
  static let paymentPending = Problem(
    409, "payment-pending", "A payment is in progress",
    "Wait for it to finish, or cancel it with DELETE /api/v1/billing/payments.")
  static let noCard = Problem(
    402, "no-card", "The account has no card", "Add one with POST /api/v1/billing/card-setups.")
  static let noDebit = Problem(
    402, "declined", "This order cannot be paid by SEPA debit",
    "The last debit failed, or the price is not in euros. Add a card.")
  static let pastDue = Problem(
    409, "past-due", "An invoice is past due", "Pay it first: POST /api/v1/billing/payments.")
  static let notSubscribed = Problem(409, "not-subscribed", "The account has no active subscription")
  public static let priceChanged = Problem(
    409, "price-changed", "The price has changed", "Get the current offer with GET /api/v1/billing.")
  static let cannotWithdraw = Problem(
    409, "withdrawal", "The account cannot withdraw",
    "The period has ended, or it has withdrawn within the last year. Cancel instead, or ask support.")
  public static let trialUsed = Problem(
    409, "trial-used", "This card has already had a trial",
    "Get the offer without a trial from GET /api/v1/billing, and send its total as expected_total.")
  static let needsRegion = Problem(
    422, "no-region", "The tax depends on the state or province", "Set region with PUT /api/v1/billing/details.")
  static let tooManyOrders = Problem(
    429, "orders", "Too many payments or changes for one account", "Try again tomorrow, or ask support.",
    retryAfterSeconds: 3600)
  public static let noCode = Problem(404, "no-code", "The code is unknown or has expired", pointer: "/code")
  public static let codeUsed = Problem(409, "code-used", "This code was already redeemed", pointer: "/code")

  /// For support.
  static func cannotAdjust(_ detail: String) -> Problem {
    Problem(409, "adjustment", "The adjustment is not possible", detail)
  }
}
