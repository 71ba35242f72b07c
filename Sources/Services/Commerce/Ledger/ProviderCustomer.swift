// A customer as the payment provider knows them, with the subscriptions that the provider itself bills.

import Base
import Viewers

public struct ProviderCustomer: Sendable {
  /// Nil unless Marquee created the customer.
  public var account: UUID?
  /// By account. An imported customer may have belonged to another one before.
  public var instructions: [UUID: RenewalInstruction] = [:]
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
        && !subscription.isDormant && (subscription.mayCharge || subscription.lastDay(in: books.market) >= books.today)
    }.sorted { $0.mayCharge && !$1.mayCharge }
  }
}

public struct ProviderSubscription: Sendable {
  /// The raw values are Stripe's. Its other two, `canceled` and `incomplete_expired`, are final.
  public enum Status: String, Sendable {
    case trialing, active
    /// Stripe is still trying to collect the first invoice, or a later one.
    case incomplete
    case pastDue = "past_due"
    /// Stripe has given up, and attempts no more invoices.
    case unpaid
    /// Its trial has ended without a payment method. It makes no invoices unless somebody resumes it.
    case paused
  }

  public var id = ""
  public var status = Status.active
  /// Since 1970.
  public var periodEndSeconds: Int64 = 0
  public var isEnding = false
  /// Whether an import has stopped it, rather than its customer.
  public var isTakenOver = false
  /// For one interval, after discounts.
  public var amount: Int64 = 0
  public var currency = ""
  public var interval = PlanTerms.Interval.month
  /// Nil if a setting of the Stripe account decides.
  public var isTaxAdded: Bool?
  public var card: Card?
  /// What Marquee cannot continue, such as `has several prices`.
  public var obstacle: String?

  public init() {}

  var isPaid: Bool { status == .active || status == .trialing }
  /// Whether it charges nothing unless somebody revives it.
  var isDormant: Bool { status == .unpaid || status == .paused }

  /// Stripe retries an open invoice even if the subscription is set to end.
  public var mayCharge: Bool { !isDormant && (!isEnding || !isPaid) }

  /// Lets Marquee charge beside a subscription. A renewal that it has postponed is due again in a week.
  public static func ignore(_ id: String, in books: inout Books) {
    books.standing.otherSubscriptions = (books.standing.otherSubscriptions ?? []).filter { $0 != id } + [id]
    guard let own = books.standing.subscription, own.postponedDay == own.nextDay, own.renewsNext else { return }
    let day = max(books.today + 7, own.until)
    guard day < own.nextDay else { return }
    books.standing.subscription?.move(to: day)
    RenewalInstruction.record(in: &books)
    books.tell("subscription.extended", "\(id) is for another product, so the renewal moves to \(day).")
    ChargeNotice.renewal.issue(in: &books)
  }

  func lastDay(in market: Market?) -> Day { Day(atMilliseconds: periodEndSeconds * 1000, in: market?.zone) }

  /// Moves a renewal that is due past the days that this subscription bills. The customer keeps the plan.
  public func postponeRenewal(in books: inout Books) {
    guard books.pending == nil, var subscription = books.standing.subscription, subscription.state != .cancelled,
      subscription.nextDay <= books.today
    else { return }
    let day = max(isPaid ? lastDay(in: books.market) : books.today, books.today) + 1
    if subscription.state == .pastDue {
      books.waiveUnpaid()
      subscription.state = .active
      subscription.isUnpaid = false
    }
    subscription.move(to: max(day, subscription.until))
    subscription.postponedDay = subscription.nextDay
    books.standing.subscription = subscription
    RenewalInstruction.record(in: &books)
    books.tell("subscription.extended", "Stripe still bills \(id), so the renewal moves to \(subscription.nextDay).")
  }
}
