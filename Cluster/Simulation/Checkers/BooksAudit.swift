// Finds any cent astray in billing's tables. It shares no code with those who write them: it reads rows as any client
// can, and works out by itself what the ledger has to say of each account's documents, payments and gifts.
//
// Billing may go on meanwhile. An account is read at one version; what it is held against is read before it where that
// is written after it (numbers, claims), and behind it where that is written before (the provider's charges).

import Base

public struct BooksAudit {
  /// The rows of a `SELECT JSON`: of one partition at SERIAL, of more at QUORUM.
  public typealias Read = (_ statement: String, _ isSerial: Bool) async throws -> [JSON]

  public private(set) var problems: [String] = []
  /// What all entries come to, by currency and account.
  public private(set) var balances: [String: [String: Int64]] = [:]
  public private(set) var accounts = 0, documents = 0, payments = 0, entries = 0
  /// Payments that were held against the test provider's own record.
  public private(set) var confirmed = 0
  /// What has begun and not ended, in words. At rest there is none.
  public private(set) var underWay: [String] = []

  /// What the ledger has earned, by month and currency, such as `2027-01 EUR`.
  public private(set) var revenue: [String: Int64] = [:]
  /// How many subscriptions are `free`, or else in each state.
  private var states: [String: Int64] = [:]
  private var priceBooks: [JSON] = []

  /// By series, its last number; and by account and document, series and number.
  private var lastNumbers: [String: Int64] = [:]
  private var numbers: [String: [Int64: (series: String, serial: Int64)]] = [:]
  /// By account and digest.
  private var gifts: [String: [String: JSON]] = [:]

  public init(read: Read) async throws {
    priceBooks = try await Self.priceBooks(read)
    take(numbers: try await read("SELECT JSON * FROM marquee_strong.invoice_numbers", false))
    for code in try await read("SELECT JSON * FROM marquee_strong.billing_codes", false)
    where code["redeemed_by"] != .null {
      gifts[code.text("redeemed_by"), default: [:]][code.text("digest")] = code
    }
    let known = try await read("SELECT JSON DISTINCT user_id FROM marquee_strong.billing", false).map {
      $0.text("user_id")
    }
    let charged = try await read("SELECT JSON DISTINCT user_id FROM marquee_strong.test_payments", false).map {
      $0.text("user_id")
    }
    for id in Set(known + charged + numbers.keys + gifts.keys).sorted() {
      guard var account = try await Self.account(id, read) else {
        underWay.append("account \(id) changes faster than it is read")
        continue
      }
      let atProvider = try await read("SELECT JSON body FROM marquee_strong.test_payments WHERE user_id = \(id)", true)
        .map(\.body)
      let user = try await read("SELECT JSON subscription FROM marquee.users WHERE user_id = \(id)", true).first
      var own = gifts[id] ?? [:]
      for digest in account.creditedGifts where own[digest] == nil {
        let code = try await read("SELECT JSON * FROM marquee_strong.billing_codes WHERE digest = '\(digest)'", true)
          .first
        if code?.text("redeemed_by") == id { own[digest] = code }
      }
      account.checkLedger(gifts: own)
      account.checkDocuments(numbers: numbers[id] ?? [:], last: lastNumbers)
      account.checkPayments(atProvider: atProvider)
      account.checkSubscription(plan: user?["subscription"]?.string)
      add(account, id)
      try await checkPlans(of: account, id, read)
    }
  }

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

  private static func priceBooks(_ read: Read) async throws -> [JSON] {
    try await read("SELECT JSON body FROM marquee_strong.price_books WHERE book = 'all'", true).map(\.body)
  }

  private mutating func checkPlans(of account: AuditedAccount, _ id: String, _ read: Read) async throws {
    var plans = account.planAudit(books: priceBooks)
    if !plans.problems.isEmpty {
      // Prices may have been published since the audit began.
      priceBooks = try await Self.priceBooks(read)
      plans = account.planAudit(books: priceBooks)
    }
    problems += plans.problems.map { "account \(id): \($0)" }
    revenue.merge(plans.revenue, uniquingKeysWith: &+)
    states[account.state, default: 0] += 1
  }

  /// A long partition comes in portions, which are of one version if it is still the first one's afterwards.
  /// - Returns: nil where it changes all the time.
  private static func account(_ id: String, _ read: Read) async throws -> AuditedAccount? {
    let partition = "FROM marquee_strong.billing WHERE user_id = \(id)"
    for _ in 0..<10 {
      let rows = try await read("SELECT JSON * \(partition)", true)
      var account = AuditedAccount(rows)
      if let due = account.tasks["due_ms"]?.integer {
        let key = "shard = \(account.tasks.number("shard")) AND due_at = \(due) AND user_id = \(id)"
        let found = try await read("SELECT JSON version FROM marquee_strong.billing_due WHERE \(key)", true)
        account.isScheduled = found.contains { $0["version"] == account.tasks["due_version"] }
      }
      if try await read("SELECT JSON version \(partition) LIMIT 1", true).first?["version"] == rows.first?["version"] {
        return account
      }
    }
    return nil
  }

  private mutating func take(numbers rows: [JSON]) {
    var serials: [String: [Int64]] = [:]
    for row in rows {
      let series = row.text("series")
      lastNumbers[series] = min(lastNumbers[series] ?? .max, row.number("last"))
      serials[series, default: []].append(row.number("serial"))
      numbers[row.text("user_id"), default: [:]][row.number("document")] = (series, row.number("serial"))
    }
    // Pages come one after the other: beyond the first one's last number some may have been passed.
    for (series, last) in lastNumbers.sorted(by: { $0.key < $1.key }) {
      let all = serials[series, default: []].sorted()
      if let gap = zip(Int64(1)..., all + [.max]).first(where: { $0 != $1 })?.0, gap <= last {
        problems.append("\(series) has no number \(gap), or has one twice")
      } else if Set(all).count < all.count {
        problems.append("\(series) has a number twice")
      }
    }
  }

  private mutating func add(_ account: AuditedAccount, _ id: String) {
    problems += account.problems.map { "account \(id): \($0)" }
    underWay += account.underWay.map { "account \(id): \($0)" }
    for (currency, sums) in account.balances { balances[currency, default: [:]].merge(sums, uniquingKeysWith: &+) }
    (accounts, documents) = (accounts + 1, documents + account.documents.count)
    (payments, entries) = (payments + account.payments.count, entries + account.entries.count)
    confirmed += account.confirmed
  }
}

private struct AuditedAccount {
  private(set) var problems: [String] = [], underWay: [String] = []
  private(set) var balances: [String: [String: Int64]] = [:]
  private(set) var confirmed = 0
  /// Whether the schedule has the row that the account counts on.
  var isScheduled = false
  private var rows: [String: [JSON]] = [:]

  var documents: [JSON] { rows["document"] ?? [] }
  var payments: [JSON] { rows["payment"] ?? [] }
  var entries: [JSON] { rows["entry"] ?? [] }
  var tasks: JSON { rows["tasks"]?.first ?? .null }
  private var standing: JSON { rows["account"]?.first ?? .null }
  var creditedGifts: [String] {
    entries.map { $0.text("about") }.filter { $0.hasPrefix("gift ") }.map { $0.dropFirst(5).filter(\.isHexDigit) }
  }
  private var paid: [JSON] { payments.filter { $0["state"] == "succeeded" } }

  init(_ all: [JSON]) {
    for row in all {
      let kind = row.text("kind")
      rows[kind, default: []].append(row.body)
      expect(row.body != .null, "\(kind) \(row.number("n")) is no JSON")
      expect(
        row.number("n") == 0 || row.number("n") == rows[kind]?.count ?? 0,
        "a row is missing before \(kind) \(row.number("n"))")
    }
    for (kind, count) in [("entry", "entries"), ("event", "events")] {
      expect(
        standing.number(count) == rows[kind]?.count ?? 0,
        "it has \(rows[kind]?.count ?? 0) \(count), not \(standing.number(count))")
    }
  }

  private mutating func expect(_ holds: Bool, _ problem: String) { if !holds { problems.append(problem) } }

  // MARK: The ledger

  mutating func checkLedger(gifts: [String: JSON]) {
    for (index, entry) in entries.enumerated() {
      let postings = entry["postings"]?.members ?? []
      for posting in postings {
        balances[entry.text("currency"), default: [:]][posting.key, default: 0] &+= posting.value.integer ?? 0
      }
      let sum = postings.reduce(0) { $0 &+ ($1.value.integer ?? 0) }
      expect(sum == 0, "entry \(index + 1) sums to \(sum)")
    }
    let due = dueBalances(gifts: gifts)
    for currency in Set(due.keys).union(balances.keys).sorted() {
      var found = balances[currency] ?? [:]
      // Fees are the provider's word; `checkPayments` holds them against it.
      found["provider", default: 0] &+= found.removeValue(forKey: "fees") ?? 0
      for account in Set(found.keys).union((due[currency] ?? [:]).keys).sorted() {
        let (booked, wanted) = (found[account] ?? 0, due[currency]?[account] ?? 0)
        expect(booked == wanted, "\(account) has \(booked) in \(currency), and should have \(wanted)")
      }
    }
  }

  /// What each account of the ledger has to hold in the end, by all else that is known.
  private mutating func dueBalances(gifts: [String: JSON]) -> [String: [String: Int64]] {
    var due: [String: [String: Int64]] = [:]
    func add(_ account: String, _ amount: Int64, _ source: JSON) {
      due[source.text("currency"), default: [:]][account, default: 0] &+= amount
    }
    for document in documents {
      let sign: Int64 = document["corrects"] == nil ? -1 : 1
      add("tax", sign &* document.number("tax"), document)
      add("revenue", sign &* (document.number("total") &- document.number("tax")), document)
    }
    for payment in paid {
      let taken = ["open", "lost"].contains(payment.text("dispute")) ? payment.number("disputed_amount") : 0
      add("provider", payment.number("amount") &- payment.refunded("succeeded") &- taken, payment)
      add("disputes", taken &- payment.number("reclaimed"), payment)
      add("receivables", 0 &- payment.refunded("pending"), payment)
    }
    if let subscription = standing["subscription"], subscription["is_unpaid"] == true,
      subscription["state"] != "paused",
      let invoice = document(subscription.number("first_document"))
    {
      add("receivables", invoice.number("total"), invoice)
    }
    for one in rows["adjustment"] ?? [] where one["kind"] == "credit" && one["state"] == "done" {
      add("goodwill", one.number("amount"), one)
    }
    for (digest, gift) in gifts where standing["claim"]?.string != digest {
      expect(
        standing["redeemed"]?.array?.contains(.string(digest)) == true, "gift \(digest) is claimed and not credited")
      add("gifts", gift.number("amount"), gift)
    }
    for credit in standing["credit"]?.members ?? [] {
      due[credit.key, default: [:]]["credits"] = 0 &- (credit.value.integer ?? 0)
    }
    return due
  }

  // MARK: Documents

  private func document(_ place: Int64) -> JSON? {
    place > 0 && place <= documents.count ? documents[Int(place) - 1] : nil
  }

  mutating func checkDocuments(numbers: [Int64: (series: String, serial: Int64)], last: [String: Int64]) {
    for place in numbers.keys.sorted() {
      expect(document(place) != nil, "document \(place) has a number and is not there")
    }
    for (place, document) in zip(Int64(1)..., documents) {
      let (total, tax, rule) = (document.number("total"), document.number("tax"), document["tax_rule"] ?? .null)
      let lines = (document["lines"]?.array ?? []).reduce(0) { $0 &+ $1.number("amount") }
      expect(
        lines == (rule["is_included"] == true ? total : total &- tax), "the lines of document \(place) do not sum to it"
      )
      let credited = documents.filter { $0.number("corrects") == place }.reduce(0) { $0 &+ $1.number("total") }
      expect(total >= credited && tax >= 0, "more is credited than invoice \(place) has")
      let suffix = document["series_suffix"]?.string.map { "-\($0)" } ?? ""
      let series = "\(document["seller"]?.text("id") ?? "")-\(document.text("day").prefix(4))\(suffix)"
      guard let serial = document["serial"]?.integer else {
        underWay.append("document \(place) has not heard of its number yet")
        continue
      }
      let isKnown = numbers[place].map { $0 == (series, serial) } ?? (serial > last[series] ?? 0)
      expect(isKnown, "document \(place) has \(series)-\(serial), which is not its number")
    }
    for place in documents.indices { checkProration(at: place) }
  }

  /// An upgrade says what it is made of. It costs no more than its share, nor a whole unit less.
  private mutating func checkProration(at index: Int) {
    let invoice = documents[index]
    guard let share = invoice["share"], invoice["corrects"] == nil else { return }
    let exact = Double(share.number("of")) * Double(share.number("days")) / Double(share.number("in_days"))
    let charged = Double(invoice["lines"]?[0]?.number("amount") ?? 0)
    expect(charged <= exact && exact - charged < 100, "invoice \(index + 1) charges \(charged) for a share of \(exact)")
  }

  // MARK: Payments

  mutating func checkPayments(atProvider records: [JSON]) {
    for (place, payment) in zip(Int64(1)..., payments) {
      if payment["state"] == "pending" || payment.refunded("pending") > 0 {
        underWay.append("payment \(place) is pending")
      }
      guard payment["state"] == "succeeded" else { continue }
      let (invoice, refunded) = (
        payment.number("invoice"), payment.refunded("succeeded") &+ payment.refunded("pending")
      )
      // A charge that matched no invoice after a restore has gone to the account's credit in full.
      let total = invoice == 0 ? 0 : document(invoice)?.number("total")
      expect(
        payment.number("amount") &+ payment.number("from_credit") == total,
        "payment \(place) is not its invoice's total")
      expect(invoice == 0 || paid.count { $0.number("invoice") == invoice } == 1, "invoice \(invoice) is paid twice")
      expect(refunded <= payment.number("amount"), "more is refunded than payment \(place) has")
      expect(
        payment["dispute"] == "lost" || payment.number("reclaimed") == 0,
        "credit is withheld for payment \(place), which was not charged back")
    }
    // Another provider's record is out of reach.
    guard records.contains(where: { $0.text("id").hasPrefix("cs_") || $0.text("id").hasPrefix("pi_") }) else { return }
    var fees: Int64 = 0
    for (place, payment) in zip(Int64(1)..., payments) where payment["state"] != "pending" {
      let own = records.filter { $0.text("reference").split(separator: "/").dropFirst().first == "\(place)" }
      let charges = own.filter { $0.text("id").hasPrefix("pi_") && $0["state"] != "failed" }
      let wanted = payment["state"] == "succeeded" ? [payment.number("amount")] : []
      expect(
        charges.map { $0.number("amount") } == wanted,
        "payment \(place) has \(wanted) here, and \(charges.map { $0.number("amount") }) at the provider")
      for (number, refund) in zip(1..., payment["refunds"]?.array ?? []) where refund["state"] != "pending" {
        let back = own.filter {
          $0.text("reference").hasSuffix("/\(place)/\(number)") && $0["state"] == refund["state"]
        }
        expect(
          back.map { $0.number("amount") } == [refund.number("amount")],
          "refund \(number) of payment \(place) is another at the provider")
      }
      let dispute = own.first { $0.text("id").hasPrefix("dp_") }
      if dispute?["state"] != payment["dispute"] {
        underWay.append("the dispute of payment \(place) is not booked as it stands")
      }
      fees = (charges + (payment["dispute"] == nil ? [] : [dispute ?? .null])).reduce(fees) { $0 &+ $1.number("fee") }
      confirmed += 1
    }
    let booked = balances.values.reduce(0) { $0 &+ $1["fees", default: 0] }
    expect(fees == booked, "the provider has kept \(fees), and \(booked) are booked")
    for record in records
    where Int(record.text("reference").split(separator: "/").dropFirst().first ?? "") ?? 0 > payments.count {
      underWay.append("the provider has \(record.text("id")), which is not here")
    }
  }

  // MARK: The subscription

  var state: String {
    let own = standing["subscription"] ?? .null
    return own["state"] == "active" && own["terms"]?["interval"] == "free" ? "free" : own.text("state")
  }

  func planAudit(books: [JSON]) -> PlanAudit {
    PlanAudit(events: rows["event"] ?? [], documents: documents, entries: entries, books: books)
  }

  /// - Parameter plan: as playback is told.
  mutating func checkSubscription(plan: String?) {
    var isLive = false
    for event in rows["event"] ?? [] {
      expect(!isLive || event["type"] != "subscription.started", "a subscription has begun while it had one")
      isLive = event["plan"] != nil
    }
    // Within one subscription no day is billed twice.
    var until = ""
    for event in rows["event"] ?? [] {
      if event["type"] == "subscription.started" { until = "" }
      guard event["type"] == "invoice.issued", let invoice = document(event.number("document")), invoice["share"] == nil
      else { continue }
      expect(invoice.text("from") >= until, "invoice \(event.number("document")) is for days that were billed before")
      until = invoice.text("until")
    }
    let own = isLive ? standing["subscription"]?["plan"]?.string : nil
    if tasks.number("plan_stamp") > 0, plan != own {
      underWay.append("it pays for \(own ?? "no plan"), and plays with \(plan ?? "none")")
    }
    let isOver = standing["subscription"]?["state"] ?? "cancelled" == "cancelled"
    expect(isOver || isScheduled, "the schedule will never look at it")
  }
}

extension JSON {
  func text(_ name: String) -> String { self[name]?.string ?? "" }
  func number(_ name: String) -> Int64 { self[name]?.integer ?? 0 }
  fileprivate var body: JSON { (try? JSON(parsing: text("body"))) ?? .null }
  fileprivate func refunded(_ state: JSON) -> Int64 {
    (self["refunds"]?.array ?? []).filter { $0["state"] == state }.reduce(0) { $0 &+ $1.number("amount") }
  }
}
