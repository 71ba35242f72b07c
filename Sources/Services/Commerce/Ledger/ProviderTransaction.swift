// A charge, a refund or a dispute as the payment provider lists it.

import Base

public struct ProviderTransaction: Sendable {
  public var account: UUID
  /// The number of the payment within its account.
  public var payment: Int64
  /// The number of the refund within its payment; nil for a charge, and for a refund that Marquee did not make.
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
  public var period: ChargedPeriod?
  /// How much of a charge has been refunded.
  public var refunded: Int64 = 0
  public var isDisputed = false

  public init(account: UUID, payment: Int64, refund: Int64?, outcome: Outcome) {
    self.account = account
    self.payment = payment
    self.refund = refund
    self.outcome = outcome
  }
}

public struct ProviderDispute: Sendable {
  /// Nil while the bank only asks, and has taken nothing.
  public var state: Payment.Dispute?
  public var amount: Int64
  /// All that it has cost so far, oldest first. A fee that was returned is negative.
  public var fees: [Fee]
  public var isFraud = false
  /// Whether the bank is waiting for an answer, or weighing one, before it decides on a chargeback.
  public var isOpenInquiry = false
  /// When it began, since 1970.
  public var milliseconds: Int64?
  /// The provider's ID of the card, and its fingerprint.
  public var cardID: String?
  public var fingerprint: String?

  public init(state: Payment.Dispute?, amount: Int64, fees: [Fee]) {
    self.state = state
    self.amount = amount
    self.fees = fees
  }
}
