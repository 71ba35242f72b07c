// What one customer has agreed to and was told, against which each charge at the payment provider is checked. It shares
// no code with billing. Days count from 1970.

public struct ChargeHistory {
  /// As the provider has it.
  public struct Charge {
    public var day: Int64 = 0
    public var amount: Int64 = 0
    public var isCustomerPresent = false
    public var isMethodDisputed = false
    /// The same, for a charge from before the move.
    public var isDisputeEarlier = false
    /// Whether the bank has refused a debit of this account, for another reason than a lack of funds.
    public var isDebitRefused = false
    /// Whether the provider is still trying to collect an invoice of its own subscription.
    public var isProviderCollecting = false
    /// Empty for an upgrade.
    public var plan = ""
    public var period: Range<Int64> = 0..<0

    public init() {}
  }

  private struct Notice {
    let day: Int64
    let plan: String
    let amount: Int64
  }

  private static let priceNoticeDays: Int64 = 14
  /// An amount that is too small to charge goes with the next payment.
  private static let maxCarried: Int64 = 49

  /// The most that the customer has been shown for a payment that they began.
  public var shownTotal: Int64 = 0
  /// The day on which they asked for no more renewals.
  public var cancelledDay: Int64?
  /// No period may begin before the day that they were last shown.
  private var promise: (madeDay: Int64, day: Int64) = (0, 0)
  private var paidUntil: Int64 = 0
  private var choice: (day: Int64, plans: [String]) = (0, [])
  private var prices: [String: Int64] = [:]
  private var notices: [Notice] = []
  private var isOnTrial = false
  /// The last payment that the customer began. If its debit fails, it is tried again without them.
  private var ordered: Charge?

  public init() {}

  /// - Parameter isCertain: false if the order may yet fail, so that the earlier plan may stay.
  public mutating func chose(_ plan: String, price: Int64, on day: Int64, isCertain: Bool) {
    choice = (day, isCertain ? [plan] : choice.plans + [plan])
    prices[plan] = max(price, prices[plan] ?? 0)
  }

  /// A subscription begins, after the last one has ended.
  public mutating func restarted(isTrial: Bool) {
    paidUntil = 0
    promise = (0, 0)
    isOnTrial = isTrial
  }

  public mutating func promised(renewalOn day: Int64, today: Int64) { promise = (today, day) }

  public mutating func notified(of plan: String, amount: Int64, on day: Int64) {
    notices.append(Notice(day: day, plan: plan, amount: amount))
  }

  /// - Parameter billedUntil: the end of what the provider's own subscription has billed.
  /// - Returns: what is wrong with asking the bank for it.
  public mutating func check(_ charge: Charge, succeeds: Bool, billedUntil: Int64) -> [String] {
    var rules: [(isBroken: Bool, text: String)] = []
    let from = charge.period.lowerBound
    if !charge.period.isEmpty { rules.append((from < paidUntil, "is a double charge")) }
    rules.append((charge.isProviderCollecting, "is beside an invoice that Stripe still collects"))
    if charge.isCustomerPresent {
      rules.append((charge.amount > shownTotal + Self.maxCarried, "is more than was shown"))
      ordered = charge
    } else {
      let own = notices.filter { $0.plan == charge.plan }
      let announced = own.filter { $0.day + Self.priceNoticeDays <= from }.map(\.amount)
      let retried = ordered.flatMap { $0.period == charge.period && !$0.period.isEmpty ? $0.amount : nil } ?? 0
      let ceiling = announced.reduce(max(retried, prices[charge.plan] ?? 0), max)
      let needsReminder = (isOnTrial || charge.period.count > 31) && from > choice.day + 1
      rules += [
        (from < billedUntil, "is beside Stripe's own subscription"),
        (charge.day < from || (promise.madeDay < from && from < promise.day), "is early"),
        (from > (cancelledDay ?? .max), "follows a cancellation"),
        (from > choice.day && !choice.plans.contains(charge.plan), "is for a plan that was not chosen"),
        (charge.amount > ceiling + Self.maxCarried, "is unannounced: the customer expects \(ceiling)"),
        (needsReminder && !own.contains { $0.day >= from - 45 }, "had no reminder"),
        (charge.isMethodDisputed, "is made to a disputed card"),
        (charge.isDisputeEarlier, "is made to a card whose charge from before the move was disputed"),
        (charge.isDebitRefused, "repeats a debit that the bank has refused"),
      ]
    }
    if succeeds, !charge.period.isEmpty { paidUntil = charge.period.upperBound }
    isOnTrial = false
    return rules.filter(\.isBroken).map { "the charge of \(charge.amount) for \(charge.plan) \($0.text)" }
  }
}
