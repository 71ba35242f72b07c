// The currencies of ISO 4217, without its funds, metals and test codes. The table is in the binary because every node
// must read a stored price book alike. Never remove a code, change its decimals or raise its `minPrice`.

extension Currency {
  public static let byCode: [String: Currency] = {
    var all: [String: Currency] = [:]
    func each(_ codes: String, _ change: (String) -> Void) {
      codes.split(separator: " ").map(String.init).forEach(change)
    }
    for (digits, codes) in codesByDigits { each(codes) { all[$0] = Currency(code: $0, digits: digits) } }
    each("HUF IDR MGA TWD") { all[$0]?.step = 100 }
    for (least, codes) in leastCharges {
      each(codes) {
        all[$0]?.least = least
        all[$0]?.minPrice = least
      }
    }
    for (price, codes) in minPrices { each(codes) { all[$0]?.minPrice = price } }
    return all
  }()

  private static let codesByDigits = [
    0: "BIF CLP DJF GNF ISK JPY KMF KRW PYG RWF UGX VND VUV XAF XOF XPF",
    2: """
    AED AFN ALL AMD ANG AOA ARS AUD AWG AZN BAM BBD BDT BGN BMD BND BOB BRL BSD BTN BWP BYN BZD CAD CDF CHF CNY COP \
    CRC CUC CUP CVE CZK DKK DOP DZD EGP ERN ETB EUR FJD FKP GBP GEL GHS GIP GMD GTQ GYD HKD HNL HRK HTG HUF IDR ILS \
    INR IRR JMD KES KGS KHR KPW KYD KZT LAK LBP LKR LRD LSL MAD MDL MGA MKD MMK MNT MOP MRU MUR MVR MWK MXN MYR MZN \
    NAD NGN NIO NOK NPR NZD PAB PEN PGK PHP PKR PLN QAR RON RSD RUB SAR SBD SCR SDG SEK SGD SHP SLE SLL SOS SRD SSP \
    STN SVC SYP SZL THB TJS TMT TOP TRY TTD TWD TZS UAH USD UYU UZS VED VES WST XCD XCG YER ZAR ZMW ZWG ZWL
    """,
    3: "BHD IQD JOD KWD LYD OMR TND",
  ]

  /// Stripe's minimum charges that differ from the default (docs.stripe.com/currencies).
  private static let leastCharges: [Int64: String] = [
    30: "GBP", 200: "AED MYR PLN RON", 250: "DKK", 300: "NOK SEK", 400: "HKD", 1000: "MXN THB", 1500: "CZK",
    17_500: "HUF",
  ]

  /// Where a month commonly costs a hundred units or more, a price in whole units could pass for one in minor units.
  private static let minPrices: [Int64: String] = [
    1000: "BDT DOP EGP INR KES MAD NOK NPR PHP RUB SEK TRY TWD UAH UYU ZAR",
    10_000: "AMD ARS CRC DZD JMD KZT LKR NGN PKR RSD",
    200_000: "COP IDR KHR LAK LBP MMK MNT TZS UZS",
  ]
}
