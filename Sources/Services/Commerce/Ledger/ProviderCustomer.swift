// A customer as the payment provider knows them, with the subscriptions that the provider itself bills.

import Base
import Viewers

public struct ProviderCustomer: Sendable {
  /// Nil unless Marquee created the customer.
  public var account: UUID?
  public var instruction: RenewalInstruction?
  /// Those that have not ended.
  public var subscriptions: [ProviderSubscription] = []
  /// The default payment method, if Marquee can charge it.
  public var card: Card?
  /// Whether the provider holds credit or debt for its own invoices.
  public var hasBalance = false

  public init() {}

  /// The subscriptions that would bill today, or a later day, a second time. Those that renew come first.
  public func rivals(of books: Books) -> [ProviderSubscription] {
    subscriptions.filter { subscription in
      books.standing.otherSubscriptions?.contains(subscription.id) != true
        && (!subscription.isEnding || (subscription.isPaid && subscription.lastDay(in: books.market) >= books.today))
    }.sorted { !$0.isEnding && $1.isEnding }
  }
}

public struct ProviderSubscription: Sendable {
  public var id = ""
  /// False if it is past due, paused or incomplete.
  public var isPaid = true
  public var isTrial = false
  /// Since 1970.
  public var periodEndSeconds: Int64 = 0
  public var isEnding = false
  /// Whether an import has stopped it, rather than its customer.
  public var isTakenOver = false
  /// For one interval, after discounts.
  public var amount: Int64 = 0
  public var currency = ""
  public var interval = PlanTerms.Interval.month
  public var isTaxAdded = false
  public var card: Card?
  /// What Marquee cannot continue, such as `has several prices`.
  public var obstacle: String?

  public init() {}

  func lastDay(in market: Market?) -> Day { Day(atMilliseconds: periodEndSeconds * 1000, in: market?.zone) }

  /// Moves a renewal that is due past the days that this subscription bills. The customer keeps the plan.
  public func postponeRenewal(in books: inout Books) {
    guard books.pending == nil, var subscription = books.standing.subscription, subscription.state != .cancelled,
      subscription.nextDay <= books.today
    else { return }
    let day = max(lastDay(in: books.market), books.today) + 1
    if subscription.state == .pastDue {
      books.waiveUnpaid()
      subscription.state = .active
      subscription.isUnpaid = false
    }
    subscription.move(to: max(day, subscription.until))
    books.standing.subscription = subscription
    books.tell("subscription.extended", "Stripe still bills \(id), so the renewal moves to \(subscription.nextDay).")
  }
}
