// A subscription that another system has sold. Its paid days were that system's revenue, so nothing is booked for them.

import Viewers
import Web

public struct SubscriptionImport {
  private static let maxDaysAhead: Int64 = 3660

  private let country: String
  private let listing: Listing
  private let customerID: String?
  private let isEnding: Bool
  /// The first day that is not paid for. Nil for a free plan.
  private let renewalDay: Day?

  /// - Throws: if the price book could not renew it.
  public init(_ imported: ImportedSubscription, prices: PriceBook, nowMilliseconds: Int64) throws(Problem) {
    guard let country = imported.country else {
      throw .badRequest("A customer with a plan needs a country, which decides the price.", pointer: "/country")
    }
    guard let market = prices.market(country, atMilliseconds: nowMilliseconds), !market.onSale.isEmpty else {
      throw .badRequest("No plan is on sale in \(country). Add that country to the price book.", pointer: "/country")
    }
    let today = Day(atMilliseconds: nowMilliseconds, in: market.zone)
    let name = imported.plan.lowercased()
    let named = market.plan(name) ?? market.plans.first { $0.terms.name.lowercased() == name }
    guard let named else {
      let known = market.plans.map(\.terms.id).joined(separator: ", ")
      throw .badRequest("The plan has no price in \(country). Use one of: \(known).", pointer: "/plan")
    }
    self.country = country
    isEnding = imported.isEnding
    listing = Listing(plan: named, market: market)
    customerID = try Self.checked(customerID: imported.customerID)
    renewalDay = named.terms.isFree ? nil : try Self.lastDay(imported.paidUntil, today: today) + 1
  }

  private static func lastDay(_ text: String?, today: Day) throws(Problem) -> Day {
    guard let day = Day(text.json), day - today <= maxDaysAhead else {
      throw .badRequest(
        "A paid plan needs a paid-until date within the next ten years, such as \(today + 30).", pointer: "/paid_until")
    }
    return day
  }

  private static func checked(customerID: String?) throws(Problem) -> String? {
    guard let id = customerID else { return nil }
    let isPlain = id.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
    guard id.hasPrefix("cus_"), (5...255).contains(id.utf8.count), isPlain else {
      throw .badRequest("Expected a Stripe customer ID, such as cus_NffrFeUfNV2Hib.", pointer: "/stripe_customer")
    }
    return id
  }

  public func apply(to books: inout Books) -> ImportedSubscription.Result {
    guard !books.standing.isErased, books.pending == nil else { return .unchanged }
    if let known = books.standing.subscription {
      guard known.isImported == true, known.state == .active else { return .unchanged }
      linkCustomer(to: &books.standing)
      return extend(known, in: &books)
    }
    books.standing.country = country
    linkCustomer(to: &books.standing)
    let until = renewalDay ?? books.today.adding(months: 1, onDay: books.today.ofMonth)
    guard until >= books.today, !isEnding || renewalDay != nil else { return .expired }
    var subscription = Subscription()
    subscription.state = .active
    subscription.terms = listing.plan.terms
    subscription.rate = listing.plan.price
    subscription.isImported = true
    subscription.importedCurrency = listing.market.currency.code
    subscription.isEnding = isEnding
    subscription.firstDocument = Int64(books.documents.count) + 1
    subscription.setPeriod(months: listing.plan.terms.interval.months, until: until)
    books.standing.subscription = subscription
    let renewal = renewalDay.map { " and \(isEnding ? "ends" : "renews") on \($0)" } ?? ""
    books.tell("subscription.started", "\(listing.plan.terms.name) was imported\(renewal).") {
      let charge = listing.market.tax.on(listing.plan.price, listing.market.currency)
      $0.importedNetPrice = charge.total - charge.tax
      $0.currency = listing.market.currency.code
    }
    return .adopted
  }

  /// The other system may have renewed or cancelled it since an earlier import.
  private func extend(_ known: Subscription, in books: inout Books) -> ImportedSubscription.Result {
    guard let renewalDay, !known.terms.isFree else { return .unchanged }
    if renewalDay > known.nextDay {
      books.standing.subscription?.setPeriod(months: known.periodMonths, until: renewalDay)
      books.tell("subscription.extended", "An import has moved the renewal to \(renewalDay).")
    }
    if isEnding, !known.isEnding {
      books.standing.subscription?.isEnding = true
      books.tell("subscription.changed", "An import has cancelled the renewal.")
    }
    return books.standing.subscription == known ? .unchanged : .extended
  }

  private func linkCustomer(to standing: inout Standing) {
    guard let customerID, standing.card == nil, standing.setupID == nil, standing.customerID != customerID else {
      return
    }
    standing.customerID = customerID
    standing.isCardAtProvider = true
  }
}

extension Subscription {
  fileprivate mutating func setPeriod(months: Int64, until day: Day) {
    move(to: day)
    from = day.adding(months: -months, onDay: anchor)
    until = day
  }
}
