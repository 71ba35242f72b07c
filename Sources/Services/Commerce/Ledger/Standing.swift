// Where an account stands now: one row, so that it cannot have two subscriptions.

import Viewers

public struct Subscription: StoredObject, Sendable {
  public enum State: String, StoredValue, CaseIterable, Sendable {
    case trial, active, paused, cancelled
    /// Its invoice is not paid, and it goes on for some days of grace.
    case pastDue = "past_due"
  }

  public var state = State.cancelled
  /// The tiers of `terms` and `nextTerms`. Nothing more is stored of a built-in plan, as in earlier releases.
  private var tier = Plan.basic
  private var nextTier: Plan?
  private var ownTerms: PlanTerms?
  private var nextOwnTerms: PlanTerms?
  /// True while its period is one that another system has sold.
  public internal(set) var isImported: Bool?
  /// The currency of `rate` in such a period, which has no invoice to name it.
  var importedCurrency: String?
  var isImportedTrial: Bool?
  var isEndedByImport: Bool?
  /// The renewal that was moved to this day because of a Stripe subscription.
  var postponedDay: Day?
  /// True while its period is a gift from support.
  public internal(set) var isGranted: Bool?
  /// The prices of `terms` and `nextTerms`.
  var price: AgreedPrice?, nextPrice: AgreedPrice?
  var priceNotice: PriceNotice?
  /// The day of the last renewal that the customer was reminded of.
  var remindedDay: Day?
  /// True on a free plan, if the account has had no other.
  var isTrialUnused: Bool?
  /// The day of the month on which it renews, where the month has it.
  var anchor: Int64 = 1
  /// The period that was billed, and the day behind it.
  var from = Day(), until = Day()
  /// When the next thing happens: it renews or ends, its payment is tried again, its pause is over.
  public var nextDay = Day()
  /// What its plan costs for the whole of this period.
  var rate: Int64 = 0
  /// `months` are those left, with this one.
  var promotion: Promotion?
  /// In place of renewing it ends, or pauses for so many months.
  public var isEnding = false
  public var pauseMonths: Int64 = 0
  /// The first of this period's documents.
  var firstDocument: Int64 = 1
  /// Whether that is an invoice to be paid, or was one when it was paused.
  public var isUnpaid = false
  /// Tries of the schedule to have it paid that have failed.
  var failures: Int64 = 0

  /// Its plan, as it was when it was chosen or last renewed.
  public var terms: PlanTerms {
    get { ownTerms ?? PlanTerms(tier) }
    set {
      tier = newValue.limits.tier
      ownTerms = newValue.isBuiltIn ? nil : newValue
    }
  }

  /// Another plan that it renews with.
  public var nextTerms: PlanTerms? {
    get { nextOwnTerms ?? nextTier.map { PlanTerms($0) } }
    set {
      nextTier = newValue?.limits.tier
      nextOwnTerms = newValue?.isBuiltIn == true ? nil : newValue
    }
  }

  /// After an upgrade this may differ from its plan's interval, which begins with the next period.
  var periodMonths: Int64 { Day.months(inPeriodOf: until - from) }

  /// Whether `nextDay` brings a new period.
  var renewsNext: Bool {
    !isEnding && pauseMonths == 0 && (state == .trial || state == .active || (state == .paused && !isUnpaid))
  }

  /// The first day without access, if it is live and will end or pause instead of renewing.
  public var endDay: Day? {
    guard isLive, isEnding || pauseMonths > 0 else { return nil }
    // While a payment is overdue, `nextDay` is only that of the next attempt.
    return state == .pastDue ? max(until, nextDay) : nextDay
  }

  /// Whether its people may watch.
  public var isLive: Bool { [.trial, .active, .pastDue].contains(state) }

  public init() {}
  public mutating func list(_ member: inout Members) {
    member("state", &state)
    member("plan", &tier)
    member("next_plan", &nextTier)
    member("terms", &ownTerms)
    member("next_terms", &nextOwnTerms)
    member("is_imported", &isImported)
    member("imported_currency", &importedCurrency)
    member("is_trial_unused", &isTrialUnused)
    member("is_imported_trial", &isImportedTrial)
    member("is_ended_by_import", &isEndedByImport)
    member("postponed_day", &postponedDay)
    member("is_granted", &isGranted)
    member("price", &price)
    member("next_price", &nextPrice)
    member("price_notice", &priceNotice)
    member("reminded_day", &remindedDay)
    member("anchor", &anchor)
    member("from", &from)
    member("until", &until)
    member("next_day", &nextDay)
    member("rate", &rate)
    member("promotion", &promotion)
    member("is_ending", &isEnding)
    member("pause_months", &pauseMonths)
    member("first_document", &firstDocument)
    member("is_unpaid", &isUnpaid)
    member("failures", &failures)
  }
}

/// What comes to be if it is paid for. Until then nothing is issued, so a card that fails leaves no invoice behind.
public struct Order: StoredObject, Sendable {
  public var subscription = Subscription()
  /// Nil where it costs nothing now.
  public var invoice: Document?

  public init() {}
  public mutating func list(_ member: inout Members) {
    member("subscription", &subscription)
    member("invoice", &invoice)
  }
}

public struct Standing: StoredObject, Sendable {
  /// Whose prices and calendar it has.
  public var country: String?
  /// Within the country, such as `NY`.
  public var region: String?
  /// That of the IP address at its last order.
  public var ipCountry: String?
  public var subscription: Subscription?
  public var instruction: RenewalInstruction?
  var withdrawal: Withdrawal?
  public internal(set) var stall: RenewalStall?
  /// True if its card has had a trial on another account.
  public var isTrialDenied: Bool?
  /// The provider's own subscriptions that are known to be for other products.
  var otherSubscriptions: [String]?
  /// The pending payment's.
  var order: Order?
  /// By currency; below zero what was too little to charge, and goes with the next invoice.
  public var credit: [String: Int64] = [:]
  /// Promotions' codes and gifts' digests that it has had.
  var redeemed: [String] = []
  /// A gift that it is about to claim.
  public var claim: String?
  /// The provider's names for it, and for the page on which it was last asked for a card.
  public var customerID: String?, setupID: String?
  public var card: Card?
  /// True while its card is one that an imported customer has saved, or has yet to be looked up.
  public internal(set) var isCardAtProvider: Bool?
  var isCardWarned = false
  /// Why the subscription has to end as soon as no payment is pending.
  public var mustEnd: String?
  public var isErased = false
  /// When the customer cancelled, if billing was paused after a restore at that time.
  var cancelledMilliseconds: Int64?
  /// By so much its calendar is ahead, with the test provider.
  public var daysAhead: Int64 = 0
  /// How much it has asked for on the last day that it did.
  var wishDay = Day()
  var wishes: Int64 = 0
  /// How many it has.
  public var entries: Int64 = 0, events: Int64 = 0

  /// As a price book names it: `DE`, or `US-NY`.
  var place: String? { country.map { country in region.map { "\(country)-\($0)" } ?? country } }

  /// What its people may watch.
  public var terms: PlanTerms? { subscription?.isLive == true ? subscription?.terms : nil }
  public var plan: Plan? { terms?.limits.tier }

  /// The imported customer whose saved card has yet to be looked up.
  public var customerWithSavedCard: String? { isCardAtProvider == true && card == nil && !isErased ? customerID : nil }

  public var summary: SubscriptionSummary? {
    var summary = SubscriptionSummary()
    summary.terms = PlanTerms(.basic)
    summary.customerID = customerID
    // An imported customer without a plan has no state.
    guard let subscription else { return isCardAtProvider == true ? summary : nil }
    summary.terms = subscription.terms
    summary.state = subscription.state.rawValue
    summary.isEnding = subscription.isEnding
    if let price = subscription.price, price.isFixed == true {
      summary.ownAmount = Currency.decimal(price.amount, in: price.currency)
      summary.ownCurrency = price.currency
    }
    if terms?.isFree == false {
      summary.paidUntil = "\((subscription.isUnpaid ? subscription.from : subscription.nextDay) + -1)"
    }
    return summary
  }

  public init() {}
  public mutating func list(_ member: inout Members) {
    member("country", &country)
    member("subscription", &subscription)
    member("region", &region)
    member("ip_country", &ipCountry)
    member("instruction", &instruction)
    member("withdrawal", &withdrawal)
    member("stall", &stall)
    member("is_trial_denied", &isTrialDenied)
    member("other_subscriptions", &otherSubscriptions)
    member("order", &order)
    member("credit", &credit)
    member("redeemed", &redeemed)
    member("claim", &claim)
    member("customer_id", &customerID)
    member("setup_id", &setupID)
    member("card", &card)
    member("is_card_at_provider", &isCardAtProvider)
    member("is_card_warned", &isCardWarned)
    member("must_end", &mustEnd)
    member("is_erased", &isErased)
    member("cancelled_ms", &cancelledMilliseconds)
    member("days_ahead", &daysAhead)
    member("wish_day", &wishDay)
    member("wishes", &wishes)
    member("entries", &entries)
    member("events", &events)
  }
}
