// Renewals that are not paid: when they are retried, and what the customer is told.

import Web

/// What an invoice that is past due waits for.
public enum PaymentRemedy: String, APIValue, CaseIterable, Sendable {
  case retry, confirm
  case newCard = "new_card"
}

extension Books {
  /// Days from each failed attempt to the next; after the last the subscription is paused. They count from the
  /// attempt, so an outage takes none of the grace period.
  private static let retryDays: [Int64] = [1, 2, 4]

  /// The payment that rules out charging the account's card for the unpaid invoice without the customer.
  var hardDecline: Payment? {
    // What a bank says of a debit holds for later invoices too.
    let last = payments.last { $0.cardID == standing.card?.id && ($0.state == .succeeded || $0.isRefusedDebit) }
    if last?.isRefusedDebit == true { return last }
    return payments.last {
      $0.invoice == standing.subscription?.firstDocument && $0.cardID == standing.card?.id
        && FailureCode.hard.contains($0.failure ?? "")
    }
  }

  /// Whether a payment with the account's card was disputed after the customer last entered that card, or paid with it.
  public var isCardDisputed: Bool {
    guard let card = standing.card else { return false }
    let own = payments.filter { $0.cardID == card.id && $0.state == .succeeded }
    let consent = consent(to: card)
    if let disputed = card.disputedMilliseconds, disputed >= consent { return true }
    return own.contains { $0.isDisputed && ($0.disputedMilliseconds ?? $0.beganMilliseconds) >= consent }
  }

  /// When the customer last entered a card, or paid with it.
  func consent(to card: Card) -> Int64 {
    let last = payments.last { $0.cardID == card.id && $0.state == .succeeded && $0.returnURL != nil }
    return max(card.addedMilliseconds ?? 0, last?.beganMilliseconds ?? 0)
  }

  /// The latest time at which a dispute may have begun, by this node's clock.
  func start(of dispute: ProviderDispute) -> Int64 {
    min(nowMilliseconds, (dispute.milliseconds ?? nowMilliseconds) + Self.clockSkewMilliseconds)
  }

  public var remedy: PaymentRemedy {
    guard standing.card != nil, !isCardDisputed else { return .newCard }
    guard let hardDecline else { return .retry }
    // Only the provider's page can set up a debit's mandate.
    return hardDecline.failure == FailureCode.needsAuthentication && !hardDecline.isRefusedDebit ? .confirm : .newCard
  }

  /// Counts a scheduled attempt as failed.
  mutating func missed(_ why: String, payment: Int64? = nil) {
    guard var subscription = standing.subscription else { return }
    subscription.failures += 1
    standing.subscription = subscription
    if let days = Self.retryDays[place: subscription.failures] {
      retry(afterDays: days)
      return tell("invoice.past_due", "\(why). \(advice(for: subscription, retryDay: today + days))", payment: payment)
    }
    pauseUnpaid(why, payment: payment)
  }

  /// Ends the grace period.
  mutating func pauseUnpaid(_ why: String, payment: Int64? = nil) {
    guard var subscription = standing.subscription else { return }
    if subscription.isEnding { standing.mustEnd = "It was cancelled." }
    let hasInvoice = subscription.isUnpaid
    if !hasInvoice { subscription.from = subscription.nextDay }
    subscription.isUnpaid = true
    subscription.state = .paused
    subscription.nextDay = today + Self.lapseDays
    standing.subscription = subscription
    // A pending payment may yet pay the invoice.
    if hasInvoice, pending == nil { waiveUnpaid() }
    tell(
      "subscription.paused",
      "\(why). The subscription is paused, and ends on \(subscription.nextDay) unless a plan is chosen.",
      payment: payment)
  }

  /// Leaves the invoice past due. By itself this uses up no attempt, and sends no email.
  mutating func retry(afterDays days: Int64) {
    let day = today + days
    standing.subscription?.state = .pastDue
    standing.subscription?.nextDay = day
    if standing.subscription?.isEnding == true { standing.mustEnd = "It was cancelled." }
  }

  private func advice(for subscription: Subscription, retryDay: Day) -> String {
    let lastDay = retryDay + Self.retryDays.dropFirst(Int(subscription.failures)).reduce(0, +)
    return switch remedy {
    case .retry: "We will try again on \(retryDay)."
    case .confirm: "Your bank wants you to confirm it. Please pay on your membership page before \(lastDay)."
    case .newCard where standing.card == nil: "Please add another card before \(lastDay)."
    case .newCard: "We will not try this card again. Please add another card before \(lastDay)."
    }
  }
}
