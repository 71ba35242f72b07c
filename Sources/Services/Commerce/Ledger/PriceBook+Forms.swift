// Price books as people write them: other spellings of the same values, and a summary of how one was understood.

import Base
import Text
import Viewers
import Web

extension PriceBook {
  /// Why some JSON is not a price book, with the member that is wrong.
  public struct Mistake: Error, CustomStringConvertible {
    public let description: String
  }

  /// The form in which a book is stored: no spaces around text, codes in capitals, and numbers as numbers. Anything
  /// that could mean two things stays as it is, for `Version` to refuse.
  public static func normalized(_ book: JSON) -> JSON {
    normalized(book, key: "", hasOnlyDecimals: hasOnlyDecimals(book))
  }

  /// Whether a program has put a decimal point into every number, tax rates included, as pandas does.
  private static func hasOnlyDecimals(_ book: JSON) -> Bool {
    func hasInteger(_ json: JSON) -> Bool {
      json.integer != nil || (json.array ?? json.members?.map(\.value) ?? []).contains(where: hasInteger)
    }
    let rates = (book["markets"]?.array ?? []).compactMap { $0["tax"]?["basis_points"]?.number }
    return !hasInteger(book) && rates.contains { $0 == $0.rounded() }
  }

  private static func normalized(_ json: JSON, key: String, hasOnlyDecimals: Bool) -> JSON {
    if let items = json.array {
      return .array(items.map { normalized($0, key: key, hasOnlyDecimals: hasOnlyDecimals) })
    }
    if let members = json.members {
      return .object(
        members.map { JSON.Member($0.key, normalized($0.value, key: $0.key, hasOnlyDecimals: hasOnlyDecimals)) })
    }
    var text = json.string?.drop(while: \.isWhitespace)
    while text?.last?.isWhitespace == true { text?.removeLast() }
    let plain = text.map { JSON.string(String($0)) } ?? json
    let number = text.flatMap(number(in:)) ?? plain
    let whole = number.number.flatMap { Int64(exactly: $0) }.map(JSON.integer) ?? number
    switch key {
    case "countries", "currency", "seller": return text.map { .string($0.withoutFullWidthForms.uppercased()) } ?? json
    case "from":
      guard let date = text.flatMap({ TypedDate(String($0)) }), date.rest.isEmpty else { return plain }
      return .string(date.iso)
    case "basis_points", "trial_days": return whole
    default:
      guard key == "approval_above" || Plan.names.contains(key) else { return plain }
      // An amount that was typed with a decimal point is not made whole: 149.00 is more likely 14900 than 149.
      return hasOnlyDecimals ? whole : number
    }
  }

  /// Thousands may be separated, but not by points.
  private static func number(in text: Substring) -> JSON? {
    let groups = text.split(omittingEmptySubsequences: false) { $0.isWhitespace || ",'’".contains($0) }
    guard groups.dropFirst().allSatisfy({ $0.count == 3 }), let json = try? JSON(parsing: groups.joined()) else {
      return nil
    }
    return json.number == nil ? nil : json
  }
}

extension PriceBook.Version {
  public init(checking json: JSON) throws(PriceBook.Mistake) {
    do { try self.init(RequestValue(json)) } catch {
      throw PriceBook.Mistake(
        description: [error.pointer ?? "", error.detail].filter { !$0.isEmpty }.joined(separator: ": "))
    }
  }

  /// What is valid, but probably a mistake.
  public var warnings: [String] {
    listed.filter { (1..<TaxRate.whole / 100).contains($0.market.tax.rate.millionths) }.map { countries, market in
      "the tax in \(countries.joined(separator: " ")) is only \(market.tax.rate); in basis_points, 19% is 1900"
    }
  }

  /// A table with a heading and one row for each market.
  public var summary: [[String]] {
    let rows = listed.map { countries, market -> [String] in
      let prices = market.prices.map { Currency.text($0, in: market.currency.code) }
      let tax = market.tax
      let taxText = tax.rate.isZero ? "none" : "\(tax.name) \(tax.rate) \(tax.isIncluded ? "included" : "added")"
      return [countries.joined(separator: " ")] + prices + [taxText, market.seller.name]
    }
    return [["COUNTRIES"] + Plan.names.map { $0.uppercased() } + ["TAX", "SELLER"]] + rows
  }
}
