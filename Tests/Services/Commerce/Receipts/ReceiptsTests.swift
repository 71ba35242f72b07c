import Base
import Ledger
import Testing

@testable import Receipts

@Suite struct ReceiptTests {
  @Test func itShowsTheTaxAndTakesNoMarkup() throws {
    let json = """
      {"day":"2027-01-31","seller":{"id":"US","name":"<b>Søren"},"currency":"USD",
       "lines":[{"text":"Basic","amount":799}],
       "tax_rule":{"name":"Sales tax","basis_points":725,"is_included":false},"tax":58,"total":857}
      """
    var books = Books(prices: PriceBook([]), nowMilliseconds: 0)
    books.documents = [try #require(Document(JSON(parsing: json)))]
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
