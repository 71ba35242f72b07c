// A customer's right to undo a new subscription, and to get back all that they have paid for it.

import Base
import Web

public struct Withdrawal: StoredObject, Sendable {
  public static let eventType = "subscription.withdrawn"
  /// Otherwise one could watch for free for ever. Support can still cancel and refund.
  private static let daysBetween: Int64 = 365

  private var lastDay = Day()
  private var firstDocument: Int64 = 1
  /// The same for a subscription shortly before, whose credit may have paid for this one.
  private var earlierDay: Day?, earlierDocument: Int64?
  private var usedDay: Day?

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("last_day", &lastDay)
    field("first_document", &firstDocument)
    field("earlier_day", &earlierDay)
    field("earlier_document", &earlierDocument)
    field("used_day", &usedDay)
  }

  /// The days that a new subscription would have; 0 if none.
  public static func offeredDays(in books: Books) -> Int64 {
    let wasUsed = books.standing.withdrawal?.usedDay.map { books.today - $0 < daysBetween } ?? false
    return wasUsed ? 0 : books.policy.withdrawalDays
  }

  /// Nil if the account cannot withdraw.
  public static func lastDay(in books: Books) -> Day? {
    books.standing.withdrawal.flatMap { $0.usedDay == nil && books.today <= $0.lastDay ? $0.lastDay : nil }
  }

  /// With a trial, the days count from the first payment.
  static func open(for subscription: Subscription, in books: inout Books) {
    let days = offeredDays(in: books)
    guard days > 0, !subscription.terms.isFree else { return }
    var withdrawal = Withdrawal()
    withdrawal.lastDay = (subscription.state == .trial ? subscription.nextDay : books.today) + days
    withdrawal.firstDocument = Int64(books.documents.count) + 1
    if lastDay(in: books) != nil, let earlier = books.standing.withdrawal?.oldest(on: books.today) {
      withdrawal.earlierDay = earlier.lastDay
      withdrawal.earlierDocument = earlier.document
    }
    books.standing.withdrawal = withdrawal
  }

  private func oldest(on day: Day) -> (lastDay: Day, document: Int64) {
    if let earlierDay, let earlierDocument, day <= earlierDay { return (earlierDay, earlierDocument) }
    return (lastDay, firstDocument)
  }

  public static func exercise(in books: inout Books) throws(Problem) {
    let isOver = books.standing.terms == nil || books.standing.mustEnd != nil
    if books.standing.withdrawal?.usedDay == books.today, isOver { return }
    guard var withdrawal = books.standing.withdrawal, lastDay(in: books) != nil else { throw .cannotWithdraw }
    withdrawal.usedDay = books.today
    books.standing.withdrawal = withdrawal
    books.tell(eventType, "The customer withdrew from the contract.")
    if books.awaitsDebit {
      books.payments[books.payments.count - 1].mustRefund = true
      books.standing.mustEnd = "It was cancelled."
      try books.setEnding(true, pauseMonths: 0)
    } else {
      try books.endNow()
    }
    let first = withdrawal.oldest(on: books.today).document
    // What credit has paid becomes credit again.
    for (place, invoice) in zip(Int64(1)..., books.documents) where place >= first && invoice.sign > 0 {
      guard !books.payments.contains(where: { $0.invoice == place }) else { continue }
      let rest = books.uncredited(of: place).total
      books.correct(place, by: rest, why: "Refund")
      books.book("document \(books.documents.count)", in: invoice.currency, (.receivables, .credits, rest))
    }
    for (place, payment) in zip(Int64(1)..., books.payments) where (payment.invoice ?? 0) >= first {
      let amount = books.refundable(of: place)
      if amount > 0 { books.beginRefund(amount, of: place, why: "Refund") }
    }
  }
}
