// A charge or a refund as the payment provider lists it.

import Base

public struct ProviderTransaction: Sendable {
  public var account: UUID
  /// The number of the payment within its account.
  public var payment: Int64
  /// The number of the refund within its payment; nil for a charge.
  public var refund: Int64?
  public var outcome: Outcome
  public var amount: Int64 = 0
  public var currency = ""
  /// When the provider created it, since 1970.
  public var milliseconds: Int64 = 0
  /// The provider's ID of the charge that a refund belongs to.
  public var chargeID: String?
  /// Who a charge was made to, and with which card.
  public var customerID: String?
  public var card: Card?

  public init(account: UUID, payment: Int64, refund: Int64?, outcome: Outcome) {
    self.account = account
    self.payment = payment
    self.refund = refund
    self.outcome = outcome
  }
}
