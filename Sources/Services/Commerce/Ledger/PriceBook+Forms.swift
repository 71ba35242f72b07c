// Price books as people write them: other spellings of the same values, and a summary of how one was understood.

import Base
import Web

extension PriceBook {
  /// Why some JSON is not a price book, with the member that is wrong.
  public struct Mistake: Error, CustomStringConvertible {
    public let description: String
  }

  /// The form in which a book is stored: no spaces around text, codes in capitals, and numbers as numbers. Anything
  /// that could mean two things stays as it is, for `Version` to refuse.
  public static func normalized(_ book: JSON) -> JSON { normalized(book, key: "") }

  private static func normalized(_ json: JSON, key: String) -> JSON {
    if let items = json.array { return .array(items.map { normalized($0, key: key) }) }
    if let members = json.members {
      return .object(members.map { JSON.Member($0.key, normalized($0.value, key: $0.key)) })
    }
    var text = json.string?.drop(while: \.isWhitespace)
    while text?.last?.isWhitespace == true { text?.removeLast() }
    let plain = text.map { JSON.string(String($0)) } ?? json
    let number = text.flatMap { try? JSON(parsing: String($0)) }.flatMap { $0.number == nil ? nil : $0 } ?? plain
    switch key {
    case "countries", "currency", "seller": return text.map { .string($0.uppercased()) } ?? json
    case "from": return text.flatMap { Day(.string(String($0).replacing("/", with: "-"))) }?.json ?? plain
    case "basis_points", "trial_days": return number.number.flatMap { Int64(exactly: $0) }.map(JSON.integer) ?? number
    // An amount with a decimal point is not made whole: 149.00 is more likely 14900 than 149.
    case "approval_above": return number
    default: return Plan.names.contains(key) ? number : plain
    }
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
