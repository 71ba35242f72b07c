// An invoice or a credit note as people read it: as a page that prints well, and as a PDF (Receipt+PDF.swift).

import Base
import Ledger

public struct Receipt: Sendable {
  struct Row {
    var text: String
    var amount: String
    var isTotal = false
  }

  let title: String
  let number: String
  let seller: [String]
  let buyer: [String]
  let facts: [String]
  private(set) var rows: [Row]
  let notes: [String]

  /// - Parameters:
  ///   - place: the document's within the account.
  ///   - email: the buyer's, which is kept apart from the document; nil once the person is erased.
  /// - Returns: nil where there is no such document, or it has no number yet.
  public init?(of place: Int64, in books: Books, account: UUID, email: String?) {
    guard let document = books.documents[place: place], let number = document.number else { return nil }
    func text(_ amount: Int64) -> String { Currency.text(amount, in: document.currency) }
    let paid = books.payments.first { $0.invoice == place && $0.state == .succeeded }
    (title, self.number) = (document.corrects == nil ? "Invoice" : "Credit note", number)
    seller = [document.seller.name, document.seller.address, "Tax ID \(document.seller.taxID)"]
    buyer = [email, "Account \(account)", "Country: \(document.country)"].compactMap(\.self)
    facts = ["Issued \(document.day)", books.documents[place: document.corrects]?.number.map { "Corrects \($0)" }]
      .compactMap(\.self)
    rows = document.lines.map { Row(text: $0.text, amount: text($0.amount)) }
    let rule = document.taxRule
    if !rule.rate.isZero {
      rows.append(Row(text: "Total excluding tax", amount: text(document.total - document.tax)))
      rows.append(Row(text: "\(rule.name) \(rule.rate)", amount: text(document.tax)))
    }
    rows.append(
      Row(text: document.corrects == nil ? "Total" : "Total credited", amount: text(document.total), isTotal: true))
    if let paid {
      if paid.fromCredit != 0 {
        rows.append(
          Row(text: paid.fromCredit > 0 ? "Paid from credit" : "Previous balance", amount: text(abs(paid.fromCredit))))
      }
      rows.append(Row(text: "Paid by card", amount: text(paid.amount)))
    }
    notes = document.corrects == nil ? [document.why] : []
  }

  public var fileName: String { "marquee-\(number)" }

  public var html: String {
    func lines(_ texts: [String]) -> String { texts.map(\.escapedForMarkup).joined(separator: "<br>") }
    let table = rows.map {
      "<tr\($0.isTotal ? " class=total" : "")><td>\($0.text.escapedForMarkup)<td>\($0.amount.escapedForMarkup)"
    }
    return """
      <!doctype html><html lang=en><meta charset=utf-8><meta name=viewport content="width=device-width,initial-scale=1">
      <title>\(title) \(number.escapedForMarkup)</title><style>
      @page{margin:20mm}body{margin:0;background:#fff;color:#1c1b1f;font:15px/1.55 system-ui,sans-serif}
      main{max-width:42rem;margin:3rem auto;padding:0 1.5rem}@media print{main{margin:0;padding:0;max-width:none}}
      b{color:#a8321f;letter-spacing:.18em}h1{margin:1.6rem 0 0;font-size:1.7rem}h2{margin:0;font-size:.8rem;color:#666}
      p{margin:.2rem 0;overflow-wrap:anywhere}div{display:flex;flex-wrap:wrap;gap:1.5rem;margin:2.2rem 0}
      section{flex:1 1 16rem}
      table{width:100%;border-collapse:collapse;margin-bottom:2rem}td{padding:.55rem 0;border-top:1px solid #ddd}
      td+td{padding-left:1rem;text-align:right;white-space:nowrap;font-variant-numeric:tabular-nums}
      .total td{border-top:2px solid;font-weight:700}small{color:#666}
      </style><main><b>MARQUEE</b><h1>\(title) \(number.escapedForMarkup)</h1><p>\(lines(facts))</p>
      <div><section><h2>From</h2><p>\(lines(seller))</section>
      <section><h2>To</h2><p>\(lines(buyer))</section></div>
      <table>\(table.joined())</table><small>\(lines(notes))</small></main>
      """
  }
}
