// What plans cost where. A version never changes, and holds from its day on: for who buys, and for who renews. A
// country that a later version leaves out keeps its prices.

import Base
import Data
import Viewers
import Web

/// The company as an invoice names it. Each numbers its own.
public struct Seller: StoredObject, Sendable {
  public var id = "", name = "", address = "", taxID = ""

  public init() {}
  public mutating func list(_ member: inout Members) {
    member("id", &id)
    member("name", &name)
    member("address", &address)
    member("tax_id", &taxID)
  }
}

public struct Tax: StoredObject, Sendable {
  public var name = ""
  public var rate = TaxRate()
  /// Whether prices have it in them.
  public var isIncluded = true

  public init() {}
  public mutating func list(_ member: inout Members) {
    member("name", &name)
    member("basis_points", &rate)
    member("is_included", &isIncluded)
  }

  /// What is paid for a price, and how much of that is tax.
  func on(_ price: Int64, _ currency: Currency) -> (total: Int64, tax: Int64) {
    let tax = currency.nearestShare(of: price, rate.millionths, in: TaxRate.whole + (isIncluded ? rate.millionths : 0))
    return (isIncluded ? price : price + tax, tax)
  }
}

/// One country in one version.
public struct Market {
  public let currency: Currency
  let zone: TimeZone
  let seller: Seller
  public let tax: Tax
  let trialDays: Int64
  /// What support may give an account within 30 days without a second pair of eyes.
  let approvalAbove: Int64
  /// The day from which its version holds.
  let version: Day
  let prices: [Int64]

  /// For a month.
  public func price(of plan: Plan) -> Int64 { prices[plan.rank] }

  fileprivate init(_ value: RequestValue, sellers: [Seller], version: Day) throws(Problem) {
    guard let currency = Currency(try value["currency"].text()) else {
      throw value["currency"].refused("Unknown currency. Use an ISO 4217 code, such as EUR.")
    }
    guard let zone = TimeZone(named: try value["zone"].text()) else {
      throw value["zone"].refused("Expected a time zone name, such as Europe/Berlin.")
    }
    let id = try value["seller"].oneOf(sellers.map(\.id))
    (self.currency, self.zone, self.version) = (currency, zone, version)
    seller = sellers.first { $0.id == id } ?? Seller()
    var tax = Tax()
    if let named = try value.optional("tax")?.object(of: ["name", "basis_points", "is_included"]) {
      tax.name = try named["name"].text(maxBytes: 120)
      tax.isIncluded = try named["is_included"].boolean()
      tax.rate = try named["basis_points"].taxRate()
    }
    self.tax = tax
    var prices: [Int64] = []
    for name in Plan.names {
      // With its tax it stays within what a card can be charged; a larger plan costs more.
      let least = min(prices.last.map { $0 + 1 } ?? currency.minPrice, Currency.maxAmount / 2)
      prices.append(try value["prices"].object(of: Plan.names)[name].price(in: currency, atLeast: least))
    }
    self.prices = prices
    trialDays = try value.optional("trial_days")?.integer(in: 0...90) ?? 0
    approvalAbove =
      try value.optional("approval_above")?.integer(in: 0...Currency.maxAmount) ?? prices[prices.count - 1]
  }
}

public struct PriceBook {
  public struct Version {
    public let from: Day
    /// By country.
    fileprivate var markets: [String: Market] = [:]
    /// In the book's order.
    private(set) var listed: [(countries: [String], market: Market)] = []
    private(set) var sellers: [Seller] = []

    /// - Parameter value: as `Cluster/schema/prices.json` shows it.
    /// - Throws: 400, with the member that is wrong.
    public init(_ value: RequestValue) throws(Problem) {
      from = try value.object(of: ["from", "sellers", "markets"])["from"].day()
      for (id, named) in try value["sellers"].members() {
        guard id.utf8.count <= 8, id.allSatisfy({ $0.isASCII && $0.isUppercase }) else {
          throw named.refused("A seller ID must be at most 8 capital letters. It is the prefix of its invoice numbers.")
        }
        var seller = Seller()
        seller.id = id
        seller.name = try named.object(of: ["name", "address", "tax_id"])["name"].text(maxBytes: 360)
        seller.address = try named["address"].text(maxBytes: 600)
        seller.taxID = try named["tax_id"].text(maxBytes: 120)
        sellers.append(seller)
      }
      let names = ["countries", "currency", "zone", "seller", "tax", "prices", "trial_days", "approval_above"]
      for item in try value["markets"].items(max: 300) {
        let market = try Market(item.object(of: names), sellers: sellers, version: from)
        for country in try item["countries"].items(max: 300)
        where markets.updateValue(market, forKey: try country.country()) != nil {
          throw country.refused("This country is listed twice.")
        }
        listed.append((try item["countries"].texts(max: 300), market))
      }
    }
  }

  /// The limit of one version, as JSON.
  public static let maxBytes = 512 << 10

  /// The oldest first.
  public let versions: [Version]

  public init(_ versions: [Version]) { self.versions = versions.sorted { $0.from < $1.from } }

  /// Nil where nothing is sold there at that moment, by its own calendar.
  func market(_ country: String, atMilliseconds moment: Int64) -> Market? {
    versions.reversed().lazy.compactMap { $0.markets[country] }.first {
      $0.version <= Day(atMilliseconds: moment, in: $0.zone)
    }
  }

  func market(_ country: String, on day: Day) -> Market? {
    versions.last { $0.from <= day && $0.markets[country] != nil }?.markets[country]
  }

  /// The most that is given away at once: two years of the dearest plan. Nil for a currency without a price.
  public func largestCredit(in code: String) -> (Currency, Int64)? {
    let markets = versions.flatMap(\.markets.values).filter { $0.currency.code == code }
    return markets.map { ($0.currency, min(24 * $0.price(of: .premium), Currency.maxAmount)) }.max { $0.1 < $1.1 }
  }

  /// Where something is sold, or will be.
  public var countries: [String] { Set(versions.flatMap(\.markets.keys)).sorted() }
}

extension RequestValue {
  public func day() throws(Problem) -> Day {
    guard let day = Day(.string(try text())) else { throw refused("Expected a date, such as 2026-12-26.") }
    return day
  }

  fileprivate func taxRate() throws(Problem) -> TaxRate {
    // A fraction below 1% is far more likely a percentage in the wrong unit, such as 7.25.
    guard let rate = TaxRate(json), rate.millionths <= TaxRate.whole / 2,
      rate.isWholeBasisPoints || rate.millionths > TaxRate.whole / 100
    else {
      throw refused(
        "Expected hundredths of a percent from 0 to 5000, such as 1900 for 19% or 887.5 for 8.875%. A rate above 1%"
          + " may have two decimals.")
    }
    return rate
  }

  fileprivate func price(in currency: Currency, atLeast least: Int64) throws(Problem) -> Int64 {
    let range = least...Currency.maxAmount / 2
    guard let price = json.integer, range.contains(price) else {
      throw refused(
        "Expected an integer from \(least) to \(range.upperBound), without a decimal point. Prices are in minor units"
          + " (\(least) is \(Currency.text(least, in: currency.code))), and a larger plan must cost more.")
    }
    return try amount(in: currency, range)
  }

  /// Minor units that can be paid in a currency.
  public func amount(in currency: Currency, _ range: ClosedRange<Int64> = 1...Currency.maxAmount) throws(Problem)
    -> Int64
  {
    let amount = try integer(in: range)
    guard amount % currency.step == 0 else {
      throw refused("An amount in \(currency.code) must be a multiple of \(currency.step) minor units.")
    }
    return amount
  }
}
