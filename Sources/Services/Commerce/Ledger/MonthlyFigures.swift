// What accounts add to each month of the subscriber report. Counts and recurring revenue are kept as changes, so the
// figures of any accounts can be summed, and an account's stay valid until it changes.

import Base

public struct MonthlyFigures: Equatable {
  /// The raw values are stored.
  public enum Measure: Int, Sendable {
    case revenue
    /// Twelve times the change in monthly recurring revenue, so that a yearly price is not rounded.
    case yearlyRate
    case subscribers, trials, free
    case new, imported, churned, trialsStarted, trialsConverted
    /// The accounts that paid for the first time.
    case joined
    /// As `subscribers`, for those that joined in one month.
    case cohort
  }

  private struct Series: Hashable {
    let measure: Measure
    /// Empty for a count. For a cohort, the number of its month.
    let currency: String
  }

  /// By `Day.monthNumber`.
  private var values: [Series: [Int64: Int64]] = [:]

  public init() {}

  public var currencies: [String] {
    Set(values.keys.filter { $0.measure != .cohort }.map(\.currency)).filter { !$0.isEmpty }.sorted()
  }

  /// How many of the accounts that joined in one month were paying at the end of another.
  public func subscribers(ofCohort joined: Int64, after month: Int64) -> Int64 {
    level(.cohort, after: month, currency: "\(joined)")
  }

  mutating func add(_ count: Int64, toCohort joined: Int64, in month: Int64) {
    add(count, to: .cohort, in: month, currency: "\(joined)")
  }

  public func value(_ measure: Measure, in month: Int64, currency: String = "") -> Int64 {
    values[Series(measure: measure, currency: currency)]?[month] ?? 0
  }

  /// The sum of all changes up to the end of a month.
  public func level(_ measure: Measure, after month: Int64, currency: String = "") -> Int64 {
    values[Series(measure: measure, currency: currency)]?.reduce(0) { $1.key <= month ? $0 &+ $1.value : $0 } ?? 0
  }

  mutating func add(_ amount: Int64, to measure: Measure, in month: Int64, currency: String = "") {
    guard amount != 0 else { return }
    values[Series(measure: measure, currency: currency), default: [:]][month, default: 0] &+= amount
  }

  public mutating func add(_ other: MonthlyFigures) {
    for (series, months) in other.values { values[series, default: [:]].merge(months, uniquingKeysWith: &+) }
  }

  /// Splits an entry's revenue as a `Statement` does.
  public mutating func add(_ entry: Entry) {
    let account = LedgerAccount.revenue.rawValue
    guard entry.postings[account] != nil else { return }
    var earlier: Int64 = 0
    for month in entry.from.monthNumber...max(entry.from, entry.until).monthNumber {
      let earned = -entry.postings(before: Day(monthNumber: month + 1))[account, default: 0]
      add(earned - earlier, to: .revenue, in: month, currency: entry.currency)
      earlier = earned
    }
  }

  /// One array for each series: the measure, the currency, and then pairs of a month and its value.
  public var json: JSON {
    let sorted = values.sorted {
      ($0.key.measure.rawValue, $0.key.currency) < ($1.key.measure.rawValue, $1.key.currency)
    }
    return .array(
      sorted.map { series, months in
        let pairs: [JSON] = months.sorted { $0.key < $1.key }.flatMap { [JSON.integer($0.key), .integer($0.value)] }
        return .array([.integer(Int64(series.measure.rawValue)), .string(series.currency)] + pairs)
      })
  }

  public init?(_ json: JSON) {
    guard let rows = json.array else { return nil }
    for row in rows {
      guard let items = row.array, items.count >= 2, items.count % 2 == 0, let number = items[0].integer,
        let measure = Measure(rawValue: Int(number)), let currency = items[1].string
      else { return nil }
      var months = [Int64: Int64](minimumCapacity: items.count / 2)
      for index in stride(from: 2, to: items.count, by: 2) {
        guard let month = items[index].integer, let value = items[index + 1].integer else { return nil }
        months[month] = value
      }
      values[Series(measure: measure, currency: currency)] = months
    }
  }
}
