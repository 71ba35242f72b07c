// Why a payment failed: Stripe's decline codes (docs.stripe.com/declines/codes), and a few of Marquee's own.

public enum FailureCode {
  /// The payment was given up before it was completed.
  public static let abandoned = "abandoned"
  /// The provider, or the company's account with it, is at fault. Nothing was charged.
  public static let providerError = "provider_error"
  /// The amount is below the provider's minimum. It is added to the next invoice's payment.
  public static let tooSmall = "amount_too_small"
  /// The card or its customer was deleted at the provider.
  public static let cardRemoved = "card_removed"
  /// The bank advises against another attempt.
  public static let doNotRetry = "do_not_try_again"
  public static let needsAuthentication = "authentication_required"
  /// A debit has no active mandate.
  public static let noDebitMandate = "debit_not_authorized"

  /// These would tell somebody who tries stolen cards which of them are known.
  static let confidential: Set = [
    "fraudulent", "highest_risk_level", "lost_card", "merchant_blacklist", "pickup_card", "restricted_card",
    "stolen_card",
  ]

  /// Hard declines, which must not be retried without the customer
  /// (docs.stripe.com/billing/revenue-recovery/smart-retries).
  public static let hard: Set = [
    needsAuthentication, cardRemoved, doNotRetry, "highest_risk_level", "incorrect_number", "lost_card",
    "pickup_card", "revocation_of_all_authorizations", "revocation_of_authorization", "stolen_card",
    "transaction_not_allowed", "stop_payment_order", "account_closed", noDebitMandate, "no_account",
  ]

  /// No bank has declined these.
  static let undecided: Set = [abandoned, providerError]
}

extension Payment {
  /// Whether a bank has refused this debit for a reason that waiting does not cure. Each attempt takes days and has a
  /// fee, and Stripe itself retries only a lack of funds (docs.stripe.com/payments/sepa-debit).
  var isRefusedDebit: Bool {
    guard method == .sepaDebit, let failure else { return false }
    if failure == FailureCode.providerError { return isProcessing == true }
    return !["insufficient_funds", FailureCode.abandoned, FailureCode.tooSmall].contains(failure)
  }

  /// The payment as its customer may see it.
  public var forCustomer: Payment {
    var shown = self
    if FailureCode.confidential.contains(failure ?? "") { shown.failure = "generic_decline" }
    return shown
  }

  /// The sentence for events and emails, without a full stop.
  var failureText: String {
    "The payment of \(Currency.text(amount, in: currency)) failed (\(forCustomer.failure ?? "declined"))"
  }
}
