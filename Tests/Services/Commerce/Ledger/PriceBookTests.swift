import Base
import Testing
import Web

@testable import Ledger

@Suite struct PriceBookTests {
  private func book(name: String = "a", currency: String = "USD", basic: String = "799", rate: String = "725") throws
    -> JSON
  {
    try JSON(
      parsing: """
        {"from":"2027-01-01","sellers":{"US":{"name":"\(name)","address":"b","tax_id":"c"}},
         "markets":[{"countries":["US"],"currency":"\(currency)","zone":"UTC","seller":"US",
          "tax":{"name":"Tax","basis_points":\(rate),"is_included":false},
          "prices":{"basic":\(basic),"standard":40000000,"premium":\(basic == "799" ? 45_000_000 : 49_000_000)}}]}
        """)
  }

  private func version(_ json: JSON) throws -> PriceBook.Version {
    try PriceBook.Version(checking: PriceBook.normalized(json))
  }

  @Test(arguments: [
    ("887.5", "887.5", "8.875%", 8875), ("997.5", "997.5", "9.975%", 9975), ("781.25", "781.25", "7.8125%", 7813),
    ("1900", "1900", "19%", 19_000), ("1900.0", "1900", "19%", 19_000), (#""725""#, "725", "7.25%", 7250),
  ])
  func aTaxRateIsExact(written: String, stored: String, shown: String, tax: Int64) throws {
    let json = try book(rate: written)
    let market = try version(json).listed[0].market
    #expect(market.tax.on(100_000, market.currency).tax == tax && "\(market.tax.rate)" == shown)
    #expect(PriceBook.normalized(json).text.contains(#""basis_points":\#(stored),"#))
    #expect(
      try market.tax.json["basis_points"]?.text == stored
        && Tax(stored: JSON(parsing: market.tax.json.text)) == market.tax)
  }

  @Test(arguments: ["8.875", "7.25", "0.19", "887.555", "-1", "5000.5", "1e300", #""19%""#, "null"])
  func aRateInAnotherUnitIsRefused(rate: String) throws {
    let mistake = #expect(throws: PriceBook.Mistake.self) { try version(book(rate: rate)) }
    #expect(mistake?.description.hasPrefix("/markets/0/tax/basis_points: Expected hundredths of a percent") == true)
  }

  @Test(arguments: [("USD", "7.99"), ("SEK", "399.00"), ("INR", "149"), ("UAH", "149"), ("USD", #""7,99""#)])
  func aPriceInWholeUnitsIsRefused(currency: String, basic: String) throws {
    let mistake = #expect(throws: PriceBook.Mistake.self) { try version(book(currency: currency, basic: basic)) }
    #expect(mistake?.description.contains("Prices are in minor units") == true)
  }

  @Test func otherSpellingsGiveTheSameBook() throws {
    let text = try book().text
    let decimals = ["799", "725", "40000000", "45000000"].reduce(text) { $0.replacing(":\($1)", with: ":\($1).0") }
    let dates = ["1 Jan 2027", "01.01.2027", "1/1/2027"].map { text.replacing("2027-01-01", with: $0) }
    for other in dates + [decimals, text.replacing("40000000", with: #""40,000,000""#)] {
      #expect(try PriceBook.normalized(JSON(parsing: other)).text == text)
    }
    #expect(throws: PriceBook.Mistake.self) {
      try version(JSON(parsing: text.replacing("2027-01-01", with: "3/4/2027")))
    }
  }

  @Test func everyCurrencyOfISO4217HasItsDecimals() throws {
    #expect(Currency.byCode.count == 161)
    for code in Currency.byCode.keys { _ = try version(book(currency: code, basic: "300000")) }
    #expect(
      ["ISK", "PEN", "TND", "XOF"].map { Currency.text(1500, in: $0) } == [
        "ISK 1,500", "PEN 15.00", "TND 1.500", "XOF 1,500",
      ])
    #expect(["XAU", "XXX", "EURO", ""].allSatisfy { Currency($0) == nil })
  }

  /// The lowest prices of feature level 2.
  @Test(arguments: [
    ("AUD CAD CHF EUR GBP JPY NZD SGD USD", 50), ("AED BRL DKK HKD ILS MYR PLN RON SAR", 500), ("BHD JOD KWD OMR", 200),
    ("CZK EGP INR MXN NOK PHP SEK THB TRY ZAR", 6000), ("HUF TWD", 25_000), ("ARS NGN", 100_000), ("COP", 300_000),
    ("IDR", 1_000_000), ("CLP KRW", 900), ("VND", 15_000),
  ])
  func storedBooksKeepOpening(codes: String, basic: Int) throws {
    for code in codes.split(separator: " ") { _ = try version(book(currency: String(code), basic: "\(basic)")) }
  }

  @Test func unusualRatesCurrenciesPricesAndNamesAreAccepted() throws {
    let books = try [
      book(rate: "887.5"), book(currency: "PEN"), book(currency: "SEK", basic: "4900"),
      book(name: "Дружество с ограничена отговорност „Кино“"),
      JSON(parsing: book().text.replacing("45000000", with: "90000000")),
      JSON(parsing: book().text.replacing("Tax", with: "Налог на добавленную стоимость")),
    ]
    for book in books { _ = try version(book) }
  }

  @Test func otherSpellingsAreStoredInOneForm() throws {
    let typed = try book(name: " a ", currency: "usd ", rate: "725.0").text.replacing("2027-01-01", with: "2027/1/1")
      .replacing(#"["US"]"#, with: #"["us"]"#).replacing("799", with: #""799""#)
    #expect(try PriceBook.normalized(JSON(parsing: typed)) == book())
  }
}
