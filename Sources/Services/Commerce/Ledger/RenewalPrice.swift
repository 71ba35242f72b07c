// The price of a subscription's next period. It follows the price book down at once, but up only after a notice.

import Base
import Viewers
import Web

/// A plan's price that a customer has accepted, or has been told of.
struct AgreedPrice: StoredObject, Sendable {
  var planID = ""
  var amount: Int64 = 0
  var currency = ""
  var isTaxIncluded = true
  /// True for an imported customer's own price, which does not follow the price book.
  var isFixed: Bool?

  init() {}

  init(_ listing: Listing) {
    planID = listing.plan.terms.id
    amount = listing.plan.price
    currency = listing.market.currency.code
    isTaxIncluded = listing.market.tax.isIncluded
    if listing.source == .imported { isFixed = true }
  }

  mutating func list(_ field: inout APIFields) {
    field("plan_id", &planID)
    field("amount", &amount)
    field("currency", &currency)
    field("is_tax_included", &isTaxIncluded)
    field("is_fixed", &isFixed)
  }

  /// The plan at this price, with that day's limits, seller and tax rate.
  func listing(in books: Books, on day: Day) -> Listing? {
    guard let place = books.standing.place,
      let listed = books.prices.listing(of: planID, in: place, on: day, currency: currency)
    else { return nil }
    guard AgreedPrice(listed) != self else { return listed }
    return listed.repriced(amount, isTaxIncluded: isTaxIncluded, source: isFixed == true ? .imported : .agreed)
  }
}

struct RenewalPrice {
  /// What the renewal will charge, provided that a notice which is still to come goes out in time.
  private(set) var listing: Listing
  /// Whether such a notice has yet to be issued.
  private(set) var needsNotice = false
  /// Whether it is below what the customer has accepted.
  private(set) var isLower = false

  /// Nil if the plan has no price in the account's country.
  init?(of subscription: Subscription, in books: Books) {
    let day = subscription.nextDay
    let terms = subscription.nextTerms ?? subscription.terms
    guard let listed = books.listing(of: terms.id, on: day) else { return nil }
    listing = listed
    guard !terms.isFree else { return }
    let lastNoticeDay = day + -books.policy.priceNoticeDays
    let notice = subscription.priceNotice.flatMap { $0.price.planID == terms.id ? $0 : nil }
    var agreed = Self.agreed(terms, of: subscription, in: books)
    let sendsNotices = books.policy.sendsNotices
    if sendsNotices, let notice, let sent = notice.sentDay, sent <= lastNoticeDay { agreed = notice.price }
    guard let ceiling = agreed?.listing(in: books, on: day) else { return }
    let isHigher = listed.market.currency != ceiling.market.currency || listed.total > ceiling.total
    if ceiling.source == .imported || (isHigher && books.today > lastNoticeDay) || (isHigher && !sendsNotices) {
      listing = ceiling
    } else if isHigher {
      needsNotice = notice?.price != AgreedPrice(listed)
    } else {
      isLower = listed.total < ceiling.total
    }
  }

  private static func agreed(_ terms: PlanTerms, of subscription: Subscription, in books: Books) -> AgreedPrice? {
    let stored = [subscription.nextPrice, subscription.price].compactMap(\.self).first { $0.planID == terms.id }
    if let stored { return stored }
    // Earlier releases did not store it, so it is the price with which the period began.
    let isTrial = subscription.state == .trial
    let began = isTrial ? subscription.nextDay + -(books.market?.trialDays ?? 0) : subscription.from
    guard var price = books.listing(of: terms.id, on: min(began, books.today)).map(AgreedPrice.init) else { return nil }
    if let currency = subscription.importedCurrency, terms.id == subscription.terms.id,
      terms.interval.months == subscription.periodMonths
    {
      price.amount = subscription.rate
      price.currency = currency
    } else if let invoice = books.documents[place: subscription.firstDocument], let line = invoice.lines.first,
      line.text.hasPrefix("\(terms.name), \(invoice.from)")
    {
      price.amount = line.amount
      price.currency = invoice.currency
      price.isTaxIncluded = invoice.taxRule.isIncluded
    }
    return price
  }
}
