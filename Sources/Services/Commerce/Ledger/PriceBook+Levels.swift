// What older nodes accept in a price book. One stored version that they refuse stops all their billing.

extension PriceBook.Version {
  private static let level2MaxPrice: Int64 = 49_999_999
  private static let level2MinPrices: [Int64: String] = [
    50: "AUD CAD CHF EUR GBP JPY NZD SGD USD", 200: "BHD JOD KWD OMR", 500: "AED BRL DKK HKD ILS MYR PLN RON SAR",
    900: "CLP KRW", 6000: "CZK EGP INR MXN NOK PHP SEK THB TRY ZAR", 15_000: "VND", 25_000: "HUF TWD",
    100_000: "ARS NGN", 300_000: "COP", 1_000_000: "IDR",
  ]

  /// The first thing in this version that needs feature level 4; nil if there is none.
  public var level4Feature: String? {
    if planList.isOwn { return "A price book with its own plans" }
    if isImmediate { return "A price book that takes effect now" }
    return listed.contains { $0.market.plans.count < planList.plans.count } ? "A market without all three plans" : nil
  }

  /// The first thing in this version that needs feature level 3; nil if there is none.
  public var level3Feature: String? {
    for seller in sellers
    where seller.name.utf8.count > 60 || seller.address.utf8.count > 90 || seller.taxID.utf8.count > 40 {
      return "The long name, address or tax ID of seller \(seller.id)"
    }
    for market in listed.map(\.market) {
      let code = market.currency.code
      let known = Self.level2MinPrices.first { $0.value.split(separator: " ").contains(Substring(code)) }
      guard let minPrice = known?.key else { return "The currency \(code)" }
      for price in market.plans.map(\.price) where !(minPrice...Self.level2MaxPrice).contains(price) {
        return "A price of \(Currency.text(price, in: code))"
      }
      if market.approvalAbove > 2 * Self.level2MaxPrice + 1 { return "An approval limit this high in \(code)" }
      if !market.tax.rate.isWholeBasisPoints { return "A tax rate of \(market.tax.rate)" }
      if market.tax.name.utf8.count > 32 { return "A tax name of more than 32 bytes" }
    }
    return nil
  }
}
