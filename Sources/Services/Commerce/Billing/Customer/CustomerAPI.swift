// The JSON of the customer's billing routes, apart from the `Overview`.

import Ledger
import Viewers
import Web

/// Only a path is accepted, so that the provider's page cannot send a customer to another site.
struct ReturnPath: APIObject {
  static var blank: Self { Self() }
  var path = "/membership"

  mutating func list(_ field: inout APIFields) {
    field(
      "return_path", &path, "Path to return to from the payment provider's page. Default: /membership.",
      presence: .defaulted
    ) { try $0.text(maxBytes: 512) }
  }

  func url(for request: WebRequest) throws(Problem) -> String {
    guard path.hasPrefix("/"), path.utf8.allSatisfy({ (0x21...0x7E).contains($0) }) else {
      throw request.json["return_path"].refused("Expected a path, such as /membership.")
    }
    return request.arrival.origin + path
  }
}

struct PlanChoice: APIObject {
  static var blank: Self { Self() }
  var planID: String?
  var tier: Plan?
  var code: String?
  var returnPath = ReturnPath()
  var expectedTotal: Int64?

  mutating func list(_ field: inout APIFields) {
    field("plan_id", &planID, "The plan_id of an offer.") { try $0.identifier(maxBytes: 32) }
    field(
      "plan", &tier, "Without plan_id: the account's paid plan if it has this tier, or else the tier's first offer.")
    field("code", &code, "A promotion code.") { try $0.text(maxBytes: 64) }
    returnPath.list(&field)
    field("expected_total", &expectedTotal, "The total shown in the offer. The request fails if the total has changed.")
    { try $0.integer(in: 0...Currency.maxAmount) }
  }

  func validate(_ request: RequestValue) throws(Problem) {
    if planID == nil, tier == nil { throw request["plan"].refused("Name a plan with plan_id, or a tier with plan.") }
  }
}

struct Cancellation: APIObject {
  enum Time: String, APIValue, CaseIterable {
    case periodEnd = "period_end"
    case now, never
  }

  static var blank: Self { Self() }
  var when = Time.periodEnd

  mutating func list(_ field: inout APIFields) { field("when", &when) }

  func apply(to record: inout BillingRecord, _ processor: PaymentProcessor) async throws {
    // The credit for unused days depends on the date, which is in doubt.
    if when == .now, record.restore.hasTimeGap { try record.restore.requireRunning() }
    let isPaused = record.restore.awaitsComparison
    try await processor.act(on: &record, isSettledFirst: when == .never) {
      try when == .now ? $0.endNow() : $0.setEnding(when != .never, pauseMonths: 0)
      if isPaused { $0.noteCancellation(when != .never) }
    }
  }
}

struct BillingDetails: APIObject {
  static var blank: Self { Self() }
  var buyer = Buyer.blank
  var region: String?

  mutating func list(_ field: inout APIFields) {
    buyer.list(&field)
    field("region", &region, "The state or province, such as NY. If it is absent, it stays as it is.") {
      try $0.text(maxBytes: 6)
    }
  }
}

struct PauseRequest: APIObject {
  static var blank: Self { Self() }
  var months = 0

  mutating func list(_ field: inout APIFields) {
    field("months", &months, "1 to 3, or 0 to cancel a scheduled pause.") { try $0.int(in: 0...3) }
  }
}

public struct GiftCode: APIObject {
  public static var blank: Self { Self() }
  public var code = ""

  public mutating func list(_ field: inout APIFields) { field("code", &code) { try $0.text(maxBytes: 64) } }
}

struct CardSetupPage: APIObject {
  static var blank: Self { Self() }
  var url = ""

  mutating func list(_ field: inout APIFields) { field("url", &url, format: "uri") }
}

struct ListedDocument: APIListItem {
  static let schemaName = "BillingDocument"
  static var blank: Self { Self() }
  static let listName = "documents"
  var number = ""
  var day = ""
  var isCreditNote = false
  var total: Int64 = 0
  var currency = ""
  var unit = 1
  var htmlURL = ""
  var pdfURL = ""

  mutating func list(_ field: inout APIFields) {
    field("number", &number)
    field("day", &day, format: "date")
    field("is_credit_note", &isCreditNote)
    field("total", &total)
    field("currency", &currency)
    field("unit", &unit)
    field("html_url", &htmlURL, format: "uri")
    field("pdf_url", &pdfURL, format: "uri")
  }
}
