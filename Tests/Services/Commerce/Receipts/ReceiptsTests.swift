import Base
import Branding
import Ledger
import Testing
import Web

@testable import Receipts

@Suite struct ReceiptTests {
  @Test func theLedgersWordsAreTranslatedAndUnchangedInEnglish() {
    let german = LedgerWording(t: Brand().translator(for: "de"))
    let english = LedgerWording(t: Brand().translator(for: "en"))
    let line = "Upgrade to Plus, Max, 2027-01-01 to 2027-01-31"
    let reason = "The trial ended, with 10% off. The prices are those in effect since 2026-01-01."
    #expect(german.line(line) == "Wechsel zu Plus, Max, 2027-01-01 bis 2027-01-31")
    #expect(german.reason(reason) == "Die Probezeit ist zu Ende, mit 10 % Rabatt. Es gelten die Preise vom 2026-01-01.")
    #expect(english.line(line) == line && english.reason(reason) == reason && german.line("Other") == "Other")
  }

  @Test func itShowsTheTaxAndTakesNoMarkup() throws {
    let json = """
      {"day":"2027-01-31","seller":{"id":"US","name":"<b>Søren"},"currency":"USD",
       "lines":[{"text":"Basic","amount":799}],
       "tax_rule":{"name":"Sales tax","basis_points":725,"is_included":false},"tax":58,"total":857}
      """
    var books = Books(prices: PriceBook([]), nowMilliseconds: 0)
    books.documents = [try #require(Document(stored: JSON(parsing: json)))]
    let made = { Receipt(of: 1, in: books, account: UUID(high: 1, low: 2), email: "ليلى@example.org") }
    #expect(made() == nil)
    books.documents[0].serial = 42
    let receipt = try #require(made())
    #expect(
      receipt.rows.map { "\($0.text) \($0.amount)" } == [
        "Basic USD 7.99", "Total excluding tax USD 7.99", "Sales tax 7.25% USD 0.58", "Total USD 8.57",
      ])
    #expect(receipt.html.contains("&lt;b&gt;Søren") && receipt.html.contains("Invoice US-2027-000042"))
  }
}
