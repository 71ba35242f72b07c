// The ledger: double entry. An entry is one row with all its postings, debits above zero and credits below, so no
// reader sees half of one.
//
// Revenue is earned day by day, yet nobody writes a row a day: an entry has days, and each of them has its share.

import Web

/// The ledger's accounts; the raw values are their names in rows and statements.
public enum LedgerAccount: String, CaseIterable, Sendable {
  /// What customers owe; money at the payment provider.
  case receivables, provider
  /// Billed and not yet earned; owed to the state; owed to customers.
  case deferred, tax, credits
  case revenue
  /// What the provider keeps; what banks have taken back; what was given away.
  case fees, disputes, gifts, goodwill
}

public struct Entry: StoredObject, Sendable {
  public var currency = ""
  /// Its first day, and the one behind its last.
  var from = Day(), until = Day()
  /// What it is for, such as `document 3` or `payment 2`.
  var about = ""
  /// By the accounts' names.
  var postings: [String: Int64] = [:]

  public init() {}
  public mutating func list(_ field: inout APIFields) {
    field("currency", &currency)
    field("from", &from)
    field("until", &until)
    field("about", &about)
    field("postings", &postings)
  }

  /// What falls on the days before one. An entry of several days has two postings, so these sum to zero as well.
  public func postings(before day: Day) -> [String: Int64] {
    let days = max(1, until - from)
    return postings.mapValues { Int64(Int128($0) * Int128(min(max(0, day - from), days)) / Int128(days)) }
  }
}

/// What entries come to, by currency and account.
public struct Statement {
  private let from: Day
  private let until: Day
  /// Before the first day, and behind the last.
  public private(set) var balances: [String: [String: (opening: Int64, closing: Int64)]] = [:]

  /// - Parameter until: the day behind its last.
  public init(from: Day, until: Day) { (self.from, self.until) = (from, until) }

  public mutating func add(_ entry: Entry) {
    let opening = entry.postings(before: from)
    for (account, closing) in entry.postings(before: until) {
      var own = balances[entry.currency]?[account] ?? (opening: 0, closing: 0)
      own.opening &+= opening[account, default: 0]
      own.closing &+= closing
      balances[entry.currency, default: [:]][account] = own
    }
  }
}
