// Books the refunds of one payment that were made at the provider, such as in its dashboard.

public struct ExternalRefunds {
  /// An older refund causes no email.
  private static let newsMilliseconds: Int64 = 3 * 86_400_000

  private let place: Int64
  private let listed: [ProviderTransaction]

  /// - Parameter refunds: all that the provider has. Marquee's own must have been reconciled first.
  public init(ofPayment place: Int64, among refunds: [ProviderTransaction]) {
    self.place = place
    listed = refunds.filter { $0.refund == nil }
  }

  /// Booking them twice changes nothing.
  public func book(in books: inout Books) {
    guard let payment = books.payments[place: place], payment.state == .succeeded else { return }
    var new: [ProviderTransaction] = []
    for refund in listed {
      if let index = payment.refunds.firstIndex(where: { $0.providerID == refund.outcome.id }) {
        books.take(refund.outcome, ofRefund: Int64(index) + 1, of: place)
      } else if refund.outcome.state != .failed {
        new.append(refund)
      }
    }
    guard !new.isEmpty else { return }
    let withdrawn = withdrawOwnRefunds(toMakeRoomFor: new.reduce(0) { $0 + $1.amount }, in: &books)
    for refund in new {
      let number = books.beginRefund(refund.amount, of: place, why: "Refund")
      books.payments[Int(place) - 1].refunds[Int(number) - 1].isExternal = true
      books.take(refund.outcome, ofRefund: number, of: place)
      if refund.milliseconds < books.nowMilliseconds - Self.newsMilliseconds, !books.newEvents.isEmpty {
        books.newEvents[books.newEvents.count - 1].isReconciled = true
      }
    }
    let rest = min(withdrawn, books.refundable(of: place))
    if rest > 0 { books.beginRefund(rest, of: place, why: "Refund") }
  }

  /// The provider refunds no more than was paid. So a refund that it has not accepted, and that no longer fits, will
  /// never be made. Its credit note pays for the external refunds instead.
  /// - Returns: the sum of such refunds.
  private func withdrawOwnRefunds(toMakeRoomFor amount: Int64, in books: inout Books) -> Int64 {
    let payment = books.payments[Int(place) - 1]
    let accepted = payment.refunds.filter { $0.providerID != nil && $0.state != .failed }
    let remaining = accepted.reduce(payment.amount - amount) { $0 - $1.amount }
    var withdrawn: Int64 = 0
    for (index, refund) in payment.refunds.enumerated()
    where refund.providerID == nil && refund.state != .failed && refund.amount > remaining {
      let source: LedgerAccount = refund.state == .pending ? .receivables : .provider
      books.book("payment \(place)", in: payment.currency, (source, .credits, refund.amount))
      books.payments[Int(place) - 1].refunds[index] = .unused
      withdrawn += refund.amount
    }
    return withdrawn
  }
}
