// One account's books, as a value: what is asked of it, what the provider has answered and what day it is go in; new
// documents, payments, entries and events come out. Whoever keeps it writes all of that at once, or none.
//
// Subscriptions: Books+Subscription.swift. Payments: Books+Payments.swift. Support: Books+Support.swift.

import Base
import Web

public struct Books {
  public var standing = Standing()
  public var documents: [Document] = []
  public var payments: [Payment] = []
  public var adjustments: [Adjustment] = []
  /// Since it was read; the last of `standing.entries` and `standing.events`.
  public var newEntries: [Entry] = []
  public var newEvents: [Event] = []
  public var prices: PriceBook
  public var policy = BillingPolicy()
  /// Since 1970.
  public var nowMilliseconds: Int64
  /// What is due on a day is done so long after its beginning.
  public var delayMilliseconds: Int64 = 0
  /// The `Document.seriesSuffix` of new documents.
  public var seriesSuffix: String?
  /// When billing last resumed after a long stop, since 1970. No renewal begins before that day.
  public var resumedSeconds: Int64?

  public init(prices: PriceBook, nowMilliseconds: Int64) {
    (self.prices, self.nowMilliseconds) = (prices, nowMilliseconds)
  }

  private var aheadMilliseconds: Int64 { min(standing.daysAhead, 36_500) * 86_400_000 }

  /// Nil where its country is not known, or has no prices.
  public var market: Market? {
    standing.place.flatMap { prices.market($0, atMilliseconds: nowMilliseconds + aheadMilliseconds) }
  }

  public var countriesOnSale: [String] { prices.countriesOnSale(atMilliseconds: nowMilliseconds + aheadMilliseconds) }

  /// The regions of its country that have a market of their own.
  public var regions: [String] { standing.country.flatMap { market?.regions[$0] } ?? [] }

  public var today: Day { Day(atMilliseconds: nowMilliseconds + aheadMilliseconds, in: market?.zone) }

  var resumedDay: Day? {
    resumedSeconds.map { Day(atMilliseconds: max(0, min($0, nowMilliseconds / 1000)) * 1000, in: market?.zone) }
  }

  /// The last day whose things are due.
  var dueDay: Day { Day(atMilliseconds: nowMilliseconds + aheadMilliseconds - delayMilliseconds, in: market?.zone) }

  /// When `catchUp` has something to do next; milliseconds since 1970.
  public var nextMoment: Int64? {
    guard let subscription = standing.subscription, subscription.state != .cancelled else { return nil }
    let day = [cardWarning, ChargeNotice.nextDay(in: self)].compactMap(\.self).reduce(subscription.nextDay, min)
    return day.start(in: market?.zone) - aheadMilliseconds + delayMilliseconds
  }

  /// The start of the subscription's `endDay`, in milliseconds since 1970.
  public var endMilliseconds: Int64? {
    standing.subscription?.endDay.map { $0.start(in: market?.zone) - aheadMilliseconds }
  }

  /// Only while it has no subscription, and none on its way.
  public mutating func move(to country: String?) {
    guard pending == nil, standing.subscription?.state ?? .cancelled == .cancelled else { return }
    if let country, let old = standing.country, country != old { standing.region = nil }
    standing.country = country ?? standing.country
  }

  public func requireMarket() throws(Problem) -> Market {
    guard let market else { throw .noPrice(in: standing.country) }
    return market
  }

  /// Each wish leaves rows, and each page for a card lets somebody try stolen ones.
  /// - Throws: where the account has had 60 today.
  public mutating func countWish(weight: Int64 = 1) throws(Problem) {
    if standing.wishDay != today { (standing.wishDay, standing.wishes) = (today, 0) }
    standing.wishes += weight
    guard standing.wishes <= 60 else { throw .tooManyOrders }
  }

  // MARK: Writing down

  /// - Parameter moves: each debits one account and credits another.
  mutating func book(
    _ about: String, in currency: String, over days: (from: Day, until: Day)? = nil,
    _ moves: (debit: LedgerAccount, credit: LedgerAccount, amount: Int64)...
  ) {
    var entry = Entry()
    let days = days ?? { ($0, $0 + 1) }(today)
    (entry.about, entry.currency, entry.from, entry.until) = (about, currency, days.from, days.until)
    for move in moves where move.amount != 0 {
      entry.postings[move.debit.rawValue, default: 0] += move.amount
      entry.postings[move.credit.rawValue, default: 0] -= move.amount
    }
    guard !entry.postings.isEmpty else { return }
    if let credits = entry.postings[LedgerAccount.credits.rawValue] { standing.credit[currency, default: 0] -= credits }
    newEntries.append(entry)
    standing.entries += 1
  }

  mutating func tell(
    _ type: String, _ text: String, document: Int64? = nil, payment: Int64? = nil,
    details: (inout Event) -> Void = { _ in }
  ) {
    var event = Event()
    (event.type, event.text, event.document, event.payment) = (type, text, document, payment)
    (event.atMilliseconds, event.plan) = (nowMilliseconds + aheadMilliseconds, standing.plan)
    event.day = today
    event.planID = standing.terms?.id
    event.planName = standing.terms?.name
    event.interval = standing.terms?.interval
    event.amount = documents[place: document]?.total ?? payments[place: payment]?.amount
    event.currency = documents[place: document]?.currency ?? payments[place: payment]?.currency
    if standing.subscription?.state != .cancelled { event.nextDay = standing.subscription?.nextDay }
    details(&event)
    newEvents.append(event)
    standing.events += 1
  }

  /// - Returns: its number within the account.
  mutating func issue(_ draft: Document) -> Int64 {
    var document = draft
    document.day = today
    document.seriesSuffix = seriesSuffix
    if document.corrects == nil {
      document.cardCountry = standing.card?.country
      document.ipCountry = standing.ipCountry
    }
    documents.append(document)
    let place = Int64(documents.count)
    let sign = document.sign
    let (about, net) = ("document \(place)", sign * (document.total - document.tax))
    book(about, in: document.currency, (.receivables, .deferred, net), (.receivables, .tax, sign * document.tax))
    // Days that are past keep their statements: what was earned on them is booked from today on.
    let from = max(document.from, document.day)
    book(about, in: document.currency, over: (from, max(document.until, from + 1)), (.deferred, .revenue, net))
    let amount = Currency.text(document.total, in: document.currency)
    tell(sign > 0 ? "invoice.issued" : "credit_note.issued", "\(amount): \(document.why)", document: place)
    return place
  }

  /// What credit notes have left of an invoice.
  func uncredited(of invoice: Int64) -> (total: Int64, tax: Int64) {
    guard let own = documents[place: invoice] else { return (0, 0) }
    return documents.filter { $0.corrects == invoice }.reduce((own.total, own.tax)) { ($0.0 - $1.total, $0.1 - $1.tax) }
  }

  /// Issues a credit note, which leaves the company owing its amount.
  /// - Parameter amount: with tax; no more than is left of the invoice.
  mutating func correct(_ invoice: Int64, by amount: Int64, why: String) {
    guard amount > 0, var note = documents[place: invoice], let currency = Currency(note.currency) else { return }
    let left = uncredited(of: invoice)
    (note.serial, note.share, note.corrects, note.why) = (nil, nil, invoice, why)
    // Of what is left, so that the last note takes back the last cent of tax.
    (note.total, note.tax) = (amount, currency.nearestShare(of: left.tax, amount, in: left.total))
    note.lines = [Document.Line(why, note.taxRule.isIncluded ? amount : amount - note.tax)]
    _ = issue(note)
  }
}

extension Array {
  /// Counted from 1; nil where there is none.
  public subscript(place place: Int64?) -> Element? {
    place.flatMap { (1...Int64.max).contains($0) && $0 <= count ? self[Int($0) - 1] : nil }
  }
}
