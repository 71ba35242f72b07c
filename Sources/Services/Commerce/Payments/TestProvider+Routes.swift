// The test provider's own site: its page for cards, its bank's page, and a way to have a bank dispute a payment.

import Base
import Branding
import Ledger
import Web

extension TestProvider: Service {
  private static let absent = (404, "There is no such page.")

  /// On the node that the customer is to come back to.
  func page(of record: TestRecord) -> String {
    let origin = (record.returnURL ?? "").split(separator: "/", maxSplits: 2).prefix(2).joined(separator: "//")
    return "\(origin)/test-payments/\(record.id)"
  }

  public var routes: [Route] {
    [
      Route(
        .get, "/test-payments/{id}", access: .open, operation: "testPaymentPage",
        summary: "Returns the test provider's page for choosing a card or authenticating a payment.",
        answers: [(200, "The page."), Self.absent], result: .html
      ) { request in self.response(try await self.visited(request)) },
      Route(
        .post, "/test-payments/{id}/{choice}", access: .open, operation: "testPaymentChoice",
        summary: "Submits a choice on the test provider's page.", body: .binary,
        answers: [(303, "Redirects to the return URL."), Self.absent], handler: choose),
      Route(
        .put, "/test-payments/{id}/dispute", access: .support, listener: .admin, operation: "testDispute",
        summary: "Opens or resolves a dispute of a test payment. id is the payment's provider_id.",
        body: .request(DisputeRequest.self),
        answers: [
          (204, "The dispute's webhook was processed."), (400, "No such state."),
          (404, "No successful payment has this ID."),
        ],
        handler: dispute),
    ]
  }

  private func named(_ request: WebRequest) async throws -> TestRecord? {
    let id = try request.parameter("id").identifier()
    return try await records(id).first { $0.id == id }
  }

  private func visited(_ request: WebRequest) async throws -> TestRecord {
    guard (try? request.parameter("id").identifier()) != nil, let record = try await named(request),
      record.id.hasPrefix("cs_") || record.id.hasPrefix("pi_") && record.card == TestCard.guarded.rawValue
    else { throw Problem.notFound() }
    return record
  }

  private func choose(_ request: WebRequest) async throws -> WebResponse {
    let (record, choice) = (try await visited(request), request.parameters["choice"] ?? "")
    guard choices(of: record).contains(where: { $0.name == choice }) else { throw Problem.notFound() }
    if choice != "back" {
      let decided = try await decide(record, choice == "deny" ? "failed" : "succeeded") {
        if choice == "deny" { $0.failure = "authentication_failed" }
        if TestCard(rawValue: choice) != nil { $0.card = choice }
      }
      announce(decided)
    }
    var response = WebResponse(303)
    response.head.add("Location", record.returnURL ?? "/")
    return response
  }

  private func dispute(_ request: WebRequest) async throws -> WebResponse {
    let state = try DisputeRequest(request: request.json).state.rawValue
    guard var dispute = try await named(request), dispute.id.hasPrefix("pi_"), dispute.state == "succeeded" else {
      throw Problem.notFound()
    }
    (dispute.payment, dispute.id, dispute.state) = (dispute.id, "dp" + dispute.id.dropFirst(2), "open")
    dispute = try await decide(add(dispute), state)
    announce(dispute)
    try await webhook(about: dispute)
    return WebResponse(204)
  }

  private func choices(of record: TestRecord) -> [(name: String, words: String)] {
    let own =
      record.id.hasPrefix("cs_")
      ? TestCard.allCases.map { ($0.rawValue, $0.words) } : [("approve", "Yes, it is me"), ("deny", "No, it is not")]
    return own + [("back", "Back to \(brand.identity.name.escapedForMarkup)")]
  }

  private func response(_ record: TestRecord) -> WebResponse {
    let palette = brand.identity.palette
    let accent = palette.isStandard ? "#3552c9" : palette.accentOnWhite.hex
    let letterhead = brand.identity.isNamed ? "<header>\(brand.identity.letterhead)</header>" : ""
    let heading =
      record.id.hasPrefix("cs_")
      ? "Choose a card" : "Do you want to pay \(Currency.text(record.amount, in: record.currency))?"
    let buttons = choices(of: record).filter { record.state == "pending" || $0.name == "back" }.map {
      "<button formaction=\"/test-payments/\(record.id)/\($0.name)\" class=\($0.name)>\($0.words)</button>"
    }
    let page = """
      <!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content="width=device-width,initial-scale=1">
      <title>Test payments</title><style>
      body{margin:0;background:#eef1f6;color:#1b2333;font:16px/1.5 system-ui,sans-serif}
      main{max-width:26rem;margin:8vh auto;padding:2rem;background:#fff;border-radius:12px;box-shadow:0 4px 24px #0002}
      p{margin:0;color:#8a4b00;font-weight:600}h1{margin:.3rem 0 1.2rem;font-size:1.5rem}form{display:grid;gap:.6rem}
      button{padding:.8rem 1rem;border:1px solid #c3cad8;border-radius:8px;background:#fff;color:inherit;
      font:inherit;text-align:left;cursor:pointer}
      button:hover{border-color:\(accent)}.good,.approve{background:\(accent);color:#fff;font-weight:600}
      .back{border:0;text-decoration:underline}header{margin-bottom:1rem}
      </style><main>\(letterhead)<p>Test provider: no money moves</p><h1>\(heading)</h1>
      <form method=post>\(buttons.joined())</form></main>
      """
    return WebResponse(brandedPage: page)
  }
}

private struct DisputeRequest: APIObject {
  static var blank: Self { Self() }
  var state = Payment.Dispute.open

  mutating func list(_ field: inout APIFields) { field("state", &state) }
}
