// The period that a charge pays for. The payment provider keeps it with the charge, so a ledger that has gone back in
// time can issue the same invoice again.

import Web

public struct ChargedPeriod: StoredObject, Sendable {
  private var price = AgreedPrice()
  private var promotion: Promotion?
  private var from = Day()
  private var anchor: Int64 = 1
  private var total: Int64 = 0

  public init() {}

  /// Nil for an upgrade, and for an invoice of an earlier release.
  init?(_ invoice: Document, of subscription: Subscription?) {
    guard invoice.share == nil, let subscription, let price = subscription.price else { return nil }
    self.price = price
    promotion = subscription.promotion
    from = invoice.from
    anchor = subscription.anchor
    total = invoice.total
  }

  public mutating func list(_ field: inout APIFields) {
    field("price", &price)
    field("promotion", &promotion)
    field("from", &from)
    field("anchor", &anchor)
    field("total", &total)
  }

  /// The account with this period's invoice, and the charge as its pending payment. Nil if the price book no longer
  /// gives the same total.
  func replayed(_ charge: ProviderTransaction, in before: Books) -> Books? {
    var books = before
    guard charge.currency == price.currency, isOwed(in: books) || begin(in: &books),
      let place = books.standing.subscription?.firstDocument, let invoice = books.documents[place: place]
    else { return nil }
    var payment = books.payment(for: invoice, place: place, returnURL: nil)
    payment.amount = charge.amount
    payment.fromCredit = total - charge.amount
    // Credit that was given in the lost time.
    let lacking = payment.fromCredit - books.spareCredit(in: charge.currency)
    books.payments.append(payment)
    books.giveAway(lacking, forPayment: charge.payment)
    return books
  }

  private func isOwed(in books: Books) -> Bool {
    guard let subscription = books.standing.subscription, subscription.state == .pastDue else { return false }
    return subscription.from == from && books.documents[place: subscription.firstDocument]?.total == total
  }

  private func begin(in books: inout Books) -> Bool {
    var order = Order()
    order.subscription.nextDay = from
    order.subscription.anchor = min(max(1, anchor), 31)
    order.subscription.promotion = promotion
    let current = books.standing.subscription
    let isRenewal = current.map { $0.isLive && $0.state != .pastDue && $0.nextDay <= from } ?? false
    let why = isRenewal ? "The subscription renewed" : "The plan was chosen"
    guard (0...Currency.maxAmount).contains(price.amount), let listing = price.listing(in: books, on: from),
      let invoice = books.nextPeriod(of: &order.subscription, listing, why: why), invoice.total == total
    else { return false }
    if !isRenewal, current?.isLive == true { books.end("It was cancelled.") }
    order.subscription.isUnpaid = true
    order.subscription.firstDocument = Int64(books.documents.count) + 1
    if isRenewal { books.standing.subscription = order.subscription } else { books.fulfil(order) }
    _ = books.issue(invoice)
    return true
  }
}
