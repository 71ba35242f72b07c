// PDFs with the installed fonts. They need DejaVu and a CJK font, which Tools/setup installs.

import Base
import CZ
import Ledger
import TestWorld
import Testing
import Web
import World

@testable import Receipts

@Suite struct ReceiptPDFTests {
  private func receipt(seller: String) throws -> Receipt {
    let json = """
      {"day":"2027-01-31","seller":{"id":"US","name":"\(seller)"},"currency":"USD",
       "lines":[{"text":"Basic","amount":799}],"total":799}
      """
    var books = Books(prices: PriceBook([]), nowMilliseconds: 0)
    books.documents = [try #require(Document(stored: JSON(parsing: json)))]
    books.documents[0].serial = 42
    return try #require(Receipt(of: 1, in: books, account: UUID(high: 1, low: 2), email: "ada@example.org"))
  }

  /// The compressed streams, which hold the fonts and their maps from glyphs to Unicode.
  private func streams(of pdf: [UInt8]) -> String {
    pdf.split(separator: Array("stream\n".utf8)).map { part in
      var bytes = [UInt8](repeating: 0, count: 1 << 18)
      var count = uLongf(bytes.count)
      guard uncompress(&bytes, &count, Array(part), uLong(part.count)) == Z_OK else { return "" }
      return String(decoding: bytes.prefix(Int(count)), as: UTF8.self)
    }.joined()
  }

  @Test(arguments: ["L’Écran – Cœur", "Łódź Σινεμά Кино 映画 영화 SA", "דוד سم", "𝔸 Ltd"])
  func everyLetterIsEmbeddedAndCanBeCopied(seller: String) throws {
    let pdf = try receipt(seller: seller).pdf().get()
    #expect(pdf.starts(with: "%PDF".utf8) && pdf.count < 40_000)
    let text = streams(of: pdf) + String(decoding: pdf, as: UTF8.self)
    #expect(text.contains("/FontFile"))
    for character in seller where character != " " {
      let code = character.utf16.map { String(String(Int($0) + 0x10000, radix: 16).dropFirst()) }.joined()
      #expect(text.contains("<\(code)>"), "\(character)")
    }
  }

  @Test func controlAndInvisibleCharactersNeedNoFont() throws {
    #expect(try !receipt(seller: #"a\u0000b\n\u001b\u0085\u200b\u200f\u2028\u00ad\ufeffc"#).pdf().get().isEmpty)
  }

  @Test func aCharacterThatNoFontHasIsNamed() throws {
    let loop = TestLoop()
    let printer = ReceiptPrinter()
    func pdf(_ receipt: Receipt) throws -> [UInt8] {
      try loop.run { try await printer.pdf(of: receipt, on: loop.world.workers) }
    }
    // U+0378 is unassigned.
    let problem = #expect(throws: Problem.self) { try pdf(receipt(seller: "Kino \u{378}")) }
    #expect(problem?.text.contains("U+0378") == true && problem?.text.contains("install a font") == true)
    #expect(try !pdf(receipt(seller: "Kino")).isEmpty)
  }
}
