// What one of the provider's events is about, whether it came by webhook or from a list.

import Base
import Ledger
import Web

public enum Notice: Equatable, Sendable {
  /// Something of an account has changed.
  case account(UUID)
  case paid(id: String, Reference)
  /// A refund that Marquee made.
  case refund(Reference)
  /// Any refund of a charge.
  case refunded(chargeID: String)
  case dispute(id: String)
  case fraudWarning(chargeID: String)
  case card(id: String, customer: String)
  case mandate(id: String)
  /// A decision that Marquee has saved, and that its ledger may have lost since.
  case instruction(RenewalInstruction, account: UUID, customer: String)
  /// Nothing that billing has asked for, or cares for.
  case other

  /// Those that the comparison lists. Stripe accepts up to 20.
  static let eventTypes = [
    "checkout.session.completed", "payment_intent.succeeded", "payment_intent.payment_failed", "charge.refunded",
    "charge.refund.updated", "charge.dispute.created", "charge.dispute.updated", "charge.dispute.closed",
    "charge.dispute.funds_reinstated", "radar.early_fraud_warning.created", "payment_method.detached",
    "payment_method.updated", "payment_method.automatically_updated", "customer.updated", "customer.source.deleted",
    "customer.source.updated", "mandate.updated",
  ]

  /// - Throws: 400 where it is no event.
  public init(_ body: [UInt8]) throws(Problem) {
    guard let event = try? JSON(parsing: body), event["type"]?.string != nil, event["data"]?["object"] != nil else {
      throw .badRequest("An event must be JSON with type and data.object.")
    }
    self.init(event: event)
  }

  init(paid intent: JSON) {
    self =
      Reference(intent["metadata"]?["reference"]?.string).map { .paid(id: intent["id"]?.string ?? "", $0) } ?? .other
  }

  init(event: JSON) {
    let type = event["type"]?.string ?? ""
    let object = event["data"]?["object"] ?? .null
    let id = object["id"]?.string ?? ""
    let reference = Reference(object["metadata"]?["reference"]?.string)
    let chargeID = object["payment_intent"]?.string
    let customer = object["customer"]?.string ?? event["data"]?["previous_attributes"]?["customer"]?.string
    // Before API version 2024-10-28, card refunds have only the second kind of type.
    let isRefund = type.hasPrefix("refund.") || type.hasPrefix("charge.refund")
    let isAboutCard =
      (type.hasPrefix("payment_method.") && type != "payment_method.attached")
      || ["customer.source.deleted", "customer.source.updated"].contains(type)
    if type.hasPrefix("charge.dispute.") {
      self = .dispute(id: id)
    } else if type == "payment_intent.succeeded", reference != nil {
      self.init(paid: object)
    } else if isRefund, let reference, reference.refund != nil {
      self = .refund(reference)
    } else if isRefund, let chargeID {
      self = .refunded(chargeID: chargeID)
    } else if type == "radar.early_fraud_warning.created", let chargeID {
      self = .fraudWarning(chargeID: chargeID)
    } else if type == "customer.updated", let saved = try? StripeCustomer(object).read().instructions.first {
      self = .instruction(saved.value, account: saved.key, customer: id)
    } else if isAboutCard, let customer {
      self = .card(id: id, customer: customer)
    } else if type == "mandate.updated", object["status"] == "inactive" {
      self = .mandate(id: id)
    } else if ["payment_intent.", "checkout.session."].contains(where: type.hasPrefix),
      // The node that has created it is about to confirm it.
      type != "payment_intent.created",
      let account = reference?.account ?? object["metadata"]?["account"]?.string.flatMap({ UUID($0) })
    {
      self = .account(account)
    } else {
      self = .other
    }
  }
}
