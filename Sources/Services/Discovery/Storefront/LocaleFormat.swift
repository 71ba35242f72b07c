// Prices and country names in a visitor's language, as a browser's `Intl` writes them at the checkout.

import CLocale
import Viewers

struct LocaleFormat {
  private static let capacity: Int32 = 128

  /// A BCP 47 tag.
  let language: String

  /// - Parameter amount: in minor units.
  func money(_ amount: Int64, of offers: PlanOffers) -> String {
    let value = Double(amount) / Double(offers.unit)
    let decimals = Int32("\(offers.unit)".count - 1)
    let currency = Array(offers.currency.utf16) + [0]
    return text { unsafe locale_money(language, value, decimals, currency, &$0, Self.capacity) }
      ?? "\(offers.currency) \(value)"
  }

  func name(ofCountry code: String) -> String {
    text { unsafe locale_country(language, "und_" + code, &$0, Self.capacity) } ?? code
  }

  private func text(_ write: (inout [UInt16]) -> Int32) -> String? {
    var output = [UInt16](repeating: 0, count: Int(Self.capacity))
    let length = Int(write(&output))
    return length > 0 ? String(decoding: output.prefix(length), as: UTF16.self) : nil
  }
}
