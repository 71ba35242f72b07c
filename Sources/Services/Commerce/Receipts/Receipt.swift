// An invoice or a credit note as people read it: as a page that prints well, and as a PDF (Receipt+PDF.swift).

import Base
import Branding
import Ledger

public struct Receipt: Sendable {
  struct Row {
    var text: String
    var amount: String
    var isTotal = false
  }

  let identity: Identity
  let t: Translator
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
  public init?(
    of place: Int64, in books: Books, account: UUID, email: String?, details: Buyer = .blank,
    identity: Identity = Identity(),
    t: Translator = Brand().translator(for: nil)
  ) {
    guard let document = books.documents[place: place], let number = document.number else { return nil }
    func text(_ amount: Int64) -> String { Currency.text(amount, in: document.currency) }
    let paid = books.payments.first { $0.invoice == place && $0.state == .succeeded }
    let wording = LedgerWording(t: t)
    self.identity = identity
    self.t = t
    self.number = number
    title = document.corrects == nil ? t("Invoice") : t("Credit note")
    seller = [document.seller.name, document.seller.address, t("Tax ID {0}", document.seller.taxID)]
    let country = document.country + (document.region.map { "-\($0)" } ?? "")
    let personal = [details.name, details.address, details.taxID.map { t("Tax ID {0}", $0) }, email]
    buyer = personal.compactMap(\.self) + [t("Account {0}", "\(account)"), t("Country: {0}", country)]
    let corrected = books.documents[place: document.corrects]?.number
    facts = [t("Issued {0}", "\(document.day)"), corrected.map { t("Corrects {0}", $0) }].compactMap(\.self)
    rows = document.lines.map { Row(text: wording.line($0.text), amount: text($0.amount)) }
    let rule = document.taxRule
    if !rule.rate.isZero {
      rows.append(Row(text: t("Total excluding tax"), amount: text(document.total - document.tax)))
      rows.append(Row(text: "\(rule.name) \(rule.rate)", amount: text(document.tax)))
    }
    rows.append(
      Row(
        text: document.corrects == nil ? t("Total") : t("Total credited"), amount: text(document.total), isTotal: true))
    if let paid {
      if paid.fromCredit != 0 {
        rows.append(
          Row(
            text: paid.fromCredit > 0 ? t("Paid from credit") : t("Previous balance"),
            amount: text(abs(paid.fromCredit))))
      }
      rows.append(Row(text: paid.method == .card ? t("Paid by card") : t("Paid"), amount: text(paid.amount)))
    }
    notes = document.corrects == nil ? [wording.reason(document.why)] : []
  }

  public var fileName: String { "\(identity.fileName)-\(number)" }

  public var html: String {
    func lines(_ texts: [String]) -> String { texts.map(\.escapedForMarkup).joined(separator: "<br>") }
    let table = rows.map {
      "<tr\($0.isTotal ? " class=total" : "")><td>\($0.text.escapedForMarkup)<td>\($0.amount.escapedForMarkup)"
    }
    return """
      <!doctype html><html \(t.htmlAttributes)><meta charset=utf-8>
      <meta name=viewport content="width=device-width,initial-scale=1">
      <title>\(title.escapedForMarkup) \(number.escapedForMarkup)</title><style>
      @page{margin:20mm}body{margin:0;background:#fff;color:#1c1b1f;font:15px/1.55 system-ui,sans-serif}
      main{max-width:42rem;margin:3rem auto;padding:0 1.5rem}@media print{main{margin:0;padding:0;max-width:none}}
      h1{margin:1.6rem 0 0;font-size:1.7rem}h2{margin:0;font-size:.8rem;color:#666}
      p{margin:.2rem 0;overflow-wrap:anywhere}div{display:flex;flex-wrap:wrap;gap:1.5rem;margin:2.2rem 0}
      section{flex:1 1 16rem}
      table{width:100%;border-collapse:collapse;margin-bottom:2rem}td{padding:.55rem 0;border-top:1px solid #ddd}
      td+td{padding-inline-start:1rem;text-align:end;white-space:nowrap;font-variant-numeric:tabular-nums}
      .total td{border-top:2px solid;font-weight:700}small{color:#666}
      </style><main>\(identity.letterhead)
      <h1>\(title.escapedForMarkup) \(number.escapedForMarkup)</h1><p>\(lines(facts))</p>
      <div><section><h2>\(t("From").escapedForMarkup)</h2><p>\(lines(seller))</section>
      <section><h2>\(t("To").escapedForMarkup)</h2><p>\(lines(buyer))</section></div>
      <table>\(table.joined())</table><small>\(lines(notes))</small></main>
      """
  }
}
