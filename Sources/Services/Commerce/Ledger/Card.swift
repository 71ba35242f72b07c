// A saved payment method.

import Web

/// Only the provider knows its number.
public struct Card: StoredObject, Sendable {
  /// The raw values are Stripe's.
  public enum Kind: String, StoredValue, APIValue, CaseIterable, Sendable {
    case card, link
    case sepaDebit = "sepa_debit"
  }

  public var kind = Kind.card
  public var id = "", brand = "", lastDigits = ""
  public var year: Int64 = 0, month: Int64 = 0
  /// True if it pays without its holder only under an e-mandate.
  public var needsMandate: Bool?
  var mandateID: String?
  /// The country of its bank.
  public var country: String?
  /// The provider's hash of its number.
  public var fingerprint: String?
  /// When the customer entered it, since 1970.
  var addedMilliseconds: Int64?
  /// When the last dispute began that is open or lost, and about a charge that is not in the ledger.
  var disputedMilliseconds: Int64?

  /// The first day of its last month.
  var lastMonth: Day { Day(year: min(max(1970, year), 9999), month: min(max(1, month), 12)) }

  public init() {}
  public mutating func list(_ member: inout Members) {
    member("id", &id)
    member("brand", &brand)
    member("last_digits", &lastDigits)
    member("year", &year)
    member("month", &month)
    member("needs_mandate", &needsMandate)
    member("mandate_id", &mandateID)
    member("kind", &kind)
    member("country", &country)
    member("fingerprint", &fingerprint)
    member("added_ms", &addedMilliseconds)
    member("disputed_ms", &disputedMilliseconds)
  }
}
