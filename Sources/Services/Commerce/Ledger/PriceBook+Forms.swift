// Price books as people write them: other spellings of the same values, and a summary of how one was understood.

import Base
import Text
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
    let limits = (book["plans"]?.array ?? []).compactMap { $0["max_streams"]?.number }
    return !hasInteger(book) && (rates + limits).contains { $0 == $0.rounded() }
  }

  /// The book with another `from`.
  public static func dated(_ book: JSON, from: JSON) -> JSON {
    book.members.map { .object([JSON.Member("from", from)] + $0.filter { $0.key != "from" }) } ?? book
  }

  private static func normalized(_ json: JSON, key: String, hasOnlyDecimals: Bool) -> JSON {
    if let items = json.array {
      return .array(items.map { normalized($0, key: key, hasOnlyDecimals: hasOnlyDecimals) })
    }
    if let members = json.members {
      return .object(
        members.map { member in
          // A plan's ID may be any word, also one that names a field.
          let meaning = key == "prices" ? "price" : member.key
          return JSON.Member(member.key, normalized(member.value, key: meaning, hasOnlyDecimals: hasOnlyDecimals))
        })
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
    case "basis_points", "trial_days", "max_streams", "max_downloads", "max_lines": return whole
    case "tier", "interval": return text.map { .string($0.lowercased()) } ?? json
    default:
      guard key == "approval_above" || key == "price" else { return plain }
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
    let isNow = json["from"] == "now"
    do {
      try self.init(RequestValue(isNow ? PriceBook.dated(json, from: Day().json) : json))
      isImmediate = isNow
    } catch {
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

  public var hasOwnPlans: Bool { planList.isOwn }

  /// A table with a heading and one row for each plan.
  public var planSummary: [[String]] {
    let rows = planList.plans.map { plan -> [String] in
      let limits = plan.limits
      let isSold = listed.contains { $0.market.plan(plan.id) != nil }
      let state = isSold ? "on sale" : "no price"
      return [
        plan.id, plan.name, plan.interval.rawValue, limits.tier.rawValue, "\(limits.maxStreams)",
        "\(limits.maxDownloads)", "\(limits.maxLines)p", planList.retiredIDs.contains(plan.id) ? "retired" : state,
      ]
    }
    return [["PLAN", "NAME", "INTERVAL", "TIER", "STREAMS", "DOWNLOADS", "RESOLUTION", "STATE"]] + rows
  }

  /// A table with a heading and one row for each market.
  public var summary: [[String]] {
    let rows = listed.map { countries, market -> [String] in
      let prices = planList.plans.map { plan in
        market.plan(plan.id).map { Currency.text($0.price, in: market.currency.code) } ?? "-"
      }
      let tax = market.tax
      let taxText = tax.rate.isZero ? "none" : "\(tax.name) \(tax.rate) \(tax.isIncluded ? "included" : "added")"
      return [countries.joined(separator: " ")] + prices + [taxText, market.seller.name]
    }
    return [["COUNTRIES"] + planList.plans.map { $0.id.uppercased() } + ["TAX", "SELLER"]] + rows
  }
}
