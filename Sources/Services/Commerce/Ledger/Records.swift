// What an account's billing keeps. Documents, payments and adjustments are counted from 1 within their account.

import Viewers
import Web

/// An invoice, or a credit note that corrects one. It names no person, and once it has its number it never changes.
public struct Document: StoredObject, Sendable {
  public static let schemaName = "LedgerDocument"
  public struct Line: StoredObject, Sendable {
    public var text = ""
    public var amount: Int64 = 0

    public init() {}
    init(_ text: String, _ amount: Int64) { (self.text, self.amount) = (text, amount) }
    public mutating func list(_ field: inout APIFields) {
      field("text", &text)
      field("amount", &amount)
    }
  }

  /// What an upgrade's amount is made of: so many days' share of what a period costs more.
  struct Share: StoredObject, Sendable {
    var of: Int64 = 0, days: Int64 = 0, inDays: Int64 = 0

    mutating func list(_ field: inout APIFields) {
      field("of", &of)
      field("days", &days)
      field("in_days", &inDays)
    }
  }

  /// Its place in its seller's year; it gets one within seconds.
  public var serial: Int64?
  /// Tells its series from those that were in use before a restore from a backup.
  public var seriesSuffix: String?
  /// The invoice that a credit note is about.
  public var corrects: Int64?
  public var day = Day()
  public var seller = Seller()
  public var country = "", currency = ""
  /// Within the country, such as `NY`.
  public var region: String?
  /// Evidence of the country: that of the payment method's bank, and of the IP address at the last order.
  public var cardCountry: String?, ipCountry: String?
  /// They sum to the total, or to the total without tax where prices are so.
  public var lines: [Line] = []
  public var taxRule = Tax()
  public var tax: Int64 = 0, total: Int64 = 0
  /// The days that it is for, and the one behind them.
  var from = Day(), until = Day()
  var share: Share?
  public var why = ""

  /// -1 for a credit note.
  public var sign: Int64 { corrects == nil ? 1 : -1 }
  /// What is numbered without gaps.
  public var series: String { "\(seller.id)-\(day.year)" + (seriesSuffix.map { "-\($0)" } ?? "") }
  /// `EU-2026-000042`.
  public var number: String? {
    serial.map { "\(series)-\(String(repeating: "0", count: max(0, 6 - "\($0)".count)))\($0)" }
  }

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("serial", &serial)
    field("series_suffix", &seriesSuffix)
    field("corrects", &corrects)
    field("day", &day)
    field("seller", &seller)
    field("country", &country)
    field("region", &region)
    field("card_country", &cardCountry)
    field("ip_country", &ipCountry)
    field("currency", &currency)
    field("lines", &lines)
    field("tax_rule", &taxRule)
    field("tax", &tax)
    field("total", &total)
    field("from", &from)
    field("until", &until)
    field("share", &share)
    field("why", &why)
  }
}

/// One try to have a card pay. It is written down before the provider hears of it.
public struct Payment: StoredObject, Sendable {
  public enum State: String, APIValue, CaseIterable, Sendable { case pending, succeeded, failed }
  public enum Dispute: String, APIValue, CaseIterable, Sendable { case open, won, lost }

  public struct Refund: StoredObject, Sendable {
    public var state = State.pending
    public var amount: Int64 = 0
    public var providerID: String?
    /// True if it was made at the provider.
    public var isExternal: Bool?

    /// Uses up a number under which nothing was refunded.
    static var unused: Refund {
      var refund = Refund()
      refund.state = .failed
      return refund
    }

    public init() {}
    public mutating func list(_ field: inout APIFields) {
      field("state", &state)
      field("amount", &amount)
      field("provider_id", &providerID)
      field("is_external", &isExternal)
    }
  }

  public var state = State.pending
  public var currency = ""
  /// What the card pays, and what the account's credit does.
  public var amount: Int64 = 0, fromCredit: Int64 = 0
  /// A purchase has one only once it is paid. A charge that was credited after a restore has none, and its
  /// `fromCredit` is the negative of its amount.
  public var invoice: Int64?
  public var cardID = ""
  /// The e-mandate that it is made under, or the largest amount of the one that it registers.
  public var mandateID: String?
  public var mandateLimit: Int64?
  /// Where the customer comes back from the bank's page; nil: nobody is there.
  public var returnURL: String?
  public var beganMilliseconds: Int64 = 0
  public var providerID: String?
  /// The bank's page, while it waits for a second factor.
  public var actionURL: String?
  /// The provider's word for why it failed, or a `FailureCode`.
  public var failure: String?
  public var refunds: [Refund] = []
  public var dispute: Dispute?
  /// What the bank has taken back, and the credit that was taken from the customer for it.
  var disputedAmount: Int64 = 0, reclaimed: Int64 = 0
  /// The dispute's fees that are booked. Feature level 2 books the first fee without recording it here.
  var disputeFees: Int64?
  /// When the dispute began, since 1970.
  var disputedMilliseconds: Int64?
  /// True if the cardholder has denied making it.
  var isFraud: Bool?
  public var method = Card.Kind.card
  public var period: ChargedPeriod?
  /// True once the bank has accepted a debit, whose outcome takes days.
  public var isProcessing: Bool?
  /// True if the customer has withdrawn meanwhile.
  var mustRefund: Bool?
  /// What the company has borne because the account's credit did not cover a refund or a recovered charge.
  var goodwill: Int64?

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("state", &state)
    field("currency", &currency)
    field("amount", &amount)
    field("from_credit", &fromCredit)
    field("invoice", &invoice)
    field("card_id", &cardID)
    field("mandate_id", &mandateID)
    field("mandate_limit", &mandateLimit)
    field("return_url", &returnURL)
    field("began_ms", &beganMilliseconds)
    field("provider_id", &providerID)
    field("action_url", &actionURL)
    field("failure", &failure)
    field("refunds", &refunds)
    field("dispute", &dispute)
    field("disputed_amount", &disputedAmount)
    field("reclaimed", &reclaimed)
    field("dispute_fees", &disputeFees)
    field("disputed_ms", &disputedMilliseconds)
    field("is_fraud", &isFraud)
    field("method", &method)
    field("period", &period)
    field("is_processing", &isProcessing)
    field("must_refund", &mustRefund)
    field("goodwill", &goodwill)
  }
}

/// What support does for an account, or wants to.
public struct Adjustment: StoredObject, Sendable {
  public enum Kind: String, APIValue, CaseIterable, Sendable {
    case refund, credit
    case moreDays = "extension"
    case cancel, resume, grant
    case cancelNow = "cancel_now"
    case changePlan = "change_plan"

    /// Whether it gives money or days away, and so counts towards the approval limit.
    public var hasAmount: Bool { [.refund, .credit, .moreDays, .grant].contains(self) }
  }
  public enum State: String, APIValue, CaseIterable, Sendable { case waiting, done, rejected }

  /// The request's, so that it is made once.
  public var id = ""
  public var kind = Kind.credit
  public var state = State.waiting
  /// Minor units; days of an extension or a grant.
  public var amount: Int64 = 0
  /// The plan that is granted, or changed to.
  public var planID: String?
  /// What a grant is worth, in minor units.
  var value: Int64?
  /// The one that is refunded.
  public var payment: Int64?
  public var currency = ""
  var day = Day()
  public var reason = "", author = ""
  public var reviewer: String?

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("id", &id)
    field("kind", &kind)
    field("state", &state)
    field("amount", &amount)
    field("payment", &payment)
    field("currency", &currency)
    field("day", &day)
    field("plan_id", &planID)
    field("value", &value)
    field("reason", &reason)
    field("author", &author)
    field("reviewer", &reviewer)
  }
}

/// What has happened: for support to read, for the company's other systems, and for letters.
public struct Event: StoredObject, Sendable {
  /// Such as `invoice.paid`.
  public var type = ""
  public var atMilliseconds: Int64 = 0
  /// By the customer's calendar.
  public var day = Day()
  public var text = ""
  /// What the account may watch after it.
  public var plan: Plan?
  public var planID: String?
  public var planName: String?
  var interval: PlanTerms.Interval?
  /// The amount of the invoice, payment or refund that it is about, in minor units.
  public var amount: Int64?
  public var currency: String?
  /// The subscription's next renewal, retry, resumption or end.
  public var nextDay: Day?
  /// The last day of access, if this is a cancellation for the end of the period.
  public var lastDay: Day?
  /// The price without tax, if this is the start of an imported subscription.
  var importedNetPrice: Int64?
  var document: Int64?, payment: Int64?
  /// True if it was recorded after a restore, for something that the old cluster did.
  public var isReconciled: Bool?
  /// In a notice or a receipt.
  public var renewal: UpcomingRenewal?

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("type", &type)
    field("at_ms", &atMilliseconds)
    field("day", &day)
    field("text", &text)
    field("plan", &plan)
    field("plan_id", &planID)
    field("plan_name", &planName)
    field("interval", &interval)
    field("amount", &amount)
    field("currency", &currency)
    field("next_day", &nextDay)
    field("last_day", &lastDay)
    field("imported_net_price", &importedNetPrice)
    field("document", &document)
    field("payment", &payment)
    field("is_reconciled", &isReconciled)
    field("renewal", &renewal)
  }
}

/// So many percent off so many months, once for each account.
public struct Promotion: StoredObject, Sendable {
  public var code = ""
  public var percent: Int64 = 0, months: Int64 = 0
  /// The first day on which it is taken no more.
  public var until: Day?
  /// How many accounts may use it.
  public var maxUses: Int64?
  /// True once staff have ended it.
  public var isEnded: Bool?

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("code", &code)
    field("percent", &percent)
    field("months", &months)
    field("max_uses", &maxUses)
    field("is_ended", &isEnded)
    field("until", &until)
  }
}
