// The audit's checks of one account: what its ledger must say, given its documents, payments and gifts.

import Base

struct AuditedAccount {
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
  /// The digests of the gifts that it has credited or calls redeemed.
  var gifts: [String] {
    let credited = entries.map { $0.text("about") }.filter { $0.hasPrefix("gift ") }
      .map { $0.dropFirst(5).filter(\.isHexDigit) }
    let redeemed = (standing["redeemed"]?.array ?? []).compactMap(\.string).filter { $0.allSatisfy(\.isHexDigit) }
    return Set(credited + redeemed).sorted()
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
        let booked = found[account] ?? 0
        let wanted = due[currency]?[account] ?? 0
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
    for payment in payments { add("goodwill", payment.number("goodwill"), payment) }
    // A pause cancels the invoice, once no payment of it is pending.
    let awaited = payments.last { $0["state"] == "pending" }?["invoice"]
    if let subscription = standing["subscription"], subscription["is_unpaid"] == true,
      subscription["state"] != "paused" || awaited == subscription["first_document"],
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

  mutating func checkDocuments() {
    for (place, document) in zip(Int64(1)..., documents) {
      let total = document.number("total")
      let tax = document.number("tax")
      let rule = document["tax_rule"] ?? .null
      let lines = (document["lines"]?.array ?? []).reduce(0) { $0 &+ $1.number("amount") }
      expect(
        lines == (rule["is_included"] == true ? total : total &- tax), "the lines of document \(place) do not sum to it"
      )
      let credited = documents.filter { $0.number("corrects") == place }.reduce(0) { $0 &+ $1.number("total") }
      expect(total >= credited && tax >= 0, "more is credited than invoice \(place) has")
      if document["serial"]?.integer == nil { underWay.append("document \(place) has not heard of its number yet") }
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
      let invoice = payment.number("invoice")
      let refunded = payment.refunded("succeeded") &+ payment.refunded("pending")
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
    let isFree = own["terms"]?["interval"] == "free" || own["is_granted"] == true
    return own["state"] == "active" && isFree ? "free" : own.text("state")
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
      if event["type"] == "subscription.started" || event["type"] == "subscription.granted" { until = "" }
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
  var body: JSON { (try? JSON(parsing: text("body"))) ?? .null }
  fileprivate func refunded(_ state: JSON) -> Int64 {
    (self["refunds"]?.array ?? []).filter { $0["state"] == state }.reduce(0) { $0 &+ $1.number("amount") }
  }
}
