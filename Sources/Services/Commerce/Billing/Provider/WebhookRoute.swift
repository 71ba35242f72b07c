// Receives the payment provider's webhooks.

import Base
import Payments
import Web
import World

private struct WebhookReceipt: APIObject {
  static var blank: Self { Self() }
  var outcome = WebhookOutcome.ignored

  mutating func list(_ field: inout APIFields) { field("outcome", &outcome) }
}

/// Loop-bound.
struct WebhookRoute {
  private static let maxWebhookBytes = 256 << 10
  private static let unknown = Problem(404, "no-customer", "The event refers to an unknown customer or payment")

  let handler: NoticeHandler

  var route: Route {
    Route(
      .post, "/api/v1/billing/webhooks", access: .open, maxBodyBytes: UInt64(Self.maxWebhookBytes),
      operation: "paymentWebhook",
      summary: "Receives a payment provider event, signed in the Stripe-Signature header.", body: .binary,
      answers: [
        (200, "The event was accepted. It changed billing records only if the outcome is applied."),
        (400, "The signature is invalid or has expired."),
        (404, "The event refers to an unknown customer or payment."), (413, "The body is too large."),
        BillingAnswer.unavailable,
      ], result: .response(WebhookReceipt.self)
    ) { request in
      let body = try await request.body.collect(maxBytes: Self.maxWebhookBytes)
      let outcome = try await self.take(webhook: body, signature: request.head.value(of: "stripe-signature"))
      return WebResponse(WebhookReceipt(outcome: outcome))
    }
  }

  func take(webhook body: [UInt8], signature: String?) async throws -> WebhookOutcome {
    let processor = handler.processor
    // The provider sends it again later.
    try await processor.store.restores.state().requireRunning()
    let notice: Notice
    do {
      try WebhookSignature.check(
        signature, of: body, secret: processor.provider.webhookSecret, nowSeconds: processor.clock.wallSeconds)
      notice = try Notice(body)
    } catch {
      processor.metrics.count("webhooks", WebhookOutcome.refused.rawValue)
      throw error
    }
    let outcome = try await handler.take(notice)
    processor.metrics.count("webhooks", outcome.rawValue)
    guard outcome != .unknown else { throw Self.unknown }
    return outcome
  }
}
