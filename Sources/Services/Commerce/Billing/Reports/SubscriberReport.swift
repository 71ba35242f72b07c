// Subscribers and revenue by month, as JSON and as CSV.

import Ledger
import Web

public struct SubscriberReport: APIObject {
  public struct Money: APIObject {
    public static var blank: Self { Self() }
    public var currency = ""
    public var unit: Int64 = 1
    public var revenue: Int64 = 0
    public var recurringRevenue: Int64 = 0

    public mutating func list(_ field: inout APIFields) {
      field("currency", &currency)
      field("unit", &unit, "Minor units in one of the currency.")
      field("revenue", &revenue, "Earned in the month according to the ledger, in minor units and without tax.")
      field("recurring_revenue", &recurringRevenue, "Monthly recurring revenue at the end of the month, without tax.")
    }
  }

  public struct Month: APIObject {
    public static var blank: Self { Self() }
    public var month = ""
    public var subscribers: Int64 = 0
    public var trials: Int64 = 0
    public var free: Int64 = 0
    public var new: Int64 = 0
    public var imported: Int64 = 0
    public var churned: Int64 = 0
    public var churnRate = 0.0
    public var trialsStarted: Int64 = 0
    public var trialsConverted: Int64 = 0
    public var currencies: [Money] = []

    public mutating func list(_ field: inout APIFields) {
      field("month", &month, "Such as 2027-01.")
      field("subscribers", &subscribers, "Paying accounts at the end of the month.")
      field("trials", &trials, "Accounts on trial at the end of the month.")
      field("free", &free, "Accounts on a free plan at the end of the month.")
      field("new", &new, "Accounts that began or resumed paying.")
      field("imported", &imported, "Paying accounts that were imported.")
      field("churned", &churned, "Paying accounts that ended, paused or moved to a free plan.")
      field(
        "churn_rate", &churnRate, "Churned, divided by the subscribers at the start plus the new and imported ones.")
      field("trials_started", &trialsStarted)
      field("trials_converted", &trialsConverted, "Trials whose first invoice was paid in the month.")
      field("currencies", &currencies)
    }
  }

  public static var blank: Self { Self() }
  public var asOfMilliseconds: Int64?
  var accountsRead = 0
  public var months: [Month] = []

  public mutating func list(_ field: inout APIFields) {
    field("as_of_ms", &asOfMilliseconds, "Every change before this time is included. Absent until the report is ready.")
    field("accounts_read", &accountsRead)
    field("months", &months)
  }

  /// One row a month, with amounts as decimals. It holds no text of any user, so nothing needs quoting.
  public var csv: String {
    let codes = months.first?.currencies.map(\.currency) ?? []
    let counts = "month,subscribers,trials,free,new,imported,churned,churn_rate,trials_started,trials_converted"
    let heading = [counts] + codes.map { "revenue_\($0),recurring_revenue_\($0)" }
    return ([heading] + months.map(\.cells)).map { $0.joined(separator: ",") + "\r\n" }.joined()
  }
}

extension SubscriberReport.Month {
  /// - Parameter number: a `Day.monthNumber`.
  init(_ number: Int64, of figures: MonthlyFigures) {
    month = Day(monthNumber: number).monthText
    subscribers = figures.level(.subscribers, after: number)
    trials = figures.level(.trials, after: number)
    free = figures.level(.free, after: number)
    new = figures.value(.new, in: number)
    imported = figures.value(.imported, in: number)
    churned = figures.value(.churned, in: number)
    churnRate = (10_000 * Double(churned) / Double(max(1, subscribers + churned))).rounded() / 10_000
    trialsStarted = figures.value(.trialsStarted, in: number)
    trialsConverted = figures.value(.trialsConverted, in: number)
    currencies = figures.currencies.map { code in
      SubscriberReport.Money(
        currency: code, unit: Currency(code)?.unit ?? 1, revenue: figures.value(.revenue, in: number, currency: code),
        recurringRevenue: (figures.level(.yearlyRate, after: number, currency: code) + 6) / 12)
    }
  }

  fileprivate var cells: [String] {
    var cells = [month] + [subscribers, trials, free, new, imported, churned].map { "\($0)" }
    cells += ["\(churnRate)", "\(trialsStarted)", "\(trialsConverted)"]
    for money in currencies {
      cells += [money.revenue, money.recurringRevenue].map { Currency.decimal($0, in: money.currency) }
    }
    return cells
  }
}
