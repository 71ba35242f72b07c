// What the operator decides about the storefront.

import Web

public struct StorefrontSettings: APIObject {
  public static var blank: Self { Self() }
  public var isOn = false
  public var allowsIndexing = true
  public var defaultCountry: String?

  public mutating func list(_ field: inout APIFields) {
    field("is_on", &isOn, "Whether visitors see titles and prices without an account.")
    field("allows_indexing", &allowsIndexing, "Whether search engines may list the pages.", presence: .defaulted)
    field("default_country", &defaultCountry, "Whose prices a visitor from an unknown country sees.") {
      try $0.country()
    }
  }
}
