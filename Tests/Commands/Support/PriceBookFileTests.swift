import Base
import Ledger
import Testing

@testable import LocalSystem
@testable import Support

@Suite struct PriceBookFileTests {
  private static let text = """
    {"from": "2027-01-01",
     "sellers": {"EU": {"name": "Müller & Söhne GmbH", "address": "Große Straße 1, Köln", "tax_id": "c"}},
     "markets": [{"countries": ["DE"], "currency": "EUR", "zone": "Europe/Berlin", "seller": "EU",
       "prices": {"basic": 799, "standard": 1299, "premium": 1799}}]}
    """

  @Test func anyEncodingGivesTheSameBook() throws {
    let utf16 = Self.text.utf16.flatMap { [UInt8($0 & 0xFF), UInt8($0 >> 8)] }
    let latin1 = Self.text.unicodeScalars.map { UInt8($0.value) }
    for bytes in [[0xEF, 0xBB, 0xBF] + Self.text.utf8, [0xFF, 0xFE] + utf16, latin1] {
      let file = try PriceBookFile(bytes, path: "p", encoding: nil)
      #expect(try file.json == JSON(parsing: Self.text) && (file.guessedEncoding != nil) == (bytes == latin1))
      #expect(file.version.summary[1] == ["DE", "EUR 7.99", "EUR 12.99", "EUR 17.99", "none", "Müller & Söhne GmbH"])
    }
  }

  @Test(arguments: [
    ("", "p: line 1: the file is empty"), ("// ours\r\n" + text, "p: line 1: JSON has no comments"),
    (text.replacing("1799", with: "1799,"), "p: line 4: remove the comma"),
    ("```json\n" + text, "p: line 1: remove the Markdown"),
    (text.replacing("EUR", with: "EURO"), "p: /markets/0/currency"),
  ])
  func aMistakeIsNamed(text: String, message: String) {
    let failure = #expect(throws: CommandFailure.self) { try PriceBookFile(Array(text.utf8), path: "p", encoding: nil) }
    #expect(failure?.message.hasPrefix(message) == true)
  }
}
