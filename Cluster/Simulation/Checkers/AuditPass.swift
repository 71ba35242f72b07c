// Reads billing's tables for the audit, by token range, as any CQL client can. It shares no code with billing.
//
// Its memory does not grow with the ledger: for each range it holds one page of IDs, one account, and the document
// numbers of a hundred. Billing may go on meanwhile, so an account is read at one version.

import Base

final class AuditPass {
  private enum Step {
    case series(String)
    /// These have a CQL condition on the token.
    case accounts(String)
    case providerAccounts(String)
    case gifts(String)
  }

  private static let billing = "marquee_strong.billing"
  /// Accounts whose invoice numbers are read together.
  private static let groupSize = 100

  private let scan: TokenScan
  private let numbers: NumberAudit
  private var audit = BooksAudit()
  private var priceBooks: [JSON] = []
  private var hasSkippedAccounts = false

  init(_ scan: TokenScan) {
    self.scan = scan
    numbers = NumberAudit(scan)
  }

  func run() async throws -> BooksAudit {
    try await readPriceBooks()
    try await numbers.begin()
    let users = scan.conditions(on: "user_id")
    var steps = users.map(Step.accounts)
    // A series is one partition, which no token range divides.
    if scan.part.number == 1 { steps += numbers.series.map(Step.series) }
    steps += users.map(Step.providerAccounts) + scan.conditions(on: "digest").map(Step.gifts)
    try await scan.each(steps) { try await self.take($0) }
    if scan.part == .whole, !hasSkippedAccounts { audit.discrepancies.add(numbers.unclaimed) }
    return audit
  }

  private func take(_ step: Step) async throws {
    switch step {
    case .series(let series):
      let problems = try await numbers.problems(of: series)
      audit.discrepancies.add(problems)
    case .accounts(let range): try await eachGroup(in: Self.billing, range) { try await check(accounts: $0) }
    case .providerAccounts(let range):
      try await eachGroup(in: "marquee_strong.test_payments", range) { ids in
        let select =
          "SELECT JSON DISTINCT user_id FROM \(Self.billing) WHERE user_id IN (\(ids.joined(separator: ",")))"
        let known = Set(try await scan.rows(select, isSerial: false).map { $0.text("user_id") })
        // The provider keeps the last invoice numbers under the nil UUID.
        try await check(accounts: ids.filter { !known.contains($0) && UUID($0) != UUID(high: 0, low: 0) })
      }
    case .gifts(let range):
      try await scan.read("SELECT JSON digest, redeemed_by FROM marquee_strong.billing_codes WHERE \(range)", false) {
        for code in $0 where code["redeemed_by"]?.string != nil { try await check(gift: code) }
      }
    }
  }

  private func eachGroup(in table: String, _ range: String, _ body: ([String]) async throws -> Void) async throws {
    try await scan.read("SELECT JSON DISTINCT user_id FROM \(table) WHERE \(range)", false) { rows in
      for first in stride(from: 0, to: rows.count, by: Self.groupSize) {
        try await body(rows[first...].prefix(Self.groupSize).map { $0.text("user_id") })
      }
    }
  }

  private func readPriceBooks() async throws {
    let select = "SELECT JSON body FROM marquee_strong.price_books WHERE book = 'all'"
    priceBooks = try await scan.rows(select, isSerial: true).map(\.body)
  }

  private func check(accounts ids: [String]) async throws {
    var documents: [String: [DocumentNumber]] = [:]
    for id in ids {
      guard let account = try await read(account: id) else {
        hasSkippedAccounts = true
        audit.inProgress.add(["account \(id) changes faster than it is read"])
        continue
      }
      try await check(account, id: id)
      documents[id] = account.documents.map(DocumentNumber.init)
    }
    let problems = try await numbers.problems(of: documents)
    audit.discrepancies.add(problems)
  }

  /// The provider's charges and the claims of gifts are written before the account has them, so they are read after it.
  private func check(_ read: AuditedAccount, id: String) async throws {
    var account = read
    let atProvider = try await scan.rows(
      "SELECT JSON body FROM marquee_strong.test_payments WHERE user_id = \(id)", isSerial: true)
    let user = try await scan.rows("SELECT JSON subscription FROM marquee.users WHERE user_id = \(id)", isSerial: true)
    var gifts: [String: JSON] = [:]
    for digest in account.gifts {
      let select = "SELECT JSON * FROM marquee_strong.billing_codes WHERE digest = '\(digest)'"
      let code = try await scan.rows(select, isSerial: true).first
      if code?.text("redeemed_by") == id { gifts[digest] = code }
    }
    account.checkLedger(gifts: gifts)
    account.checkDocuments()
    account.checkPayments(atProvider: atProvider.map(\.body))
    account.checkSubscription(plan: user.first?["subscription"]?.string)
    var plans = account.planAudit(books: priceBooks)
    if !plans.problems.isEmpty {
      // Prices may have been published since the audit began.
      try await readPriceBooks()
      plans = account.planAudit(books: priceBooks)
    }
    audit.add(account, plans, id: id)
  }

  /// An account notes its claim before it takes the code, and keeps the note until it has credited the gift.
  private func check(gift code: JSON) async throws {
    let id = code.text("redeemed_by")
    let digest = code["digest"] ?? .null
    let select = "SELECT JSON body FROM \(Self.billing) WHERE user_id = \(id) AND kind = 'account' AND n = 0"
    let standing = try await scan.rows(select, isSerial: true).first?.body ?? .null
    guard standing["claim"] != digest, standing["redeemed"]?.array?.contains(digest) != true else { return }
    audit.discrepancies.add(["account \(id): gift \(code.text("digest")) is claimed and not credited"])
  }

  /// A long partition comes in portions, which are of one version if it is still the first one's afterwards.
  /// - Returns: nil if it changes all the time.
  private func read(account id: String) async throws -> AuditedAccount? {
    let partition = "FROM \(Self.billing) WHERE user_id = \(id)"
    for _ in 0..<10 {
      let rows = try await scan.rows("SELECT JSON * \(partition)", isSerial: true)
      var account = AuditedAccount(rows)
      if let due = account.tasks["due_ms"]?.integer {
        let key = "shard = \(account.tasks.number("shard")) AND due_at = \(due) AND user_id = \(id)"
        account.isScheduled = try await isScheduled(key, version: account.tasks["due_version"])
      }
      let after = try await scan.rows("SELECT JSON version \(partition) LIMIT 1", isSerial: true)
      if after.first?["version"] == rows.first?["version"] { return account }
    }
    return nil
  }

  /// Many accounts share a shard, where serial reads would wait for one another and delay the schedule.
  private func isScheduled(_ key: String, version: JSON?) async throws -> Bool {
    for isSerial in [false, true] {
      let rows = try await scan.rows(
        "SELECT JSON version FROM marquee_strong.billing_due WHERE \(key)", isSerial: isSerial)
      if rows.contains(where: { $0["version"] == version }) { return true }
    }
    return false
  }
}
