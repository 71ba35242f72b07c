// What plans cost where. A version never changes, and holds from its day on: for who buys, and for who renews. A
// plan or a country that a later version leaves out keeps its prices for its subscribers. New customers in such a
// country can still buy, unless the later version has the operator's own plans.

import Base
import Data
import Viewers
import Web

/// The company as an invoice names it. Each numbers its own.
public struct Seller: StoredObject, Sendable {
  public var id = "", name = "", address = "", taxID = ""

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("id", &id)
    field("name", &name)
    field("address", &address)
    field("tax_id", &taxID)
  }
}

public struct Tax: StoredObject, Sendable {
  public var name = ""
  public var rate = TaxRate()
  /// Whether prices have it in them.
  public var isIncluded = true

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("name", &name)
    field("basis_points", &rate)
    field("is_included", &isIncluded)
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
  public fileprivate(set) var tax: Tax
  let trialDays: Int64
  /// What support may give an account within 30 days without a second pair of eyes.
  let approvalAbove: Int64
  /// The day from which its version holds.
  let version: Day
  /// Those with a price here, in the book's order.
  let plans: [PricedPlan]
  /// Those that a new customer can choose.
  fileprivate(set) var onSale: [PricedPlan]
  /// By country, the regions that have a market in its version.
  fileprivate(set) var regions: [String: [String]] = [:]

  func plan(_ id: String) -> PricedPlan? { plans.first { $0.terms.id == id } }

  fileprivate init(_ value: RequestValue, sellers: [Seller], list: PlanList, version: Day) throws(Problem) {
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
    plans = try list.priced(by: value["prices"], in: currency)
    onSale = plans.filter { !list.retiredIDs.contains($0.terms.id) }
    let largestPayment = tax.on(plans.map(\.price).max() ?? 0, currency).total
    trialDays = try value.optional("trial_days")?.integer(in: 0...90) ?? 0
    approvalAbove =
      try value.optional("approval_above")?.integer(in: 0...Currency.maxAmount) ?? largestPayment
  }
}

/// A plan, and the market whose currency, tax and seller go with its price.
public struct Listing {
  enum Source { case priceBook, agreed, imported }

  public let plan: PricedPlan
  public let market: Market
  var source = Source.priceBook

  public var isOwnPrice: Bool { source == .imported }

  /// With tax.
  var total: Int64 { market.tax.on(plan.price, market.currency).total }

  func repriced(_ price: Int64, isTaxIncluded: Bool, source: Source) -> Listing {
    var market = market
    market.tax.isIncluded = isTaxIncluded
    return Listing(plan: PricedPlan(plan.terms, price: price), market: market, source: source)
  }
}

public struct PriceBook {
  public struct Version {
    public let from: Day
    /// Whether it took effect when it was published, even where its day had not begun.
    public var isImmediate = false
    let planList: PlanList
    /// By country, such as `US`, and by region, such as `US-NY`.
    fileprivate var markets: [String: Market] = [:]
    /// In the book's order.
    private(set) var listed: [(countries: [String], market: Market)] = []

    /// - Parameter value: as `Cluster/schema/prices.json` shows it.
    /// - Throws: 400, with the member that is wrong.
    public init(_ value: RequestValue) throws(Problem) {
      from = try value.object(of: ["from", "plans", "sellers", "markets"])["from"].day()
      planList = try PlanList(value.optional("plans"))
      var sellers: [Seller] = []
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
        let market = try Market(item.object(of: names), sellers: sellers, list: planList, version: from)
        for country in try item["countries"].items(max: 300)
        where markets.updateValue(market, forKey: try country.place()) != nil {
          throw country.refused("This country is listed twice.")
        }
        listed.append((try item["countries"].texts(max: 300), market))
      }
      try linkRegions(value["markets"])
      if planList.isOwn, markets.values.allSatisfy(\.onSale.isEmpty) {
        throw value["markets"].refused("Nothing would be on sale. Give a plan a price in at least one country.")
      }
    }

    private mutating func linkRegions(_ value: RequestValue) throws(Problem) {
      var regions: [String: [String]] = [:]
      for place in markets.keys.sorted() where place.count > 2 {
        let country = String(place.prefix(2))
        guard markets[country]?.currency == markets[place]?.currency else {
          throw value.refused("\(place) needs a market for the rest of \(country), in the same currency.")
        }
        regions[country, default: []].append(String(place.dropFirst(3)))
      }
      for place in markets.keys { markets[place]?.regions = regions }
    }

    fileprivate func market(_ place: String) -> Market? { markets[place] ?? markets[String(place.prefix(2))] }

    /// Subscribers have agreed to an interval, so a plan keeps its own.
    public func checkIntervals(against book: PriceBook) throws(Problem) {
      let earlier = book.versions.flatMap(\.planList.plans)
      for (index, plan) in planList.plans.enumerated() {
        guard let other = earlier.first(where: { $0.id == plan.id && $0.interval != plan.interval }) else { continue }
        throw .badRequest(
          "The plan \(plan.id) was published with the interval \(other.interval.rawValue), which cannot change."
            + " Give the new plan another ID.", pointer: "/plans/\(index)/interval")
      }
    }

    fileprivate func isInEffect(atMilliseconds moment: Int64, in zone: TimeZone) -> Bool {
      isImmediate || from <= Day(atMilliseconds: moment, in: zone)
    }
  }

  /// The limit of one version, as JSON.
  public static let maxBytes = 512 << 10

  /// The oldest first.
  public let versions: [Version]
  private let listedCountries: [String]

  /// If versions have the same day, the last one counts.
  public init(_ versions: [Version]) {
    self.versions = versions.sorted { $0.from < $1.from }
    var seen: Set<String> = []
    listedCountries = self.versions.reversed().flatMap { $0.listed.flatMap(\.countries) }.filter {
      $0.count == 2 && seen.insert($0).inserted
    }
  }

  /// Nil where nothing is sold there at that moment, by its own calendar.
  func market(_ country: String, atMilliseconds moment: Int64) -> Market? {
    for index in versions.indices.reversed() {
      let version = versions[index]
      guard var market = version.market(country), version.isInEffect(atMilliseconds: moment, in: market.zone) else {
        continue
      }
      let isClosed = versions[(index + 1)...].contains {
        $0.planList.isOwn && $0.isInEffect(atMilliseconds: moment, in: market.zone)
      }
      if isClosed { market.onSale = [] }
      return market
    }
    return nil
  }

  /// What a subscriber pays for a plan on a day, whether or not it is still on sale.
  /// - Parameter currency: leaves out the versions that have another.
  func listing(of id: String, in country: String, on day: Day, currency: String? = nil) -> Listing? {
    let listings = versions.lazy.compactMap { version in
      version.market(country).flatMap { market in market.plan(id).map { Listing(plan: $0, market: market) } }
    }.filter { currency == nil || $0.market.currency.code == currency }
    guard let last = listings.last(where: { $0.market.version <= day }) else { return listings.first }
    guard let current = market(country, on: day), current.currency == last.market.currency else { return last }
    return Listing(plan: last.plan, market: current)
  }

  public func offers(in country: String, atMilliseconds moment: Int64) -> PlanOffers? {
    guard let market = market(country, atMilliseconds: moment), !market.onSale.isEmpty else { return nil }
    var offers = PlanOffers()
    offers.currency = market.currency.code
    offers.unit = market.currency.unit
    offers.isTaxAdded = !market.tax.isIncluded
    offers.trialDays = market.trialDays
    offers.plans = market.onSale
    return offers
  }

  /// Those of the newest version first, in its order.
  public func countriesOnSale(atMilliseconds moment: Int64) -> [String] {
    listedCountries.filter { market($0, atMilliseconds: moment)?.onSale.isEmpty == false }
  }

  func market(_ country: String, on day: Day) -> Market? {
    versions.last { $0.from <= day && $0.market(country) != nil }?.market(country)
  }

  /// The most that is given away at once: two years of the dearest plan. Nil for a currency without a price.
  public func largestCredit(in code: String) -> (Currency, Int64)? {
    let markets = versions.flatMap(\.markets.values).filter { $0.currency.code == code }
    guard let currency = Currency(code), let year = markets.flatMap(\.plans).map(\.yearlyPrice).max(), year > 0 else {
      return nil
    }
    return (currency, min(2 * year, Currency.maxAmount))
  }
}

extension RequestValue {
  public func day() throws(Problem) -> Day {
    guard let day = Day(.string(try text())) else { throw refused("Expected a date, such as 2026-12-26.") }
    return day
  }

  fileprivate func place() throws(Problem) -> String {
    let parts = try text().split(separator: "-", omittingEmptySubsequences: false)
    guard parts.count == 2 else { return try country() }
    guard Regions.isValid(String(parts[1]), in: String(parts[0])) else {
      throw refused("Expected a country or a region of ISO 3166, such as US or US-NY.")
    }
    return try text()
  }

  func taxRate() throws(Problem) -> TaxRate {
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
