// The JSON of the customer list, its export and its import.

import AccountRecords
import Base
import Viewers
import Web

public struct Customer: APIListItem {
  public static let listName = "customers"
  public static var blank: Self { Self() }
  public var email = ""
  public var userID = UUID.blank
  public var country: String?
  public var createdMilliseconds: Int64?
  public var plan: String?
  public var planName: String?
  public var status: String?
  public var paidUntil: String?
  var stripeCustomer: String?
  var amount: String?
  var currency: String?
  var interval: String?
  var details = AccountDetails()
  var newsConsentMilliseconds: Int64?

  public mutating func list(_ field: inout APIFields) {
    field("email", &email)
    field("user_id", &userID)
    field("country", &country)
    field("created_at_ms", &createdMilliseconds)
    field("plan", &plan, "The plan's ID.")
    field("plan_name", &planName)
    field("status", &status, "Of the subscription: trial, active, ending, past_due, paused or cancelled.")
    field("paid_until", &paidUntil, "The last paid day, such as 2027-03-31.")
    field("stripe_customer", &stripeCustomer)
    field("amount", &amount, "An imported price that does not follow the price book, such as 3.99.")
    field("currency", &currency)
    field("interval", &interval)
    details.list(&field)
    field("news_consent_at_ms", &newsConsentMilliseconds, "When it agreed to news by email. Absent without consent.")
  }
}

public struct CustomerExportPage: APIObject {
  public static var blank: Self { Self() }
  public var csv = ""
  public var count = 0
  public var nextCursor: String?

  public mutating func list(_ field: inout APIFields) {
    field("csv", &csv, "Whole lines. The first page begins with the header.")
    field("count", &count, "The customers on this page.")
    field.nextCursor(&nextCursor)
  }
}

public struct ImportedCustomer: APIObject, Hashable, Sendable {
  public static var blank: Self { Self() }
  /// In one request.
  public static let maxBatch = 200
  /// Where Stripe is asked about each, at a limited rate.
  public static let maxStripeBatch = 50
  /// In its file.
  public var line: Int?
  var address = EmailAddress.blank
  public var name: String?
  public var country: String?
  public var language: String?
  public var plan: String?
  public var paidUntil: String?
  public var stripeCustomer: String?
  public var isEnding: Bool?
  public var isTrial: Bool?
  public var stripeSubscription: String?
  public var amount: String?
  public var currency: String?
  public var interval: PlanTerms.Interval?
  public var unreadColumn: String?

  public var email: String { address.text }

  public mutating func list(_ field: inout APIFields) {
    field("line", &line)
    field("email", &address)
    field("name", &name) { try $0.text(maxBytes: 64) }
    field("country", &country) { try $0.country() }
    field("language", &language) { try $0.languageTag() }
    field("plan", &plan)
    field("paid_until", &paidUntil) { try $0.text(maxBytes: 10) }
    field("stripe_customer", &stripeCustomer) { try $0.identifier() }
    field("is_ending", &isEnding)
    field("is_trial", &isTrial)
    field("stripe_subscription", &stripeSubscription, "This service's among the customer's, or none.") {
      try $0.identifier()
    }
    field("amount", &amount, "The price of one interval, such as 3.99.") { try $0.text(maxBytes: 20) }
    field("currency", &currency) { try $0.identifier(maxBytes: 3) }
    field("interval", &interval)
    field(
      "unread_column", &unreadColumn,
      "A column whose value could stop a charge. The row is refused unless a live Stripe subscription decides."
    ) { try $0.text(maxBytes: 256) }
  }

  public func validate(_ request: RequestValue) throws(Problem) {
    if plan == nil, paidUntil != nil { throw request["plan"].refused("A paid-until date needs a plan.") }
  }
}

public struct CustomerImportReport: APIObject {
  public struct Note: APIObject {
    public static var blank: Self { Self() }
    public var line = 0
    public var why = ""

    public mutating func list(_ field: inout APIFields) {
      field("line", &line, "The customer's field line, or else its line in the body.")
      field("why", &why)
    }
  }

  public struct Renewal: APIObject {
    public static var blank: Self { Self() }
    public var email = ""
    public var plan = ""
    public var interval = PlanTerms.Interval.month
    public var amount = ""
    public var day = ""

    public mutating func list(_ field: inout APIFields) {
      field("email", &email)
      field("plan", &plan)
      field("interval", &interval)
      field("amount", &amount, "With tax, such as EUR 6.99.")
      field("day", &day, format: "date")
    }
  }

  public static var blank: Self { Self() }
  public var created = 0
  public var existing = 0
  public var subscriptions = 0
  public var invited = 0
  public var ending = 0
  public var renewals: [Renewal] = []
  public var problems: [Note] = []
  public var warnings: [Note] = []

  public mutating func list(_ field: inout APIFields) {
    field("created", &created, "New accounts.")
    field("existing", &existing, "Customers who already had an account.")
    field("subscriptions", &subscriptions, "Subscriptions that were taken over, extended or corrected.")
    field("invited", &invited, "Invitations that were queued.")
    field("ending", &ending, "Subscriptions that will not renew.")
    field("renewals", &renewals, "What each of the others will next be charged.")
    field("problems", &problems, "The customers that were refused.")
    field("warnings", &warnings)
  }

  public mutating func add(_ other: Self) {
    created += other.created
    existing += other.existing
    subscriptions += other.subscriptions
    invited += other.invited
    ending += other.ending
    renewals += other.renewals
    problems += other.problems
    warnings += other.warnings
  }
}

extension Problem {
  /// What a report says about a refused customer.
  public var asRowProblem: String {
    (pointer.map { $0.isEmpty ? "" : "\($0.dropFirst()): " } ?? "") + (detail.isEmpty ? title : detail)
  }
}
