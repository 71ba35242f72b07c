// The comparison with the payment provider and its differences, for staff.

import Base
import Ledger
import Web

public struct ComparisonStatus: APIObject {
  public static var blank: Self { Self() }
  public var hasProvider = false
  public var isRunning = false
  public var comparedSeconds: Int64?
  public var error: String?
  public var differences: [Difference] = []

  public mutating func list(_ field: inout APIFields) {
    field("has_provider", &hasProvider, "False with the test provider, whose records are in the cluster.")
    field("is_running", &isRunning, "Whether this node is making a comparison that was asked for.")
    field("compared_second", &comparedSeconds, "The provider's events up to this time, since 1970, are booked.")
    field("error", &error, "Why this node's last comparison failed.")
    field("differences", &differences, "The first 200 that are open, the most urgent first.")
  }
}

public struct DifferenceResolution: APIObject {
  public static var blank: Self { Self() }
  public var isOtherProduct = false

  public mutating func list(_ field: inout APIFields) {
    field(
      "is_other_product", &isOtherProduct, "For a stripe_subscription: Marquee may charge beside it.",
      presence: .defaulted)
  }
}

/// Loop-bound.
struct ComparisonRoutes {
  let comparison: ProviderComparison
  let differences: DifferenceTable
  let store: BillingStore

  var routes: [Route] {
    [
      Route(
        .get, "/billing/comparison", access: .support, listener: .admin, operation: "billingComparison",
        summary: "Returns the state of the comparison with the payment provider, and the open differences.",
        answers: [(200, "The state."), BillingAnswer.noQuorum], result: .response(ComparisonStatus.self)
      ) { _ in
        try await comparison.refreshStatus()
        return WebResponse(comparison.status)
      },
      Route(
        .post, "/billing/comparison", access: .support, listener: .admin, operation: "compareBilling",
        summary: "Starts a comparison with the payment provider now. Poll this node for its result.",
        answers: [(202, "The comparison has started."), BillingAnswer.unavailable],
        result: .response(ComparisonStatus.self)
      ) { _ in
        try await store.restores.state().requireRunning()
        try await comparison.refreshStatus()
        comparison.request()
        return WebResponse(comparison.status, status: 202)
      },
      Route(
        .put, "/billing/differences/{id}/resolution", access: .support, listener: .admin,
        operation: "resolveBillingDifference", summary: "Closes a difference that staff have dealt with.",
        body: .request(DifferenceResolution.self),
        answers: [
          (200, "The difference."), BillingAnswer.malformed, (404, "No such difference is open."),
          BillingAnswer.noQuorum,
        ], result: .response(Difference.self), handler: resolve),
    ]
  }

  private func resolve(_ request: WebRequest) async throws -> WebResponse {
    let resolution = try DifferenceResolution(request: request.json)
    guard let difference = try await differences.open().first(where: { $0.id == request.parameters["id"] }) else {
      throw Problem(404, "no-difference", "No such difference is open", "`marquee billing differences` lists them.")
    }
    if resolution.isOtherProduct {
      guard difference.kind == .stripeSubscription, let account = difference.account, let id = difference.providerID
      else { throw request.json["is_other_product"].refused("This difference is not about a Stripe subscription.") }
      var record = try await store.read(account)
      try await store.change(&record) {
        ProviderSubscription.ignore(id, in: &$0.books)
      }
    }
    try await differences.resolve(difference)
    try await comparison.refreshStatus()
    return WebResponse(difference)
  }
}
