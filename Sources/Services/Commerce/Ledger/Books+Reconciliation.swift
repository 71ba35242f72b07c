// Records the charges and refunds that a restored ledger lacks, because the old cluster made them after the backup.
//
// A charge names its period (`ChargedPeriod`), unless it is an upgrade or was made by an earlier release. For those,
// the account's possible next steps are replayed at the time of the charge, until one asks for that amount. If none
// does, the money becomes credit, and the next invoices use that up. Each charge keeps its payment number, which is its
// idempotency key at the provider.

import Viewers

extension Books {
  public enum Match: Sendable {
    /// The ledger already had it.
    case known
    case recorded
    /// A charge that fits no invoice, and is booked as the account's credit.
    case credited
    /// It contradicts the ledger, and is not booked.
    case conflicting
  }

  /// How many payment or refund numbers may be missing at the provider before a number is taken to be foreign.
  private static let maxGap: Int64 = 100
  /// Steps of the calendar that may lie between two charges.
  private static let maxSteps = 24
  /// The provider's clock may be behind, so a renewal at midnight may seem to be early.
  static let clockSkewMilliseconds: Int64 = 300_000

  /// Takes an account's transactions, oldest first. Taking one twice changes nothing.
  public mutating func reconcile(_ transaction: ProviderTransaction) -> Match {
    var replay = self
    replay.nowMilliseconds = transaction.milliseconds
    replay.delayMilliseconds = -Self.clockSkewMilliseconds
    // An erasure takes effect after what the old cluster did.
    replay.standing.isErased = false
    replay.standing.mustEnd = nil
    let match =
      transaction.refund.map { replay.reconcile(refund: $0, transaction) } ?? replay.reconcile(charge: transaction)
    guard match != .conflicting else { return match }
    for index in newEvents.count..<replay.newEvents.count { replay.newEvents[index].isReconciled = true }
    replay.nowMilliseconds = nowMilliseconds
    replay.delayMilliseconds = delayMilliseconds
    replay.standing.isErased = standing.isErased
    replay.standing.instruction = standing.instruction
    replay.policy = policy
    replay.standing.mustEnd = standing.mustEnd ?? replay.standing.mustEnd
    if standing.isErased { replay.standing.card = nil }
    self = replay
    return match
  }

  /// Remembers a cancellation that is made before the reconciliation, so that a replayed purchase cannot undo it.
  public mutating func noteCancellation(_ isCancelled: Bool) {
    standing.cancelledMilliseconds = isCancelled ? nowMilliseconds : nil
  }

  // MARK: Charges

  private mutating func reconcile(charge: ProviderTransaction) -> Match {
    if let payment = payments[place: charge.payment] { return compare(charge, with: payment) }
    guard charge.payment > 0, charge.payment - Int64(payments.count) <= Self.maxGap else { return .conflicting }
    // The old cluster began a payment only when the one before it had ended.
    if let place = pending {
      take(Outcome(.failed, id: payments.last?.providerID, failure: FailureCode.abandoned), ofPayment: place)
    }
    while payments.count + 1 < charge.payment { payments.append(failedPayment(before: charge)) }
    adoptCard(of: charge)
    if charge.outcome.state != .failed { return record(successful: charge) }
    if charge.outcome.failure != FailureCode.abandoned, let renewal = renewals().first(where: { $0.awaits(charge) }) {
      self = renewal
      take(charge.outcome, ofPayment: charge.payment)
    } else {
      var payment = failedPayment(before: charge)
      payment.amount = charge.amount
      payment.providerID = charge.outcome.id
      payment.failure = charge.outcome.failure
      payment.cardID = charge.card?.id ?? ""
      payment.method = charge.card?.kind ?? .card
      payments.append(payment)
    }
    return .recorded
  }

  private mutating func compare(_ charge: ProviderTransaction, with payment: Payment) -> Match {
    let isSame = [nil, charge.outcome.id].contains(payment.providerID) && payment.amount == charge.amount
    if isSame, payment.state == .pending, charge.outcome.state != .pending {
      take(charge.outcome, ofPayment: charge.payment)
      return .recorded
    }
    guard charge.outcome.state == .succeeded else { return .known }
    guard isSame, payment.state == .succeeded else { return .conflicting }
    return payment.invoice == nil ? .credited : .known
  }

  /// Uses up a payment number under which nothing was charged.
  private func failedPayment(before charge: ProviderTransaction) -> Payment {
    var payment = Payment()
    payment.state = .failed
    payment.failure = FailureCode.abandoned
    payment.currency = charge.currency
    payment.beganMilliseconds = nowMilliseconds
    return payment
  }

  /// The customer may have added the card after the backup.
  private mutating func adoptCard(of charge: ProviderTransaction) {
    standing.customerID = charge.customerID ?? standing.customerID
    guard let card = charge.card, card.id != standing.card?.id,
      (standing.card?.addedMilliseconds ?? 0) <= charge.milliseconds + Self.clockSkewMilliseconds
    else { return }
    standing.card = card
    standing.setupID = nil
    standing.isCardWarned = false
  }

  private mutating func record(successful charge: ProviderTransaction) -> Match {
    var payer = self
    // The card may be gone from the provider, with its erased customer.
    payer.standing.card = standing.card ?? Card()
    guard var match = charge.period?.replayed(charge, in: payer) ?? payer.guess(charge) else {
      guard charge.outcome.state == .succeeded else { return .conflicting }
      credit(charge)
      return .credited
    }
    match.standing.card = standing.card
    self = match
    take(charge.outcome, ofPayment: charge.payment)
    if let cancelled = standing.cancelledMilliseconds, cancelled >= charge.milliseconds {
      standing.subscription?.isEnding = true
    }
    return .recorded
  }

  private mutating func credit(_ charge: ProviderTransaction) {
    var payment = Payment()
    payment.state = .succeeded
    payment.currency = charge.currency
    payment.amount = charge.amount
    payment.fromCredit = -charge.amount
    payment.cardID = charge.card?.id ?? ""
    payment.providerID = charge.outcome.id
    payment.beganMilliseconds = nowMilliseconds
    payments.append(payment)
    let about = "payment \(charge.payment)"
    book(about, in: charge.currency, (.provider, .credits, charge.amount))
    if let fee = charge.outcome.fee { book(about, in: fee.currency, (.fees, .provider, fee.amount)) }
    let amount = Currency.text(charge.amount, in: charge.currency)
    tell("credit.granted", "A payment of \(amount) matched no invoice and was credited.", payment: charge.payment)
  }

  // MARK: What a charge may have been for

  private func guess(_ charge: ProviderTransaction) -> Books? {
    // Earlier releases charged a higher price without notice.
    var earlier = self
    earlier.policy.priceNoticeDays = -36_500
    earlier.policy.sendsNotices = true
    return (renewals() + purchases() + earlier.renewals()).first { $0.awaits(charge) }
  }

  private func awaits(_ charge: ProviderTransaction) -> Bool {
    pending == charge.payment && payments.last?.amount == charge.amount && payments.last?.currency == charge.currency
  }

  /// The account once its calendar has reached today, or a payment.
  private func caughtUp() -> Books {
    var books = self
    for _ in 0..<Self.maxSteps { books.catchUp() }
    return books
  }

  /// The renewal or retry that is due, and the renewals after a change of plan that the ledger has missed.
  private func renewals() -> [Books] {
    guard let own = standing.subscription else { return [] }
    let plans = [own.nextTerms] + choices.map { Optional($0.plan.terms) }
    return plans.map { plan in
      var books = self
      books.standing.subscription?.nextTerms = plan
      // If it was charged on its last day, it renewed. It then ends or pauses after the period that was paid for.
      guard own.nextDay + 1 >= today, own.isEnding || own.pauseMonths > 0 else { return books.caughtUp() }
      books.standing.subscription?.isEnding = false
      books.standing.subscription?.pauseMonths = 0
      books = books.caughtUp()
      books.standing.subscription?.isEnding = own.isEnding
      books.standing.subscription?.pauseMonths = own.pauseMonths
      return books
    }
  }

  /// What the customer could have paid for: an invoice that is past due, a subscription or an upgrade.
  private func purchases() -> [Books] {
    let later = caughtUp()
    let start = later.pending == nil ? later : self
    var paying = self
    // A step that is refused leaves no pending payment, and so matches no charge.
    try? paying.pay(returnURL: "")
    return [paying]
      + start.choices.map { choice in
        var books = start
        try? books.choose(choice.plan.terms.id, with: nil, expectedTotal: nil, returnURL: "")
        return books
      }
  }

  // MARK: Refunds

  /// Takes a refund that Marquee made. Unless the ledger had lost it, its customer is told of its outcome.
  public mutating func take(own refund: ProviderTransaction) -> Match {
    guard let number = refund.refund, payments[place: refund.payment]?.refunds[place: number] != nil else {
      return reconcile(refund)
    }
    return reconcile(refund: number, refund)
  }

  private mutating func reconcile(refund number: Int64, _ refund: ProviderTransaction) -> Match {
    guard let payment = payments[place: refund.payment], payment.state == .succeeded,
      payment.providerID == refund.chargeID, number > 0, number - Int64(payment.refunds.count) <= Self.maxGap
    else { return .conflicting }
    if let known = payment.refunds[place: number] {
      guard known.amount == refund.amount, [nil, refund.outcome.id].contains(known.providerID) else {
        return .conflicting
      }
    } else {
      let made = payment.refunds.filter { $0.state != .failed }
      guard made.reduce(refund.amount, { $0 + $1.amount }) <= payment.amount else { return .conflicting }
      addRefund(number, refund)
    }
    take(refund.outcome, ofRefund: number, of: refund.payment)
    return payments[place: refund.payment] == payment ? .known : .recorded
  }

  private mutating func addRefund(_ number: Int64, _ refund: ProviderTransaction) {
    let index = Int(refund.payment) - 1
    while payments[index].refunds.count + 1 < number { payments[index].refunds.append(.unused) }
    beginRefund(refund.amount, of: refund.payment, why: "Refund")
    // Otherwise it could be approved a second time.
    let approved = adjustments.firstIndex {
      $0.state == .waiting && $0.payment == refund.payment && $0.amount == refund.amount
    }
    if let approved { adjustments[approved].state = .done }
  }
}
