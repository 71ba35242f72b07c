// `marquee billing`: prices and codes for operators; the audit and statements, which read the tables over CQL.

import Base
import Billing
import CLI
import Checkers
import Client
import Connect
import Frames
import Ledger
import LocalSystem
import Node
import Ring
import World

extension Command {
  private static let cqlLogin = [ConnectionSetting.user.option, ConnectionSetting.passwordFile.option]

  public static var priceCommands: [Command] {
    [
      .remote(
        ["billing", "prices"], "Prints the newest price book, or publishes the one in FILE.", positions: ["[FILE]"],
        options: [
          OptionRule(name: "--dry-run", help: "Shows how FILE is understood, without publishing it."),
          OptionRule(name: "--now", help: "Makes FILE take effect at once, whatever its `from` says."),
          OptionRule(name: "--encoding", value: "NAME", help: "The encoding of FILE (default: detected)."),
        ],
        notes:
          "FILE lists the plans and their prices, in minor units such as cents. It takes effect on its `from`, which is"
          + " `now` or a day at least two days ahead, and also applies to renewals. With the test provider, this"
          + " command prints an example.",
        prices),
      .remote(["billing", "plans"], "Lists the plans of the newest price book, with their limits and prices.") {
        let book = try newestPrices($0)
        let version = try PriceBook.Version(checking: book)
        let tables = TextTable.lines(version.planSummary) + [""] + TextTable.lines(version.summary)
        return CommandResult(book, lines: tables + ["these prices apply from \(version.from)"])
      },
      .remote(["billing", "withdraw"], "Withdraws a price book that is at least two days ahead.", positions: ["DAY"]) {
        guard let day = Day($0.words[0].json) else { throw UsageFailure(message: "DAY must be like 2027-04-03") }
        _ = try billing(.delete, "/prices/\(day)", $0, nil)
        return CommandResult(.object(["from": day.json]), "the prices of \(day) were withdrawn")
      },
      .remote(
        ["billing", "promotion"], "Creates a code for a percentage off the first months.",
        positions: ["CODE", "PERCENT", "MONTHS"],
        options: [
          OptionRule(name: "--until", value: "DAY", help: "The first day on which the code is no longer accepted.")
        ]
      ) { arguments in
        var body = PromotionRequest.blank
        body.code = arguments.words[0]
        body.percent = try arguments.integer(word: 1, called: "PERCENT", in: 1...100)
        body.months = try arguments.integer(word: 2, called: "MONTHS", in: 1...36)
        body.until = arguments.text("--until")
        let promotion = try billing(.post, "/promotions", arguments, body.requestJSON)
        return CommandResult(promotion, Promotion(promotion)?.code ?? "")
      },
      .remote(["billing", "gift"], "Creates a single-use gift code.", positions: ["AMOUNT", "CURRENCY"]) { arguments in
        var body = GiftRequest.blank
        body.currency = arguments.words[1]
        body.amount = try amount(arguments.words[0], in: body.currency)
        let gift = try billing(.post, "/gifts", arguments, body.requestJSON)
        return CommandResult(gift, GiftCode(response: gift).code)
      },
      .remote(
        ["billing", "audit"], "Checks the whole ledger for discrepancies.",
        options: LedgerScanOptions.rules + cqlLogin,
        notes:
          "Reads the billing tables over CQL, and is safe while billing is running. Exits with 1 if it finds a"
          + " discrepancy; operations in progress are only listed.",
        audit),
      .remote(
        ["billing", "statement"], "Shows the ledger's balances for a period.", positions: ["FROM", "UNTIL"],
        options: LedgerScanOptions.rules + cqlLogin,
        notes:
          "FROM and UNTIL are days such as 2026-12-01; UNTIL is exclusive. Debits are positive and revenue is"
          + " negative. Revenue is recognized daily. Reads the billing tables over CQL.",
        statement),
      resumeBillingCommand,
    ]
  }

  static func billing(
    _ method: FetchMethod, _ path: String, _ arguments: Arguments, _ body: JSON?, scope: String = "operations"
  ) throws -> JSON {
    do {
      return try operate(
        method, "/billing" + path, arguments, "billing", scope: scope, body: body.map { .bytes($0.utf8) } ?? .none,
        isOnce: method == .post)
    } catch let failure as CommandFailure where failure.problem == "not-found" && !path.contains("adjustments") {
      throw CommandFailure(
        "billing\(path.hasSuffix("/clock") ? " with the test provider" : "") is not enabled on this node; set"
          + " billing.provider"
      )
    }
  }

  static func amount(_ text: String, in code: String) throws -> Int64 {
    guard let currency = Currency(code) else {
      throw UsageFailure(message: "unknown currency \(code); use an ISO 4217 code such as EUR")
    }
    guard let amount = currency.amount(text), amount > 0 else {
      let example = Currency.decimal(1299, in: code)
      throw UsageFailure(message: "AMOUNT must be a positive number of \(code), written like \(example); not \(text)")
    }
    return amount
  }

  private static func newestPrices(_ arguments: Arguments) throws -> JSON {
    guard let newest = PriceBookVersions(response: try billing(.get, "/prices", arguments, nil)).versions.last else {
      throw CommandFailure("no price book is published; publish one with `marquee billing prices FILE`")
    }
    return newest
  }

  private static func prices(_ arguments: Arguments) throws -> CommandResult {
    guard let path = arguments.words.first else {
      let newest = try newestPrices(arguments)
      return CommandResult(newest, newest.text)
    }
    let file = try PriceBookFile(path: path, encoding: arguments.text("--encoding"))
    if let encoding = file.guessedEncoding {
      Console.error("the file is not UTF-8 and was read as \(encoding); if names look wrong, set --encoding\n")
    }
    for warning in file.version.warnings { Console.error("warning: \(warning)\n") }
    let isDryRun = arguments.has("--dry-run")
    let earliest = Day(atMilliseconds: try RealLoop.run { $0.clock.wallMilliseconds }) + 2
    let isNow = arguments.has("--now") || file.version.isImmediate
    let book = isNow ? PriceBook.dated(file.json, from: "now") : file.json
    if isDryRun, !isNow, file.version.from < earliest {
      Console.error("warning: only a cluster's first price book may take effect before \(earliest)\n")
    }
    if !isDryRun { _ = try billing(.post, "/prices", arguments, book) }
    let verb = isDryRun ? "would take" : "take"
    let plans = file.version.hasOwnPlans ? TextTable.lines(file.version.planSummary) + [""] : []
    let when = isNow ? "now" : "on \(file.version.from)"
    return CommandResult(
      book, lines: plans + TextTable.lines(file.version.summary) + ["these prices \(verb) effect \(when)"])
  }

  // MARK: Over CQL

  /// If the node says that the services use an external store, that one is read with the same login.
  private static func overCQL<Value>(
    _ arguments: Arguments, _ options: LedgerScanOptions, _ body: @escaping (TokenScan) async throws -> Value
  ) throws -> Value {
    let settings = try ConnectionSettings(arguments)
    var connection = try settings.connection(to: .cql)
    if let store = (try? read(StoreReport.path, arguments) { StoreReport(response: $0) })?.liveEndpoint {
      Console.error("reading the external store at \(store)\n")
      connection.endpoint = store
    }
    return try overCQL(connection, settings.cqlCredentials(), options, body)
  }

  private static func overCQL<Value>(
    _ connection: Connection, _ credentials: PlainCredentials?, _ options: LedgerScanOptions,
    _ body: @escaping (TokenScan) async throws -> Value
  ) throws -> Value {
    try Connection.runCQL([connection]) { world in
      let session = CQLSession(connection.endpoint, world: world, credentials: credentials)
      defer { session.close() }
      let peers = try await session.rows(
        "SELECT peer FROM system.peers", QueryParameters(consistency: Consistency.one.rawValue))
      // A single node has no quorum of three copies, and needs none.
      let plain: Consistency = peers.isEmpty ? .one : .quorum
      let scan = TokenScan(parallelism: options.parallelism, part: options.part) {
        _ = await world.spawner.concurrently($0)
      } read: { statement, isSerial, take in
        var parameters = QueryParameters(
          consistency: (isSerial ? .serial : plain).rawValue, pageSize: 1000)
        repeat {
          guard case .rows(let page) = try await session.ask(.query(statement, parameters)) else { return }
          try await take(page.rows.map { try JSON(parsing: ($0.first ?? nil) ?? []) })
          parameters.pagingState = page.pagingState
        } while parameters.pagingState != nil
      }
      return try await body(scan)
    }
  }

  private static func audit(_ arguments: Arguments) throws -> CommandResult {
    let options = try LedgerScanOptions(arguments)
    let audit = try overCQL(arguments, options) { try await BooksAudit.run($0) }
    var lines = options.headings
    lines += [
      "\(audit.accounts) accounts, \(audit.documents) documents, \(audit.payments) payments, \(audit.entries) entries",
      "\(audit.confirmed) payments were compared with the test provider's records",
    ]
    let sums = audit.balances.map { (currency: $0.key, sum: $0.value.values.reduce(0, &+)) }.sorted {
      $0.currency < $1.currency
    }
    lines += sums.map { "the ledger sums to \(Currency.text($0.sum, in: $0.currency))" }
    lines += audit.underWay.prefix(5).map { "in progress: \($0)" }
    if audit.inProgress.count > 5 { lines.append("and \(audit.inProgress.count - 5) more in progress") }
    lines += audit.problems.map { "DISCREPANCY: \($0)" }
    lines.append(audit.problems.isEmpty ? "no discrepancies" : "discrepancies: \(audit.discrepancies.count)")
    let json = JSON.object([
      "accounts": .count(audit.accounts), "documents": .count(audit.documents), "payments": .count(audit.payments),
      "entries": .count(audit.entries), "confirmed_payments": .count(audit.confirmed),
      "sums": .array(sums.map { .object(["currency": .string($0.currency), "sum": .integer($0.sum)]) }),
      "in_progress": .strings(audit.underWay), "discrepancies": .strings(audit.problems),
      "in_progress_count": .count(audit.inProgress.count), "discrepancy_count": .count(audit.discrepancies.count),
    ])
    return CommandResult(json, lines: lines, status: audit.problems.isEmpty ? 0 : 1)
  }

  private static func statement(_ arguments: Arguments) throws -> CommandResult {
    guard let from = Day(arguments.words[0].json), let until = Day(arguments.words[1].json), from < until else {
      throw UsageFailure(message: "FROM and UNTIL must be days such as 2026-12-01 and 2027-01-01, the earlier first")
    }
    let options = try LedgerScanOptions(arguments)
    let statement = try overCQL(arguments, options) { scan in
      var statement = Statement(from: from, until: until)
      try await scan.each(scan.conditions(on: "user_id")) { range in
        try await scan.read(BillingService.selectEntries(in: range), false) { rows in
          for row in rows {
            guard let entry = (try? JSON(parsing: row["body"]?.string ?? "")).flatMap({ Entry($0) }) else { continue }
            statement.add(entry)
          }
        }
      }
      return statement
    }
    var rows = [["ACCOUNT", "BEFORE \(from)", "CHANGE", "BEFORE \(until)"]]
    var accounts: [JSON] = []
    for (currency, balances) in statement.balances.sorted(by: { $0.key < $1.key }) {
      let lines = LedgerAccount.allCases.compactMap { account in
        balances[account.rawValue].map { (account.rawValue, $0) }
      }
      let sum = balances.values.reduce((opening: Int64(0), closing: Int64(0))) {
        ($0.opening &+ $1.opening, $0.closing &+ $1.closing)
      }
      accounts += lines.map { name, balance in
        .object([
          "account": .string(name), "currency": .string(currency), "opening": .integer(balance.opening),
          "change": .integer(balance.closing &- balance.opening), "closing": .integer(balance.closing),
        ])
      }
      for (name, (opening, closing)) in lines + [("sum", sum)] {
        rows.append([name] + [opening, closing &- opening, closing].map { Currency.text($0, in: currency) })
      }
    }
    return CommandResult(
      .object(["from": from.json, "until": until.json, "accounts": .array(accounts)]),
      lines: options.headings + TextTable.lines(rows))
  }
}
