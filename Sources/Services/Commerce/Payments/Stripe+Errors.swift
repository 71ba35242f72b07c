// Whose fault an error of Stripe's is (docs.stripe.com/api/errors, docs.stripe.com/error-codes).

import Base
import Ledger

extension Stripe {
  /// Codes that are about the customer's card or bank, whichever type of error carries them.
  private static let declines: Set = [
    "authentication_required", "card_decline_rate_limit_exceeded", "card_declined", "expired_card",
    "payment_intent_authentication_failure", "payment_intent_payment_attempt_failed",
    "payment_method_provider_decline", "account_closed", "debit_not_authorized", "insufficient_funds", "no_account",
    "authorization_revoked", "bank_account_restricted", "branch_does_not_exist", "debit_authorization_not_match",
    "debit_disputed", "generic_could_not_process", "incorrect_account_holder_name", "invalid_account_number",
    "recipient_deceased", "refer_to_customer",
  ]
  /// A `card_error` that is the company's fault: it uses a test key with real cards.
  private static let wrongMode = "test_mode_live_card"

  /// The outcome of a payment that is known to have charged nothing.
  static func failure(_ error: JSON?, id: String?) -> Outcome {
    let code = code(of: error)
    if mandateErrors.contains(code) { return Outcome(.failed, id: id, failure: FailureCode.needsAuthentication) }
    if isCardRemoved(error) { return Outcome(.failed, id: id, failure: FailureCode.cardRemoved) }
    if error?["advice_code"]?.string == FailureCode.doNotRetry, !FailureCode.hard.contains(code) {
      return Outcome(.failed, id: id, failure: FailureCode.doNotRetry)
    }
    let isDecline = error?["type"] == "card_error" || declines.contains(error?["code"]?.string ?? "")
    if (isDecline && code != wrongMode) || code == FailureCode.tooSmall {
      return Outcome(.failed, id: id, failure: code)
    }
    var outcome = Outcome(.failed, id: id, failure: FailureCode.providerError)
    outcome.providerMessage = describe(error)
    return outcome
  }

  static func code(of error: JSON?) -> String {
    String((error?["decline_code"]?.string ?? error?["code"]?.string ?? error?["type"]?.string ?? "unknown").prefix(64))
  }

  static func describe(_ error: JSON?) -> String {
    "Stripe returned \(code(of: error)): \(error?["message"]?.string?.prefix(200) ?? "")"
  }

  /// Stripe has no code for it. A card that is unknown altogether means that the key is another account's.
  private static func isCardRemoved(_ error: JSON?) -> Bool {
    error?["type"] == "invalid_request_error" && error?["message"]?.string?.contains("detached from a Customer") == true
  }

  static func isCustomerMissing(_ error: JSON?) -> Bool {
    guard error?["code"] == "resource_missing" else { return false }
    return error?["param"] == "customer" || error?["message"]?.string?.hasPrefix("No such customer") == true
  }

  /// Whether a test key was used for something that exists in live mode. Only the message says so.
  static func existsInLiveMode(_ error: JSON?) -> Bool {
    error?["message"]?.string?.contains("exists in live mode") == true
  }
}
