// Reads a Stripe customer and their subscriptions (docs.stripe.com/api/subscriptions/object).

import Base
import Ledger
import Viewers

struct StripeCustomer {
  /// Metadata keys: two of a customer, and one of a subscription.
  static let instructionKey = "marquee_renewal"
  static let instructionAccountKey = "marquee_renewal_account"
  static let takeoverKey = "marquee_took_over"

  private let json: JSON

  init(_ json: JSON) { self.json = json }

  func read() throws(ProviderFailure) -> ProviderCustomer {
    var customer = ProviderCustomer()
    customer.account = json["metadata"]?["account"]?.string.flatMap { UUID($0) }
    if let account = UUID(json["metadata"]?[Self.instructionAccountKey]?.string ?? "") {
      customer.instructions[account] = json.metadata(Self.instructionKey)
    }
    customer.card = try Stripe.card(ofMethod: json["invoice_settings"]?["default_payment_method"])
    customer.hasBalance = (json["balance"]?.integer ?? 0) != 0
    for item in json["subscriptions"]?["data"]?.array ?? []
    where item["status"] != "canceled" && item["status"] != "incomplete_expired" {
      customer.subscriptions.append(try subscription(item))
    }
    return customer
  }

  private func subscription(_ item: JSON) throws(ProviderFailure) -> ProviderSubscription {
    var subscription = ProviderSubscription()
    let line = item["items"]?["data"]?[0] ?? .null
    let price = line["price"] ?? .null
    subscription.id = try item.text("id")
    // A status that Stripe adds later may charge, and proves no payment.
    subscription.status = ProviderSubscription.Status(rawValue: item["status"]?.string ?? "") ?? .pastDue
    // Newer versions of the API have it on the item.
    subscription.periodEndSeconds = try (item.has("current_period_end") ? item : line).seconds("current_period_end")
    subscription.isEnding =
      item["cancel_at_period_end"] == true || (item["cancel_at"]?.integer ?? .max) <= subscription.periodEndSeconds
    subscription.isTakenOver = item["metadata"]?[Self.takeoverKey] == "true"
    subscription.currency = (price["currency"]?.string ?? "").uppercased()
    subscription.card = try Stripe.card(ofMethod: method(of: item))
    subscription.isTaxAdded = isTaxAdded(item, line)
    subscription.obstacle = obstacle(item, line, subscription)
    guard subscription.obstacle == nil else { return subscription }
    subscription.interval = interval(of: price) ?? .month
    let listed = try price.amount("unit_amount") * ((try? line.amount("quantity", in: 0...10_000)) ?? 1)
    let percent = min(max(0, coupon(of: item)?["percent_off"]?.number ?? 0), 100)
    let discount = (try? coupon(of: item)?.amount("amount_off")) ?? Int64((Double(listed) * percent / 100).rounded())
    subscription.amount = Stripe.isoAmount(max(0, listed - discount), in: subscription.currency)
    return subscription
  }

  private func method(of item: JSON) -> JSON? {
    [item, json["invoice_settings"] ?? .null].first { $0.has("default_payment_method") }?["default_payment_method"]
  }

  private func coupon(of item: JSON) -> JSON? { item["discount"]?["coupon"] ?? json["discount"]?["coupon"] }

  private func interval(of price: JSON?) -> PlanTerms.Interval? {
    switch (price?["recurring"]?["interval"]?.string, price?["recurring"]?["interval_count"]?.integer ?? 1) {
    case ("month", 1): .month
    case ("month", 12), ("year", 1): .year
    default: nil
    }
  }

  private func isTaxAdded(_ item: JSON, _ line: JSON) -> Bool? {
    if item["automatic_tax"]?["enabled"] == true {
      return ["exclusive": true, "inclusive": false][line["price"]?["tax_behavior"]?.string ?? ""]
    }
    let own = line["tax_rates"]?.array ?? []
    return (own.isEmpty ? item["default_tax_rates"]?.array ?? [] : own).contains { $0["inclusive"] == false }
  }

  private func obstacle(_ item: JSON, _ line: JSON, _ read: ProviderSubscription) -> String? {
    let price = line["price"] ?? .null
    let discounts = (item["discounts"]?.array ?? []).count
    let hasOtherDiscounts = discounts > (item.has("discount") ? 1 : 0) || line["discounts"]?.array?.isEmpty == false
    let isMetered = price["recurring"]?["usage_type"] == "metered" || price.has("transform_quantity")
    let checks: [(applies: Bool, obstacle: String)] = [
      (item["items"]?["data"]?.array?.count != 1, "has several prices"),
      (!price.has("unit_amount") || isMetered, "has no fixed price"),
      (item.has("currency") && item["currency"] != price["currency"], "uses a price's second currency"),
      (interval(of: price) == nil, "renews neither monthly nor yearly"),
      (hasOtherDiscounts, "has several discounts, or one on its item"),
      (coupon(of: item).map { $0["duration"] != "forever" } ?? false, "has a discount that will end"),
      (item.has("schedule") || (item.has("cancel_at") && !read.isEnding), "has a scheduled change"),
      (item.has("pause_collection"), "has its payments paused"),
      (item["collection_method"] == "send_invoice", "is paid by invoice"),
      (item.has("default_source") && !item.has("default_payment_method"), "is paid with its own legacy source"),
      (method(of: item) != nil && read.card == nil, "is not paid by card, Link or SEPA debit"),
      (read.isTaxAdded != false && json.has("tax_exempt") && json["tax_exempt"] != "none", "is exempt from tax"),
    ]
    return checks.first(where: \.applies)?.obstacle
  }
}
