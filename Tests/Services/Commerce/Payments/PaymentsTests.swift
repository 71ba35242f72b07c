import Base
import Ledger
import TestWorld
import Testing
import Web
import World

@testable import Payments

@Suite struct WebhookTests {
  private let body = Array(
    """
    {
      "id": "evt_1",
      "object": "event",
      "type": "payment_intent.succeeded",
      "data": {"object": {"id": "pi_1", "description": "Zoë", \
    "metadata": {"reference": "8a6ff4c2-3a5e-4b8f-9d34-0f5a2f6d1c11/7"}}}
    }
    """.utf8)
  /// Made by Stripe's own library for Python, 17.2.0.
  private let signature = "311a702e0c939857545088dac9a312457220eea8eaaa22d32bbb43edcd1213a4"

  private func refusal(_ header: String?, _ body: [UInt8], at now: Int64 = 1_800_000_000) -> String? {
    do {
      try WebhookSignature.check(header, of: body, secret: Array("whsec_marquee_test_secret".utf8), nowSeconds: now)
    } catch {
      return error.name
    }
    return nil
  }

  @Test func stripesSignatureIsGoodForItsBodyAndFiveMinutes() throws {
    let header = "t=1800000000,v1=00,v1=\(signature),v0=11"
    #expect(
      [-301, -300, 300, 301].map { refusal(header, body, at: 1_800_000_000 + $0) } == [
        "signature-time", nil, nil, "signature-time",
      ])
    for place in body.indices {
      var altered = body
      altered[place] ^= 1
      #expect(refusal(header, altered) == "signature")
    }
    for other in [
      nil, "", "t=1800000000", "t=1800000001,v1=\(signature)", "t=1800000000,v0=\(signature)", "t=\(Int64.min),v1=",
    ] {
      #expect(refusal(other, body) == "signature")
    }
    #expect(try Notice(body) == .paid(id: "pi_1", #require(Reference("8a6ff4c2-3a5e-4b8f-9d34-0f5a2f6d1c11/7"))))
  }
}

/// What stripe-mock cannot do: fail.
private final class Answering: Fetch, FetchTransfer {
  let loop = TestLoop()
  var answer: Result<FetchResponse, FetchFailure> = .failure(.timedOut)

  func start(
    _ request: FetchRequest, progress: ((FetchProgress) -> Void)?,
    completion: @escaping (Result<FetchResponse, FetchFailure>) -> Void
  ) -> any FetchTransfer {
    let none = FetchResponse(status: 200, headers: [], body: Array(#"{"data":[]}"#.utf8), bodyBytes: 0)
    let answer = request.url.contains("payment_intents?") ? .success(none) : answer
    loop.completions.add { completion(answer) }
    return self
  }

  func cancel() {}
}

@Suite struct StripeTests {
  @Test func oneThatHangsIsLeftAloneForAWhile() {
    let fetch = Answering()
    let stripe = Stripe(url: "http://stripe", key: "", webhookSecret: [], fetch: fetch, world: fetch.loop.world)
    let ask = { try? fetch.loop.run { try await stripe.cancel(payment: "pi").id } }
    for _ in 0..<5 { _ = ask() }
    let body = Array(#"{"id":"pi","status":"canceled"}"#.utf8)
    fetch.answer = .success(FetchResponse(status: 200, headers: [], body: body, bodyBytes: 0))
    #expect(ask() == nil)
    fetch.loop.pass(.seconds(30))
    #expect(ask() == "pi")
  }

  /// Nil: nobody knows, and it is asked again.
  @Test(arguments: [
    (402, #"{"error":{"type":"card_error","decline_code":"lost_card"}}"#, "lost_card"),
    (402, #"{"error":{"type":"card_error","decline_code":"test_mode_live_card"}}"#, "provider_error"),
    (400, #"{"error":{"type":"invalid_request_error"}}"#, "provider_error"),
    (400, #"{"error":{"type":"invalid_request_error","code":"expired_card"}}"#, "expired_card"),
    (400, #"{"error":{"type":"idempotency_error"}}"#, nil),
    (409, #"{"error":{"type":"invalid_request_error"}}"#, nil),
    (429, #"{"error":{"type":"invalid_request_error"}}"#, nil),
    (401, #"{"error":{"type":"invalid_request_error"}}"#, nil), (500, "", nil), (400, "<html>", nil), (200, "{}", nil),
    (0, "", nil),
    (200, #"{"id":"pi","status":"processing"}"#, "pending"), (200, #"{"id":"pi","status":"succeeded"}"#, "succeeded"),
  ])
  func onlyARefusalIsAFailure(status: Int, body: String, result: String?) throws {
    let fetch = Answering()
    if status > 0 {
      fetch.answer = .success(FetchResponse(status: status, headers: [], body: Array(body.utf8), bodyBytes: 0))
    }
    let stripe = Stripe(url: "http://stripe", key: "", webhookSecret: [], fetch: fetch, world: fetch.loop.world)
    let outcome = try? fetch.loop.run {
      try await stripe.charge(Payment(), Reference(UUID(high: 1, low: 1), payment: 1), customer: "")
    }
    #expect((outcome?.failure ?? outcome?.state.rawValue) == result)
  }
}
