// Money comes and goes. At most one payment is pending, and only a pending payment or refund takes an outcome: so what
// the provider says twice, or late, is booked once.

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
    guard standing.card != nil else { return missed("The account has no card") }
    if returnURL == nil, let hardDecline { return missed(hardDecline.failureText) }
    charge(for: invoice, place: place, returnURL: returnURL)
  }

  mutating func charge(for invoice: Document, place: Int64?, returnURL: String?) {
    var payment = Payment()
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
    payments.append(payment)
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
    if outcome.state == .succeeded || (isTooSmall && !standing.isErased), let order = standing.order,
      let invoice = order.invoice
    {
      fulfil(order)
      payment.invoice = issue(invoice)
    }
    payments[Int(place) - 1] = payment
    guard outcome.state != .pending else { return }
    standing.order = nil
    noteMandate(of: outcome, payment)
    if outcome.state == .succeeded, let invoice = payment.invoice {
      markPaid(invoice, by: place)
      if let fee = outcome.fee { book("payment \(place)", in: fee.currency, (.fees, .provider, fee.amount)) }
      if standing.isErased { beginRefund(payment.amount, of: place, why: "Refund after account deletion") }
    } else if isTooSmall, let invoice = payment.invoice {
      markPaid(invoice)
    } else if payment.returnURL != nil {
      tell("payment.failed", payment.failureText + ".", payment: place)
    } else if outcome.failure == FailureCode.providerError
      || (outcome.failure == FailureCode.abandoned && !wasWaitingForCustomer)
    {
      // No bank has declined it.
      retry(afterDays: 1)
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
      (subscription.state, subscription.isUnpaid, subscription.nextDay) = (.active, false, subscription.until)
      standing.subscription = subscription
    }
    let isCarried = place == nil && standing.credit[document.currency, default: 0] < 0
    let verb = isCarried ? "is settled with your next payment" : "was paid"
    let text = "\(Currency.text(document.total, in: document.currency)) \(verb): \(document.lines.first?.text ?? "")."
    tell("invoice.paid", text, document: invoice, payment: place)
  }

  // MARK: Cards and gifts

  /// Takes the card that was given on the provider's page, if that is still the last one that it was sent to.
  public mutating func take(_ card: Card, of setupID: String) {
    guard standing.setupID == setupID else { return }
    (standing.card, standing.setupID, standing.isCardWarned) = (card, nil, false)
    tell("card.changed", "The account has a new card.")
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

  mutating func beginRefund(_ amount: Int64, of place: Int64, why: String) {
    guard let invoice = payments[place: place]?.invoice else { return }
    var refund = Payment.Refund()
    refund.amount = amount
    payments[Int(place) - 1].refunds.append(refund)
    correct(invoice, by: amount, why: why)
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
  /// - Parameter fees: all that it has cost so far, oldest first. A fee that was returned is negative.
  public mutating func take(_ dispute: Payment.Dispute, ofPayment place: Int64, amount: Int64, fees: [Fee]) {
    guard var payment = payments[place: place], payment.state == .succeeded else { return }
    let about = "payment \(place)"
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
    if dispute == payment.dispute, let first = fees.first {
      let total = fees.filter { $0.currency == first.currency }.reduce(0) { $0 + $1.amount }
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
  }
}
