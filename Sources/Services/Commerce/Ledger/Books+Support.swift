// What support does: each with a reason and an author. Above a limit it waits for somebody else, and the limit is for
// 30 days together, so that nothing slips under it in pieces.

import Web

extension Books {
  private static let maxDaysAlone: Int64 = 14
  private static let maxAdjustments = 500

  /// Makes an adjustment, or has it wait.
  /// - Parameter asked: with `id`, `kind`, `amount`, `reason`, `author`, and `payment` for a refund.
  /// - Returns: its number.
  /// - Throws: where it could not be made now.
  public mutating func adjust(_ asked: Adjustment) throws(Problem) -> Int64 {
    if let known = adjustments.firstIndex(where: { $0.id == asked.id }) { return Int64(known) + 1 }
    guard adjustments.count < Self.maxAdjustments else {
      throw .cannotAdjust("The account has reached its limit of adjustments.")
    }
    let (market, isDays) = (try requireMarket(), asked.kind == .moreDays)
    var adjustment = asked
    (adjustment.day, adjustment.currency) = (today, payments[place: asked.payment]?.currency ?? market.currency.code)
    if asked.kind == .grant {
      adjustment.value = try SupportChange.value(of: asked.planID ?? "", days: asked.amount, in: self)
    }
    var after = self
    try after.carryOut(adjustment)
    let lately = adjustments.filter {
      $0.state == .done && $0.reviewer == nil && ($0.kind == .moreDays) == isDays && adjustment.day - $0.day < 30
    }
    let total = (lately + [adjustment]).reduce(0) { $0 + ($1.value ?? $1.amount) }
    let isWithinLimit = total <= (isDays ? Self.maxDaysAlone : market.approvalAbove)
    if !asked.kind.hasAmount || (isWithinLimit && adjustment.currency == market.currency.code) {
      (self, adjustment.state) = (after, .done)
    }
    adjustments.append(adjustment)
    return Int64(adjustments.count)
  }

  /// Approves or rejects one that waits.
  public mutating func review(_ place: Int64, isApproved: Bool, by reviewer: String) throws(Problem) {
    guard var adjustment = adjustments[place: place] else { throw .notFound("The account has no such adjustment.") }
    let wanted: Adjustment.State = isApproved ? .done : .rejected
    guard adjustment.state != wanted || adjustment.reviewer == nil else { return }
    guard adjustment.state == .waiting else { throw .cannotAdjust("It is already \(adjustment.state.rawValue).") }
    guard !isApproved || reviewer != adjustment.author else {
      throw Problem(403, "four-eyes", "A second person must approve this adjustment", "Its author is \(reviewer).")
    }
    (adjustment.state, adjustment.reviewer) = (wanted, reviewer)
    if isApproved { try carryOut(adjustment) }
    adjustments[Int(place) - 1] = adjustment
  }

  /// What can still go back to the card of a payment. That includes what has become credit, until it is spent.
  public func refundable(of place: Int64) -> Int64 {
    guard let payment = payments[place: place], payment.state == .succeeded, !payment.isDisputed else { return 0 }
    let invoiced = payment.invoice.map { uncredited(of: $0).total } ?? 0
    let left = payment.refunds.reduce(payment.amount) { $0 - $1.amount }
    return max(0, min(left, invoiced + spareCredit(in: payment.currency)))
  }

  private mutating func carryOut(_ adjustment: Adjustment) throws(Problem) {
    let amount = adjustment.amount
    if [.refund, .credit].contains(adjustment.kind), let step = Currency(adjustment.currency)?.step, amount % step != 0
    {
      throw .cannotAdjust("An amount in \(adjustment.currency) must be a multiple of \(step) minor units.")
    }
    switch adjustment.kind {
    case .refund:
      guard let place = adjustment.payment, payments[place: place]?.state == .succeeded else {
        throw .cannotAdjust("The account has no successful payment with this number.")
      }
      guard amount > 0, amount <= refundable(of: place) else {
        throw .cannotAdjust("At most \(Currency.text(refundable(of: place), in: adjustment.currency)) can be refunded.")
      }
      beginRefund(amount, of: place, why: "Refund")
    case .credit:
      guard amount <= prices.largestCredit(in: adjustment.currency)?.1 ?? 0 else {
        throw .cannotAdjust("A credit cannot exceed the price of two years of the most expensive plan.")
      }
      book("goodwill \(adjustment.id)", in: adjustment.currency, (.goodwill, .credits, amount))
      tell("credit.granted", "\(Currency.text(amount, in: adjustment.currency)) was credited.")
    case .cancel: try setEnding(true, pauseMonths: 0)
    case .cancelNow: try endNow()
    case .resume: try SupportChange.resume(in: &self)
    case .changePlan: try SupportChange.changePlan(to: adjustment.planID ?? "", in: &self)
    case .grant: try SupportChange.grant(adjustment.planID ?? "", days: amount, in: &self)
    case .moreDays:
      guard pending == nil else { throw .paymentPending }
      guard let subscription = standing.subscription, [.trial, .active].contains(subscription.state) else {
        throw .notSubscribed
      }
      standing.subscription?.move(to: subscription.nextDay + amount)
      RenewalInstruction.record(in: &self)
      tell("subscription.extended", "The subscription has \(amount) more days, until \(subscription.nextDay + amount).")
    }
  }
}
