// The plans of one version of the price book.

import Viewers
import Web

struct PlanList {
  private static let maxOnSale = 10
  private static let maxListed = 30
  /// The heights of the encoder's renditions, from that of a quick encode up.
  private static let resolutions = [480, 720, 1080, 2160]
  private static let fields = [
    "id", "name", "interval", "tier", "max_streams", "max_downloads", "max_lines", "is_retired",
  ]

  /// False for the three built-in plans, which a book without `plans` sells.
  let isOwn: Bool
  private(set) var plans: [PlanTerms] = []
  private(set) var retiredIDs: Set<String> = []

  init(_ value: RequestValue?) throws(Problem) {
    isOwn = value != nil
    guard let value else {
      plans = Plan.allCases.map { PlanTerms($0) }
      return
    }
    for item in try value.items(max: Self.maxListed) {
      let plan = try Self.plan(item.object(of: Self.fields))
      if plans.contains(where: { $0.id == plan.id }) { throw item["id"].refused("Another plan has this ID.") }
      if plans.contains(where: { $0.name.lowercased() == plan.name.lowercased() }) {
        throw item["name"].refused("Another plan has this name.")
      }
      plans.append(plan)
      if try item.optional("is_retired")?.boolean() == true { retiredIDs.insert(plan.id) }
    }
    guard (1...Self.maxOnSale).contains(plans.count - retiredIDs.count) else {
      throw value.refused("Between 1 and \(Self.maxOnSale) plans must be on sale. Retired plans do not count.")
    }
  }

  private static func plan(_ item: RequestValue) throws(Problem) -> PlanTerms {
    var plan = PlanTerms(try Plan(request: item["tier"]))
    plan.id = try item["id"].text(maxBytes: 32)
    guard plan.id.allSatisfy({ $0.isASCII && ($0.isLowercase || $0.isNumber || "-_".contains($0)) }) else {
      throw item["id"].refused("A plan ID may have lower-case letters, digits, hyphens and underscores.")
    }
    plan.name = try item["name"].text(maxBytes: 120)
    plan.interval = try PlanTerms.Interval(request: item["interval"])
    if let streams = item.optional("max_streams") { plan.limits.maxStreams = try streams.int(in: 1...20) }
    if let downloads = item.optional("max_downloads") { plan.limits.maxDownloads = try downloads.int(in: 0...100) }
    if let lines = item.optional("max_lines") {
      plan.limits.maxLines = Int(lines.json.integer ?? 0)
      guard resolutions.contains(plan.limits.maxLines) else { throw lines.refused("Expected 480, 720, 1080 or 2160.") }
    }
    return plan
  }

  /// Reads a market's `prices`. A plan without a price is not sold there.
  func priced(by value: RequestValue, in currency: Currency) throws(Problem) -> [PricedPlan] {
    _ = try value.object(of: plans.map(\.id))
    var priced: [PricedPlan] = []
    for plan in plans {
      guard let price = value.optional(plan.id) else { continue }
      if plan.isFree, price.json.integer != 0 { throw price.refused("The price of a free plan must be 0.") }
      let below = isOwn ? nil : priced.last?.price
      priced.append(PricedPlan(plan, price: plan.isFree ? 0 : try Self.price(price, in: currency, above: below)))
    }
    guard !priced.isEmpty else { throw value.refused("Give at least one plan a price.") }
    return priced
  }

  private static func price(_ value: RequestValue, in currency: Currency, above: Int64?) throws(Problem) -> Int64 {
    // With its tax it stays within what a card can be charged.
    let most = Currency.maxAmount / 2
    let least = min(above.map { $0 + 1 } ?? currency.minPrice, most)
    guard let price = value.json.integer, (least...most).contains(price) else {
      let order = above == nil ? "" : ", and a larger plan must cost more"
      throw value.refused(
        "Expected an integer from \(least) to \(most), without a decimal point. Prices are in minor units"
          + " (\(least) is \(Currency.text(least, in: currency.code)))\(order).")
    }
    return try value.amount(in: currency, least...most)
  }
}

extension PlanTerms.Interval {
  /// A free plan has periods too, so that it follows changes to its limits.
  var months: Int64 { self == .year ? 12 : 1 }
}

extension PlanTerms: StoredObject {
  public mutating func list(_ field: inout APIFields) {
    field("id", &id)
    field("name", &name)
    field("interval", &interval)
    field("tier", &limits.tier)
    field("max_streams", &limits.maxStreams)
    field("max_downloads", &limits.maxDownloads)
    field("max_lines", &limits.maxLines)
  }
}

extension PricedPlan {
  var yearlyPrice: Int64 { price * 12 / terms.interval.months }

  /// Whether it gives more of something than the other, and either less of nothing or at a higher price.
  func isUpgrade(from other: PricedPlan) -> Bool {
    guard !terms.isFree, !other.terms.limits.covers(terms.limits) else { return false }
    return terms.limits.covers(other.terms.limits) || yearlyPrice > other.yearlyPrice
  }
}
