// Notices before a charge: which one is due, and when. No reminder is issued for a day that has already come.

import Base
import Viewers
import Web

/// The notice of a higher price for the next renewal.
struct PriceNotice: StoredObject, Sendable {
  var price = AgreedPrice()
  /// The number of its event.
  var event: Int64 = 0
  /// When the mail server accepted it, or an event URL if there is no mail server.
  var sentDay: Day?

  mutating func list(_ field: inout APIFields) {
    field("price", &price)
    field("event", &event)
    field("sent_day", &sentDay)
  }
}

/// The raw values are event types.
public enum ChargeNotice: String, Sendable {
  case trialStarted = "notice.trial_started"
  case trialEnding = "notice.trial_ending"
  case offerEnding = "notice.offer_ending"
  case renewal = "notice.renewal"
  case higherPrice = "notice.higher_price"

  /// The card networks ask for at least seven days.
  private static let shortLeadDays: Int64 = 7
  private static let longLeadDays: Int64 = 30
  /// So a monthly renewal announces the price of the next, and the schedule needs no visit in between.
  private static let priceLeadDays: Int64 = 31

  /// When `issueDue` should be asked next.
  static func nextDay(in books: Books) -> Day? {
    guard let subscription = renewing(in: books) else { return nil }
    if subscription.nextDay - books.today > priceLeadDays { return subscription.nextDay + -longLeadDays }
    return reminder(of: subscription, in: books)?.day
  }

  static func issueDue(in books: inout Books) {
    guard let subscription = renewing(in: books), subscription.nextDay - books.today <= priceLeadDays else { return }
    if let price = RenewalPrice(of: subscription, in: books), price.needsNotice, higherPrice.issue(in: &books) {
      let notice = PriceNotice(price: AgreedPrice(price.listing), event: books.standing.events)
      books.standing.subscription?.priceNotice = notice
    } else if let reminder = reminder(of: subscription, in: books), reminder.day <= books.dueDay {
      reminder.notice.issue(in: &books)
    }
  }

  /// Starts a higher price's waiting time, if its notice is among the events that were sent for the customer.
  public static func markSent(events: [Int64], in books: inout Books) {
    guard var notice = books.standing.subscription?.priceNotice, notice.sentDay == nil, events.contains(notice.event)
    else { return }
    notice.sentDay = books.today
    books.standing.subscription?.priceNotice = notice
  }

  /// - Returns: false if no charge is coming.
  @discardableResult
  func issue(in books: inout Books) -> Bool {
    guard let subscription = books.standing.subscription, let renewal = books.nextRenewal else { return false }
    if let price = RenewalPrice(of: subscription, in: books), price.isLower {
      // The end of a sale must not raise what was announced.
      books.standing.subscription?.nextPrice = AgreedPrice(price.listing)
      books.standing.subscription?.priceNotice = nil
    }
    if let reminder = Self.reminder(of: subscription, in: books), reminder.day <= books.today {
      books.standing.subscription?.remindedDay = subscription.nextDay
    }
    books.tell(rawValue, "\(renewal.terms.name) renews on \(renewal.day) for \(renewal.amountText).") {
      $0.renewal = renewal
    }
    return true
  }

  private static func renewing(in books: Books) -> Subscription? {
    guard let subscription = books.standing.subscription, subscription.renewsNext, subscription.nextDay > books.today
    else { return nil }
    return subscription
  }

  private static func reminder(of subscription: Subscription, in books: Books) -> (notice: ChargeNotice, day: Day)? {
    guard subscription.remindedDay != subscription.nextDay else { return nil }
    let nextMonths = (subscription.nextTerms ?? subscription.terms).interval.months
    let isYearly = nextMonths == 12 || subscription.periodMonths == 12
    let losesDiscount = subscription.promotion != nil && (subscription.nextPromotion?.months ?? 0) < nextMonths
    let notice: ChargeNotice
    if subscription.state == .trial || subscription.isImportedTrial == true {
      notice = .trialEnding
    } else if losesDiscount || subscription.isGranted == true {
      notice = .offerEnding
    } else if isYearly || subscription.state == .paused {
      notice = .renewal
    } else {
      return nil
    }
    guard books.nextRenewal != nil else { return nil }
    return (notice, subscription.nextDay + -(isYearly && notice != .trialEnding ? longLeadDays : shortLeadDays))
  }
}

/// A coming renewal, as notices and receipts state it.
public struct UpcomingRenewal: StoredObject, Sendable {
  public var terms = PlanTerms()
  public var day = Day()
  /// With tax, and before credit.
  var total: Int64 = 0
  var currency = ""

  public var amountText: String { Currency.text(total, in: currency) }

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("terms", &terms)
    field("day", &day)
    field("total", &total)
    field("currency", &currency)
  }
}
