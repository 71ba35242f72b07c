// Money comes and goes. At most one payment is pending, and only a pending payment or refund takes an outcome: so what
// the provider says twice, or late, is booked once.

import Base
import Web

/// What the provider knows of a payment or a refund.
public struct Outcome: Equatable, Sendable {
  public var state: Payment.State
  /// Nil where it has made nothing of it.
  public var id: String?
  public var actionURL: String?
  public var failure: String?
  /// For the operator's log, where the failure is `FailureCode.providerError`.
  public var providerMessage: String?
  /// What it has kept; it may settle in another currency.
  public var fee: Fee?
  /// The e-mandate that a successful payment has registered or used.
  public var mandateID: String?
  /// Whether the bank has the payment, so that it can no longer be cancelled.
  public var isProcessing = false

  public init(_ state: Payment.State, id: String?, failure: String? = nil) {
    (self.state, self.id, self.failure) = (state, id, failure)
  }
}

public struct Fee: Equatable, Sendable {
  var amount: Int64
  var currency: String

  public init(_ amount: Int64, in currency: String) { (self.amount, self.currency) = (amount, currency) }
}

extension Payment {
  /// Whether the bank has the money.
  var isDisputed: Bool { dispute == .open || dispute == .lost }
}

extension Books {
  /// Nobody tries stolen cards out here, and an account's rows stay few enough to be read at once.
  private static let maxPaymentsADay = 12
  private static let maxRows = 2000

  /// The payment that is under way.
  public var pending: Int64? { payments.last?.state == .pending ? Int64(payments.count) : nil }

  /// Whether that is a debit whose outcome takes days.
  public var awaitsDebit: Bool { pending != nil && payments.last?.isProcessing == true }

  /// The credit that no pending payment counts on.
  func spareCredit(in currency: String) -> Int64 {
    let reserved = payments[place: pending].map { $0.currency == currency ? max(0, $0.fromCredit) : 0 } ?? 0
    return max(0, standing.credit[currency, default: 0] - reserved)
  }

  /// Adds credit at the company's cost, so that a customer never owes what they did not order.
  mutating func giveAway(_ amount: Int64, forPayment place: Int64) {
    guard amount > 0, let payment = payments[place: place] else { return }
    payments[Int(place) - 1].goodwill = (payment.goodwill ?? 0) + amount
    book("payment \(place)", in: payment.currency, (.goodwill, .credits, amount))
  }

  func checkRoom() throws(Problem) {
    let since = nowMilliseconds - 86_400_000
    let lately = payments.count {
      $0.returnURL != nil && $0.state == .failed && $0.beganMilliseconds > since
        && ![FailureCode.providerError, FailureCode.tooSmall].contains($0.failure)
    }
    guard lately < Self.maxPaymentsADay, documents.count + payments.count < Self.maxRows else { throw .tooManyOrders }
  }

  /// What a card has to pay of an invoice, after credit.
  public func toCharge(for invoice: Document) -> Int64 {
    let rest = invoice.total - standing.credit[invoice.currency, default: 0]
    return rest < Currency(invoice.currency)?.least ?? 1 ? 0 : rest
  }

  // MARK: Paying

  /// The customer pays the invoice that is past due.
  public mutating func pay(returnURL: String) throws(Problem) {
    guard pending == nil, standing.subscription?.state == .pastDue else { return }
    try checkRoom()
    try countWish()
    if let invoice = documents[place: standing.subscription?.firstDocument], toCharge(for: invoice) > 0,
      standing.card == nil
    {
      throw .noCard
    }
    collect(returnURL: returnURL)
  }

  mutating func collect(returnURL: String?) {
    guard let place = standing.subscription?.firstDocument, let invoice = documents[place: place] else { return }
    if toCharge(for: invoice) == 0 { return markPaid(place) }
    if standing.card?.kind == .sepaDebit, invoice.currency != "EUR" { removeCard("SEPA debit pays only euros.") }
    guard standing.card != nil else { return missed("The account has no card") }
    if returnURL == nil, let hardDecline { return missed(hardDecline.failureText) }
    if returnURL == nil, isCardDisputed { return missed("An earlier payment was disputed") }
    charge(for: invoice, place: place, returnURL: returnURL)
  }

  mutating func charge(for invoice: Document, place: Int64?, returnURL: String?) {
    payments.append(payment(for: invoice, place: place, returnURL: returnURL))
  }

  func payment(for invoice: Document, place: Int64?, returnURL: String?) -> Payment {
    var payment = Payment()
    payment.method = standing.card?.kind ?? .card
    payment.period = ChargedPeriod(invoice, of: standing.order?.subscription ?? standing.subscription)
    (payment.invoice, payment.currency, payment.amount) = (place, invoice.currency, toCharge(for: invoice))
    (payment.fromCredit, payment.cardID) = (invoice.total - payment.amount, standing.card?.id ?? "")
    (payment.returnURL, payment.beganMilliseconds) = (returnURL, nowMilliseconds)
    if let card = standing.card, card.needsMandate == true {
      if returnURL == nil {
        payment.mandateID = card.mandateID
      } else if card.mandateID == nil {
        // Leaves room for tax, a change of plan and higher prices.
        let dearest = max(invoice.total, market?.plans.map(\.price).max() ?? 0)
        payment.mandateLimit = min(2 * dearest, Currency.maxAmount)
      }
    }
    return payment
  }

  /// Books what has become of a payment.
  public mutating func take(_ outcome: Outcome, ofPayment place: Int64) {
    guard pending == place, var payment = payments[place: place] else { return }
    // Once a payment has an ID, only that can charge, and only its outcome counts.
    guard payment.providerID == nil || payment.providerID == outcome.id else { return }
    let wasWaitingForCustomer = payment.actionURL != nil
    payment.state = outcome.state
    payment.failure = outcome.failure
    payment.providerID = outcome.id
    payment.actionURL = outcome.actionURL
    let isTooSmall = outcome.failure == FailureCode.tooSmall
    if outcome.isProcessing, payment.method == .sepaDebit { payment.isProcessing = true }
    let isDebit = payment.isProcessing == true
    if outcome.state == .succeeded || isDebit || (isTooSmall && !standing.isErased), var order = standing.order,
      let invoice = order.invoice
    {
      // The plan begins at once, and a debit that fails leaves it past due.
      if isDebit { order.subscription.isUnpaid = true }
      fulfil(order)
      standing.order = nil
      payment.invoice = issue(invoice)
    }
    payments[Int(place) - 1] = payment
    let isUndecided = FailureCode.undecided.contains(outcome.failure ?? "")
    let hasReachedBank = outcome.state != .pending && !isUndecided && outcome.failure != FailureCode.cardRemoved
    if isDebit || hasReachedBank { standing.stall = nil }
    guard outcome.state != .pending else { return }
    standing.order = nil
    noteMandate(of: outcome, payment)
    if outcome.state == .succeeded, let invoice = payment.invoice {
      markPaid(invoice, by: place)
      if let fee = outcome.fee { book("payment \(place)", in: fee.currency, (.fees, .provider, fee.amount)) }
      if standing.isErased || payment.mustRefund == true {
        beginRefund(payment.amount, of: place, why: standing.isErased ? "Refund after account deletion" : "Refund")
      }
    } else if standing.subscription?.state == .paused, payment.invoice == standing.subscription?.firstDocument {
      // The grace period has ended meanwhile.
      waiveUnpaid()
    } else if isDebit {
      missed(payment.failureText, payment: place)
    } else if isTooSmall, let invoice = payment.invoice {
      markPaid(invoice)
    } else if payment.returnURL != nil {
      tell("payment.failed", payment.failureText + ".", payment: place)
    } else if isUndecided, !wasWaitingForCustomer || outcome.failure == FailureCode.providerError {
      retry(afterDays: 1)
      RenewalStall.noteFailedAttempt(in: &self)
    } else {
      missed(payment.failureText, payment: place)
    }
  }

  private mutating func noteMandate(of outcome: Outcome, _ payment: Payment) {
    guard payment.cardID == standing.card?.id else { return }
    if let mandate = outcome.mandateID { standing.card?.mandateID = mandate }
    if payment.mandateID != nil, outcome.failure == FailureCode.needsAuthentication { standing.card?.mandateID = nil }
  }

  /// - Parameter place: the payment's; nil where credit has paid all.
  mutating func markPaid(_ invoice: Int64, by place: Int64? = nil) {
    guard let document = documents[place: invoice] else { return }
    let amount = payments[place: place]?.amount ?? 0
    book(
      place.map { "payment \($0)" } ?? "document \(invoice)", in: document.currency, (.provider, .receivables, amount),
      (.credits, .receivables, document.total - amount))
    if var subscription = standing.subscription, subscription.isUnpaid {
      let wasPaused = subscription.state == .paused
      let pauseDay = subscription.nextDay + -Self.lapseDays
      (subscription.state, subscription.isUnpaid, subscription.nextDay) = (.active, false, subscription.until)
      // Nobody is billed for the days of a pause.
      let isOver = wasPaused && subscription.until < today
      if isOver {
        subscription.move(to: today + max(0, subscription.until - pauseDay))
        // The customer was told that it ends unless they choose a plan, so no second charge follows this late one.
        subscription.isEnding = true
      }
      standing.subscription = subscription
      if isOver { RenewalInstruction.record(in: &self) }
    }
    // The provider sees no charge for this period.
    if place == nil { RenewalInstruction.record(in: &self) }
    let isCarried = place == nil && standing.credit[document.currency, default: 0] < 0
    let verb = isCarried ? "is settled with your next payment" : "was paid"
    let text = "\(Currency.text(document.total, in: document.currency)) \(verb): \(document.lines.first?.text ?? "")."
    let renewal = nextRenewal
    tell("invoice.paid", text, document: invoice, payment: place) { $0.renewal = renewal }
  }

  // MARK: Cards and gifts

  /// Takes the card that was given on the provider's page, if that is still the last one that it was sent to.
  public mutating func take(_ card: Card, of setupID: String) {
    guard standing.setupID == setupID else { return }
    standing.card = card
    standing.setupID = nil
    standing.isCardWarned = false
    standing.card?.addedMilliseconds = nowMilliseconds
    standing.isCardAtProvider = nil
    tell("card.changed", "The account has a new card.")
  }

  /// Takes the provider's present record of a card.
  /// - Parameter current: nil if it was removed there.
  public mutating func refreshCard(_ id: String, to current: Card?) {
    guard let known = standing.card, known.id == id else { return }
    guard var card = current else { return removeCard("It was removed at the payment provider.") }
    card.needsMandate = known.needsMandate
    card.mandateID = known.mandateID
    card.addedMilliseconds = known.addedMilliseconds
    card.disputedMilliseconds = known.disputedMilliseconds
    standing.card = card
    guard (card.lastDigits, card.year, card.month) != (known.lastDigits, known.year, known.month) else { return }
    standing.isCardWarned = false
    tell("card.changed", "The bank has reissued the card.")
  }

  /// A bank account cannot be debited once its mandate has ended.
  public mutating func endMandate(ofCard id: String) {
    if standing.card?.id == id { removeCard("Its mandate has ended.") }
  }

  mutating func removeCard(_ why: String) {
    standing.card = nil
    standing.isCardAtProvider = nil
    let renewal = nextRenewal
    tell("card.removed", "The account has no card. \(why)") { $0.renewal = renewal }
  }

  /// Takes the provider's answer about an imported customer's saved card.
  public mutating func take(savedCard card: Card?, of customerID: String) {
    guard standing.customerWithSavedCard == customerID else { return }
    standing.card = card
    standing.isCardAtProvider = nil
  }

  /// - Parameter digest: names the gift.
  /// - Throws: where the account has had it, or could not spend it.
  public mutating func claim(_ digest: String, in currency: String) throws(Problem) {
    guard !standing.redeemed.contains(digest) else { throw .codeUsed }
    guard [nil, digest].contains(standing.claim) else { throw .paymentPending }
    guard try requireMarket().currency.code == currency else {
      throw Problem(422, "gift-currency", "This gift is in another currency", "It is in \(currency).", pointer: "/code")
    }
    standing.claim = digest
  }

  /// - Parameter gift: nil where it is somebody else's.
  public mutating func take(gift: (amount: Int64, currency: String)?, claimedAs digest: String) {
    guard standing.claim == digest else { return }
    standing.claim = nil
    guard let gift else { return }
    standing.redeemed.append(digest)
    book("gift \(digest)", in: gift.currency, (.gifts, .credits, gift.amount))
    tell("gift.redeemed", "A gift of \(Currency.text(gift.amount, in: gift.currency)) was credited.")
  }

  public func hasRedeemed(_ digest: String) -> Bool { standing.redeemed.contains(digest) }

  // MARK: Refunds and disputes

  /// Those that are under way, the oldest payment's first.
  public var pendingRefunds: [(payment: Int64, refund: Int64)] {
    zip(Int64(1)..., payments).flatMap { place, payment in
      zip(Int64(1)..., payment.refunds).filter { $1.state == .pending }.map { number, _ in (place, number) }
    }
  }

  /// What no credit note can take back any more is already the account's credit, and is paid out of that.
  /// - Returns: the refund's number.
  @discardableResult
  mutating func beginRefund(_ amount: Int64, of place: Int64, why: String) -> Int64 {
    let payment = payments[Int(place) - 1]
    var refund = Payment.Refund()
    refund.amount = amount
    payments[Int(place) - 1].refunds.append(refund)
    let corrected = min(amount, payment.invoice.map { uncredited(of: $0).total } ?? 0)
    if let invoice = payment.invoice { correct(invoice, by: corrected, why: why) }
    giveAway(amount - corrected - spareCredit(in: payment.currency), forPayment: place)
    book("payment \(place)", in: payment.currency, (.credits, .receivables, amount - corrected))
    return Int64(payment.refunds.count) + 1
  }

  /// What cannot go back to the card becomes credit: its credit note stands. A bank may send it back days later.
  public mutating func take(_ outcome: Outcome, ofRefund number: Int64, of place: Int64) {
    guard let payment = payments[place: place], var refund = payment.refunds[place: number],
      refund.state == .pending || refund.state == .succeeded && outcome.state == .failed
    else { return }
    let source: LedgerAccount = refund.state == .pending ? .receivables : .provider
    (refund.state, refund.providerID) = (outcome.state, outcome.id ?? refund.providerID)
    payments[Int(place) - 1].refunds[Int(number) - 1] = refund
    guard outcome.state != .pending else { return }
    let (isBack, amount) = (outcome.state == .succeeded, Currency.text(refund.amount, in: payment.currency))
    book("payment \(place)", in: payment.currency, (source, isBack ? .provider : .credits, refund.amount))
    let text =
      isBack
      ? "\(amount) was refunded to the card." : "\(amount) could not be refunded to the card and was credited instead."
    tell(isBack ? "refund.succeeded" : "refund.failed", text, payment: place) { $0.amount = refund.amount }
    reclaimCredit(of: place)
  }

  /// A dispute only goes forward, from open to lost to won, so what is heard of it may come in any order.
  public mutating func take(_ found: ProviderDispute, ofPayment place: Int64) {
    guard var payment = payments[place: place], payment.state == .succeeded, let dispute = found.state else { return }
    let about = "payment \(place)"
    let amount = found.amount
    let began = start(of: found)
    payment.disputedMilliseconds = payment.disputedMilliseconds ?? began
    if found.isFraud, payment.isFraud == nil {
      payment.isFraud = true
      let isSameNumber = found.fingerprint != nil && found.fingerprint == standing.card?.fingerprint
      if let card = standing.card, card.id == payment.cardID || isSameNumber, consent(to: card) <= began,
        payment.dispute != .won
      {
        removeCard("Its holder disputed a payment as fraud.")
      }
    }
    if payment.dispute == nil {
      payment.dispute = .open
      payment.disputedAmount = amount
      payment.disputeFees = 0
      book(about, in: payment.currency, (.disputes, .provider, amount))
      tell("dispute.opened", "The bank charged back \(Currency.text(amount, in: payment.currency)).", payment: place)
    }
    if dispute != payment.dispute, dispute != .open, payment.dispute != .won {
      payment.dispute = dispute
      if dispute == .won {
        // After a late win, the customer also gets back the credit that the loss took.
        book(
          about, in: payment.currency, (.provider, .disputes, payment.disputedAmount),
          (.disputes, .credits, payment.reclaimed))
        payment.reclaimed = 0
      }
      let isThisPeriods = standing.plan != nil && payment.invoice ?? 0 >= standing.subscription?.firstDocument ?? 0
      if dispute == .lost, isThisPeriods { standing.mustEnd = "Its payment was charged back." }
      tell("dispute.\(dispute.rawValue)", "The dispute was \(dispute.rawValue).", payment: place)
    }
    if dispute == payment.dispute, let first = found.fees.first {
      let total = found.fees.filter { $0.currency == first.currency }.reduce(0) { $0 + $1.amount }
      book(about, in: first.currency, (.fees, .provider, total - (payment.disputeFees ?? first.amount)))
      payment.disputeFees = total
    }
    payments[Int(place) - 1] = payment
    reclaimCredit(of: place)
  }

  /// Who has a payment back from the bank does not keep credit for it as well.
  private mutating func reclaimCredit(of place: Int64) {
    guard let payment = payments[place: place], payment.dispute == .lost, let invoice = payment.invoice else { return }
    let noted = (documents[place: invoice]?.total ?? 0) - uncredited(of: invoice).total
    let credited = payment.refunds.reduce(noted) { $1.state == .failed ? $0 : $0 - $1.amount }
    let more = min(credited, payment.disputedAmount) - payment.reclaimed
    guard more > 0 else { return }
    payments[Int(place) - 1].reclaimed += more
    book("payment \(place)", in: payment.currency, (.credits, .disputes, more))
    // The credit was spent. Only the customer can agree to pay that debt, with their next order.
    let reserved = payments[place: pending]?.fromCredit ?? 0
    if standing.credit[payment.currency, default: 0] < reserved, standing.subscription?.state != .cancelled {
      standing.mustEnd = "Its payment was charged back."
    }
  }
}
