// Support's changes to a subscription. None charges at once, and the customer is told of a charge that one leads to.

import Viewers
import Web

enum SupportChange {
  static func resume(in books: inout Books) throws(Problem) {
    guard let before = books.standing.subscription, before.isLive, before.isGranted != true else {
      throw .cannotAdjust("Only a paid subscription that still runs can be resumed. The customer can choose a plan.")
    }
    try books.setEnding(false, pauseMonths: 0)
    if books.standing.subscription != before { ChargeNotice.renewal.issue(in: &books) }
  }

  /// From the next period on.
  static func changePlan(to planID: String, in books: inout Books) throws(Problem) {
    guard books.pending == nil else { throw .paymentPending }
    guard let current = books.standing.subscription, current.isLive, !current.terms.isFree, current.isGranted != true
    else { throw .cannotAdjust("The account has no paid subscription. Grant a plan instead.") }
    guard current.state != .pastDue else { throw .pastDue }
    guard !current.isEnding else { throw .cannotAdjust("The subscription is cancelled. Resume it first.") }
    let listing = try listing(of: planID, in: books)
    var order = Order()
    order.subscription = current
    order.subscription.renew(with: planID == current.terms.id ? nil : listing)
    guard order.subscription != current else { return }
    books.fulfil(order)
    ChargeNotice.renewal.issue(in: &books)
  }

  /// Gives a plan for some days, after which it ends.
  static func grant(_ planID: String, days: Int64, in books: inout Books) throws(Problem) {
    guard books.pending == nil else { throw .paymentPending }
    let before = books.standing.subscription
    let isPaying = books.standing.terms?.isFree == false || books.nextRenewal != nil
    guard !isPaying || (before?.isGranted == true && before?.isEnding == true) else {
      throw .cannotAdjust("The account has a subscription. Extend it, or end it first.")
    }
    var subscription = Subscription()
    subscription.state = .active
    subscription.terms = try listing(of: planID, in: books).plan.terms
    subscription.isGranted = true
    subscription.isEnding = true
    subscription.from = books.today
    subscription.until = books.today + days
    subscription.move(to: subscription.until)
    subscription.firstDocument = Int64(books.documents.count) + 1
    books.standing.subscription = subscription
    RenewalInstruction.record(in: &books)
    books.tell("subscription.granted", "\(subscription.terms.name) was granted, and ends on \(subscription.until).")
  }

  /// What a grant is worth, for the approval limit.
  static func value(of planID: String, days: Int64, in books: Books) throws(Problem) -> Int64 {
    try listing(of: planID, in: books).plan.yearlyPrice * days / 366
  }

  private static func listing(of planID: String, in books: Books) throws(Problem) -> Listing {
    guard let listing = books.listing(of: planID, on: books.today) else {
      let known = try books.requireMarket().plans.map(\.terms.id).joined(separator: ", ")
      throw .cannotAdjust("The plan has no price in the account's country. Use one of: \(known).")
    }
    return listing
  }
}
