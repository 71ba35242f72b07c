// A saved payment method.

import Web

/// Only the provider knows its number.
public struct Card: StoredObject, Sendable {
  public static let schemaName = "SavedCard"
  /// The raw values are Stripe's.
  public enum Kind: String, APIValue, CaseIterable, Sendable {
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
  public mutating func list(_ field: inout APIFields) {
    field("id", &id)
    field("brand", &brand)
    field("last_digits", &lastDigits)
    field("year", &year)
    field("month", &month)
    field("needs_mandate", &needsMandate)
    field("mandate_id", &mandateID)
    field("kind", &kind)
    field("country", &country)
    field("fingerprint", &fingerprint)
    field("added_ms", &addedMilliseconds)
    field("disputed_ms", &disputedMilliseconds)
  }
}
