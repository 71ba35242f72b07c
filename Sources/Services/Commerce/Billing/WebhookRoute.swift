// What the provider tells of itself.

import Base
import Ledger
import Payments
import Web

/// The raw values are the answer's and the metric's words.
enum WebhookOutcome: String, APIValue, CaseIterable {
  case applied, repeated, ignored, stray, refused, unknown
}

private struct WebhookReceipt: APIObject {
  static var blank: Self { Self() }
  var outcome = WebhookOutcome.ignored

  mutating func list(_ field: inout APIFields) { field("outcome", &outcome) }
}

extension BillingService {
  private static let maxWebhookBytes = 256 << 10
  private static let unknown = Problem(404, "no-customer", "The event refers to an unknown customer or payment")

  var webhookRoute: Route {
    Route(
      .post, "/api/v1/billing/webhooks", access: .open, maxBodyBytes: UInt64(Self.maxWebhookBytes),
      operation: "paymentWebhook",
      summary: "Receives a payment provider event, signed in the Stripe-Signature header.", body: .binary,
      answers: [
        (200, "The event was accepted. It changed billing records only if the outcome is applied."),
        (400, "The signature is invalid or has expired."),
        (404, "The event refers to an unknown customer or payment."), (413, "The body is too large."),
        Self.unavailable,
      ], result: .response(WebhookReceipt.self)
    ) { request in
      let body = try await request.body.collect(maxBytes: Self.maxWebhookBytes)
      let outcome = try await self.take(webhook: body, signature: request.head.value(of: "stripe-signature"))
      return WebResponse(WebhookReceipt(outcome: outcome))
    }
  }

  func take(webhook body: [UInt8], signature: String?) async throws -> WebhookOutcome {
    // The provider sends it again later.
    try await store.restores.state().requireRunning()
    do {
      try WebhookSignature.check(
        signature, of: body, secret: provider.webhookSecret, nowSeconds: world.clock.wallSeconds)
      let outcome = try await take(Notice(body))
      count("webhooks", outcome.rawValue)
      return outcome
    } catch let problem as Problem {
      count("webhooks", (problem == Self.unknown ? WebhookOutcome.unknown : .refused).rawValue)
      throw problem
    }
  }

  private func take(_ notice: Notice) async throws -> WebhookOutcome {
    switch notice {
    case .other: return .ignored
    case .account(let id): return try await refresh(id).outcome
    case .refund(let reference): return try await take(refund: reference)
    case .paid(let id, let reference):
      let (record, outcome) = try await refresh(reference.account)
      let payment = record.books.payments[place: reference.payment]
      if payment?.state == .pending || payment?.state == .succeeded && payment?.providerID == id { return outcome }
      logger.error(
        "a charge is not in the ledger: refund it at the payment provider", ["account": "\(record.id)", "charge": id])
      return .stray
    case .dispute(let id):
      let dispute = try await provider.dispute(id)
      guard let reference = dispute.reference else { return .ignored }
      var record = try await refresh(reference.account).record
      guard let payment = record.books.payments[place: reference.payment] else { throw Self.unknown }
      guard payment.state != .pending else { throw ProviderFailure("the disputed payment is still pending") }
      guard payment.providerID == dispute.paymentID else { throw Self.unknown }
      guard let state = dispute.state else { return .ignored }
      // A node of level 2 would drop the record of later fees, and they would be booked again.
      let fees = featureLevel().allows(.disputeFees) ? dispute.fees : Array(dispute.fees.prefix(1))
      try await act(on: &record) { $0.take(state, ofPayment: reference.payment, amount: dispute.amount, fees: fees) }
      return record.books.payments[place: reference.payment] == payment ? .repeated : .applied
    }
  }

  /// One that has succeeded may fail days later.
  private func take(refund reference: Reference) async throws -> WebhookOutcome {
    var (record, outcome) = try await refresh(reference.account)
    guard let number = reference.refund, let payment = record.books.payments[place: reference.payment],
      let refund = payment.refunds[place: number], refund.state == .succeeded
    else { return outcome }
    let now = try await provider.refund(refund.amount, of: payment, reference)
    if try await store.change(&record, { $0.books.take(now, ofRefund: number, of: reference.payment) }) {
      outcome = .applied
    }
    return outcome
  }

  private func refresh(_ id: UUID) async throws -> (record: BillingRecord, outcome: WebhookOutcome) {
    guard case var record = try await store.read(id), record.version > 0 else { throw Self.unknown }
    let before = record.books.standing.events
    try await takeCard(&record)
    try await settle(&record)
    guard record.books.standing.events > before else { return (record, .repeated) }
    try await mirror(record)
    return (record, .applied)
  }
}
