// A subscription's life. What a customer asks says how things are to be, not what to do: asked twice it is done once.

import Viewers
import Web

extension Books {
  /// An unpaid subscription is paused so long, and then ends.
  static let lapseDays: Int64 = 90

  // MARK: Choosing a plan

  /// What choosing a plan would come to today: a trial or a first month; for a larger plan the difference for the days
  /// that are left; a smaller one from the next period on.
  /// - Parameter promotion: counts where a subscription begins.
  /// - Throws: where nothing is sold to the account, or the promotion is not for it.
  public func order(_ plan: Plan, with promotion: Promotion? = nil) throws(Problem) -> Order {
    let (market, today) = (try requireMarket(), today)
    var order = Order()
    guard let current = standing.subscription, current.isLive else {
      if let promotion, standing.redeemed.contains(promotion.code) { throw .codeUsed }
      if let until = promotion?.until, until <= today { throw .noCode }
      // Who comes back early from a pause keeps the months of a promotion that are left.
      let left = standing.subscription.flatMap { $0.state == .paused ? $0.nextPromotion : nil }
      (order.subscription.plan, order.subscription.promotion) = (plan, promotion ?? left)
      if standing.subscription == nil, market.trialDays > 0 {
        order.subscription.state = .trial
        order.subscription.move(to: today + market.trialDays)
      } else {
        order.subscription.move(to: today)
        order.invoice = nextPeriod(of: &order.subscription, market, why: "The plan was chosen")
      }
      return order
    }
    order.subscription = current
    order.subscription.nextPlan = current.state != .trial && plan.rank < current.plan.rank ? plan : nil
    if order.subscription.nextPlan == nil { order.subscription.plan = plan }
    // Who chooses another plan wants to go on.
    if plan != current.plan { (order.subscription.isEnding, order.subscription.pauseMonths) = (false, 0) }
    if current.state != .trial, plan.rank > current.plan.rank {
      // A period keeps the prices that it began with.
      order.invoice = upgrade(&order.subscription, prices.market(standing.country ?? "", on: current.from) ?? market)
    }
    return order
  }

  /// - Parameters:
  ///   - expectedTotal: what the customer was told that the invoice would be.
  ///   - returnURL: see `Payment`.
  public mutating func choose(
    _ plan: Plan, with promotion: Promotion?, expectedTotal: Int64?, returnURL: String
  ) throws(Problem) {
    if standing.order?.subscription.plan == plan { return }
    let order = try order(plan, with: promotion)
    guard order.subscription != standing.subscription else { return }
    guard pending == nil else { throw .paymentPending }
    guard standing.subscription?.state != .pastDue else { throw .pastDue }
    if let expectedTotal, expectedTotal != order.invoice?.total ?? 0 { throw .priceChanged }
    try countWish()
    guard let invoice = order.invoice else {
      guard standing.card != nil || standing.plan != nil else { throw .noCard }
      return fulfil(order)
    }
    try checkRoom()
    if toCharge(for: invoice) == 0 {
      fulfil(order)
      return markPaid(issue(invoice))
    }
    guard standing.card != nil else { throw .noCard }
    standing.order = order
    charge(for: invoice, place: nil, returnURL: returnURL)
  }

  mutating func fulfil(_ order: Order) {
    let (before, next) = (standing.plan, order.subscription)
    standing.subscription = next
    guard before != nil else {
      if let code = next.promotion?.code, !standing.redeemed.contains(code) { standing.redeemed.append(code) }
      standing.subscription?.firstDocument = Int64(documents.count) + 1
      let how = next.state == .trial ? " as a trial" : ""
      return tell("subscription.started", "\(next.plan.title) has started\(how) and renews on \(next.nextDay).")
    }
    let later = next.nextPlan.map { " and changes to \($0.title) on \(next.nextDay)" } ?? ""
    tell("subscription.changed", "The plan is \(next.plan.title)\(later).")
  }

  private func rate(of subscription: Subscription, _ market: Market) -> Int64 {
    let percent = min(max(0, subscription.promotion?.percent ?? 0), 100)
    return market.currency.share(of: market.price(of: subscription.plan), 100 - percent, in: 100)
  }

  /// Moves a subscription into the month that begins on its next day.
  /// - Returns: the invoice for it.
  private func nextPeriod(of subscription: inout Subscription, _ market: Market, why: String) -> Document {
    let (from, price) = (subscription.nextDay, market.price(of: subscription.plan))
    let until = from.adding(months: 1, onDay: subscription.anchor)
    (subscription.state, subscription.from, subscription.until, subscription.nextDay) = (.active, from, until, until)
    subscription.rate = rate(of: subscription, market)
    var lines = [Document.Line("\(subscription.plan.title), \(from) to \(until + -1)", price)]
    if let promotion = subscription.promotion {
      lines.append(Document.Line("\(promotion.percent)% off (\(promotion.code))", subscription.rate - price))
    }
    let discount = subscription.promotion.map { ", with \($0.percent)% off" } ?? ""
    return invoice(lines, market, from: from, until: until, why: why + discount)
  }

  /// - Returns: nil where no paid day is left.
  private func upgrade(_ subscription: inout Subscription, _ market: Market) -> Document? {
    let (from, until) = (max(today, subscription.from), subscription.until)
    let (before, days) = (subscription.rate, until - subscription.from)
    subscription.rate = max(before, rate(of: subscription, market))
    let amount = market.currency.share(of: subscription.rate - before, until - from, in: days)
    guard amount > 0 else { return nil }
    let monthly = [subscription.rate, before].map { Currency.text($0, in: market.currency.code) }
    var invoice = invoice(
      [Document.Line("Upgrade to \(subscription.plan.title), \(from) to \(until + -1)", amount)], market, from: from,
      until: until,
      why: "The plan was upgraded: \(monthly[0]) less \(monthly[1]), for \(until - from) of \(days) days")
    invoice.share = Document.Share(of: subscription.rate - before, days: until - from, inDays: days)
    return invoice
  }

  private func invoice(_ lines: [Document.Line], _ market: Market, from: Day, until: Day, why: String) -> Document {
    var invoice = Document()
    (invoice.seller, invoice.country, invoice.currency) = (market.seller, standing.country ?? "", market.currency.code)
    (invoice.lines, invoice.taxRule, invoice.from, invoice.until) = (lines, market.tax, from, until)
    (invoice.total, invoice.tax) = market.tax.on(lines.reduce(0) { $0 + $1.amount }, market.currency)
    invoice.why = "\(why). The prices are those in effect since \(market.version)."
    return invoice
  }

  // MARK: Ending and pausing

  /// Says what happens at the period's end in place of renewing; with neither it renews.
  public mutating func setEnding(_ isEnding: Bool, pauseMonths: Int64) throws(Problem) {
    guard standing.order == nil else { throw .paymentPending }
    guard var subscription = standing.subscription, subscription.state != .cancelled else {
      if isEnding { return } else { throw .notSubscribed }
    }
    guard (subscription.isEnding, subscription.pauseMonths) != (isEnding, pauseMonths) else { return }
    // No paid day is left to wait for.
    if isEnding, [.paused, .pastDue].contains(subscription.state) { return try endNow() }
    guard subscription.state != .pastDue else { throw .pastDue }
    guard subscription.isLive else { throw .notSubscribed }
    // Whatever it has asked for, it can cancel.
    if !isEnding { try countWish() }
    (subscription.isEnding, subscription.pauseMonths) = (isEnding, pauseMonths)
    standing.subscription = subscription
    let verb = isEnding ? "ends" : pauseMonths > 0 ? "pauses" : "renews"
    tell("subscription.changed", "The subscription \(verb) on \(subscription.nextDay).")
  }

  /// The days after today that were paid for become credit.
  public mutating func endNow() throws(Problem) {
    guard pending == nil else { throw .paymentPending }
    guard let subscription = standing.subscription, subscription.state != .cancelled else { return }
    for place in subscription.state == .active ? Array(documents.indices.map { Int64($0) + 1 }) : [] {
      guard place >= subscription.firstDocument, let invoice = documents[place: place], invoice.corrects == nil,
        let currency = Currency(invoice.currency),
        !payments.contains(where: { $0.invoice == place && $0.dispute == .lost })
      else { continue }
      let days = invoice.until - invoice.from
      let unused = currency.share(of: uncredited(of: place).total, min(invoice.until - today - 1, days), in: days)
      guard unused > 0 else { continue }
      correct(place, by: unused, why: "Unused days after cancellation")
      book("document \(documents.count)", in: invoice.currency, (.receivables, .credits, unused))
    }
    end("It was cancelled.")
  }

  private mutating func end(_ why: String) {
    if standing.subscription?.state == .pastDue { waiveUnpaid() }
    standing.subscription?.state = .cancelled
    standing.subscription?.isUnpaid = false
    tell("subscription.ended", "The subscription has ended. \(why)")
  }

  /// The days of grace are a gift.
  mutating func waiveUnpaid() {
    guard let invoice = standing.subscription?.firstDocument else { return }
    correct(invoice, by: uncredited(of: invoice).total, why: "Cancelled for non-payment")
  }

  /// Its person is gone: nothing is charged any more. The books stay, as the law wants.
  public mutating func erase() {
    guard !standing.isErased else { return }
    (standing.isErased, standing.card, standing.setupID) = (true, nil, nil)
    standing.mustEnd = "The account was deleted."
  }

  // MARK: Time

  var cardWarning: Day? { standing.isCardWarned || standing.plan == nil ? nil : standing.card?.lastMonth }

  /// Does the next thing that is due, if there is one. After an outage it is asked again and again.
  public mutating func catchUp() {
    guard pending == nil else { return }
    let (why, today) = (standing.mustEnd, dueDay)
    standing.mustEnd = nil
    guard let subscription = standing.subscription, subscription.state != .cancelled else { return }
    if let why { return end(why) }
    if let day = cardWarning, day <= today, let card = standing.card {
      standing.isCardWarned = true
      tell("card.expiring", "The card expires at the end of \(card.month)/\(card.year).")
    }
    guard subscription.nextDay <= today else { return }
    if subscription.state == .pastDue { return collect(returnURL: nil) }
    if subscription.isEnding { return end("It was cancelled.") }
    if subscription.isUnpaid { return end("It was not paid.") }
    guard subscription.pauseMonths == 0 else {
      let until = subscription.nextDay.adding(months: subscription.pauseMonths, onDay: subscription.anchor)
      standing.subscription?.state = .paused
      standing.subscription?.pauseMonths = 0
      standing.subscription?.nextDay = until
      return tell("subscription.paused", "The subscription is paused and resumes on \(until).")
    }
    renew(subscription)
  }

  /// The period after a subscription's own; nil where nothing is sold there.
  private func renewal(of before: Subscription) -> (next: Subscription, invoice: Document)? {
    var next = before
    // Nobody pays for the days of an outage on which he could not watch.
    if before.state == .paused, next.nextDay < dueDay { next.move(to: today) }
    guard let market = standing.country.flatMap({ prices.market($0, on: next.nextDay) }) else { return nil }
    (next.plan, next.nextPlan, next.promotion) = (next.nextPlan ?? next.plan, nil, before.nextPromotion)
    let invoice = nextPeriod(
      of: &next, market, why: before.state == .trial ? "The trial ended" : "The subscription renewed")
    return (next, invoice)
  }

  /// What a subscription has to pay next, before credit: the invoice that is past due, else its renewal.
  public func nextTotal(of subscription: Subscription) -> Int64 {
    let invoice =
      subscription.state == .pastDue ? documents[place: subscription.firstDocument] : renewal(of: subscription)?.invoice
    return invoice?.total ?? 0
  }

  private mutating func renew(_ before: Subscription) {
    guard case (var next, let invoice)? = renewal(of: before) else {
      return end("The plan is no longer sold in this country.")
    }
    (next.firstDocument, next.isUnpaid, next.failures) = (Int64(documents.count) + 1, true, 0)
    standing.subscription = next
    _ = issue(invoice)
    collect(returnURL: nil)
  }
}

extension Subscription {
  /// What is left of it for the next period; a trial uses none.
  fileprivate var nextPromotion: Promotion? {
    var left = promotion
    if state != .trial { left?.months -= 1 }
    return left?.months == 0 ? nil : left
  }

  /// It renews on that day, and on that day of each month from then on.
  mutating func move(to day: Day) { (nextDay, anchor) = (day, day.ofMonth) }
}

extension Plan {
  fileprivate var title: String { rawValue.prefix(1).uppercased() + rawValue.dropFirst() }
}
