// Net and tax by seller, place and rate. A credit note counts on its own day, at the rate of its invoice.

public struct TaxReport {
  public struct Line {
    /// Any of its documents, for the seller, the place, the currency and the rate.
    public let sample: Document
    public fileprivate(set) var invoices = 0
    public fileprivate(set) var creditNotes = 0
    public fileprivate(set) var net: Int64 = 0
    public fileprivate(set) var tax: Int64 = 0
  }

  private var byKey: [[String]: Line] = [:]

  public init() {}

  public var lines: [Line] { byKey.sorted { $0.key.lexicographicallyPrecedes($1.key) }.map(\.value) }

  public mutating func add(_ document: Document) {
    let rule = document.taxRule
    let key = [
      document.seller.id, document.country, document.region ?? "", document.currency, rule.name, "\(rule.rate)",
    ]
    var line = byKey[key] ?? Line(sample: document)
    if document.corrects == nil { line.invoices += 1 } else { line.creditNotes += 1 }
    line.net &+= document.sign * (document.total - document.tax)
    line.tax &+= document.sign * document.tax
    byKey[key] = line
  }
}
