// The price books that the billing workload publishes: monthly, yearly and free plans, whose prices and limits change,
// and which are retired, left out and brought back.

import Base

enum SimulatedPlans {
  private struct Plan {
    let id: String
    let interval: JSON
    let tier: JSON
    let price: Int64
  }

  /// It is never on sale, so only an import can give it to an account.
  static let importOnly = "founder"
  /// To draw from. A change to the free plan waits for the end of the period, so it needs more draws.
  static let ids = plans.map(\.id) + ["free", "free"]

  private static let plans = [
    Plan(id: "premium", interval: "month", tier: "premium", price: 1790),
    Plan(id: "basic", interval: "month", tier: "basic", price: 790),
    Plan(id: "duo", interval: "month", tier: "standard", price: 1190),
    Plan(id: "annual", interval: "year", tier: "basic", price: 7990),
    Plan(id: "annual-plus", interval: "year", tier: "premium", price: 17_030),
    Plan(id: "free", interval: "free", tier: "basic", price: 0),
    Plan(id: importOnly, interval: "year", tier: "standard", price: 4990),
  ]
  private static let markets = [
    ["DE", "EUR", "Europe/Berlin"], ["US", "USD", "America/New_York"], ["FR", "EUR", "Europe/Paris"],
    ["JP", "JPY", "Asia/Tokyo"], ["KW", "KWD", "Asia/Kuwait"], ["GB", "GBP", "Europe/London"],
  ]

  /// - Parameter below: draws a random number.
  static func book(below: (Int) -> Int) -> JSON {
    let listed = plans.filter { ["premium", "basic"].contains($0.id) || below(10) > 0 }
    let definitions = listed.map { plan -> JSON in
      let isRetired = plan.id == importOnly || (plan.id != "premium" && below(5) == 0)
      return .present([
        "id": .string(plan.id), "name": .string(plan.id.uppercased()), "interval": plan.interval, "tier": plan.tier,
        "max_streams": below(4) == 0 ? .integer(Int64(1 + below(5))) : nil, "is_retired": .bool(isRetired),
      ])
    }
    let priced = markets.map { market -> JSON in
      let prices = listed.map { JSON.Member($0.id, .integer($0.price == 0 ? 0 : $0.price + Int64(10 * below(9)))) }
      let tax = JSON.object(["name": "Tax", "basis_points": 1900, "is_included": .bool(market[0] != "US")])
      return .object([
        "countries": .array([.string(market[0])]), "currency": .string(market[1]), "zone": .string(market[2]),
        "seller": "EU",
        "tax": tax, "trial_days": .integer(market[0] == "FR" ? 14 : 0), "prices": .object(prices),
      ])
    }
    let seller = JSON.object(["name": "Seller", "address": "Street", "tax_id": "1"])
    return .object([
      "from": "now", "plans": .array(definitions), "sellers": .object(["EU": seller]), "markets": .array(priced),
    ])
  }
}
