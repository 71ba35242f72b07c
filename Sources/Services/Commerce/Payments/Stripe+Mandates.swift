// A card issued in India pays without its holder only under an e-mandate (docs.stripe.com/india-recurring-payments).
// The first payment that the customer confirms registers one, and renewals name it.

import Ledger

extension Stripe {
  /// The mandate is missing, inactive or cancelled. A payment that the customer confirms registers a new one.
  static let mandateErrors: Set = [
    "payment_intent_mandate_invalid", "india_recurring_payment_mandate_canceled", "transaction_not_approved",
  ]

  /// What a confirmation says about a mandate. It is the same for each attempt, as the idempotency key demands.
  static func mandateFields(of payment: Payment, _ reference: Reference) -> StripeClient.Fields {
    if let mandate = payment.mandateID { return [("mandate", mandate)] }
    guard let limit = payment.mandateLimit else { return [] }
    let options = "payment_method_options[card][mandate_options]"
    return [
      ("setup_future_usage", "off_session"),
      ("\(options)[reference]", "\(reference.account)-\(reference.payment)"),
      ("\(options)[amount]", "\(stripeAmount(limit, in: payment.currency))"),
      ("\(options)[amount_type]", "maximum"),
      ("\(options)[start_date]", "\(payment.beganMilliseconds / 1000)"),
      // Plan changes, pauses and retries move the dates.
      ("\(options)[interval]", "sporadic"),
      ("\(options)[supported_types][]", "india"),
    ]
  }
}
