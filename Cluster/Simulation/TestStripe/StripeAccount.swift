// The objects of a simulated Stripe account, and what staff, banks and Stripe Billing do to them without Marquee.

import Base

public final class StripeObject {
  public let id: String
  public let kind: String
  var fields: [String: JSON]

  init(id: String, kind: String, fields: [String: JSON]) {
    self.id = id
    self.kind = kind
    self.fields = fields
  }

  public subscript(name: String) -> JSON {
    get { fields[name] ?? .null }
    set { fields[name] = newValue }
  }

  public func number(_ name: String) -> Int64 { self[name].integer ?? 0 }
  public var link: JSON { .string(id) }
  var isLegacySource: Bool { id.hasPrefix("src_") }

  var json: JSON { .object([JSON.Member("id", link)] + fields.keys.sorted().map { JSON.Member($0, self[$0]) }) }
}

public final class StripeAccount {
  /// The calls about one customer that get an error which no documentation lists.
  public enum UnknownError: Sendable { case onCharge, onConfirmation, onRead }

  /// docs.stripe.com/payments/sepa-debit
  public static let debitFailures = [
    "refer_to_customer", "insufficient_funds", "debit_disputed", "authorization_revoked", "debit_not_authorized",
    "account_closed", "bank_account_restricted", "debit_authorization_not_match", "recipient_deceased",
    "branch_does_not_exist", "incorrect_account_holder_name", "invalid_account_number", "generic_could_not_process",
  ]
  public static let subscriptionStatuses = [
    "active", "trialing", "past_due", "incomplete", "unpaid", "paused", "canceled", "incomplete_expired",
  ]
  private static let daySeconds: Int64 = 86_400
  private static let prefixes = ["payment_intent": "pi", "payment_method": "pm"]

  /// Events that no webhook has delivered yet.
  public var outbox: [JSON] = []
  /// Is told of each PaymentIntent that is sent to a bank, and gives its decline code, if any.
  public var bank: (StripeObject) -> String? = { _ in nil }
  /// By customer ID.
  public var unknownErrors: [String: UnknownError] = [:]
  let seconds: () -> Int64
  private var byID: [String: StripeObject] = [:]
  private var byKind: [String: [StripeObject]] = [:]
  private var debits: [(intent: StripeObject, decline: String?)] = []

  /// - Parameter seconds: the true time, since 1970.
  public init(seconds: @escaping () -> Int64) { self.seconds = seconds }

  public subscript(id: JSON) -> StripeObject? { id.string.flatMap { byID[$0] } }

  /// Oldest first.
  public func all(_ kind: String) -> [StripeObject] { byKind[kind] ?? [] }

  public func all(_ kind: String, of customer: JSON) -> [StripeObject] {
    all(kind).filter { $0["customer"] == customer }
  }

  @discardableResult
  public func add(_ kind: String, _ fields: [String: JSON] = [:], prefix: String? = nil) -> StripeObject {
    let object = StripeObject(
      id: "\(prefix ?? Self.prefixes[kind] ?? String(kind.prefix(3)))_\(byID.count)", kind: kind, fields: fields)
    object["created"] = .integer(seconds())
    byID[object.id] = object
    byKind[kind, default: []].append(object)
    return object
  }

  public func announce(_ type: String, _ object: StripeObject, previous: JSON = .null) {
    let data = JSON.object(["object": object.json, "previous_attributes": previous])
    let event = add("event", ["type": .string(type), "data": data])
    // The manual does not have operators subscribe to it.
    if type != "customer.updated" { outbox.append(event.json) }
  }

  // MARK: Payment methods

  /// - Parameter type: `source` gives a card that is stored as a legacy source, and is the customer's default.
  @discardableResult
  public func addMethod(_ type: String, to customer: JSON, fingerprint: String? = nil) -> StripeObject {
    let details = JSON.object([
      "brand": "visa", "last4": "4242", "exp_year": 2099, "exp_month": 1, "country": "DE",
      "fingerprint": .string(fingerprint ?? "\(byID.count)"),
    ])
    guard type == "source" else {
      return add("payment_method", ["type": .string(type), "customer": customer, type: details])
    }
    let source = add("payment_method", ["type": "card", "customer": customer, "card": details], prefix: "src")
    self[customer]?["default_source"] = source.link
    return source
  }

  /// Stripe refuses all later debits of this bank account.
  public func endMandate(of method: StripeObject) {
    announce("mandate.updated", add("mandate", ["status": "inactive", "payment_method": method.link]))
  }

  /// The customer fills in a Checkout page.
  public func complete(_ session: StripeObject, with type: String, fingerprint: String? = nil) {
    let method = addMethod(type, to: session["customer"], fingerprint: fingerprint)
    session["setup_intent"] = add("setup_intent", ["payment_method": method.link]).link
    session["status"] = "complete"
    announce("checkout.session.completed", session)
  }

  public func detach(_ method: StripeObject) {
    let previous = JSON.object(["customer": method["customer"]])
    if method.isLegacySource {
      announce("customer.source.deleted", method)
      self[method["customer"]]?["default_source"] = .null
    }
    method["customer"] = .null
    announce("payment_method.detached", method, previous: previous)
  }

  // MARK: Money

  func confirm(_ intent: StripeObject) {
    let decline = bank(intent)
    guard self[intent["payment_method"]]?["type"] == "sepa_debit" else { return finish(intent, decline: decline) }
    intent["status"] = "processing"
    debits.append((intent, decline))
  }

  private func finish(_ intent: StripeObject, decline: String?) {
    if let decline {
      intent["status"] = "requires_payment_method"
      let method = self[intent["payment_method"]]
      intent["last_payment_error"] =
        method?["type"] == "sepa_debit"
        ? .object(["type": "invalid_request_error", "code": .string(decline)])
        : .object(["type": "card_error", "decline_code": .string(decline)])
      if decline == "authorization_revoked", let method { endMandate(of: method) }
      return announce("payment_intent.payment_failed", intent)
    }
    let copied = ["amount", "currency", "customer", "metadata", "payment_method"]
    let charge = add("charge", intent.fields.filter { copied.contains($0.key) })
    charge["payment_method_details"] = self[intent["payment_method"]]?.json ?? .null
    charge["payment_intent"] = intent.link
    charge["balance_transaction"] = .object(["fee": 25, "currency": intent["currency"]])
    intent["status"] = "succeeded"
    intent["latest_charge"] = charge.link
    announce("payment_intent.succeeded", intent)
  }

  /// Nil if the charge is disputed, or less is left of it.
  @discardableResult
  public func refund(_ amount: Int64, of charge: StripeObject, metadata: JSON = .object([])) -> StripeObject? {
    let refunded = charge.number("amount_refunded") + amount
    guard amount > 0, refunded <= charge.number("amount"), charge["disputed"] != true else { return nil }
    charge["amount_refunded"] = .integer(refunded)
    announce("charge.refunded", charge)
    return add("refund", about: charge, ["amount": .integer(amount), "status": "succeeded", "metadata": metadata])
  }

  /// The bank sends a refund back.
  public func fail(_ refund: StripeObject) {
    guard refund["status"] == "succeeded", let charge = self[refund["charge"]] else { return }
    refund["status"] = "failed"
    charge["amount_refunded"] = .integer(charge.number("amount_refunded") - refund.number("amount"))
    announce("charge.refund.updated", refund)
  }

  @discardableResult
  public func dispute(_ charge: StripeObject, reason: String) -> StripeObject {
    charge["disputed"] = true
    // An inquiry becomes the dispute.
    let dispute = all("dispute").first { $0["charge"] == charge.link } ?? add("dispute", about: charge, [:])
    dispute["status"] = "needs_response"
    dispute["reason"] = .string(reason)
    dispute["amount"] = .integer(charge.number("amount") - charge.number("amount_refunded"))
    dispute["balance_transactions"] = .array([.object(["fee": 2000, "currency": charge["currency"]])])
    announce("charge.dispute.created", dispute)
    return dispute
  }

  /// The bank asks about a charge, and takes no money yet.
  @discardableResult
  public func inquire(about charge: StripeObject) -> StripeObject {
    let inquiry = add("dispute", about: charge, ["status": "warning_needs_response", "amount": charge["amount"]])
    inquiry["was_inquiry"] = true
    announce("charge.dispute.created", inquiry)
    return inquiry
  }

  public func close(_ dispute: StripeObject, isWon: Bool) {
    dispute["status"] = isWon ? "won" : "lost"
    announce("charge.dispute.closed", dispute)
  }

  private func add(_ kind: String, about charge: StripeObject, _ fields: [String: JSON]) -> StripeObject {
    let object = add(kind, fields)
    for name in ["currency", "customer", "payment_intent"] { object[name] = charge[name] }
    object["charge"] = charge.link
    return object
  }

  /// What Stripe holds of a charge, after fees.
  public func net(of charge: StripeObject) -> Int64 {
    let dispute = all("dispute").first { $0["charge"] == charge.link && charge["disputed"] == true }
    let taken = dispute.map { 2000 + ($0["status"] == "won" ? 0 : $0.number("amount")) } ?? 0
    return charge.number("amount") - 25 - charge.number("amount_refunded") - taken
  }

  // MARK: Stripe Billing, and time

  /// With a new customer.
  public func addSubscription(amount: Int64, interval: String, daysLeft: Int64, method: String = "card") -> StripeObject
  {
    let customer = add("customer").link
    let recurring = JSON.object(["interval": .string(interval)])
    let price = JSON.object(["unit_amount": .integer(amount), "currency": "eur", "recurring": recurring])
    let saved = addMethod(method, to: customer)
    return add(
      "subscription",
      [
        "customer": customer, "status": "active", "default_payment_method": saved.isLegacySource ? .null : saved.link,
        "items": .object(["data": .array([.object(["price": price])])]),
        "current_period_end": .integer(seconds() + daysLeft * Self.daySeconds),
      ])
  }

  /// A charge that Stripe Billing has made with the customer's first payment method.
  @discardableResult
  public func addCharge(for subscription: StripeObject) -> StripeObject? {
    guard let method = all("payment_method", of: subscription["customer"]).first else { return nil }
    let intent = add("payment_intent", ["customer": subscription["customer"], "payment_method": method.link])
    intent["amount"] = subscription["items"]["data"]?[0]?["price"]?["unit_amount"] ?? 0
    intent["currency"] = "eur"
    finish(intent, decline: nil)
    return self[intent["latest_charge"]]
  }

  /// Debits take five days, and Stripe's own subscriptions renew, lapse or end.
  public func catchUp() {
    while let debit = debits.first, debit.intent.number("created") + 5 * Self.daySeconds <= seconds() {
      debits.removeFirst()
      finish(debit.intent, decline: debit.decline)
    }
    for one in all("subscription") {
      let days = (seconds() - one.number("created")) / Self.daySeconds
      if one["status"] == "incomplete", days >= 1 { one["status"] = "incomplete_expired" }
      if one["status"] == "past_due", days >= 21 { one["status"] = "unpaid" }
      guard one.number("current_period_end") <= seconds() else { continue }
      if one["cancel_at_period_end"] == true, ["active", "trialing", "unpaid"].contains(one["status"].string) {
        one["status"] = "canceled"
      } else if ["active", "trialing"].contains(one["status"].string) {
        one["status"] = "active"
        let isYearly = one["items"]["data"]?[0]?["price"]?["recurring"]?["interval"] == "year"
        one["current_period_end"] = .integer(one.number("current_period_end") + (isYearly ? 365 : 30) * Self.daySeconds)
      }
    }
  }
}
