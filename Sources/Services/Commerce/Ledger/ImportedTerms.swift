// The terms on which an imported subscription continues. A live Stripe subscription decides them, and otherwise the
// file and the price book do. Terms that cannot be kept are refused.

import Viewers
import Web

public struct ImportedTerms {
  private static let maxDaysAhead: Int64 = 3660

  /// With the state and the price that Stripe has.
  private(set) var row: ImportedSubscription
  /// Nil if the customer gets no plan.
  private(set) var listing: Listing?
  /// The first day that is not paid for. Nil for a free plan.
  private(set) var renewalDay: Day?
  private(set) var card: Card?
  public private(set) var isDecidedByStripe = false
  private(set) var otherSubscriptions: [String] = []
  /// The Stripe subscription that must not renew again.
  public private(set) var subscriptionToStop: String?
  /// The same for one that Stripe has given up on. The account gets no plan for it.
  public private(set) var lapsedSubscriptionToStop: String?
  /// The Stripe subscription that is left running, because Stripe is still collecting its invoice.
  public private(set) var unpaidSubscription: ProviderSubscription?
  public private(set) var warnings: [String] = []

  /// - Parameter customer: nil if the row names none, or Stripe does not know them.
  public init(
    _ imported: ImportedSubscription, customer: ProviderCustomer?, prices: PriceBook, nowMilliseconds: Int64
  ) throws(Problem) {
    row = imported
    let live = try Self.subscription(of: customer, named: row.subscriptionID)
    // Only the file can say that one is for another product.
    if row.subscriptionID != nil {
      otherSubscriptions = customer?.subscriptions.map(\.id).filter { $0 != live?.id } ?? []
    }
    card = live?.card ?? customer?.card
    isDecidedByStripe = live != nil
    // A takeover makes an export say cancelled, but not refunded or ended.
    if live?.isTakenOver == true, live?.isEnding == true, row.isEnding, row.plan == nil { return }
    if let live { try takeState(of: live) }
    guard live?.isPaid ?? (row.plan != nil && (!row.isEnding || row.paidUntil != nil)) else {
      if row.customerID != nil, !row.isEnding {
        warnings.append("The row has a Stripe customer, but no plan and no live subscription. It gets no plan.")
      }
      return
    }
    guard let country = row.country else {
      throw .badRequest("A customer with a plan needs a country, which decides the price.", pointer: "/country")
    }
    guard let market = prices.market(country, atMilliseconds: nowMilliseconds), !market.onSale.isEmpty else {
      throw .badRequest("No plan is on sale in \(country). Add that country to the price book.", pointer: "/country")
    }
    if market.regions[country] != nil {
      warnings.append(
        "The customer has no state or province, and renews with the tax of \(country) until they name one.")
    }
    if let live { try takePrice(of: live, market) }
    listing = try priced(in: market, isTaxAdded: live?.isTaxAdded)
    guard listing?.plan.terms.isFree == false else { return }
    let today = Day(atMilliseconds: nowMilliseconds, in: market.zone)
    renewalDay = try Self.lastDay(row.paidUntil, today: today) + 1
    if renewalDay == today, !row.isEnding { warnings.append("It renews today, so the customer gets no notice first.") }
    guard row.customerID != nil, !row.isEnding else { return }
    try checkPayment(of: customer)
    if row.options.stopsStripe, live == nil {
      warnings.append(
        "Stripe has no live subscription, so it renews as the file says. Check that it was not cancelled.")
    }
  }

  private static func subscription(of customer: ProviderCustomer?, named id: String?) throws(Problem)
    -> ProviderSubscription?
  {
    let all = customer?.subscriptions ?? []
    if all.isEmpty || id == "none" { return nil }
    let running = all.filter { !$0.isDormant }
    if id == nil, running.count <= 1 { return running.first ?? all[0] }
    guard let named = all.first(where: { $0.id == id }) else {
      throw .badRequest(
        "The customer has other live subscriptions at Stripe. Put the ID of this service's into the column"
          + " stripe_subscription, or none.", pointer: "/stripe_subscription")
    }
    return named
  }

  private mutating func takeState(of live: ProviderSubscription) throws(Problem) {
    guard live.isPaid else { return takeState(ofUnpaid: live) }
    if !live.isEnding {
      guard !row.isEnding || row.subscriptionID != nil else {
        throw .badRequest(
          "The file has it as ended or unpaid, but a subscription renews at Stripe. Put its ID into the column"
            + " stripe_subscription, or none if it is for another product.", pointer: "/stripe_customer")
      }
      guard row.options.stopsStripe else {
        throw .badRequest(
          "The subscription still renews at Stripe, so both would charge. Pass --stop-stripe to take it over. If it"
            + " is for another product, put none into the column stripe_subscription.", pointer: "/stripe_customer")
      }
      subscriptionToStop = live.id
    }
    row.isTrial = live.status == .trialing
    if !live.isEnding || live.isTakenOver {
      row.isEnding = false
    } else if !row.isEnding, !row.options.trustsFile {
      warnings.append("It is cancelled at Stripe, and will not renew. If you stopped it yourself, pass --trust-file.")
      row.isEnding = true
    }
  }

  private mutating func takeState(ofUnpaid live: ProviderSubscription) {
    row.isEnding = true
    guard live.isDormant else {
      unpaidSubscription = live
      warnings.append(
        "The subscription is not paid up at Stripe, which goes on collecting. The account gets no plan. Import a"
          + " new export once it is paid.")
      return
    }
    warnings.append(
      "The subscription is \(live.status.rawValue) at Stripe, which no longer collects it. The account gets no plan,"
        + " and the customer can subscribe again.")
    if live.status == .unpaid, row.options.stopsStripe, !live.isEnding { lapsedSubscriptionToStop = live.id }
  }

  private mutating func takePrice(of live: ProviderSubscription, _ market: Market) throws(Problem) {
    if let obstacle = live.obstacle {
      throw .badRequest(
        "The Stripe subscription \(obstacle), which Marquee cannot continue. Change it at Stripe first.",
        pointer: "/stripe_customer")
    }
    row.paidUntil = "\(live.lastDay(in: market))"
    row.amount = Currency.decimal(live.amount, in: live.currency)
    row.currency = live.currency
    row.interval = live.interval
  }

  private func priced(in market: Market, isTaxAdded: Bool?) throws(Problem) -> Listing {
    let code = market.currency.code
    if let currency = row.currency?.uppercased(), currency != code {
      throw .badRequest(
        "The customer pays in \(currency), but their country's prices are in \(code). Correct the country, or the"
          + " price book.", pointer: "/currency")
    }
    let amount = row.amount.map { market.currency.amount($0) ?? -1 }
    let listed = Listing(plan: try plan(in: market, amount: amount), market: market)
    guard let amount else { return listed }
    // Far more than the plan's price is most likely in minor units.
    let most = min(10 * listed.plan.price, Currency.maxAmount / 2)
    guard (min(1, most)...most).contains(amount), amount % market.currency.step == 0 else {
      let example = Currency.decimal(listed.plan.price, in: code)
      throw .badRequest(
        "Expected a price in \(code) such as \(example): above zero, and at most ten times the plan's.",
        pointer: "/amount")
    }
    guard row.interval != nil || (listed.plan.price / 4...3 * listed.plan.price).contains(amount) else {
      throw .badRequest(
        "It is far from the plan's price. Say in the column interval what it is for.", pointer: "/amount")
    }
    let own = listed.repriced(amount, isTaxIncluded: isTaxAdded.map(!) ?? market.tax.isIncluded, source: .imported)
    return own.total == listed.total ? listed : own
  }

  /// A product has one plan for each interval.
  private func plan(in market: Market, amount: Int64?) throws(Problem) -> PricedPlan {
    var named = market.plans.filter { $0.price == amount && $0.terms.interval == row.interval }
    if let name = row.plan?.lowercased() {
      named = market.plan(name).map { [$0] } ?? market.plans.filter { $0.terms.name.lowercased() == name }
    }
    guard named.count == 1, let plan = named.first else {
      let known = market.plans.map(\.terms.id).joined(separator: ", ")
      let cause = row.plan == nil ? "The row needs a plan" : "The plan has no price in \(row.country ?? "")"
      throw .badRequest("\(cause). Use one of: \(known). --values maps other names.", pointer: "/plan")
    }
    guard let interval = row.interval, interval != plan.terms.interval else { return plan }
    let twins = (market.onSale + market.plans).filter { $0.terms.limits == plan.terms.limits }
    guard let twin = twins.first(where: { $0.terms.interval == interval }) else {
      throw .badRequest(
        "The customer pays by the \(interval.rawValue), but no plan with the limits of \(plan.terms.id) does. Add"
          + " one to the price book; it may be retired.", pointer: "/interval")
    }
    return twin
  }

  private mutating func checkPayment(of customer: ProviderCustomer?) throws(Problem) {
    if customer?.hasBalance == true {
      warnings.append("The customer's balance at Stripe is not imported. Add credit with marquee billing credit.")
    }
    guard card == nil else { return }
    let cause = customer == nil ? "Stripe does not know this customer" : "They have no card, Link or SEPA debit"
    guard subscriptionToStop == nil else {
      throw .badRequest("\(cause), so it could not renew. Have them add one at Stripe.", pointer: "/stripe_customer")
    }
    warnings.append("\(cause), so the first renewal will ask them for a card.")
  }

  private static func lastDay(_ text: String?, today: Day) throws(Problem) -> Day {
    guard let day = Day(text.apiJSON), day - today <= maxDaysAhead else {
      throw .badRequest(
        "A paid plan needs a paid-until date within the next ten years, such as \(today + 30).", pointer: "/paid_until")
    }
    return day
  }

  public static func checked(customerID: String?) throws(Problem) -> String? {
    guard let id = customerID else { return nil }
    let isPlain = id.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
    guard id.hasPrefix("cus_"), (5...255).contains(id.utf8.count), isPlain else {
      throw .badRequest("Expected a Stripe customer ID, such as cus_NffrFeUfNV2Hib.", pointer: "/stripe_customer")
    }
    return id
  }
}
