// The payment provider as a second source of truth. It remembers what a ledger may lose, and it acts by itself.

import Base
import Ledger

/// A list that the provider keeps in the order of creation. The raw values are stored.
public enum ProviderFeed: String, CaseIterable, Sendable {
  /// All changes, but only those of the last 30 days.
  case events
  case charges, refunds, disputes
}

public struct FeedPage {
  public struct Item {
    public let id: String
    public let notice: Notice
  }

  public var items: [Item] = []
  /// When its newest item was created, by the provider's clock.
  public var newestSeconds: Int64 = 0
  /// Nil on the last page.
  public var next: String?
}

/// Loop-bound.
public protocol ProviderRecords {
  /// The same, for bulk work: its requests wait so as to leave room for payments within the provider's rate limit.
  var paced: any ProviderRecords { get }

  /// Nil if there is no such customer.
  func customer(_ id: String) async throws(ProviderFailure) -> ProviderCustomer?
  /// The newest one that Marquee can charge.
  func newestCard(of customer: String) async throws(ProviderFailure) -> Card?
  /// Nil if it no longer belongs to the customer.
  func card(_ id: String, of customer: String) async throws(ProviderFailure) -> Card?
  /// Nil unless it is a debit's mandate, and has ended.
  func endedMandate(_ id: String) async throws(ProviderFailure) -> (cardID: String, customer: String)?
  /// Marquee's charges of a customer: the recent ones, and all that have a higher payment number.
  func charges(of customer: String, after number: Int64) async throws(ProviderFailure) -> [ProviderTransaction]
  /// Nil if Marquee did not make it.
  func charge(_ id: String) async throws(ProviderFailure) -> ProviderTransaction?
  /// Oldest first.
  func refunds(ofCharge id: String, _ reference: Reference) async throws(ProviderFailure) -> [ProviderTransaction]
  func dispute(ofCharge id: String) async throws(ProviderFailure) -> ProviderDispute?
  /// The disputes of those among a customer's last 100 charges that Marquee did not make.
  func earlierDisputes(of customer: String) async throws(ProviderFailure) -> [ProviderDispute]
  /// Reads one item of a list again.
  func notice(_ id: String, in feed: ProviderFeed) async throws(ProviderFailure) -> Notice
  /// Newest first.
  func page(of feed: ProviderFeed, sinceSeconds: Int64, after cursor: String?) async throws(ProviderFailure) -> FeedPage
  func save(_ instruction: RenewalInstruction, of account: UUID, customer: String) async throws(ProviderFailure)
  /// Lets one of the provider's own subscriptions end with its period.
  func takeOver(subscription id: String) async throws(ProviderFailure)
}
