// Disputes of charges that Marquee did not make, such as Stripe Billing's before a move. The ledger has neither those
// charges nor their money. But the card is treated as after a dispute of Marquee's own.

public struct EarlierDisputes {
  private let disputes: [ProviderDispute]

  /// - Parameter disputes: all of the customer's, as they are now.
  public init(_ disputes: [ProviderDispute]) { self.disputes = disputes }

  /// - Returns: when the last dispute began that keeps the account's card from being charged.
  @discardableResult
  public func holdCard(in books: inout Books) -> Int64? {
    guard let card = books.standing.card else { return nil }
    let consent = books.consent(to: card)
    let holding = disputes.filter { dispute in
      let isSameCard = dispute.cardID == card.id || (card.fingerprint != nil && dispute.fingerprint == card.fingerprint)
      let counts = dispute.state != nil && (dispute.isFraud || dispute.state != .won)
      return isSameCard && counts && books.start(of: dispute) >= consent
    }
    let began = holding.map(books.start).max()
    books.standing.card?.disputedMilliseconds = began
    if holding.contains(where: \.isFraud) { books.removeCard("Its holder disputed an earlier payment as fraud.") }
    return holding.map { $0.milliseconds ?? 0 }.max()
  }
}
