// Reads Stripe's records (docs.stripe.com/api/pagination). Unlike idempotency keys, the references in their metadata
// do not expire.

import Base
import HTTP
import Ledger
import World

/// Loop-bound.
struct StripeRecords: ProviderRecords {
  private typealias Fields = StripeClient.Fields
  private static let chargeDetails: Fields = [
    ("expand[]", "data.latest_charge.balance_transaction"), ("expand[]", "data.payment_method"),
  ]
  /// A year of monthly charges, which covers the time that a cardholder has for a dispute.
  private static let recentCharges = 12

  let client: StripeClient
  var isPaced = false

  var paced: any ProviderRecords { StripeRecords(client: client, isPaced: true) }

  // MARK: Customers

  func customer(_ id: String) async throws(ProviderFailure) -> ProviderCustomer? {
    let details = ["subscriptions.data.default_payment_method", "invoice_settings.default_payment_method"]
    guard let found = try await object("customers/\(id.percentEncoded)", details.map { ("expand[]", $0) }),
      found["deleted"] != true
    else { return nil }
    var customer = try StripeCustomer(found).read()
    if customer.card == nil, let source = found["default_source"]?.string {
      // Stripe refuses to return some kinds of legacy source as a payment method. Marquee cannot charge those.
      let method = try await method(source)
      if method["customer"]?.string == id { customer.card = try Stripe.card(ofMethod: method) }
    }
    return customer
  }

  func newestCard(of customer: String) async throws(ProviderFailure) -> Card? {
    for method in try await page("customers/\(customer.percentEncoded)/payment_methods", []).items {
      if let card = try Stripe.card(ofMethod: method) { return card }
    }
    return nil
  }

  func card(_ id: String, of customer: String) async throws(ProviderFailure) -> Card? {
    let answer = try await method(id)
    // The refusal to return a detached legacy source has no code.
    if let error = answer["error"], error["code"] != "resource_missing", try await isDetached(id, from: customer) {
      return nil
    }
    let method = try existing(answer)
    return method?["customer"]?.string == customer ? try Stripe.card(ofMethod: method) : nil
  }

  /// True only if Stripe lists all that the customer has, and this is not among it.
  func isDetached(_ id: String, from customer: String) async throws(ProviderFailure) -> Bool {
    for kind in id.hasPrefix("pm_") ? ["payment_methods"] : ["payment_methods", "sources"] {
      let list = try await ask(.get, "customers/\(customer.percentEncoded)/\(kind)", [("limit", "100")])
      guard let items = list["data"]?.array, list["has_more"] != true else { return false }
      if items.contains(where: { $0["id"]?.string == id }) { return false }
    }
    return true
  }

  func endedMandate(_ id: String) async throws(ProviderFailure) -> (cardID: String, customer: String)? {
    guard let mandate = try await object("mandates/\(id.percentEncoded)", [("expand[]", "payment_method")]),
      mandate["status"] == "inactive", let method = mandate["payment_method"], method["type"] == "sepa_debit",
      let customer = method["customer"]?.string
    else { return nil }
    return (try method.text("id"), customer)
  }

  /// The payment method, or Stripe's refusal.
  private func method(_ id: String) async throws(ProviderFailure) -> JSON {
    try await ask(.get, "payment_methods/\(id.percentEncoded)", [], bearing: [400, 404])
  }

  func save(_ instruction: RenewalInstruction, of account: UUID, customer: String) async throws(ProviderFailure) {
    let fields = [
      ("metadata[\(StripeCustomer.instructionKey)]", instruction.json.text),
      ("metadata[\(StripeCustomer.instructionAccountKey)]", "\(account)"),
    ]
    _ = try existing(await ask(.post, "customers/\(customer.percentEncoded)", fields, bearing: [400, 404]))
  }

  func takeOver(subscription id: String) async throws(ProviderFailure) {
    let fields = [("cancel_at_period_end", "true"), ("metadata[\(StripeCustomer.takeoverKey)]", "true")]
    _ = try await ask(.post, "subscriptions/\(id.percentEncoded)", fields)
  }

  // MARK: Charges, refunds and disputes

  func charges(of customer: String, after number: Int64) async throws(ProviderFailure) -> [ProviderTransaction] {
    try await list("payment_intents", [("customer", customer)] + Self.chargeDetails, limit: Self.recentCharges) {
      $0.contains { $0.payment <= number }
    }
  }

  func charge(_ id: String) async throws(ProviderFailure) -> ProviderTransaction? {
    guard let intent = try await object("payment_intents/\(id.percentEncoded)") else { return nil }
    return try Self.transaction(intent)
  }

  func refunds(ofCharge id: String, _ reference: Reference) async throws(ProviderFailure) -> [ProviderTransaction] {
    try await list("refunds", [("payment_intent", id)], refunding: reference).reversed()
  }

  func dispute(ofCharge id: String) async throws(ProviderFailure) -> ProviderDispute? {
    // The ledger holds one dispute for each payment, the first.
    let fields = [("payment_intent", id), ("expand[]", "data.charge")]
    guard let first = try await page("disputes", fields).items.last else { return nil }
    return try Stripe.details(ofDispute: first, of: first["charge"])
  }

  /// Charges, because older ones have no PaymentIntent.
  func earlierDisputes(of customer: String) async throws(ProviderFailure) -> [ProviderDispute] {
    var disputes: [ProviderDispute] = []
    for charge in try await page("charges", [("customer", customer)]).items
    where charge["disputed"] == true && Reference(charge["metadata"]?["reference"]?.string) == nil {
      for dispute in try await page("disputes", [("charge", charge.text("id"))]).items {
        disputes.append(try Stripe.details(ofDispute: dispute, of: charge))
      }
    }
    return disputes
  }

  func transactions(sinceSeconds: Int64) async throws(ProviderFailure) -> [ProviderTransaction] {
    let since = ("created[gte]", "\(sinceSeconds)")
    return try await list("payment_intents", [since] + Self.chargeDetails) + list("refunds", [since])
  }

  func page(of feed: ProviderFeed, sinceSeconds: Int64, after cursor: String?) async throws(ProviderFailure) -> FeedPage
  {
    var filter = [("created[gte]", "\(sinceSeconds)")]
    if feed == .events { filter += Notice.eventTypes.map { ("types[]", $0) } }
    if feed == .refunds || feed == .disputes { filter.append(("expand[]", "data.payment_intent")) }
    let found = try await page(feed.path, filter, after: cursor)
    let items = found.items.map { FeedPage.Item(id: $0["id"]?.string ?? "", notice: Self.notice($0, in: feed)) }
    let newest = found.items.compactMap { try? $0.seconds("created") }.max()
    return FeedPage(items: items, newestSeconds: newest ?? 0, next: found.next)
  }

  func notice(_ id: String, in feed: ProviderFeed) async throws(ProviderFailure) -> Notice {
    let details: Fields = feed == .refunds || feed == .disputes ? [("expand[]", "payment_intent")] : []
    return Self.notice(try await ask(.get, "\(feed.path)/\(id.percentEncoded)", details), in: feed)
  }

  private static func notice(_ item: JSON, in feed: ProviderFeed) -> Notice {
    if feed == .events { return Notice(event: item) }
    if feed == .charges { return item["status"] == "succeeded" ? Notice(paid: item) : .other }
    // Disputes of other charges are read before each charge of their customer.
    guard let intent = item["payment_intent"], Reference(intent["metadata"]?["reference"]?.string) != nil else {
      return .other
    }
    return feed == .refunds ? .refunded(chargeID: intent["id"]?.string ?? "") : .dispute(id: item["id"]?.string ?? "")
  }

  /// - Parameter payment: makes a refund without a reference count as that payment's.
  /// - Returns: nil for one that Marquee did not make.
  private static func transaction(_ item: JSON, refunding payment: Reference? = nil) throws(ProviderFailure)
    -> ProviderTransaction?
  {
    guard let reference = Reference(item["metadata"]?["reference"]?.string) ?? payment else { return nil }
    let isCharge = reference.refund == nil && payment == nil
    var transaction = ProviderTransaction(
      account: reference.account, payment: reference.payment, refund: reference.refund,
      outcome: isCharge ? try Stripe.outcome(ofIntent: item) : try Stripe.outcome(ofRefund: item))
    transaction.currency = try item.text("currency").uppercased()
    transaction.amount = Stripe.isoAmount(try item.amount("amount"), in: transaction.currency)
    transaction.milliseconds = try item.seconds("created") * 1000
    transaction.chargeID = item["payment_intent"]?.string
    transaction.customerID = item["customer"]?.string
    transaction.card = try Stripe.card(ofMethod: item["payment_method"])
    transaction.period = item.metadata("period")
    let charge = item["latest_charge"]
    transaction.refunded = Stripe.isoAmount((try? charge?.amount("amount_refunded")) ?? 0, in: transaction.currency)
    transaction.isDisputed = charge?["disputed"] == true
    return transaction
  }

  // MARK: Requests

  private func list(
    _ path: String, _ filter: Fields, limit: Int = 100, refunding payment: Reference? = nil,
    until isEnough: ([ProviderTransaction]) -> Bool = { _ in false }
  ) async throws(ProviderFailure) -> [ProviderTransaction] {
    var transactions: [ProviderTransaction] = []
    var cursor: String?
    repeat {
      let found = try await page(path, filter, limit: cursor == nil ? limit : 100, after: cursor)
      for item in found.items {
        if let transaction = try Self.transaction(item, refunding: payment) { transactions.append(transaction) }
      }
      cursor = found.next
    } while cursor != nil && !isEnough(transactions)
    return transactions
  }

  private func page(_ path: String, _ filter: Fields, limit: Int = 100, after cursor: String? = nil)
    async throws(ProviderFailure) -> (items: [JSON], next: String?)
  {
    let position = cursor.map { [("starting_after", $0)] } ?? []
    guard let page = try await object(path, filter + [("limit", "\(limit)")] + position) else { return ([], nil) }
    guard let items = page["data"]?.array else { throw ProviderFailure("Stripe's response is not a list") }
    guard page["has_more"] == true else { return (items, nil) }
    guard let last = try items.last?.text("id"), last != cursor else {
      throw ProviderFailure("Stripe's list of \(path) does not advance")
    }
    return (items, last)
  }

  private func object(_ path: String, _ fields: Fields = []) async throws(ProviderFailure) -> JSON? {
    try existing(await ask(.get, path, fields, bearing: [400, 404]))
  }

  /// Bulk work repeats a request that has met the rate limit.
  private func ask(_ method: FetchMethod, _ path: String, _ fields: Fields, bearing statuses: [Int] = [])
    async throws(ProviderFailure) -> JSON
  {
    var retries = isPaced ? 3 : 0
    while true {
      if isPaced { try await client.waitForTurn() }
      do { return try await client.ask(method, path, fields, bearing: statuses) } catch {
        guard error.isRateLimit, retries > 0 else { throw error }
        retries -= 1
      }
    }
  }

  private func existing(_ answer: JSON) throws(ProviderFailure) -> JSON? {
    guard let error = answer["error"] else { return answer }
    if error["code"] == "resource_missing", !Stripe.existsInLiveMode(error) { return nil }
    throw ProviderFailure(Stripe.describe(error))
  }
}

extension ProviderFeed {
  fileprivate var path: String { self == .charges ? "payment_intents" : rawValue }
}
