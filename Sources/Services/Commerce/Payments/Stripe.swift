// Stripe's API (docs.stripe.com/api): a card comes by a Checkout page in the mode `setup`, and each charge is a
// PaymentIntent.
//
// An intent is created unconfirmed, and confirmed only once its ID is stored. An intent succeeds at most once and can
// be cancelled, so even after an HTTP 500, which says nothing about what was done, a payment has a definite end.

import Base
import HTTP
import Ledger
import World

/// Loop-bound.
public final class Stripe: PaymentProvider {
  private typealias Fields = StripeClient.Fields
  private static let withFee: Fields = [("expand[]", "latest_charge.balance_transaction")]
  /// Errors that Stripe may repeat for a day under the same idempotency key.
  private static let lastingErrors = [400, 402, 404, 500]

  public let webhookSecret: [UInt8]
  private let client: StripeClient

  private var reader: StripeRecords { StripeRecords(client: client) }
  public var records: (any ProviderRecords)? { reader }

  /// - Parameters:
  ///   - url: `https://api.stripe.com`.
  ///   - fetch: its own, so that no payment waits behind a file that is copied.
  public init(url: String, key: String, webhookSecret: [UInt8], fetch: any Fetch, world: World) {
    self.webhookSecret = webhookSecret
    client = StripeClient(url: url, key: key, fetch: fetch, world: world)
  }

  // MARK: Customers and cards

  private func makeCustomer(for account: UUID, replacing old: String?) async throws(ProviderFailure) -> String {
    // The key changes each minute, so that an error is not repeated for a day. A spare customer does no harm.
    let key = "\(account)/customer/\(old ?? "")/\(client.clock.wallSeconds / 60)"
    return try await client.ask(.post, "customers", [("metadata[account]", "\(account)")], once: key).text("id")
  }

  public func removeCustomer(_ id: String) async throws(ProviderFailure) {
    // An imported customer may also pay for other products.
    guard let customer = try await reader.customer(id), customer.account != nil, customer.subscriptions.isEmpty else {
      return
    }
    _ = try await client.ask(.delete, "customers/\(id.percentEncoded)", bearing: [404])
  }

  public func beginSetup(
    for account: UUID, customer known: String?, currency: String, methods: [Card.Kind], returnURL: String
  ) async throws(ProviderFailure) -> CardSetup {
    var fields: Fields = [
      ("mode", "setup"), ("currency", currency.lowercased()),
      ("success_url", returnURL), ("cancel_url", returnURL), ("metadata[account]", "\(account)"),
    ]
    fields += Self.fields(for: methods)
    if let known {
      let session = try await client.ask(
        .post, "checkout/sessions", fields + [("customer", known)], bearing: [400, 404])
      guard let error = session["error"] else {
        return try CardSetup(id: session.text("id"), url: session.text("url"), customer: known)
      }
      // A test key in the live key's place must not cost a customer their real card.
      guard Self.isCustomerMissing(error), !Self.existsInLiveMode(error) else {
        throw ProviderFailure(Self.describe(error))
      }
    }
    let customer = try await makeCustomer(for: account, replacing: known)
    let session = try await client.ask(.post, "checkout/sessions", fields + [("customer", customer)])
    return try CardSetup(id: session.text("id"), url: session.text("url"), customer: customer)
  }

  public func card(ofSetup id: String) async throws(ProviderFailure) -> Card? {
    let session = try await client.ask(
      .get, "checkout/sessions/\(id.percentEncoded)", [("expand[]", "setup_intent.payment_method")], bearing: [404])
    guard session["status"] == "complete" else { return nil }
    return try Self.card(ofMethod: session["setup_intent"]?["payment_method"])
  }

  /// The default card, or else the newest.
  public func savedCard(of customer: String) async throws(ProviderFailure) -> Card? {
    guard let found = try await reader.customer(customer) else { return nil }
    if let card = found.card { return card }
    return try await reader.newestCard(of: customer)
  }

  /// Nil for a type that Marquee cannot charge.
  static func card(ofMethod method: JSON?) throws(ProviderFailure) -> Card? {
    guard let method, let kind = Card.Kind(rawValue: method["type"]?.string ?? "card"),
      let details = method[kind.rawValue]
    else { return nil }
    var card = Card()
    card.kind = kind
    card.id = try method.text("id")
    card.brand = kind == .card ? try details.text("brand") : kind.rawValue
    card.lastDigits = kind == .link ? "" : try details.text("last4")
    card.country = try? details.text("country")
    card.fingerprint = try? details.text("fingerprint")
    guard kind == .card else { return card }
    card.year = try details.amount("exp_year")
    card.month = try details.amount("exp_month")
    if card.country == "IN" { card.needsMandate = true }
    return card
  }

  /// Link can only be offered together with cards.
  private static func fields(for methods: [Card.Kind]) -> Fields {
    let types = Card.Kind.allCases.filter { methods.contains($0) || ($0 == .card && methods.contains(.link)) }
    return types.map { ("payment_method_types[]", $0.rawValue) }
  }

  // MARK: Payments

  public func charge(_ payment: Payment, _ reference: Reference, customer: String) async throws(ProviderFailure)
    -> Outcome
  {
    var fields: Fields = [
      ("amount", "\(Self.stripeAmount(payment.amount, in: payment.currency))"),
      ("currency", payment.currency.lowercased()), ("customer", customer), ("payment_method", payment.cardID),
    ]
    fields += Self.fields(for: [payment.method])
    // Otherwise its fee is known only later.
    fields += [("capture_method", "automatic"), ("metadata[reference]", "\(reference)")]
    if let period = payment.period { fields.append(("metadata[period]", period.json.text)) }
    // A stored payment of format 2 may have used this key with other fields, which Stripe answers with an error.
    let answer = try await client.ask(
      .post, "payment_intents", fields, once: "\(reference)", bearing: Self.lastingErrors)
    guard let error = answer["error"] else { return try Self.outcome(ofIntent: answer) }
    if let found = try await find(reference, customer: customer) { return found }
    guard error["type"] != "idempotency_error" else { throw ProviderFailure(Self.describe(error)) }
    if error["code"] == "resource_missing",
      try await client.ask(.get, "customers/\(customer.percentEncoded)", bearing: [400, 404])["deleted"] == true
    {
      return Outcome(.failed, id: nil, failure: FailureCode.cardRemoved)
    }
    return await failure(error, of: payment, id: nil, customer: customer)
  }

  /// Stripe words the refusal of a removed card in several ways, without a code. So after an unknown error, it is asked
  /// whether the customer still has the card.
  private func failure(_ error: JSON, of payment: Payment, id: String?, customer: String?) async -> Outcome {
    let outcome = Self.failure(error, id: id)
    guard outcome.failure == FailureCode.providerError, let customer,
      (try? await reader.isDetached(payment.cardID, from: customer)) == true
    else { return outcome }
    return Outcome(.failed, id: id, failure: FailureCode.cardRemoved)
  }

  public func resume(_ payment: Payment, id: String, _ reference: Reference) async throws(ProviderFailure) -> Outcome {
    let intent = try await intent(id)
    guard intent["status"] == "requires_confirmation" else { return try Self.outcome(ofIntent: intent) }
    let presence = payment.returnURL.map { ("return_url", $0) } ?? ("off_session", "true")
    let path = "payment_intents/\(id.percentEncoded)/confirm"
    let fields = [presence] + Self.withFee
    var answer = try await client.ask(
      .post, path, fields + Self.mandateFields(of: payment, reference), once: "\(reference)/confirm",
      bearing: Self.lastingErrors)
    // Stripe offers no mandates for some currencies and merchants. The customer can still make this one payment.
    if payment.mandateLimit != nil, answer["error"]?["type"] == "invalid_request_error" {
      answer = try await client.ask(.post, path, fields, once: "\(reference)/confirm/once", bearing: Self.lastingErrors)
    }
    guard let error = answer["error"] else { return try Self.outcome(ofIntent: answer) }
    if error["type"] == "card_error" { return Self.failure(error, id: id) }
    // It may have been charged all the same. Cancelling settles that.
    let outcome = try await cancel(payment: id)
    guard outcome.state == .failed else { return outcome }
    // An inactive or missing mandate is for the customer to replace, whatever Stripe calls the error.
    if error["message"]?.string?.lowercased().contains("mandate") == true {
      let code = payment.method == .sepaDebit ? FailureCode.noDebitMandate : FailureCode.needsAuthentication
      return Outcome(.failed, id: id, failure: code)
    }
    return await failure(error, of: payment, id: id, customer: intent["customer"]?.string)
  }

  public func cancel(payment id: String) async throws(ProviderFailure) -> Outcome {
    _ = try await client.ask(.post, "payment_intents/\(id.percentEncoded)/cancel", bearing: [400])
    return try Self.outcome(ofIntent: await intent(id))
  }

  /// An account has one payment under way at a time, so it is among its customer's newest. (A search may be behind.)
  public func find(_ reference: Reference, customer: String) async throws(ProviderFailure) -> Outcome? {
    guard let listed = try await listed(reference, in: "payment_intents", ("customer", customer)) else { return nil }
    return try Self.outcome(ofIntent: await intent(listed.text("id")))
  }

  private func intent(_ id: String) async throws(ProviderFailure) -> JSON {
    try await client.ask(.get, "payment_intents/\(id.percentEncoded)", Self.withFee)
  }

  static func outcome(ofIntent intent: JSON) throws(ProviderFailure) -> Outcome {
    let id = try intent.text("id")
    switch try intent.text("status") {
    case "succeeded":
      var outcome = Outcome(.succeeded, id: id)
      outcome.fee = fee(of: intent["latest_charge"]?["balance_transaction"])
      outcome.mandateID = intent["latest_charge"]?["payment_method_details"]?["card"]?["mandate"]?.string
      return outcome
    case "requires_payment_method": return failure(intent["last_payment_error"], id: id)
    case "canceled": return Outcome(.failed, id: id, failure: FailureCode.abandoned)
    case "requires_confirmation": return Outcome(.pending, id: id)
    default:
      var outcome = Outcome(.pending, id: id)
      outcome.isProcessing = intent["status"] == "processing"
      outcome.actionURL = intent["next_action"]?["redirect_to_url"]?["url"]?.string
      return outcome
    }
  }

  // MARK: Amounts

  /// Stripe gives ISK and UGX two decimals and MGA none, unlike ISO 4217 (docs.stripe.com/currencies).
  private static let scales: [String: (stripe: Int64, iso: Int64)] = [
    "ISK": (100, 1), "UGX": (100, 1), "MGA": (1, 100),
  ]

  static func stripeAmount(_ amount: Int64, in currency: String) -> Int64 {
    scales[currency].map { amount * $0.stripe / $0.iso } ?? amount
  }

  static func isoAmount(_ amount: Int64, in currency: String) -> Int64 {
    scales[currency].map { amount * $0.iso / $0.stripe } ?? amount
  }

  private static func fee(of transaction: JSON?) -> Fee? {
    guard let amount = try? transaction?.amount("fee", in: -Currency.maxAmount...Currency.maxAmount),
      let currency = try? transaction?.text("currency").uppercased()
    else { return nil }
    return Fee(isoAmount(amount, in: currency), in: currency)
  }

  // MARK: Refunds and disputes

  public func refund(_ amount: Int64, of payment: Payment, _ reference: Reference) async throws(ProviderFailure)
    -> Outcome
  {
    let intent = ("payment_intent", payment.providerID ?? "")
    var refund = try await listed(reference, in: "refunds", intent) ?? .null
    if refund == .null {
      let fields = [
        intent, ("amount", "\(Self.stripeAmount(amount, in: payment.currency))"),
        ("metadata[reference]", "\(reference)"),
      ]
      refund = try await client.ask(.post, "refunds", fields, once: "\(reference)", bearing: [400, 402])
    }
    switch refund["error"].map(Self.code) {
    case nil: break
    // By hand, at Stripe.
    case "charge_already_refunded": return Outcome(.succeeded, id: nil)
    case "charge_disputed", "refund_disputed_payment": return Outcome(.failed, id: nil)
    // Somebody has to look: the customer may have a part of it.
    case let why?: throw ProviderFailure("Stripe rejected a refund: \(why)")
    }
    return try Self.outcome(ofRefund: refund)
  }

  static func outcome(ofRefund refund: JSON) throws(ProviderFailure) -> Outcome {
    let states: [String: Payment.State] = ["succeeded": .succeeded, "failed": .failed, "canceled": .failed]
    return Outcome(states[try refund.text("status")] ?? .pending, id: try refund.text("id"))
  }

  public func dispute(_ id: String) async throws(ProviderFailure) -> Dispute {
    let details = [("expand[]", "payment_intent"), ("expand[]", "charge")]
    let dispute = try await client.ask(.get, "disputes/\(id.percentEncoded)", details)
    let intent = dispute["payment_intent"]
    return Dispute(
      reference: Reference(intent?["metadata"]?["reference"]?.string), paymentID: intent?["id"]?.string ?? "",
      customerID: dispute["charge"]?["customer"]?.string,
      details: try Self.details(ofDispute: dispute, of: dispute["charge"]))
  }

  static func details(ofDispute dispute: JSON, of charge: JSON?) throws(ProviderFailure) -> ProviderDispute {
    let states: [String: Payment.Dispute] = [
      "needs_response": .open, "under_review": .open, "won": .won, "lost": .lost,
    ]
    var details = ProviderDispute(
      state: states[try dispute.text("status")],
      amount: isoAmount(try dispute.amount("amount"), in: dispute["currency"]?.string?.uppercased() ?? ""),
      fees: (dispute["balance_transactions"]?.array ?? []).compactMap(fee))
    details.isFraud = ["fraudulent", "unrecognized", "debit_not_authorized"].contains(dispute["reason"]?.string)
    details.milliseconds = (try? dispute.seconds("created")).map { $0 * 1000 }
    details.isOpenInquiry = ["warning_needs_response", "warning_under_review"].contains(dispute["status"]?.string)
    details.cardID = charge?["payment_method"]?.string ?? charge?["source"]?["id"]?.string
    let method = charge?["payment_method_details"]
    details.fingerprint = (method?["card"] ?? method?["sepa_debit"])?["fingerprint"]?.string
    return details
  }

  // MARK: Invoice numbers

  public func lastInvoiceNumber(in series: String) async throws(ProviderFailure) -> Int64 {
    try await StripeInvoiceNumbers(client: client, series: series).last()
  }

  public func raiseLastInvoiceNumber(to number: Int64, in series: String) async throws(ProviderFailure) {
    try await StripeInvoiceNumbers(client: client, series: series).raise(to: number)
  }

  // MARK: Lists

  public func transactions(sinceSeconds: Int64) async throws(ProviderFailure) -> [ProviderTransaction] {
    try await reader.transactions(sinceSeconds: sinceSeconds)
  }

  private func listed(_ reference: Reference, in path: String, _ filter: (String, String)) async throws(ProviderFailure)
    -> JSON?
  {
    let list = try await client.ask(.get, path, [filter, ("limit", "100")], bearing: [400, 404])
    if Self.isCustomerMissing(list["error"]) { return nil }
    guard let all = list["data"]?.array else {
      throw ProviderFailure(list["error"].map(Self.describe) ?? "Stripe's response is not a list")
    }
    // A request that came after its key was forgotten has left another, which was never confirmed.
    let own = all.filter { $0["metadata"]?["reference"]?.string == "\(reference)" }
    return own.first { $0["status"] == "succeeded" || $0["status"] == "processing" } ?? own.first
  }
}
