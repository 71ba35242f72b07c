// `marquee billing`: the audit and the accountant's reports, which read the tables over CQL.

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
import Web
import World

extension Command {
  private static let cqlLogin = [ConnectionSetting.user.option, ConnectionSetting.passwordFile.option]

  static var ledgerCommands: [Command] {
    [
      .remote(
        ["billing", "audit"], "Checks the whole ledger for discrepancies.",
        options: LedgerScanOptions.rules + cqlLogin,
        notes:
          "First has the node compare the ledger with Stripe. "
          + "Reads the billing tables over CQL, and is safe while billing is running. Exits with 1 if it finds a"
          + " discrepancy, or the comparison fails; operations in progress are only listed.",
        audit),
      .remote(
        ["billing", "statement"], "Shows the ledger's balances for a period.", positions: ["FROM", "UNTIL"],
        options: LedgerScanOptions.rules + cqlLogin,
        notes:
          "FROM and UNTIL are days such as 2026-12-01; UNTIL is exclusive. Debits are positive and revenue is"
          + " negative. Revenue is recognized daily. Reads the billing tables over CQL.",
        statement),
      .remote(
        ["billing", "tax"], "Shows net and tax by seller, country and rate for a period.",
        positions: ["FROM", "UNTIL"],
        options: LedgerScanOptions.rules + cqlLogin,
        notes: "UNTIL is exclusive. A credit note counts on its own day. Reads the billing tables over CQL."
      ) { arguments in
        let documents = DocumentScan(days: try period(arguments))
        let options = try LedgerScanOptions(arguments)
        return try overCQL(arguments, options) { try await documents.taxReport($0, headings: options.headings) }
      },
      .remote(
        ["billing", "invoices"], "Prints a period's invoices and credit notes as CSV.", positions: ["FROM", "UNTIL"],
        options: LedgerScanOptions.rules + cqlLogin,
        notes: "UNTIL is exclusive. Credit notes have negative amounts. Reads the billing tables over CQL."
      ) { arguments in
        let documents = DocumentScan(days: try period(arguments))
        let isJSON = arguments.has(OptionRule.json.name)
        return try overCQL(arguments, LedgerScanOptions(arguments)) { try await documents.export($0, asJSON: isJSON) }
      },
    ]
  }

  /// If the node says that the services use an external store, that one is read with the same login.
  private static func overCQL<Value>(
    _ arguments: Arguments, _ options: LedgerScanOptions, _ body: @escaping (TokenScan) async throws -> Value
  ) throws -> Value {
    let settings = try ConnectionSettings(arguments)
    var connection = try settings.connection(to: .cql)
    if let store = try? AdminRoutes.store.call().read(arguments).value.liveEndpoint {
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
    let provider = ProviderAudit(arguments, isSkipped: options.part.number > 1)
    let audit = try overCQL(arguments, options) { try await BooksAudit.run($0) }
    let problems = audit.problems + provider.discrepancies
    let count = audit.discrepancies.count + provider.discrepancies.count
    let omission = audit.confirmed > 0 && !provider.isStripe ? nil : provider.omission
    var lines = options.headings
    lines += [
      "\(audit.accounts) accounts, \(audit.documents) documents, \(audit.payments) payments, \(audit.entries) entries"
    ]
    if !provider.isStripe { lines.append("\(audit.confirmed) payments were compared with the test provider's records") }
    lines += provider.lines + (omission.map { ["NOT COMPARED with Stripe: \($0)"] } ?? [])
    let sums = audit.balances.map { (currency: $0.key, sum: $0.value.values.reduce(0, &+)) }.sorted {
      $0.currency < $1.currency
    }
    lines += sums.map { "the ledger sums to \(Currency.text($0.sum, in: $0.currency))" }
    lines += audit.underWay.prefix(5).map { "in progress: \($0)" }
    if audit.inProgress.count > 5 { lines.append("and \(audit.inProgress.count - 5) more in progress") }
    lines += problems.map { "DISCREPANCY: \($0)" }
    let scope = omission == nil ? "" : " within the ledger"
    lines.append(problems.isEmpty ? "no discrepancies\(scope)" : "discrepancies: \(count)")
    let json = JSON.object([
      "accounts": .count(audit.accounts), "documents": .count(audit.documents), "payments": .count(audit.payments),
      "entries": .count(audit.entries), "confirmed_payments": .count(audit.confirmed),
      "sums": .array(sums.map { .object(["currency": .string($0.currency), "sum": .integer($0.sum)]) }),
      "in_progress": .strings(audit.underWay), "discrepancies": .strings(problems),
      "in_progress_count": .count(audit.inProgress.count), "discrepancy_count": .count(count),
      "is_compared_with_provider": .bool(omission == nil),
    ])
    return CommandResult(json, lines: lines, status: problems.isEmpty && !provider.hasFailed ? 0 : 1)
  }

  private static func period(_ arguments: Arguments) throws -> Range<Day> {
    guard let from = Day(.string(arguments.words[0])), let until = Day(.string(arguments.words[1])), from < until else {
      throw UsageFailure(message: "FROM and UNTIL must be days such as 2026-12-01 and 2027-01-01, the earlier first")
    }
    return from..<until
  }

  private static func statement(_ arguments: Arguments) throws -> CommandResult {
    let days = try period(arguments)
    let from = days.lowerBound
    let until = days.upperBound
    let options = try LedgerScanOptions(arguments)
    let statement = try overCQL(arguments, options) { scan in
      var statement = Statement(from: from, until: until)
      try await scan.each(scan.conditions(on: "user_id")) { range in
        try await scan.read(LedgerQuery.entries(in: range), false) { rows in
          for row in rows {
            if let entry = try? Entry(stored: JSON(parsing: row["body"]?.string ?? "")) { statement.add(entry) }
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
