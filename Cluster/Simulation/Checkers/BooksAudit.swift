// What an audit of billing's tables has found. `AuditPass` does the reading.

import Base

/// The first few messages of one kind, and how many there were.
public struct Findings {
  public static let maxKept = 1000

  /// Sorted.
  public private(set) var kept: [String] = []
  public private(set) var count = 0

  mutating func add(_ messages: [String]) {
    guard !messages.isEmpty else { return }
    count += messages.count
    if kept.count < Self.maxKept { kept = (kept + messages.prefix(Self.maxKept - kept.count)).sorted() }
  }
}

public struct BooksAudit {
  public internal(set) var discrepancies = Findings()
  /// What has begun and not ended. At rest there is none.
  public internal(set) var inProgress = Findings()
  /// What all entries come to, by currency and account.
  public private(set) var balances: [String: [String: Int64]] = [:]
  public private(set) var accounts = 0, documents = 0, payments = 0, entries = 0
  /// Payments that were compared with the test provider's own record.
  public private(set) var confirmed = 0
  /// What the ledger has earned, by month and currency, such as `2027-01 EUR`.
  public private(set) var revenue: [String: Int64] = [:]
  /// How many subscriptions are `free`, or else in each state.
  private var states: [String: Int64] = [:]

  public var problems: [String] { discrepancies.kept }
  public var underWay: [String] { inProgress.kept }

  public static func run(_ scan: TokenScan) async throws -> BooksAudit { try await AuditPass(scan).run() }

  /// Compares the subscriber report with the ledger. Billing must be at rest, and the report must cover all its months.
  public func differences(from report: JSON) -> [String] {
    let months = report["months"]?.array ?? []
    var reported: [String: Int64] = [:]
    for month in months {
      for money in month["currencies"]?.array ?? [] {
        reported["\(month.text("month")) \(money.text("currency"))"] = money.number("revenue")
      }
    }
    var found: [String] = []
    for key in Set(reported.keys).union(revenue.keys).sorted()
    where reported[key, default: 0] != revenue[key, default: 0] {
      found.append("the report has a revenue of \(reported[key] ?? 0) in \(key), and the ledger \(revenue[key] ?? 0)")
    }
    for (field, state) in [("subscribers", "active"), ("trials", "trial"), ("free", "free")] {
      // An account that is past due counts as what it was before.
      let least = states[state] ?? 0
      let most = least + (state == "free" ? 0 : states["past_due", default: 0])
      let count = months.last?.number(field) ?? 0
      if !(least...most).contains(count) { found.append("the report has \(count) \(field), not \(least) to \(most)") }
    }
    return found
  }

  mutating func add(_ account: AuditedAccount, _ plans: PlanAudit, id: String) {
    discrepancies.add((account.problems + plans.problems).map { "account \(id): \($0)" })
    inProgress.add(account.underWay.map { "account \(id): \($0)" })
    for (currency, sums) in account.balances { balances[currency, default: [:]].merge(sums, uniquingKeysWith: &+) }
    accounts += 1
    documents += account.documents.count
    payments += account.payments.count
    entries += account.entries.count
    confirmed += account.confirmed
    revenue.merge(plans.revenue, uniquingKeysWith: &+)
    states[account.state, default: 0] += 1
  }
}
