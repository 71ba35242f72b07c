// The JSON of the billing routes for support and operators.

import Base
import Ledger
import Viewers
import Web

public struct CustomerBilling: APIObject {
  public static var blank: Self { Self() }
  public var standing = Standing()
  public var currency: String?
  public var documents: [JSON] = []
  /// A payment's number is its position, so one that this release cannot read must stay in the list.
  public var payments: [JSON] = []
  public var adjustments: [JSON] = []
  var currencyUnits: [String: Int64] = [:]
  public var refundable: [Int64] = []
  public var renewal: UpcomingRenewal?
  var plans: [JSON] = []

  public mutating func list(_ field: inout APIFields) {
    field("account", &standing)
    field("currency", &currency)
    field("documents", &documents, "Invoices and credit notes as they are stored, each with its number.")
    field("payments", &payments)
    field("adjustments", &adjustments)
    field("currency_units", &currencyUnits, "How many minor units each currency has.")
    field("refundable", &refundable, "For each payment, the amount that can still be refunded.")
    field("renewal", &renewal, "The next renewal's terms, day, total and currency. Absent if none is coming.")
    field("plans", &plans, "Those that the account can have, each with its id, name and interval.")
  }
}

public struct BillingEvents: APIObject {
  public static var blank: Self { Self() }
  public var events: [JSON] = []

  public mutating func list(_ field: inout APIFields) {
    field("events", &events, "As they are stored, each with its sequence number.")
  }
}

public struct ReplayRequest: APIObject {
  static let note = "Start after this event sequence number. Default: from the first event."
  public static var blank: Self { Self() }
  public var after = 0

  public mutating func list(_ field: inout APIFields) {
    field("after", &after, Self.note, presence: .defaulted) { try $0.int(in: 0 ... .max) }
  }
}

public struct AdjustmentRequest: APIObject {
  public static var blank: Self { Self() }
  public var kind = Adjustment.Kind.credit
  public var reason = ""
  public var amount: Int64?
  public var payment: Int?
  public var planID: String?
  public var isAdditional: Bool?

  public mutating func list(_ field: inout APIFields) {
    field("kind", &kind)
    field("reason", &reason)
    // The kind decides their limits, so `validate` reads these two.
    field("amount", &amount, "Amount in minor units, or days for an extension or a grant. Omit it for a full refund.") {
      _ in nil
    }
    field("payment", &payment, "Number of the payment to refund.") { _ in nil }
    field("plan_id", &planID, "For change_plan and grant.") { try $0.identifier(maxBytes: 32) }
    field(
      "is_additional", &isAdditional, "Refund even though the same amount was refunded at the provider.")
  }

  public mutating func validate(_ request: RequestValue) throws(Problem) {
    if kind == .grant || kind == .changePlan { planID = try request["plan_id"].identifier(maxBytes: 32) }
    guard kind.hasAmount else { return }
    if kind == .refund { payment = try request["payment"].int(in: 1...1_000_000) }
    if kind == .refund, request.optional("amount") == nil { return }
    amount = try request["amount"].integer(in: 1...(kind == .moreDays || kind == .grant ? 366 : Currency.maxAmount))
  }
}

public struct NumberedAdjustment: StoredObject {
  public var adjustment = Adjustment()
  public var number: Int64 = 0

  public init() {}
  public mutating func list(_ member: inout Members) {
    adjustment.list(&member)
    member("number", &number)
  }
}

public struct AdjustmentReview: APIObject {
  public static var blank: Self { Self() }
  public var isApproved = false

  public mutating func list(_ field: inout APIFields) { field("is_approved", &isApproved) }
}

public struct TestClockRequest: APIObject {
  public static var blank: Self { Self() }
  public var daysAhead = 0

  public mutating func list(_ field: inout APIFields) { field("days_ahead", &daysAhead) { try $0.int(in: 0...3650) } }
}

public struct TestClockDate: APIObject {
  public static var blank: Self { Self() }
  public var today = ""

  public mutating func list(_ field: inout APIFields) { field("today", &today, format: "date") }
}

public struct PriceBookVersions: APIObject {
  struct CurrencyRule: APIObject {
    static var blank: Self { Self() }
    var unit: Int64 = 1
    var minPrice: Int64 = 0

    mutating func list(_ field: inout APIFields) {
      field("unit", &unit, "Minor units in one of the currency.")
      field("min_price", &minPrice, "In minor units.")
    }
  }

  public static var blank: Self { Self() }
  public var versions: [JSON] = []
  var hasExample = false
  public var today = ""
  var countries: [String] = []
  var currencies: [String: CurrencyRule] = [:]

  public mutating func list(_ field: inout APIFields) {
    field("versions", &versions)
    field("has_example", &hasExample, "Whether the first version is the test provider's example.")
    field("today", &today, "In UTC.", format: "date")
    field("countries", &countries, "The country codes that a market may have.")
    field("currencies", &currencies, "The currencies that prices may have, by code.")
  }
}

struct SubscriptionImportRequest: APIObject {
  static var blank: Self { Self() }
  var imported = ImportedSubscription()
  private var plan = ""
  var result = ImportedSubscription.Result.unchanged

  mutating func list(_ field: inout APIFields) {
    field("plan", &plan, "A plan's ID or name. It may be retired.")
    field("paid_until", &imported.paidUntil, "The last paid day. A free plan needs none.", format: "date")
    field("stripe_customer", &imported.customerID, "The customer whose saved card pays the renewals.")
    field("is_ending", &imported.isEnding, "Whether it ends after its paid days.", presence: .defaulted)
    field("stop_stripe", &imported.options.stopsStripe, "Stop a live Stripe subscription.", presence: .defaulted)
    field("result", &result, presence: .responseOnly)
  }

  mutating func validate(_ request: RequestValue) { imported.plan = plan }
}

/// The outline of a price book. `PriceBook.Version` reads it.
struct PriceBookRequest: APIObject {
  static var blank: Self { Self() }
  var from = ""
  var plans: [JSON]?
  var sellers = JSON.null
  var markets: [JSON] = []

  mutating func list(_ field: inout APIFields) {
    field("from", &from, "A date at least two days ahead, or now.")
    field("plans", &plans, "Default: the built-in basic, standard and premium.")
    field("sellers", &sellers)
    field("markets", &markets)
  }
}

public struct PromotionRequest: APIObject {
  public static var blank: Self { Self() }
  public var code = ""
  public var percent = 0
  public var months = 0
  public var until: String?
  public var maxUses: Int?

  public mutating func list(_ field: inout APIFields) {
    field("code", &code) { try $0.identifier(maxBytes: 32).uppercased() }
    field("percent", &percent) { try $0.int(in: 1...100) }
    field("months", &months) { try $0.int(in: 1...36) }
    field("max_uses", &maxUses, "How many accounts may use the code.") { try $0.int(in: 1...1_000_000) }
    field("until", &until, "The first day on which the code is no longer accepted.", format: "date") {
      try $0.day().description
    }
  }
}

public struct PromotionList: APIObject {
  public static var blank: Self { Self() }
  public var promotions: [JSON] = []

  public mutating func list(_ field: inout APIFields) {
    field("promotions", &promotions, "As they are stored. One with max_uses also has uses.")
  }
}

public struct GiftRequest: APIObject {
  public static var blank: Self { Self() }
  public var amount: Int64 = 0
  public var currency = ""

  public mutating func list(_ field: inout APIFields) {
    // Its limits depend on the price book, so the route checks it.
    field("amount", &amount, "Amount in minor units.") { $0.json.integer ?? 0 }
    field("currency", &currency)
  }
}

public struct ResumeRequest: APIObject {
  public static var blank: Self { Self() }
  public var isDryRun = false

  public mutating func list(_ field: inout APIFields) {
    field("is_dry_run", &isDryRun, "Only report what would be recorded.", presence: .defaulted)
  }
}
