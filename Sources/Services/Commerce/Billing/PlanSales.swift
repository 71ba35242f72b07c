// What billing is to the other services.

import Base
import Ledger
import Viewers
import Web
import World

/// Loop-bound.
final class PlanSales: PlanSeller {
  private let store: BillingStore
  private let importer: SubscriptionImporter
  private let links: CancellationLinks
  private let clock: any Clock

  init(processor: PaymentProcessor, links: CancellationLinks) {
    store = processor.store
    importer = SubscriptionImporter(processor: processor)
    self.links = links
    clock = processor.clock
  }

  var noPlan: Problem {
    Problem(402, "no-plan", "The account has no plan", "Choose one with PUT /api/v1/billing/subscription.")
  }

  var planIsBought: Problem {
    Problem(
      409, "plans-are-sold", "Plans cannot be set directly while billing is enabled",
      "Use marquee billing grant or marquee billing change instead.")
  }

  func offers(in country: String) async throws -> PlanOffers? {
    try await store.prices.displayedBook().offers(in: country, atMilliseconds: clock.wallMilliseconds)
  }

  func countriesOnSale() async throws -> [String] {
    try await store.prices.displayedBook().countriesOnSale(atMilliseconds: clock.wallMilliseconds)
  }

  func hasPublishedPrices() async throws -> Bool { try await store.prices.isPublished() }

  func subscription(of account: UUID) async throws -> SubscriptionSummary? {
    try await store.standing(of: account)?.summary
  }

  func stampedPlan(of account: UUID) async throws -> StampedPlan? {
    guard let (standing, stamp) = try await store.stampedStanding(of: account) else { return nil }
    var plan = StampedPlan(terms: standing.summary?.terms, stamp: stamp)
    guard standing.terms != nil else { return plan }
    plan.billingCountry = standing.country
    if standing.subscription?.endDay != nil {
      var books = Books(prices: try await store.prices.displayedBook(), nowMilliseconds: clock.wallMilliseconds)
      books.standing = standing
      plan.endMilliseconds = books.endMilliseconds
    }
    return plan
  }

  func nextCharge(of account: UUID) async throws -> NextCharge? { try await store.read(account).books.nextCharge }

  func cancellationPath(for account: UUID, email: String) -> String? { links.path(for: account, email: email) }

  func prepare(_ imported: ImportedSubscription, for account: UUID) async throws -> PreparedImport {
    try await importer.prepare(imported, for: account)
  }
}

extension Books {
  var nextCharge: NextCharge? {
    nextRenewal.map { NextCharge(terms: $0.terms, amount: $0.amountText, day: "\($0.day)") }
  }
}
