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
  var isOtherProduct = false

  public mutating func list(_ field: inout APIFields) {
    field(
      "is_other_product", &isOtherProduct,
      "The Stripe subscription is for another product, so Marquee may charge beside it.",
      presence: .defaulted, option: .named("--other-product"))
  }
}

extension BillingService {
  public static let comparisonStatus = Operation<NoContent, ComparisonStatus>(
    .get, "/billing/comparison", access: .support, listener: .admin, name: "billingComparison",
    summary: "Lists what staff have to decide about payments.", command: ["billing", "differences"],
    answers: [(200, "The state of the comparison with the payment provider, and the open differences.")])
  public static let compare = Operation<NoContent, ComparisonStatus>(
    .post, "/billing/comparison", access: .support, listener: .admin, name: "compareBilling",
    summary: "Starts a comparison with the payment provider now. Poll this node for its result.",
    answers: [(202, "The comparison has started."), BillingAnswer.unavailable])
  public static let resolveDifference = Operation<DifferenceResolution, Difference>(
    .put, "/billing/differences/{id}/resolution", access: .support, listener: .admin, name: "resolveBillingDifference",
    summary: "Closes a difference that you have dealt with.", command: ["billing", "resolve"],
    answers: [(200, "The difference."), (404, "No such difference is open.")])
}

/// Loop-bound.
struct ComparisonRoutes {
  let comparison: ProviderComparison
  let differences: DifferenceTable
  let store: BillingStore

  var routes: [Route] {
    [
      BillingService.comparisonStatus.route { _, _ in
        try await comparison.refreshStatus()
        return comparison.status
      },
      BillingService.compare.route { _, _ in
        try await store.restores.state().requireRunning()
        try await comparison.refreshStatus()
        comparison.request()
        return comparison.status
      },
      BillingService.resolveDifference.route(resolve),
    ]
  }

  private func resolve(_ request: WebRequest, _ resolution: DifferenceResolution) async throws -> Difference {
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
    return difference
  }
}
