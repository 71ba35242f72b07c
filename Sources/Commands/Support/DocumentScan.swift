// Reads a period's invoices and credit notes over CQL, for the tax report and the export.

import Base
import Billing
import CLI
import Checkers
import Ledger
import LocalSystem
import Records
import Web

struct DocumentScan {
  private struct Found {
    let account: UUID
    let document: Document
    /// Within the account: its own position, or that of the invoice which it corrects.
    let invoice: Int64
    let correctedNumber: String?
  }

  private static let columns = [
    "number", "type", "date", "corrects", "seller", "seller_tax_id", "account", "buyer_name", "buyer_address",
    "buyer_tax_id", "country", "region", "card_country", "ip_country", "description", "currency", "tax_name",
    "tax_percent", "net", "tax", "total",
  ]

  let days: Range<Day>

  func taxReport(_ scan: TokenScan, headings: [String]) async throws -> CommandResult {
    var report = TaxReport()
    try await each(scan) { report.add($0.document) }
    let rows = report.lines.map { line -> [String] in
      let sample = line.sample
      let place = sample.country + (sample.region.map { "-\($0)" } ?? "")
      let facts = [sample.seller.id, place, sample.taxRule.name, "\(sample.taxRule.rate)"]
      let amounts = [line.net, line.tax].map { Currency.text($0, in: sample.currency) }
      return facts + ["\(line.invoices)", "\(line.creditNotes)"] + amounts
    }
    let lines = report.lines.map { line -> JSON in
      let sample = line.sample
      return .object([
        "seller": sample.seller.id.apiJSON, "country": sample.country.apiJSON, "region": sample.region.apiJSON,
        "tax_name": sample.taxRule.name.apiJSON, "basis_points": sample.taxRule.rate.json,
        "currency": sample.currency.apiJSON, "invoices": .count(line.invoices),
        "credit_notes": .count(line.creditNotes),
        "net": .integer(line.net), "tax": .integer(line.tax),
      ])
    }
    let table = TextTable.lines(
      [["SELLER", "COUNTRY", "NAME", "RATE", "INVOICES", "CREDIT NOTES", "NET", "TAX"]] + rows)
    return CommandResult(
      .object(["from": days.lowerBound.json, "until": days.upperBound.json, "lines": .array(lines)]),
      lines: headings + (rows.isEmpty ? ["no invoices or credit notes were issued in this period"] : table))
  }

  /// Prints the rows as it finds them, unless they go into the JSON.
  func export(_ scan: TokenScan, asJSON: Bool) async throws -> CommandResult {
    var csv = ""
    var count = 0
    var unnumbered = 0
    func write(_ line: String) { if asJSON { csv += line + "\n" } else { Console.out(line + "\n") } }
    write(CSVWriter.header(Self.columns))
    try await each(scan) { found in
      var buyer = Buyer.blank
      try await scan.read(BuyerTable.query(of: found.account, document: found.invoice), false) { rows in
        if let body = rows.first?["body"]?.string { buyer = Buyer(response: try JSON(parsing: body)) }
      }
      write(Self.row(found, buyer))
      count += 1
      if found.document.number == nil { unnumbered += 1 }
    }
    if unnumbered > 0 {
      Console.error("warning: new documents without a number yet: \(unnumbered); try again shortly\n")
    }
    return CommandResult(.object(["csv": .string(csv), "count": .count(count)]), "")
  }

  private static func row(_ found: Found, _ buyer: Buyer) -> String {
    let document = found.document
    let texts: [String?] = [
      document.number, document.sign > 0 ? "invoice" : "credit_note", "\(document.day)", found.correctedNumber,
      document.seller.id, document.seller.taxID, "\(found.account)", buyer.name, buyer.address, buyer.taxID,
      document.country, document.region, document.cardCountry, document.ipCountry, document.lines.first?.text,
      document.currency, document.taxRule.name, String(document.taxRule.rate.description.dropLast()),
    ]
    // As text, a negative amount would be taken for a formula.
    let amounts = [document.total - document.tax, document.tax, document.total].map {
      Currency.decimal(document.sign * $0, in: document.currency)
    }
    return ([CSVWriter.row(texts.map(\.apiJSON))] + amounts).joined(separator: ",")
  }

  private func each(_ scan: TokenScan, _ take: @escaping (Found) async throws -> Void) async throws {
    try await scan.each(scan.conditions(on: "user_id")) { range in
      // Those of the account that is being read.
      var numbers: [Int64: String] = [:]
      try await scan.read(LedgerQuery.documents(in: range), false) { rows in
        for row in rows {
          guard let account = UUID(row["user_id"]?.string ?? ""), let place = row["n"]?.integer,
            let document = try? Document(stored: JSON(parsing: row["body"]?.string ?? ""))
          else { throw CommandFailure("a document cannot be read; run `marquee billing audit`") }
          numbers[place] = document.number
          guard days.contains(document.day) else { continue }
          try await take(
            Found(
              account: account, document: document, invoice: document.corrects ?? place,
              correctedNumber: document.corrects.flatMap { numbers[$0] }))
        }
      }
    }
  }
}
