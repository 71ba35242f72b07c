// Stripe's API (docs.stripe.com/api): a card comes by a Checkout page in the mode `setup`, and each charge is a
// PaymentIntent that is confirmed as it is made.

import Base
import HTTP
import Ledger
import World

/// Loop-bound.
public final class Stripe: PaymentProvider {
  private typealias Fields = [(String, String)]
  private static let version = "2024-06-20"
  private static let withFee: Fields = [("expand[]", "latest_charge.balance_transaction")]

  public let webhookSecret: [UInt8]
  private let url: String
  private let key: String
  private let fetch: any Fetch
  private let clock: any Clock
  /// Calls in a row without any answer. After a few it is left alone for a while, so that nobody waits behind it.
  private var silences = 0
  private var awayUntil = Instant(nanoseconds: 0)

  /// - Parameters:
  ///   - url: `https://api.stripe.com`.
  ///   - fetch: its own, so that no payment waits behind a file that is copied.
  public init(url: String, key: String, webhookSecret: [UInt8], fetch: any Fetch, clock: any Clock) {
    self.clock = clock
    (self.url, self.key, self.webhookSecret, self.fetch) = (url, key, webhookSecret, fetch)
  }

  // MARK: Customers and cards

  public func makeCustomer(for account: UUID) async throws(ProviderFailure) -> String {
    try await ask(.post, "customers", [("metadata[account]", "\(account)")], once: "\(account)").text("id")
  }

  public func removeCustomer(_ id: String) async throws(ProviderFailure) {
    _ = try await ask(.delete, "customers/\(id.percentEncoded)", bearing: [404])
  }

  public func beginSetup(
    for account: UUID, customer: String, currency: String, returnURL: String
  ) async throws(ProviderFailure) -> (id: String, url: String) {
    let session = try await ask(
      .post, "checkout/sessions",
      [
        ("mode", "setup"), ("customer", customer), ("currency", currency.lowercased()),
        ("payment_method_types[]", "card"), ("success_url", returnURL), ("cancel_url", returnURL),
        ("metadata[account]", "\(account)"),
      ])
    return (try session.text("id"), try session.text("url"))
  }

  public func card(ofSetup id: String) async throws(ProviderFailure) -> Card? {
    let session = try await ask(
      .get, "checkout/sessions/\(id.percentEncoded)", [("expand[]", "setup_intent.payment_method")], bearing: [404])
    guard session["status"] == "complete", let method = session["setup_intent"]?["payment_method"],
      let details = method["card"]
    else { return nil }
    var card = Card()
    (card.id, card.brand, card.lastDigits) = try (method.text("id"), details.text("brand"), details.text("last4"))
    (card.year, card.month) = try (details.amount("exp_year"), details.amount("exp_month"))
    return card
  }

  // MARK: Payments

  public func charge(_ payment: Payment, _ reference: Reference, customer: String) async throws(ProviderFailure)
    -> Outcome
  {
    let fields: Fields = [
      ("amount", "\(payment.amount)"), ("currency", payment.currency.lowercased()), ("customer", customer),
      ("payment_method", payment.cardID), ("payment_method_types[]", "card"), ("confirm", "true"),
      // Otherwise its fee is known only later.
      ("capture_method", "automatic"), ("metadata[reference]", "\(reference)"),
      payment.returnURL.map { ("return_url", $0) } ?? ("off_session", "true"),
    ]
    let answer = try await ask(
      .post, "payment_intents", fields + Self.withFee, once: "\(reference)", bearing: [400, 402])
    guard let error = answer["error"] else { return try Self.outcome(ofIntent: answer) }
    return try Self.refusal(error, id: error["payment_intent"]?["id"]?.string)
  }

  public func payment(_ id: String) async throws(ProviderFailure) -> Outcome {
    try Self.outcome(ofIntent: await ask(.get, "payment_intents/\(id.percentEncoded)", Self.withFee))
  }

  public func cancel(payment id: String) async throws(ProviderFailure) -> Outcome {
    _ = try await ask(.post, "payment_intents/\(id.percentEncoded)/cancel", bearing: [400])
    return try await payment(id)
  }

  /// An account has one payment under way at a time, so it is among its customer's newest. (A search may be behind.)
  public func find(_ reference: Reference, customer: String) async throws(ProviderFailure) -> Outcome? {
    guard let intent = try await listed(reference, in: "payment_intents", ("customer", customer)) else { return nil }
    return try await payment(intent.text("id"))
  }

  private static func outcome(ofIntent intent: JSON) throws(ProviderFailure) -> Outcome {
    let id = try intent.text("id")
    switch try intent.text("status") {
    case "succeeded":
      var outcome = Outcome(.succeeded, id: id)
      outcome.fee = fee(of: intent["latest_charge"]?["balance_transaction"])
      return outcome
    case "requires_payment_method": return Outcome(.failed, id: id, failure: word(of: intent["last_payment_error"]))
    case "canceled": return Outcome(.failed, id: id, failure: "abandoned")
    default:
      var outcome = Outcome(.pending, id: id)
      outcome.actionURL = intent["next_action"]?["redirect_to_url"]?["url"]?.string
      return outcome
    }
  }

  /// Only what the card's bank or Stripe has refused for good is a failure: all else may yet have been done.
  private static func refusal(_ error: JSON, id: String?) throws(ProviderFailure) -> Outcome {
    guard error["type"] == "card_error" || error["type"] == "invalid_request_error" else {
      throw ProviderFailure("Stripe returned \(error["type"]?.string ?? "an error")")
    }
    return Outcome(.failed, id: id, failure: word(of: error))
  }

  private static func word(of error: JSON?) -> String {
    String((error?["decline_code"]?.string ?? error?["code"]?.string ?? "declined").prefix(64))
  }

  private static func fee(of transaction: JSON?) -> Fee? {
    guard let amount = try? transaction?.amount("fee"), let currency = try? transaction?.text("currency") else {
      return nil
    }
    return Fee(amount, in: currency.uppercased())
  }

  // MARK: Refunds and disputes

  public func refund(_ amount: Int64, of paymentID: String, _ reference: Reference) async throws(ProviderFailure)
    -> Outcome
  {
    var refund = try await listed(reference, in: "refunds", ("payment_intent", paymentID)) ?? .null
    if refund == .null {
      let fields = [("payment_intent", paymentID), ("amount", "\(amount)"), ("metadata[reference]", "\(reference)")]
      refund = try await ask(.post, "refunds", fields, once: "\(reference)", bearing: [400, 402])
    }
    switch refund["error"].map(Self.word) {
    case nil: break
    // By hand, at Stripe.
    case "charge_already_refunded": return Outcome(.succeeded, id: nil)
    case "charge_disputed": return Outcome(.failed, id: nil)
    // Somebody has to look: the customer may have a part of it.
    case let why?: throw ProviderFailure("Stripe rejected a refund: \(why)")
    }
    let states: [String: Payment.State] = ["succeeded": .succeeded, "failed": .failed, "canceled": .failed]
    return Outcome(states[try refund.text("status")] ?? .pending, id: try refund.text("id"))
  }

  public func dispute(_ id: String) async throws(ProviderFailure) -> Dispute {
    let dispute = try await ask(.get, "disputes/\(id.percentEncoded)", [("expand[]", "payment_intent")])
    let states: [String: Payment.Dispute] = [
      "needs_response": .open, "under_review": .open, "won": .won, "lost": .lost,
    ]
    let intent = dispute["payment_intent"]
    return Dispute(
      reference: Reference(intent?["metadata"]?["reference"]?.string), paymentID: intent?["id"]?.string ?? "",
      state: states[try dispute.text("status")], amount: try dispute.amount("amount"),
      fee: Self.fee(of: dispute["balance_transactions"]?[0]))
  }

  // MARK: Requests

  private func listed(_ reference: Reference, in path: String, _ filter: (String, String)) async throws(ProviderFailure)
    -> JSON?
  {
    guard let all = try await ask(.get, path, [filter, ("limit", "100")])["data"]?.array else {
      throw ProviderFailure("Stripe's response is not a list")
    }
    return all.first { $0["metadata"]?["reference"]?.string == "\(reference)" }
  }

  /// - Parameters:
  ///   - idempotencyKey: within a day it does the same under it once.
  ///   - statuses: failures that are answers.
  private func ask(
    _ method: FetchMethod, _ path: String, _ fields: Fields = [], once idempotencyKey: String? = nil,
    bearing statuses: [Int] = []
  ) async throws(ProviderFailure) -> JSON {
    let form = fields.map { "\($0.percentEncoded)=\($1.percentEncoded)" }.joined(separator: "&")
    let headers = [
      FetchHeader("Authorization", "Bearer \(key)"), FetchHeader("Stripe-Version", Self.version),
      FetchHeader("Content-Type", "application/x-www-form-urlencoded"),
    ]
    let request = FetchRequest(
      method, "\(url)/v1/\(path)" + (method == .post || form.isEmpty ? "" : "?\(form)"),
      headers: headers + (idempotencyKey.map { [FetchHeader("Idempotency-Key", $0)] } ?? []),
      body: method == .post ? .bytes(Array(form.utf8)) : .none, maxBodyBytes: 2 << 20, timeout: .seconds(10))
    let answer: FetchResponse
    guard clock.now >= awayUntil else { throw ProviderFailure("calls to Stripe are paused after repeated failures") }
    do { (answer, silences) = (try await fetch.send(request), 0) } catch {
      silences += 1
      if silences >= 5, error == .timedOut { awayUntil = clock.now + .seconds(30) }
      throw ProviderFailure("\(error)")
    }
    let json = try? JSON(parsing: answer.body)
    guard let json, answer.isSuccess || statuses.contains(answer.status) && json["error"] != nil else {
      // What it says of a wrong key has a part of the key in it.
      let why = answer.status == 401 ? "" : json?["error"]?["message"]?.string?.prefix(200) ?? ""
      throw ProviderFailure("\(path) returned HTTP \(answer.status) \(why)")
    }
    return json
  }
}

extension JSON {
  fileprivate func text(_ name: String) throws(ProviderFailure) -> String {
    guard let text = self[name]?.string, text.utf8.count <= 4096 else {
      throw ProviderFailure("Stripe's response has no valid \(name)")
    }
    return text
  }

  fileprivate func amount(_ name: String) throws(ProviderFailure) -> Int64 {
    guard let amount = self[name]?.integer, (0...Currency.maxAmount).contains(amount) else {
      throw ProviderFailure("Stripe's response has no valid \(name)")
    }
    return amount
  }
}
