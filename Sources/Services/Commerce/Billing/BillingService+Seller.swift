// What billing is to the other services.

import Base
import Ledger
import Viewers
import Web

extension BillingService: PlanSeller {
  public var noPlan: Problem {
    Problem(402, "no-plan", "The account has no plan", "Choose one with PUT /api/v1/billing/subscription.")
  }

  public var planIsBought: Problem {
    Problem(
      409, "plans-are-sold", "Plans cannot be set directly while billing is enabled",
      "Use marquee billing credit, extend or gift instead.")
  }

  public var supportsOwnPlans: Bool { featureLevel().allows(.ownPlans) }

  public func offers(in country: String) async throws -> PlanOffers? {
    try await store.prices.displayedBook().offers(in: country, atMilliseconds: world.clock.wallMilliseconds)
  }

  public func countriesOnSale() async throws -> [String] {
    try await store.prices.displayedBook().countriesOnSale(atMilliseconds: world.clock.wallMilliseconds)
  }

  public func hasPublishedPrices() async throws -> Bool { try await store.prices.isPublished() }

  public func subscription(of account: UUID) async throws -> SubscriptionSummary? {
    try await store.standing(of: account)?.summary
  }

  public func check(_ imported: ImportedSubscription) async throws -> ImportedSubscription.Result {
    let checked = try await checked(imported)
    var books = Books(prices: try await store.prices.book(), nowMilliseconds: world.clock.wallMilliseconds)
    return checked.apply(to: &books)
  }

  public func adopt(_ imported: ImportedSubscription, for account: UUID) async throws -> ImportedSubscription.Result {
    let checked = try await checked(imported)
    var record = try await store.read(account)
    var result = ImportedSubscription.Result.unchanged
    try await store.change(&record) { result = checked.apply(to: &$0.books) }
    try await mirror(record)
    return result
  }

  private func checked(_ imported: ImportedSubscription) async throws -> SubscriptionImport {
    try FeatureGate.importedSubscriptions.require(for: "Importing subscriptions", at: featureLevel())
    try await store.restores.state().requireRunning()
    let prices = try await store.prices.book(maxAge: .seconds(1))
    return try SubscriptionImport(imported, prices: prices, nowMilliseconds: world.clock.wallMilliseconds)
  }
}
