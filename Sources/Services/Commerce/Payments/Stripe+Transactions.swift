// Lists Stripe's PaymentIntents and refunds by time (docs.stripe.com/api/pagination). Unlike idempotency keys, the
// references in their metadata do not expire.

import Base
import Ledger

extension Stripe {
  public func transactions(sinceSeconds: Int64) async throws(ProviderFailure) -> [ProviderTransaction] {
    let since = ("created[gte]", "\(sinceSeconds)")
    let details = [("expand[]", "data.latest_charge.balance_transaction"), ("expand[]", "data.payment_method")]
    return try await list("payment_intents", [since] + details) + list("refunds", [since])
  }

  private func list(_ path: String, _ filter: StripeClient.Fields) async throws(ProviderFailure)
    -> [ProviderTransaction]
  {
    var transactions: [ProviderTransaction] = []
    var cursor: StripeClient.Fields = []
    while true {
      let page = try await client.ask(.get, path, filter + [("limit", "100")] + cursor)
      guard let items = page["data"]?.array, let hasMore = page["has_more"]?.bool else {
        throw ProviderFailure("Stripe's response is not a list")
      }
      for item in items {
        if let transaction = try Self.transaction(item) { transactions.append(transaction) }
      }
      guard hasMore else { return transactions }
      guard let last = try items.last?.text("id"), last != cursor.first?.1 else {
        throw ProviderFailure("Stripe's list of \(path) does not advance")
      }
      cursor = [("starting_after", last)]
    }
  }

  /// Nil for one that Marquee did not make.
  private static func transaction(_ item: JSON) throws(ProviderFailure) -> ProviderTransaction? {
    guard let reference = Reference(item["metadata"]?["reference"]?.string) else { return nil }
    let result = reference.refund == nil ? try outcome(ofIntent: item) : try outcome(ofRefund: item)
    var transaction = ProviderTransaction(
      account: reference.account, payment: reference.payment, refund: reference.refund, outcome: result)
    transaction.currency = try item.text("currency").uppercased()
    transaction.amount = isoAmount(try item.amount("amount"), in: transaction.currency)
    transaction.milliseconds = try item.amount("created", in: 0...(1 << 36)) * 1000
    transaction.chargeID = item["payment_intent"]?.string
    transaction.customerID = item["customer"]?.string
    transaction.card = try card(ofMethod: item["payment_method"])
    return transaction
  }
}
