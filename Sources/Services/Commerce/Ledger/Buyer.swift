// What a customer wants on their invoices. It is personal data, so it is stored apart from the documents.

import Web

public struct Buyer: APIObject, Equatable, Sendable {
  public static var blank: Self { Self() }
  public var name: String?
  public var address: String?
  public var taxID: String?

  public mutating func list(_ field: inout APIFields) {
    field("name", &name) { try $0.text(maxBytes: 200) }
    field("address", &address, "On one line.") { try $0.text(maxBytes: 400) }
    field("tax_id", &taxID, "It is printed, but not verified, and does not change the tax.") {
      try $0.text(maxBytes: 40)
    }
  }
}
