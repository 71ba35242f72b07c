import Base
import Data
import ServicesSchema
import Testing
import Web

@testable import Ledger

private func day(_ text: String) throws -> Day { try #require(Day(.string(text))) }

@Suite struct LedgerTests {
  @Test(arguments: [
    ("2027-01-31", 1, 31, "2027-02-28"), ("2028-01-31", 1, 31, "2028-02-29"), ("2027-02-28", 1, 31, "2027-03-31"),
    ("2028-02-29", 12, 29, "2029-02-28"), ("2099-12-30", 2, 30, "2100-02-28"),
  ])
  func monthsKeepTheirDay(from: String, months: Int64, anchor: Int64, to: String) throws {
    #expect(try day(from).adding(months: months, onDay: anchor) == day(to))
  }

  /// The last has no midnight: its clocks go from 24:00 to 01:00.
  @Test(arguments: [
    ("Europe/Berlin", "2027-03-28", 23), ("America/New_York", "2027-11-07", 25), ("America/Santiago", "2025-09-07", 23),
  ])
  func aDayIsItsZones(name: String, date: String, hours: Int64) throws {
    let (zone, day) = (TimeZone(named: name), try day(date))
    let start = day.start(in: zone)
    #expect(Day(atMilliseconds: start, in: zone) == day && Day(atMilliseconds: start - 1, in: zone) == day + -1)
    #expect((day + 1).start(in: zone) - start == hours * 3_600_000)
  }

  @Test(arguments: ["", "2027-02-29", "2027-13-01", "1-1-1", "2027-01", "2027-01-01-01", "2027--1-1"])
  func whatIsNoDate(text: String) { #expect(Day(.string(text)) == nil) }

  @Test(arguments: [
    ("EUR", 123_456, "1,234.56", 41_152), ("EUR", 5, "0.05", 1), ("JPY", 1980, "1,980", 660),
    ("KWD", 2500, "2.500", 830),
  ])
  func amountsGoByTheirCurrency(code: String, amount: Int64, text: String, third: Int64) throws {
    let currency = try #require(Currency(code))
    #expect(
      Currency.text(-amount, in: code) == "\(code) -\(text)" && currency.amount(text.filter { $0 != "," }) == amount)
    #expect(
      currency.share(of: amount, 1, in: 3) == third && currency.amount("1.2345") == nil && currency.amount(".") == nil)
  }

  @Test func taxIsInThePriceOrOnTopOfIt() throws {
    let book = PriceBook([try PriceBook.Version(RequestValue(JSON(parsing: ServicesSchema.examplePrices)))])
    let taxed = try ["DE", "US", "KW"].map { country in
      let market = try #require(book.market(country, on: day("2027-01-01")))
      return "\(market.tax.on(market.plan("standard")?.price ?? 0, market.currency))"
    }
    #expect(taxed == ["(total: 1299, tax: 207)", "(total: 1608, tax: 109)", "(total: 3990, tax: 0)"])
  }

  @Test func revenueIsEarnedDayByDayAndSumsToZeroOnEach() throws {
    var books = Books(prices: PriceBook([]), nowMilliseconds: 0)
    let (from, until) = try (day("2027-01-20"), day("2027-02-20"))
    books.book("", in: "EUR", over: (from, until), (.deferred, .revenue, 1000))
    for days in Int64(-1)...32 { #expect(books.newEntries[0].postings(before: from + days).values.reduce(0, +) == 0) }
    var february = try Statement(from: day("2027-02-01"), until: day("2027-03-01"))
    february.add(books.newEntries[0])
    #expect(try #require(february.balances["EUR"]?["revenue"]) == (-387, -1000))
  }

  @Test func onlyTheOutcomeOfAPaymentsOwnIDCounts() {
    var books = Books(prices: PriceBook([]), nowMilliseconds: 0)
    books.payments = [Payment()]
    for outcome in [Outcome(.pending, id: "a"), Outcome(.pending, id: "b"), Outcome(.failed, id: nil)] {
      books.take(outcome, ofPayment: 1)
    }
    #expect(books.pending == 1 && books.payments[0].providerID == "a")
  }

  @Test func aRowIsReadAsItWasWrittenOrNotAtAll() throws {
    var payment = Payment()
    (payment.amount, payment.dispute, payment.refunds) = (799, .open, [Payment.Refund()])
    #expect(Payment(stored: payment.json) == payment)
    for text in [
      #"{"amount":"799"}"#, #"{"state":"x"}"#, #"{"refunds":[1]}"#, #"{"amount":9223372036854775807}"#, "[]",
    ] {
      #expect(try Payment(stored: JSON(parsing: text)) == nil)
    }
  }
}
