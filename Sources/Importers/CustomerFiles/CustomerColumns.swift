// Which column of a file holds which field of a customer.

import Records

enum CustomerField: String, CaseIterable {
  case email, name, country, language, plan, status, renews, amount, currency, interval, quantity, ignore
  case paidUntil = "paid_until"
  case stripeCustomer = "stripe_customer"
  case stripeSubscription = "stripe_subscription"
  case intervalCount = "interval_count"
  case endedAt = "ended_at"
  case isEnding = "is_ending"

  /// Other headers for it, without spaces and punctuation.
  fileprivate var synonyms: [String] {
    switch self {
    case .email: ["emailaddress", "customeremail", "useremail", "mail", "emailadresse"]
    case .name: ["fullname", "customername", "firstname"]
    case .country: ["countrycode", "addresscountry", "billingcountry", "customercountry"]
    case .language: ["locale", "lang"]
    case .plan: ["planid", "planname", "subscriptionplan"]
    case .status: ["subscriptionstatus", "patronstatus"]
    case .amount: ["planamount", "pledgeamount", "recurringamount"]
    case .currency: ["plancurrency", "currencycode"]
    case .interval: ["planinterval", "billinginterval", "billingperiod", "chargefrequency"]
    case .endedAt: ["endedatutc"]
    case .quantity, .intervalCount, .stripeSubscription: []
    case .renews: ["autorenew"]
    case .paidUntil: ["paidthrough", "currentperiodend", "currentperiodendutc", "expires", "expiresat"]
    case .stripeCustomer: ["stripecustomerid", "stripeid", "customerid"]
    case .isEnding: ["cancelatperiodend", "cancelled", "canceled"]
    case .ignore: ["userid", "createdat", "termsversion", "privacyversion"]
    }
  }
}

struct CustomerColumns {
  private var fields: [String: CustomerField] = [:]

  /// - Parameter mapping: as in `Mail=email,Notes=ignore`.
  init(_ mapping: String) throws(RecordFailure) {
    for pair in mapping.split(separator: ",") {
      let sides = pair.split(separator: "=").map(\.withoutPadding)
      guard sides.count == 2, let field = CustomerField(rawValue: sides[1].lowercased()) else {
        let names = CustomerField.allCases.map(\.rawValue).joined(separator: ", ")
        throw RecordFailure("--columns takes pairs such as Mail=email. The fields are \(names).")
      }
      fields[Self.key(sides[0].shortened)] = field
    }
    let mapped = Set(fields.values).subtracting([.ignore])
    for field in CustomerField.allCases where !mapped.contains(field) {
      for key in [Self.key(field.rawValue)] + field.synonyms where fields[key] == nil { fields[key] = field }
    }
  }

  subscript(header: String) -> CustomerField? { fields[Self.key(header.shortened)] }

  static func key(_ text: String) -> String { text.lowercased().filter { $0.isLetter || $0.isNumber } }
}
