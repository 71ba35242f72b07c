// What an order or a card page must pass beyond its own account's rules: limits against abuse, and the country.

import AccountRecords
import Base
import Ledger
import Sessions
import Web
import World

/// Loop-bound.
final class OrderChecks {
  private static let hourSeconds = 3600
  private static let pagesPerCustomer = 4

  private let store: BillingStore
  private let settings: BillingSettings
  private let clock: any Clock
  let country: (_ address: String) -> String?
  private var rates = RequestRates(perSecond: pagesPerCustomer, burstSeconds: hourSeconds)

  init(store: BillingStore, settings: BillingSettings, country: @escaping (String) -> String?, clock: any Clock) {
    self.store = store
    self.settings = settings
    self.country = country
    self.clock = clock
  }

  /// Each page lets its visitor try stolen cards.
  func admitCardPage(_ request: WebRequest, _ record: BillingRecord) async throws {
    if settings.requiresConfirmedEmail, try await !store.strong.read(AccountStore.isEmailConfirmed(record.id)) {
      throw Problem(
        403, "unconfirmed", "The email address is not confirmed", "Open the link in the confirmation email first.")
    }
    guard settings.provider == .stripe, settings.newCustomersPerHour > 0 else { return }
    let isNew = record.books.standing.customerID == nil
    let seconds = Self.hourSeconds / settings.newCustomersPerHour
    let cost = isNew ? seconds * Self.pagesPerCustomer : seconds
    guard rates.take("\(isNew) \(request.place)", count: cost, now: clock.now) else {
      throw Problem(
        429, "rate", "Too many cards were added from this IP address", "Try again in a few minutes.",
        retryAfterSeconds: seconds)
    }
  }

  /// For an order that begins a paid subscription or a trial, and that its account would accept.
  func admit(_ order: Order, with promotion: Promotion?, _ request: WebRequest, _ record: inout BillingRecord)
    async throws
  {
    let standing = record.books.standing
    if let other = standing.card?.country, other != standing.country, other == country(request.host) {
      throw Problem(
        422, "country-conflict", "The card and the IP address are both in \(other)",
        "The account is billed in \(standing.country ?? ""). Correct its country, and add the card again.")
    }
    let quotas = Quotas(session: store.strong)
    if order.subscription.state == .trial, let fingerprint = standing.card?.fingerprint,
      try await !quotas.takeTrial(ofCard: fingerprint, for: record.id)
    {
      try await store.change(&record) { $0.books.standing.isTrialDenied = true }
      throw Problem.trialUsed
    }
    if let promotion, try await !quotas.take(promotion, for: record.id) { throw Problem.noCode }
  }
}
