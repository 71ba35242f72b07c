// How an account stands, as its customer is told. Amounts are minor units: so many of them are `unit`.

import Ledger
import Viewers
import Web

struct Overview: APIObject {
  struct Offer: APIObject {
    static let schemaName = "PlanOffer"
    static var blank: Self { Self() }
    var terms = PlanTerms()
    var isRetired = false
    var price: Int64 = 0
    var currency = ""
    var unit: Int64 = 1
    var total: Int64 = 0
    var toPay: Int64 = 0
    var renewsOn = ""
    var nextTotal: Int64 = 0
    var isTrial = false
    var isLater = false
    var isTaxAdded = false
    var isOwnPrice = false

    mutating func list(_ field: inout APIFields) {
      field("plan", &terms.limits.tier, "The plan's tier.")
      field("plan_id", &terms.id)
      field("plan_name", &terms.name)
      field("interval", &terms.interval)
      field("is_retired", &isRetired, "Whether only its subscribers can have it.")
      field("price", &price, "For one interval, in minor units.")
      field("currency", &currency, "A retired plan keeps its currency if the country gets another.")
      field("unit", &unit)
      field("max_streams", &terms.limits.maxStreams)
      field("max_downloads", &terms.limits.maxDownloads)
      field("max_lines", &terms.limits.maxLines)
      field("total", &total, "Total of today's invoice for this plan, including tax.")
      field("to_pay", &toPay, "The part of the total that would be charged to the card.")
      field("renews_on", &renewsOn, format: "date")
      field("next_total", &nextTotal, "Total of the invoice on renews_on.")
      field("is_tax_added", &isTaxAdded)
      field("is_own_price", &isOwnPrice, "Whether it is an imported price, which a change of plan gives up.")
      field("is_trial", &isTrial)
      field("is_later", &isLater, "Whether the plan would start only with the next period.")
    }
  }

  struct Discount: APIObject {
    static let schemaName = "BillingDiscount"
    static var blank: Self { Self() }
    var percent = 0
    var months = 0

    mutating func list(_ field: inout APIFields) {
      field("percent", &percent)
      field("months", &months)
    }
  }

  struct ShownCard: APIObject {
    static let schemaName = "PaymentCard"
    static var blank: Self { Self() }
    var kind = Card.Kind.card
    var brand = ""
    var lastDigits = ""
    var year = 0
    var month = 0

    mutating func list(_ field: inout APIFields) {
      field("kind", &kind, "Only a card has a year and a month. Link has no digits.")
      field("brand", &brand)
      field("last_digits", &lastDigits)
      field("year", &year)
      field("month", &month)
    }
  }

  struct LastPayment: APIObject {
    static let schemaName = "LastPayment"
    static var blank: Self { Self() }
    var payment = Payment()
    var isRenewal = false

    mutating func list(_ field: inout APIFields) {
      field("state", &payment.state)
      field("action_url", &payment.actionURL)
      field("failure", &payment.failure)
      field("is_processing", &payment.isProcessing, "Whether it is a debit that takes days. The plan runs meanwhile.")
      field("is_renewal", &isRenewal, "Whether it was made without the customer.")
    }
  }

  static let schemaName = "BillingOverview"
  static var blank: Self { Self() }
  var state = "none"
  var plan: Plan?
  var nextPlan: Plan?
  var planID: String?
  var planName: String?
  var interval: PlanTerms.Interval?
  var nextPlanID: String?
  var isImported: Bool?
  var nextDay: String?
  var nextTotal: Int64?
  var isEnding: Bool?
  var pauseMonths: Int?
  var isUnpaid: Bool?
  var remedy: PaymentRemedy?
  var isGranted: Bool?
  var withdrawalDays: Int64 = 0
  var withdrawalUntil: String?
  var region: String?
  var regions: [String] = []
  var country: String?
  var countries: [String] = []
  var currency: String?
  var unit: Int?
  var isTaxAdded: Bool?
  var credit: Int64?
  var offers: [Offer] = []
  var discount: Discount?
  var card: ShownCard?
  var payment: LastPayment?

  mutating func list(_ field: inout APIFields) {
    field("state", &state, kind: .oneOf(["none"] + Subscription.State.allCases.map(\.rawValue)))
    field("plan", &plan)
    field("next_plan", &nextPlan)
    field("plan_id", &planID)
    field("plan_name", &planName)
    field("interval", &interval)
    field("next_plan_id", &nextPlanID)
    field("is_imported", &isImported, "Whether this period was paid elsewhere, so that its days cannot become credit.")
    field("next_day", &nextDay, "Date of the next renewal, end, pause, resumption or payment retry.")
    field("next_total", &nextTotal, "Total of the past-due invoice, or else of the next invoice.")
    field("is_ending", &isEnding)
    field("pause_months", &pauseMonths)
    field("is_unpaid", &isUnpaid)
    field("remedy", &remedy, "What a past-due invoice waits for: a retry, the customer's confirmation or a new card.")
    field("is_granted", &isGranted, "Whether this period is a gift from support.")
    field("withdrawal_days", &withdrawalDays, "For how many days one could withdraw from a new subscription.")
    field("withdrawal_until", &withdrawalUntil, "The last day on which the account can withdraw.", format: "date")
    field("region", &region)
    field("regions", &regions, "The country's regions with their own tax. If there are any, an order needs a region.")
    field("country", &country)
    field("countries", &countries, "Countries where plans are sold.")
    field("currency", &currency)
    field("unit", &unit)
    field("is_tax_added", &isTaxAdded)
    field("credit", &credit)
    field("offers", &offers)
    field("promotion", &discount, "The promotion that the code parameter names.")
    field("card", &card)
    field("payment", &payment, "The most recent payment.")
  }
}

extension Overview {
  /// - Throws: if the promotion is not for this account.
  init(_ books: Books, _ promotion: Promotion?) throws {
    let standing = books.standing
    state = standing.subscription?.state.rawValue ?? "none"
    country = standing.country
    region = standing.region
    regions = books.regions
    withdrawalDays = Withdrawal.offeredDays(in: books)
    withdrawalUntil = Withdrawal.lastDay(in: books)?.description
    countries = books.countriesOnSale.sorted()
    if let subscription = standing.subscription, subscription.state != .cancelled {
      plan = subscription.terms.limits.tier
      planID = subscription.terms.id
      planName = subscription.terms.name
      interval = subscription.terms.interval
      nextPlan = subscription.nextTerms?.limits.tier
      nextPlanID = subscription.nextTerms?.id
      isImported = subscription.isImported
      nextDay = "\(subscription.nextDay)"
      nextTotal = books.nextTotal(of: subscription)
      isEnding = subscription.isEnding
      pauseMonths = Int(subscription.pauseMonths)
      isUnpaid = subscription.isUnpaid
      isGranted = subscription.isGranted
      if subscription.state == .pastDue { remedy = books.remedy }
    }
    let choices = books.choices
    if let market = books.market, !choices.isEmpty {
      currency = market.currency.code
      unit = Int(market.currency.unit)
      isTaxAdded = !market.tax.isIncluded
      credit = standing.credit[market.currency.code, default: 0]
      // An account that is past due cannot choose a plan.
      let plans = standing.subscription?.state == .pastDue ? [] : choices
      offers = try plans.map { try Self.offer($0, promotion, books) }
    }
    discount = promotion.map { Discount(percent: Int($0.percent), months: Int($0.months)) }
    card = standing.card.map {
      ShownCard(kind: $0.kind, brand: $0.brand, lastDigits: $0.lastDigits, year: Int($0.year), month: Int($0.month))
    }
    // An amount that was too small to charge is carried over, which is no failure to the customer.
    if let last = books.payments.last, last.failure != FailureCode.tooSmall {
      payment = LastPayment(payment: last.forCustomer, isRenewal: last.returnURL == nil)
    }
  }

  private static func offer(_ choice: Listing, _ promotion: Promotion?, _ books: Books) throws -> Offer {
    let order = try books.order(choice.plan.terms.id, with: promotion)
    let terms = order.subscription.nextTerms ?? order.subscription.terms
    return Offer(
      terms: terms, isRetired: !books.isOnSale(terms.id), price: choice.plan.price,
      currency: choice.market.currency.code, unit: choice.market.currency.unit,
      total: order.invoice?.total ?? 0, toPay: order.invoice.map(books.toCharge) ?? 0,
      renewsOn: "\(order.subscription.nextDay)", nextTotal: books.nextTotal(of: order.subscription),
      isTrial: order.subscription.state == .trial, isLater: order.subscription.nextTerms != nil,
      isTaxAdded: !choice.market.tax.isIncluded, isOwnPrice: choice.isOwnPrice)
  }
}
