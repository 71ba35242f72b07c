// Recognises the values that limit where, when or to whom a title is shown, whatever their column is called.

import Records
import Text
import Viewers

enum RestrictionShape {
  private static let plans: Set = ["basic", "standard", "premium", "plus", "pro", "vip", "paid", "svod", "tvod", "ppv"]
  private static let ticks: Set = ["x", "✓", "✔", "✗", "✘"]
  /// A longer value is prose, unless it lists countries.
  private static let maxBytes = 64

  static func matches(_ text: String) -> Bool {
    if CountryList.matches(text) { return true }
    guard text.utf8.count <= maxBytes, !text.contains("://") else { return false }
    let text = text.withoutFullWidthForms
    let words = text.lowercased().split { !$0.isLetter }.map(String.init)
    return ColumnScreen.flag(text) != nil || ticks.contains(text.lowercased()) || isDate(text) || isAge(text)
      || (words.count <= 3 && !plans.isDisjoint(with: words))
  }

  /// Also a year, 20261231, and Unix time in seconds or milliseconds.
  private static func isDate(_ text: String) -> Bool {
    if TypedDate.Order.allCases.contains(where: { TypedDate(text, order: $0) != nil }) { return true }
    if Double(text) != nil, Int(text) == nil { return false }
    return text.split { !$0.isASCII || !$0.isNumber }.contains { digits in
      [4, 8].contains(digits.count) ? digits.hasPrefix("20") : [10, 13].contains(digits.count) && digits.first == "1"
    }
  }

  private static func isAge(_ text: String) -> Bool {
    if let number = Double(text) { return (0...21).contains(number) && number == number.rounded() }
    return Maturity(understanding: text, country: nil) != nil
  }
}
