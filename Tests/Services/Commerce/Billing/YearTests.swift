// A year in virtual time, with a leap day and an outage of three days, against a model that knows nothing but the
// rules. MARQUEE_YEAR_ACCOUNTS says of how many accounts.

import Base
import Glibc
import TestWeb
import Testing

/// What one customer does, and what that has to come to. Days count from 1 January 2028.
private struct Customer {
  struct Country {
    var code: String, currency: String, prices: [Int64]
    /// In hundredths of a percent; below zero where it is in the prices.
    var tax: Int64
    var trial = 0, step: Int64 = 1
  }

  static let countries = [
    Country(code: "DE", currency: "EUR", prices: [799, 1299, 1799], tax: -1900),
    Country(code: "FR", currency: "EUR", prices: [799, 1349, 1899], tax: -2000, trial: 14),
    Country(code: "US", currency: "USD", prices: [799, 1499, 1999], tax: 725),
    Country(code: "JP", currency: "JPY", prices: [890, 1490, 1980], tax: -1000),
    Country(code: "KW", currency: "KWD", prices: [2490, 3990, 5490], tax: 0, step: 10),
  ]
  static let firsts = [0, 31, 60, 91, 121, 152, 182, 213, 244, 274, 305, 335, 366, 397, 425]

  var country: Country
  var begins: Int, plan: Int
  /// Its card declines renewals.
  var isLapsing: Bool
  /// By day: another plan; 3 cancels.
  var wishes: [Int: Int] = [:]

  /// The first day of each period.
  var periods: [Int] {
    let start = begins + country.trial
    let month = Self.firsts.lastIndex { $0 <= start } ?? 0
    return (month..<Self.firsts.count - 1).map {
      min(Self.firsts[$0] + start - Self.firsts[month], Self.firsts[$0 + 1] - 1)
    }
  }

  /// The days on which it is a paying subscriber.
  var paying: Range<Int> {
    let cancelled = wishes.first { $0.value == 3 }?.key
    let first = periods[0]
    // A card that lapses pays only on the day that it is given. A renewal is retried for seven days.
    if isLapsing { return first..<(country.trial > 0 ? first : periods[1] + 7) }
    return first..<(cancelled.flatMap { day in periods.first { $0 > day } } ?? .max)
  }

  /// By the ledger's accounts, once the year is over.
  var balances: [String: Int64] {
    var sums: [String: Int64] = [:]
    var credit: Int64 = 0
    func pay(_ price: Int64) {
      let tax = (2 * price * abs(country.tax) + 10_000 - min(0, country.tax)) / (2 * (10_000 - min(0, country.tax)))
      let total = country.tax > 0 ? price + tax : price
      let card = total - credit < (country.step == 10 ? 200 : 50) ? 0 : total - credit
      credit -= total - card
      let moves = [
        "provider": card - card * 29 / 1000, "fees": card * 29 / 1000, "tax": -tax, "revenue": tax - total,
        "credits": total - card,
      ]
      sums.merge(moves, uniquingKeysWith: +)
    }
    var (own, next, isEnding, paid) = (plan, plan, false, 0..<0)
    for day in begins..<366 {
      if let place = periods.firstIndex(of: day) {
        // What is never paid is credited in full.
        if isEnding || isLapsing && day > begins { break }
        (own, paid) = (next, day..<periods[place + 1])
        pay(country.prices[own])
      }
      guard let wish = wishes[day] else { continue }
      if wish == 3 { isEnding = true } else { next = wish }
      guard wish < 3, wish > own || paid.isEmpty else { continue }
      let share =
        paid.isEmpty
        ? 0 : (country.prices[wish] - country.prices[own]) * Int64(paid.upperBound - day) / Int64(paid.count)
      own = wish
      pay(share / country.step * country.step)
    }
    return sums
  }
}

@Suite struct YearTests {
  private static let outage = 180..<183

  private func customers(_ count: Int) -> [Customer] {
    var random = SeededGenerator(seed: 2028)
    return (0..<count).map { number in
      // Ends of months, and days whose renewal falls into the outage, come often.
      var begins = number % 2 == 0 ? [28, 29, 30, 59, 90][random.below(5)] : random.below(170)
      // Nobody's year ends with a renewal on 1 January.
      if Customer.firsts.contains(begins + Customer.countries[number % 5].trial) { begins += 1 }
      var one = Customer(
        country: Customer.countries[number % 5], begins: begins, plan: random.below(3), isLapsing: random.oneIn(10))
      for _ in 0..<(one.isLapsing ? 0 : random.below(4)) {
        let day = begins + 1 + random.below(365 - begins)
        // On a renewal's day the hour would decide.
        if !Self.outage.contains(day), !one.periods.contains(day) {
          one.wishes[day] = random.oneIn(8) ? 3 : random.below(3)
        }
      }
      // Who has cancelled asks for nothing more.
      let last = one.wishes.filter { $0.value == 3 }.keys.min() ?? .max
      one.wishes = one.wishes.filter { $0.key <= last }
      return one
    }
  }

  @Test func aYearComesToWhatTheModelSays() throws {
    let all = customers(getenv("MARQUEE_YEAR_ACCOUNTS").flatMap { Int(String(cString: $0)) } ?? 20)
    let bed = try BillingBed(on: "2028-01-01")
    for day in 0..<366 {
      // First, since who cancels before a schedule that is late has come to him is not charged any more.
      if !Self.outage.contains(day) { try bed.round() }
      // At noon by Greenwich it is that day in all these countries.
      for (number, one) in zip(1..., all) {
        if one.begins == day {
          try bed.add(number, country: one.country.code, card: one.isLapsing ? "lapsing" : "good")
        }
        guard let wish = one.begins == day ? one.plan : one.wishes[day] else { continue }
        let answer =
          wish == 3
          ? try bed.ask(.put, "/subscription/ending", #"{"when":"period_end"}"#, as: number)
          : try bed.choose(["basic", "standard", "premium"][wish], as: number)
        #expect(answer.status == 200, "\(number) on day \(day): \(answer.text)")
      }
      // At the end of a month, the hour decides which month a change counts for.
      let rounds = Customer.firsts.contains { (1...2).contains($0 - day) } ? 24 : 1
      for hour in 1...rounds {
        bed.loop.pass(.seconds(86_400 / rounds))
        if hour < rounds, !Self.outage.contains(day), !Self.outage.contains(day + 1) { try bed.round() }
      }
    }
    var expected: [String: [String: Int64]] = [:]
    for one in all { expected[one.country.currency, default: [:]].merge(one.balances, uniquingKeysWith: +) }
    try bed.rest()
    let audit = try bed.audit()
    #expect(audit.problems + audit.underWay == [])
    #expect(
      audit.balances.mapValues { $0.filter { $0.value != 0 } } == expected.mapValues { $0.filter { $0.value != 0 } })
    try checkCohorts(of: all, in: bed)
    print("a year of \(audit.accounts) accounts: \(audit.documents) documents, \(audit.confirmed) payments")
  }

  private func checkCohorts(of all: [Customer], in bed: BillingBed) throws {
    let report = try bed.staff(.get, "/billing/retention?from=2028-01&to=2028-12")
    let cohorts = try #require(report.json?["cohorts"]?.array, "\(report.text)")
    try #require(cohorts.count == 12)
    let firsts = Customer.firsts
    func delayed(_ day: Int) -> Int { Self.outage.contains(day) ? Self.outage.upperBound : day }
    let spans = all.map { delayed($0.paying.lowerBound)..<delayed($0.paying.upperBound) }
    for (month, cohort) in cohorts.enumerated() {
      let joined = spans.filter {
        !$0.isEmpty && (firsts[month]..<firsts[month + 1]).contains($0.lowerBound)
      }
      let stayed = (month..<12).map { later in Int64(joined.count { $0.contains(firsts[later + 1] - 1) }) }
      #expect(cohort["joined"]?.integer == Int64(joined.count), "\(month)")
      #expect(cohort["subscribers"]?.array?.prefix(12 - month).compactMap(\.integer) == stayed, "\(month)")
    }
  }
}
