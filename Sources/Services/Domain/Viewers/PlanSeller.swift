// All that other services know of billing. Where there is no seller, plans are free and support sets them.

import Base
import Web

public protocol PlanSeller: AnyObject {
  /// For a customer who wants to play without a subscription.
  var noPlan: Problem { get }
  /// For support, who wants to set a plan directly.
  var planIsBought: Problem { get }

  /// What a new customer can buy, from this node's cache. Nil if nothing is sold in the country.
  func offers(in country: String) async throws -> PlanOffers?
  /// Where plans are sold, in the price book's order, from this node's cache.
  func countriesOnSale() async throws -> [String]
  /// False while there is no price book, or only the test provider's example.
  func hasPublishedPrices() async throws -> Bool

  /// Reads one row. Nil if the account has never subscribed.
  func subscription(of account: UUID) async throws -> SubscriptionSummary?
  /// The same plan, with the time of its last change.
  func stampedPlan(of account: UUID) async throws -> StampedPlan?
  /// Nil unless the account has a paid subscription that renews.
  func nextCharge(of account: UUID) async throws -> NextCharge?
  /// The path of a page that cancels the subscription without a password. It works only while the account has this
  /// email address.
  func cancellationPath(for account: UUID, email: String) -> String?
  /// Works out how to continue a subscription that another system has sold, and changes nothing.
  /// - Throws: a `Problem` whose detail names the cause and the remedy.
  func prepare(_ imported: ImportedSubscription, for account: UUID) async throws -> PreparedImport
}

public struct StampedPlan {
  /// Nil without a subscription.
  public var terms: PlanTerms?
  /// The write time that this plan's tier has, or will get, in `users.subscription`.
  public var stamp: Int64
  /// Where the subscription is billed (ISO 3166). Nil unless one is running.
  public var billingCountry: String?
  /// When a running subscription ends or pauses, in milliseconds since 1970. Nil if it renews.
  public var endMilliseconds: Int64?

  public init(terms: PlanTerms?, stamp: Int64) {
    self.terms = terms
    self.stamp = stamp
  }
}

public struct NextCharge: Equatable, Sendable {
  public let terms: PlanTerms
  /// With tax, such as `EUR 6.99`.
  public let amount: String
  /// Such as `2027-04-01`.
  public let day: String

  public init(terms: PlanTerms, amount: String, day: String) {
    self.terms = terms
    self.amount = amount
    self.day = day
  }
}

public struct PlanOffers: Equatable, Sendable {
  public var currency = ""
  /// Minor units in one of the currency: 100 for the euro.
  public var unit: Int64 = 1
  public var isTaxAdded = false
  public var trialDays: Int64 = 0
  public var plans: [PricedPlan] = []

  public init() {}
}

public struct PricedPlan: Equatable, Sendable {
  public let terms: PlanTerms
  /// For one interval, in minor units.
  public let price: Int64

  public init(_ terms: PlanTerms, price: Int64) {
    self.terms = terms
    self.price = price
  }
}

public struct SubscriptionSummary: Sendable {
  public var terms = PlanTerms()
  /// `trial`, `active`, `past_due`, `paused` or `cancelled`.
  public var state = ""
  public var isEnding = false
  /// The last day that needs no further payment, such as `2027-03-31`. Nil for a free plan, or without access.
  public var paidUntil: String?
  /// The payment provider's ID of the customer.
  public var customerID: String?
  /// An imported price that does not follow the price book, such as `3.99` and `EUR`.
  public var ownAmount: String?, ownCurrency: String?

  public init() {}
}
