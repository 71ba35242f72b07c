// Who takes cards and moves money. A card is given on the provider's own page, so no node sees its number.

import Base
import Ledger
import Web

/// Nobody can say what the provider has done; it is asked again later.
public struct ProviderFailure: Error, ProblemConvertible, CustomStringConvertible {
  public var description: String
  var isRateLimit = false

  public init(_ description: String) { self.description = description }

  public var problem: Problem {
    Problem(503, "provider", "The payment provider is unavailable", "Try again in a moment.", retryAfterSeconds: 5)
  }
}

/// Names a payment, or a refund of it, the same each time that it is asked for.
public struct Reference: Equatable, Sendable, CustomStringConvertible {
  public var account: UUID
  public var payment: Int64
  public var refund: Int64?

  public init(_ account: UUID, payment: Int64, refund: Int64? = nil) {
    (self.account, self.payment, self.refund) = (account, payment, refund)
  }

  init?(_ text: String?) {
    let parts = (text ?? "").split(separator: "/")
    guard parts.count >= 2, let account = UUID(parts[0]), let payment = Int64(parts[1]) else { return nil }
    self.init(account, payment: payment, refund: parts.count > 2 ? Int64(parts[2]) : nil)
  }

  public var description: String { "\(account)/\(payment)" + (refund.map { "/\($0)" } ?? "") }
}

public struct Dispute: Sendable {
  /// Nil where the payment is not one of ours.
  public var reference: Reference?
  public var paymentID: String
  public var customerID: String?
  public var details: ProviderDispute
}

/// A page on which a customer gives a card.
public struct CardSetup: Sendable {
  public var id: String
  public var url: String
  public var customer: String
}

/// Loop-bound. Every call may fail after it has done its work.
public protocol PaymentProvider: AnyObject {
  /// What it signs its webhooks with.
  var webhookSecret: [UInt8] { get }
  /// Nil if its records are in the cluster itself, and so go back in time with the ledger.
  var records: (any ProviderRecords)? { get }
  /// With its cards, unless something else may use it. It may be asked again.
  func removeCustomer(_ id: String) async throws(ProviderFailure)
  /// Makes a new customer if the account has none, or the provider does not know the one that it has.
  func beginSetup(
    for account: UUID, customer: String?, currency: String, methods: [Card.Kind], returnURL: String
  ) async throws(ProviderFailure) -> CardSetup
  /// Nil while none was given there.
  func card(ofSetup id: String) async throws(ProviderFailure) -> Card?
  /// The card that a customer gave to another system. Nil if there is none, or no such customer.
  func savedCard(of customer: String) async throws(ProviderFailure) -> Card?
  /// Begins a payment. Under one reference it charges once, for a day at least; after that `find` has to be asked
  /// first.
  func charge(_ payment: Payment, _ reference: Reference, customer: String) async throws(ProviderFailure) -> Outcome
  /// Continues a pending payment whose ID has been stored, and says how it stands.
  func resume(_ payment: Payment, id: String, _ reference: Reference) async throws(ProviderFailure) -> Outcome
  /// Gives up a pending payment; it may have been made just before.
  func cancel(payment id: String) async throws(ProviderFailure) -> Outcome
  /// Nil where nothing was charged under it.
  func find(_ reference: Reference, customer: String) async throws(ProviderFailure) -> Outcome?
  /// Under one reference it refunds once, ever.
  func refund(_ amount: Int64, of payment: Payment, _ reference: Reference) async throws(ProviderFailure) -> Outcome
  func dispute(_ id: String) async throws(ProviderFailure) -> Dispute
  /// All charges and refunds with a reference that were created since then, in any order.
  func transactions(sinceSeconds: Int64) async throws(ProviderFailure) -> [ProviderTransaction]
  /// The highest number of an invoice or credit note that it was given; 0 for none.
  func lastInvoiceNumber(in series: String) async throws(ProviderFailure) -> Int64
  /// Leaves a higher number as it is, unless that arrives during the call.
  func raiseLastInvoiceNumber(to number: Int64, in series: String) async throws(ProviderFailure)
}
